package command

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/mattn/go-isatty"
	"github.com/spf13/pflag"

	"eddy/internal/actorkit/stdlog"
	"eddy/internal/base/setting"
	"eddy/internal/cli/outfile"
	"eddy/internal/cli/program"
	"eddy/internal/cli/vet"
	"eddy/internal/cli/workers"
	"eddy/internal/engine"
	"eddy/internal/explain/again"
	"eddy/internal/logformat/mistake"
	"eddy/internal/stored"
	"eddy/testbench"
	"eddy/workload/checker"
	"eddy/workload/report"
)

// Outputs holds the flags that control where the results of a run are written.
type Outputs struct {
	JSON    string
	HTML    string
	Store   string
	NoStore bool
	Quiet   bool
	Reports io.Writer // the writer returned by [outfile.Prepare]; nil means standard output
	Source  *vet.Own  // the check of the program's source; may be nil

	Programs *vet.Programs // the check of the source of --bin, which follows a failed run; may be nil
}

// Declare declares the flags.
func (to *Outputs) Declare(flags *pflag.FlagSet) {
	outfile.Var(flags, &to.JSON, "json", outfile.JSON,
		"also write the results to this `file`; use - for standard output")
	flags.StringVar(&to.Store, "store", stored.DefaultStore, "`directory` in which runs are stored")
	flags.BoolVar(&to.NoStore, "no-store", false, "do not store the run")
	outfile.Var(flags, &to.HTML, "html", outfile.HTML,
		"also write charts of state and a space-time diagram to this `file`")
	flags.BoolVar(&to.Quiet, "quiet", false, "do not show progress")
}

// Finish reports an outcome and returns its exit status as an error.
func (to Outputs) Finish(outcome *testbench.Outcome) error {
	StoreError(outcome)
	warnOfStormFiles(outcome)
	to.NoteSource(outcome)

	if outcome.Err != nil {
		to.Source.PrintOffer(to.Out(), false)
		if err := report.CouldNotRun(to.Out(), setting.Flags(outcome.Err), outcome.Meta); err != nil {
			return err
		}
		return ExitStatus(testbench.ExitCouldNot)
	}

	if offer := to.Source.Offer(again.Failed(outcome)); offer != "" {
		outcome.Meta.Next = append(outcome.Meta.Next, report.Step{Purpose: "cross-check", Command: offer})
	}
	if err := report.Terminal(to.Out(), outcome.Results, outcome.Meta); err != nil {
		return err
	}
	if outcome.Meta.Dir != "" {
		if warning := largeStoreWarning(to.Store, outcome.Meta.Dir); warning != "" {
			Warn([]string{warning})
		}
	}

	status := outcome.ExitStatus()
	if status == 0 && report.MissedTargets(outcome.Results, outcome.Meta) > 0 {
		status = 1
	}
	return to.Keep(StatusError(status), outcome.Results)
}

// NoteSource prints what the check of the running program's source has found, and adds any doubt to the results and
// their file. If the run has failed, it also adds the mistakes in the nodes' code.
func (to Outputs) NoteSource(out *testbench.Outcome) {
	doubt := to.Source.PrintFindings(to.Out())
	if doubt != "" {
		out.Results.Doubt = doubt
	}
	if out.Err != nil {
		return
	}

	known := len(out.Results.Mistakes)
	var printed []string // Only the file gets these, or the report would repeat them.
	hasFailed := out.ExitStatus() != 0 || report.MissedTargets(out.Results, out.Meta) > 0
	if hasFailed && !out.Interrupted {
		to.Programs.Note(out)
		out.Results.Mistakes = mistake.Merge(out.Meta.Actors, out.Results.Mistakes)
		printed = to.Source.Mistakes()
	}

	results := out.Results
	results.Mistakes = slices.Concat(results.Mistakes, printed)
	hasChanged := doubt != "" || len(results.Mistakes) > known
	if hasChanged && out.Meta.Dir != "" {
		_ = report.WriteJSON(filepath.Join(out.Meta.Dir, stored.ResultsFile), results) // The report has it too.
	}
}

// Qualified prints what the check of the source has found, and returns the line of a verdict with any doubt added.
func (to Outputs) Qualified(verdict string) string {
	if doubt := to.Source.PrintFindings(to.Out()); doubt != "" {
		return strings.TrimSuffix(verdict, ".") + "; " + doubt
	}
	return verdict
}

// Keep writes the results to the --json file, if there is one, and returns the verdict.
func (to Outputs) Keep(verdict error, r checker.Results) error {
	return KeepVerdict(verdict, outfile.WriteJSON(to.JSON, r))
}

// Job returns the engine's job description for a run with real processes.
func (to Outputs) Job(o testbench.Options, meta report.Meta) engine.Job {
	job := engine.Job{
		Options:  o,
		Meta:     meta,
		Store:    to.Store,
		Terminal: isatty.IsTerminal(os.Stderr.Fd()),
		Quiet:    to.Quiet,
	}
	if !to.Quiet || o.LogStderr || o.LogNetSend || o.LogNetRecv {
		job.Progress = os.Stderr
	}
	return job
}

// Out returns the writer for reports.
func (to Outputs) Out() io.Writer {
	if to.Reports == nil {
		return os.Stdout
	}
	return to.Reports
}

// Warn prints a run's warnings before the run begins. They also appear in its report.
func Warn(warnings []string) {
	for _, text := range warnings {
		fmt.Fprintln(os.Stderr, "warning: "+text)
	}
}

// KeepVerdict combines the verdict of a run with the error of writing its output. If both are errors, it prints the
// second and returns the verdict.
func KeepVerdict(verdict, err error) error {
	if err == nil {
		return verdict
	}
	if verdict == nil {
		return err
	}
	fmt.Fprintln(os.Stderr, program.Name()+":", err)
	return verdict
}

// PrintResumeCommand prints the command that resumes an interrupted sweep on workers, if there is one.
func PrintResumeCommand(to io.Writer, of *workers.Sweep, args []string) {
	if resume := of.Resume(args); resume != nil {
		fmt.Fprintf(to, "  resume  %s\n", program.Command(resume))
	}
}

// AnnounceLog makes the nodes that are simulated in this process say where their lines of package log go, as soon as
// they write one. If quiet is set, that waits for an error.
func AnnounceLog(quiet bool) {
	advice := fmt.Sprintf("A stored run has them in %s, and a single run of %s --log-stderr prints them.",
		stored.LogDir, program.Command([]string{"sim"}))
	stdlog.Announce(stdlog.Announcement{To: overProgress{}, Advice: advice, Quiet: quiet})
}

// overProgress writes lines to standard error. On a terminal they replace the progress line, which belongs to another
// goroutine and is drawn again at its next update.
type overProgress struct{}

func (overProgress) Write(line []byte) (int, error) {
	const clearLine = "\r\x1b[K"
	text := string(line)
	if isatty.IsTerminal(os.Stderr.Fd()) {
		text = clearLine + text
	}
	_, err := io.WriteString(os.Stderr, text)
	return len(line), err
}

// StoreError writes the [stored.ErrorFile] of a run that could not run.
func StoreError(out *testbench.Outcome) {
	if out.Err == nil || out.Meta.Dir == "" {
		return
	}

	text := report.Printable(setting.Flags(out.Err).Error()) + "\n"
	_ = os.WriteFile(filepath.Join(out.Meta.Dir, stored.ErrorFile), []byte(text), 0o644) // The report has it too.
}
