package vet

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"eddy/cli/program"
	"eddy/cli/progress"
	"eddy/internal/text/redact"
	"eddy/internal/vet"
	"eddy/testbench"
	"eddy/testbench/many"
	"eddy/workload/report"
)

// Own is a command's check of the running program. A nil Own checks nothing.
type Own struct {
	withBin     func(dir string) []string
	quiet, told bool
}

// SharesProcess reports whether a simulation runs a user's own nodes in this process, and may check them.
func SharesProcess(p *program.Program, o *testbench.Options) bool {
	served, err := p.Services.Named(o.Workload)
	return err == nil && !served.Builtin && o.Bin == "" && !o.NoActorChecks
}

// StartOwn starts the check in the background. withBin returns the arguments that repeat the command with the package in
// dir as its --bin.
func StartOwn(quiet bool, withBin func(dir string) []string) *Own {
	ctx, release := progress.UntilInterrupt()
	vet.Start(ctx)
	go func() {
		vet.Wait()
		release()
	}()
	return &Own{withBin: withBin, quiet: quiet}
}

// Tell waits for the check, and prints its findings unless it has done so before. It returns a clause for the verdict,
// or "" if there is no reason to doubt that.
func (c *Own) Tell(to io.Writer) (doubt string) {
	if c == nil {
		return ""
	}
	if !c.quiet {
		defer announce().Stop()
	}
	result := vet.Wait()
	doubt, text := result.Doubt(), result.Text()
	if doubt != "" {
		text += "This runs each node on its own:\n  " +
			program.Command(c.withBin(vet.Relative(result.Dir))) + "\n"
	}
	if text != "" && !c.told {
		fmt.Fprintln(to, report.Printable(text))
	}
	c.told = true
	return doubt
}

// Suspects is a [sim.Actors.Suspects]. It waits for the check.
func (c *Own) Suspects() string {
	if c == nil {
		return ""
	}
	return vet.Wait().Suspects()
}

// InTurns wraps a pool of this machine's cores, so that it runs one job at a time while the running program is being
// checked, and also afterwards if its nodes share a variable.
func InTurns(cores many.Pool) many.Pool {
	return func(jobs int, work func(int) many.Verdict, take func(int, many.Verdict) bool) error {
		return cores(jobs, vet.InTurns(work), take)
	}
}

// WithBin returns the arguments of sim or bench for a run in which the package in dir serves the workload with the given
// flags. It drops --stalls, because a program of --bin gets pauses instead, and --strict-actors, with which a finding
// would replace the verdict.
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
