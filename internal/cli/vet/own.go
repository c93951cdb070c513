package vet

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"eddy/internal/base/redact"
	"eddy/internal/cli/program"
	"eddy/internal/cli/progress"
	"eddy/internal/vet"
	"eddy/testbench"
	"eddy/workload/report"
)

// Own is a command's view of a user's nodes that are simulated in this process: it checks their source, and offers the
// command that runs each on its own. A nil Own does neither.
type Own struct {
	withBin func(dir string) []string
	printed bool
}

// SharesProcess reports whether a simulation runs a user's own nodes in this process.
func SharesProcess(p *program.Program, o *testbench.Options) bool {
	served, err := p.Services.Named(o.Workload)
	return err == nil && !served.Builtin && o.Bin == ""
}

// StartOwn starts the check in the background, unless the options disable it. withBin returns the arguments, without
// credentials, that repeat the command with the package in dir as its --bin.
func StartOwn(o *testbench.Options, quiet bool, withBin func(dir string) []string) *Own {
	if !o.NoActorChecks {
		ctx, release := progress.UntilInterrupt()
		vet.Start(ctx)
		go func() {
			defer release()
			if !quiet {
				defer announce().Stop()
			}
			vet.Wait()
		}()
	}
	return &Own{withBin: withBin}
}

// PrintFindings waits for the check, and prints its findings unless it has done so before. It returns a clause for the
// verdict, or "" if there is no reason to doubt that.
func (c *Own) PrintFindings(to io.Writer) (doubt string) {
	if c == nil {
		return ""
	}

	result := vet.Wait()
	if text := result.Text(); text != "" && !c.printed {
		fmt.Fprintln(to, report.Printable(text))
	}
	c.printed = true
	return result.Doubt()
}

// Mistakes waits for the check, and returns a sentence for each of its findings.
func (c *Own) Mistakes() []string {
	if c == nil {
		return nil
	}
	return vet.Wait().Sentences()
}

// SharedVariable waits for the check, and returns the position of a line that writes a variable which the nodes share,
// or "".
func (c *Own) SharedVariable() string {
	if c == nil {
		return ""
	}
	return vet.SharedVariable()
}

// Offer returns one line with the command that runs each node on its own, if the nodes share a variable, or the verdict
// is in doubt or invalid. The last needs no finding, because no check of the source sees everything that a process has
// only once. Otherwise Offer returns "".
func (c *Own) Offer(isInvalid bool) string {
	if c == nil {
		return ""
	}

	var text string
	switch {
	case vet.Wait().Doubt() != "" || vet.SharedVariable() != "": // PrintFindings has given the reason.
		text = "To run each node on its own: "
	case isInvalid:
		text = "The nodes share one process. To run each on its own: "
	default:
		return ""
	}

	dir := "PACKAGE_DIR"
	if found := vet.Dir(); found != "" {
		dir = vet.Relative(found)
	}
	return text + program.Command(c.withBin(dir))
}

// PrintOffer prints the line of [Own.Offer], if there is one.
func (c *Own) PrintOffer(to io.Writer, isInvalid bool) {
	if offer := c.Offer(isInvalid); offer != "" {
		fmt.Fprintln(to, offer)
	}
}

// Suspects is a [sim.Actors.Suspects]. It waits for the check.
func (c *Own) Suspects() string {
	if c == nil {
		return ""
	}
	return vet.Wait().Suspects()
}

// WithBin returns the arguments of sim or bench for a run in which the package in dir serves the workload with the
// given flags. It drops --stalls, because a program of --bin gets pauses instead, and --strict-actors, with which a
// finding would replace the verdict.
func WithBin(args []string, dir, workload string, nodeArgs []string) (changed []string) {
	for i := 0; i < len(args) && args[i] != "--"; i++ {
		if name, _, _ := strings.Cut(args[i], "="); name != "--stalls" && name != "--strict-actors" {
			changed = append(changed, args[i])
		} else if args[i] == "--stalls" {
			i++
		}
	}
	return slices.Concat(changed, []string{"--bin", dir, "--"}, ServeArgs(workload, nodeArgs))
}

// ServeArgs returns the arguments with which this program serves a workload as a --bin. They have no credentials,
// because they are printed.
func ServeArgs(workload string, nodeArgs []string) []string {
	return append([]string{"serve", workload}, redact.Args(nodeArgs)...)
}
