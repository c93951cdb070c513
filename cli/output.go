package cli

import (
	"fmt"
	"io"
	"os"

	"github.com/mattn/go-isatty"
	"github.com/spf13/pflag"

	"eddy/cli/cmdline"
	"eddy/cli/program"
	"eddy/cli/workers"
	"eddy/internal/setting"
	"eddy/testbench"
	"eddy/testbench/engine"
	"eddy/testbench/stored"
	"eddy/workload/checker"
	"eddy/workload/report"
)

// outputs holds the flags that control where the results of a run are written.
type outputs struct {
	json    string
	html    string
	store   string
	noStore bool
	quiet   bool
	reports io.Writer // the writer returned by [cmdline.PrepareOutputs]; nil means standard output
}

func (to *outputs) declare(flags *pflag.FlagSet) {
	flags.StringVar(&to.json, "json", "", "also write the results to this `file`; use - for standard output")
	flags.StringVar(&to.store, "store", stored.DefaultStore, "`directory` in which runs are stored")
	flags.BoolVar(&to.noStore, "no-store", false, "do not store the run")
	flags.StringVar(&to.html, "html", "", "also write a space-time diagram to this `file`")
	flags.BoolVar(&to.quiet, "quiet", false, "do not show progress")
}

// finish reports an outcome and returns its exit status as an error.
func (to outputs) finish(outcome *testbench.Outcome) error {
	storeError(outcome)
	if outcome.Err != nil {
		if err := report.CouldNotRun(to.out(), setting.Flags(outcome.Err), outcome.Meta); err != nil {
			return err
		}
		return exitStatus(testbench.ExitCouldNot)
	}
	if err := report.Terminal(to.out(), outcome.Results, outcome.Meta); err != nil {
		return err
	}
	if outcome.Meta.Dir != "" {
		if warning := largeStoreWarning(to.store, outcome.Meta.Dir); warning != "" {
			warn([]string{warning})
		}
	}
	status := outcome.ExitStatus()
	if status == 0 && report.MissedTargets(outcome.Results, outcome.Meta) > 0 {
		status = 1
	}
	return to.keep(statusError(status), outcome.Results)
}

// keep writes the results to the --json file, if there is one, and returns the verdict.
func (to outputs) keep(verdict error, r checker.Results) error {
	return keepVerdict(verdict, cmdline.WriteJSONFile(to.json, r))
}

// job returns the engine's job description for a run with real processes.
func (to outputs) job(o testbench.Options, meta report.Meta) engine.Job {
	job := engine.Job{Options: o, Meta: meta, Store: to.store, Terminal: isatty.IsTerminal(os.Stderr.Fd()), Quiet: to.quiet}
	if !to.quiet || o.LogStderr || o.LogNetSend || o.LogNetRecv {
		job.Progress = os.Stderr
	}
	return job
}

// out returns the writer for reports.
func (to outputs) out() io.Writer {
	if to.reports == nil {
		return os.Stdout
	}
	return to.reports
}

// warn prints a run's warnings before the run begins. They also appear in its report.
func warn(warnings []string) {
	for _, text := range warnings {
		fmt.Fprintln(os.Stderr, "warning: "+text)
	}
}

// keepVerdict combines the verdict of a run with the error of writing its output. If both are errors, it prints the
// second and returns the verdict.
func keepVerdict(verdict, err error) error {
	if err == nil {
		return verdict
	}
	if verdict == nil {
		return err
	}
	fmt.Fprintln(os.Stderr, program.Name()+":", err)
	return verdict
}

// tellResume prints the command that resumes an interrupted sweep on workers, if there is one.
func tellResume(to io.Writer, of *workers.Sweep, args []string) {
	if resume := of.Resume(args); resume != nil {
		fmt.Fprintf(to, "  resume  %s\n", program.Command(resume))
	}
}

func logToStderr(text string) { fmt.Fprintln(os.Stderr, text) }
