package reproduce

import (
	"errors"
	"fmt"
	"path/filepath"
	"time"

	"github.com/spf13/cobra"

	"eddy/internal/cli/command"
	"eddy/internal/cli/outfile"
	"eddy/internal/cli/program"
	"eddy/internal/cli/progress"
	"eddy/internal/cli/rundir"
	"eddy/internal/explain"
	"eddy/internal/recheck"
	"eddy/internal/stored"
	"eddy/internal/stored/ending"
	"eddy/internal/stored/model"
	"eddy/testbench"
	"eddy/testbench/engine/sim"
	"eddy/workload/checker"
	"eddy/workload/report"
)

// causeCommand holds the flags of eddy cause.
type causeCommand struct {
	program *program.Program
	to      command.Outputs
	bin     string
}

// CauseCommand returns the command eddy cause.
func CauseCommand(p *program.Program) *cobra.Command {
	c := &causeCommand{program: p}
	cmd := &cobra.Command{Args: cobra.MaximumNArgs(1), RunE: c.runArgs}

	flags := cmd.Flags()
	flags.StringVar(&c.to.Store, "store", stored.DefaultStore, "`directory` in which runs are stored")
	outfile.Var(flags, &c.to.JSON, "json", outfile.JSON,
		"also write the result to this `file`; use - for standard output")
	flags.BoolVar(&c.to.Quiet, "quiet", false, "do not show progress")
	flags.StringVar(&c.bin, "bin", "", "simulate this `program` instead of the one that the run used")
	return cmd
}

// runArgs examines the run that args name, or else the latest one.
func (c *causeCommand) runArgs(cmd *cobra.Command, args []string) (err error) {
	dir := filepath.Join(c.to.Store, "latest")
	if len(args) == 1 {
		dir = args[0]
	}

	dir = rundir.OrNewest(dir)
	c.to.Reports, err = outfile.Prepare(cmd.Flags(), append(outfile.ProgramInputs(c.bin, nil), dir)...)
	if err != nil {
		return err
	}
	return c.run(dir)
}

// run reproduces the failed run in dir, and reports when its failure became inevitable.
func (c *causeCommand) run(dir string) error {
	if err := requireFinished(dir); err != nil {
		return err
	}

	s, err := c.program.StoredSimulationOf(dir, c.bin)
	if err != nil {
		return err
	}
	sim.CollectLess(&s.Options)

	var decisions explain.Decisions
	out := c.simulate(s, &decisions)
	failure := sim.Failure(&out)
	if out.Err != nil {
		return out.Err
	}

	if rerunDiffers(s, &out.Run) {
		return c.fromFiles(dir, s.Options, withRemedy(s, errNotDeterministic))
	}
	err = program.CheckSame(dir, out.History)
	if errors.Is(err, program.ErrOtherRun) {
		return c.fromFiles(dir, s.Options, withRemedy(s, err))
	}
	if err != nil {
		return err
	}

	switch {
	case failure == "":
		return fmt.Errorf("%s is valid: specify a failed run", dir)
	case sim.Vacuous(&out):
		return fmt.Errorf("%s is vacuous (%s): specify a failed run", dir, failure)
	}
	return c.examine(dir, s, &out, &decisions)
}

// simulate runs s, shows its progress, and collects its decisions.
func (c *causeCommand) simulate(s sim.Simulation, decisions *explain.Decisions) testbench.Outcome {
	config := s.Config(nil)
	config.Recorder = decisions
	shown := progress.New(c.to.Quiet)
	config.Attend = func(run *testbench.Runner) {
		if shown.Due() {
			shown.Show("reproducing the run: " + run.Status().String())
		}
	}

	out := sim.Run(s.Options, config)
	shown.Clear()
	return out
}

// examine searches for the moment at which the failure of a reproduced run became inevitable. It prints the result, and
// stores it with the run in dir.
func (c *causeCommand) examine(dir string, s sim.Simulation, out *testbench.Outcome, d *explain.Decisions) error {
	forks, failure := sim.FuturesOf(out, func() sim.Config { return s.Config(nil) })
	fmt.Fprintf(c.to.Out(), "%s: %s\n", s.Options.Workload, report.OneLine(failure))

	shown, release := progress.Watched(c.to.Quiet)
	defer release()
	tryForks := func(at time.Duration, n int, yield func(bool) bool) {
		shown.Show(fmt.Sprintf("simulating %d futures from %.3f s", n, at.Seconds()))
		if !shown.Interrupted() {
			forks.From(at, n, func(fails bool) bool { return yield(fails) && !shown.Interrupted() })
		}
	}
	found := explain.FindInevitable(sim.LastMoment(out.History), false, tryForks)
	shown.Clear()
	if shown.Interrupted() {
		return errors.New("interrupted before finding when the failure became inevitable")
	}

	cause := explain.Examination{Failure: failure, Inevitable: found, Decisions: d.Last(found.From.At)}
	cause.Print(c.to.Out())
	if r, err := stored.Results(dir, c.program.Workloads); err == nil && r.Cause != "" {
		fmt.Fprintf(c.to.Out(), "\nWhat went wrong first: %s\n", report.OneLine(r.Cause))
	}
	return errors.Join(
		outfile.WriteJSON(filepath.Join(dir, explain.ExaminationFile), cause),
		outfile.WriteJSON(c.to.JSON, cause),
	)
}

// requireFinished returns an error if the run in dir has no verdict because of how it has ended.
func requireFinished(dir string) error {
	end := model.Open(dir).Ending()
	if end.IsUnfinished() || end.Kind == ending.CouldNotStart {
		const remedy = "specify a run that has finished and failed; for this one, run: "
		return errors.New(dir + " " + end.Clause() + ": " + remedy + program.Command([]string{"check", dir}))
	}
	return nil
}

// fromFiles explains a run that cannot be reproduced, using only its stored history and messages.
func (c *causeCommand) fromFiles(dir string, o testbench.Options, why error) error {
	run, err := rundir.NewChecker(c.program, dir)
	if err != nil {
		return err
	}
	defer run.Close()

	run.Options = o
	out := run.Check(recheck.EddysVerdict)
	if out.Err != nil {
		return out.Err
	}
	if out.Results.Verdict() == checker.Valid {
		return fmt.Errorf("%s is valid: specify a failed run", dir)
	}

	if out.Meta.Cause == "" {
		explain.Of(dir, &out)
	}
	command.Warn(out.Meta.Warnings)
	fmt.Fprintf(c.to.Out(), "%s: %s\nThis analysis uses only the run's stored files, "+
		"which do not show when the failure became inevitable: %v\n\nWhat went wrong first: %s\n",
		o.Workload, report.OneLine(sim.Failure(&out)), why, report.OneLine(out.Meta.Cause))
	return nil
}
