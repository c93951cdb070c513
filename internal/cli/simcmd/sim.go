// Package simcmd implements eddy sim. It turns the flags into a simulation, and either runs that once or passes it to
// package searches.
package simcmd

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"eddy/actor/node"
	"eddy/internal/base/redact"
	"eddy/internal/cli/cmdline"
	"eddy/internal/cli/command"
	"eddy/internal/cli/outfile"
	"eddy/internal/cli/program"
	"eddy/internal/cli/progress"
	"eddy/internal/cli/searches"
	"eddy/internal/cli/serve"
	"eddy/internal/cli/vet"
	"eddy/internal/cli/workers"
	"eddy/internal/engine"
	"eddy/internal/engine/programs"
	"eddy/internal/engine/realtime"
	"eddy/internal/findings/goroutines"
	"eddy/internal/sweeps/search"
	"eddy/testbench"
	"eddy/testbench/engine/sim"
	"eddy/workload/report"
)

// simCommand holds the flags of eddy sim.
type simCommand struct {
	program *program.Program
	options testbench.Options
	task    command.Task
	to      command.Outputs
	times   int // the value of --test-count
	many    searches.Search
	debug   string // --debug: a node and a time, such as n1@0.9s
	trace   *serve.Trace
}

// Command returns the command eddy sim.
func Command(p *program.Program) *cobra.Command { return (&simCommand{program: p}).cobra() }

func (c *simCommand) cobra() *cobra.Command {
	cmd := &cobra.Command{
		ValidArgsFunction: c.program.CompleteWorkload,
		RunE:              c.run,
	}

	flags := cmd.Flags()
	c.task.Declare(c.program, cmd, &c.options)
	c.to.Declare(flags)
	flags.IntVar(&c.times, "test-count", 1, "number of runs; stops at the first failure")
	c.declare(flags)
	c.many.Remote = workers.DeclareSweep(c.program, flags)
	return cmd
}

func (c *simCommand) declare(flags *pflag.FlagSet) {
	flags.IntVar(&c.many.Seeds, "seeds", 0,
		"run `n` consecutive seeds, starting at --seed; only failed runs are stored")
	flags.StringVar(&c.many.Strategy, "search", search.Random,
		"`strategy` that chooses the runs: "+strings.Join(search.Names(), ", ")+" or exhaustive (docs/sim.md)")
	flags.IntVar(&c.many.FaultsMax, "max-faults", searches.ScopeFaults,
		"with --search exhaustive: maximum number of faults per run, of the kinds in --nemesis")
	flags.BoolVar(&c.many.KeepGoing, "keep-going", false, "continue after a failed run, and group the failures")
	flags.StringVar(&c.many.Against, "against", "",
		"with --keep-going: compare the failures with the earlier sweep in this `file`, written by --json")
	flags.BoolVar(&c.many.NoShrink, "no-shrink", false, "do not shrink a failed run")

	flags.StringVar(&c.debug, "debug", "",
		"pause a `node` for a debugger at a given time, such as n1@0.9s (docs/debug.md)")
	c.trace = serve.DeclareTrace(flags)
	flags.Lookup("bin").Usage = command.SimulatedBin
}

// isExhaustive reports whether the command makes an exhaustive search.
func (c *simCommand) isExhaustive() bool { return c.many.Strategy == search.AllOrders }

// isSweep reports whether the command makes many runs.
func (c *simCommand) isSweep() bool { return c.many.Seeds > 0 || c.isExhaustive() }

// run makes the single run or the sweep that the command line specifies.
func (c *simCommand) run(cmd *cobra.Command, args []string) error {
	o := &c.options
	meta := report.Meta{Flags: os.Args[1:]}
	nodeArgs, err := c.resolveFlags(cmd, args, &meta)
	if err != nil {
		return err
	}
	made, err := c.simulation(cmd.Flags(), nodeArgs, meta)
	if err != nil {
		return err
	}

	if c.isSweep() {
		command.Warn(made.Meta.Warnings)
	} else {
		command.Warn(command.WithoutTimingNote(made.Meta.Warnings))
	}
	if c.isSweep() || !o.LogStderr { // Only a single run prints its logs.
		command.AnnounceLog(c.to.Quiet)
	}
	sim.CollectLess(o)
	release := exitSoonAfterInterrupt()
	defer release()

	if vet.SharesProcess(c.program, o) {
		c.to.Source = vet.StartOwn(o, c.to.Quiet, func(dir string) []string {
			return vet.WithBin(redact.Args(command.WithSeed(meta.Flags, o.Seed)), dir, o.Workload, nodeArgs)
		})
	}
	c.to.Programs = vet.ProgramsOf(made, c.to.Quiet)
	made.Actors.Suspects = c.to.Source.Suspects
	c.many.Challenge = c.task.Challenge
	c.many.To = c.to

	switch {
	case c.isExhaustive():
		return c.many.Exhaust(made)
	case c.many.Seeds > 0:
		return c.many.RunSeeds(made)
	}
	return c.runOnce(made)
}

// resolveFlags checks the command line, completes the options and meta, and returns the arguments of the nodes.
func (c *simCommand) resolveFlags(cmd *cobra.Command, args []string, meta *report.Meta) ([]string, error) {
	flags := cmd.Flags()
	o := &c.options
	if !flags.Changed("strict-actors") {
		o.StrictActors = o.Strict && o.Bin == "" // This must happen before a challenge sets --strict.
	}
	if c.isExhaustive() {
		c.task.Purpose = command.Enumerate
	}

	args, nodeArgs := command.SplitAtDash(cmd, args)
	nodeArgs, err := c.task.Resolve(flags, args, nodeArgs, o, meta)
	if err != nil {
		return nil, err
	}
	if err := c.repeat(flags); err != nil {
		return nil, err
	}
	if err := c.check(flags); err != nil {
		return nil, err
	}
	if c.isExhaustive() {
		if err := c.many.SetScope(flags, o, c.to); err != nil {
			return nil, err
		}
	}

	if o.Bin == "" { // For programs, see traceActors.
		if err := c.to.TraceForDiagram(flags); err != nil {
			return nil, err
		}
	}
	c.to.Reports, err = outfile.Prepare(flags, append(outfile.ProgramInputs(o.Bin, nodeArgs), c.many.Against)...)
	if err != nil {
		return nil, err
	}

	if !flags.Changed("seed") {
		o.Seed = engine.DrawSeed()
	}
	meta.Warnings = append(meta.Warnings, c.unused(flags)...)
	c.many.Remote.BuildWASM(o)
	return nodeArgs, nil
}

// simulation builds the nodes' programs, if there are any, and returns the simulation with its warnings.
func (c *simCommand) simulation(flags *pflag.FlagSet, nodeArgs []string, meta report.Meta) (sim.Simulation, error) {
	o := &c.options
	hold, err := cmdline.ParseHold(c.debug, o)
	if err != nil {
		return sim.Simulation{}, err
	}

	load := func(bin string, how programs.Build) (programs.Programs, error) {
		how.Debug = c.debug != ""
		return c.program.Loader.Load(bin, how)
	}
	made, err := c.program.SimulationWith(*o, nodeArgs, meta, load)
	if err != nil {
		return made, err
	}
	if err := c.traceActors(flags, &made); err != nil {
		return made, err
	}

	command.NoteShortRecovery(&made.Meta, c.program, o, nodeArgs)
	if !c.many.Remote.Enabled() {
		var warnings []string
		made.Violations, warnings = vet.Check(made)
		made.Meta.Warnings = append(made.Meta.Warnings, warnings...)
	}
	if c.debug == "" {
		return made, nil
	}

	loaded, _ := made.Programs.(programs.Programs)
	if loaded.HaveWASM() {
		instead := program.Command([]string{"trace", "--node", hold.Node, "--between", "0s.." + hold.At.String()})
		return made, fmt.Errorf("--debug %s: a debugger cannot attach to WebAssembly, "+
			"so this needs a Go package on Linux. "+
			"To see what the node did until then, run without --debug, and then use %s", c.debug, instead)
	}
	made.Programs = programs.Held{Programs: loaded, Hold: hold}
	return made, nil
}

// traceActors applies the trace flags to a simulation. It warns of each program that cannot be traced.
func (c *simCommand) traceActors(flags *pflag.FlagSet, s *sim.Simulation) error {
	requested, err := c.trace.Options()
	loaded, _ := s.Programs.(programs.Programs)
	if err != nil || loaded == nil {
		if len(c.trace.Arguments(flags)) > 0 { // The trace does not affect the course of such a run.
			s.Actors.Trace = requested
		}
		return err
	}

	traceable := 0
	var warnings []string
	for i, path := range programs.Paths(s.Options.Bin) {
		why := loaded.NoActors(i)
		warning := fmt.Sprintf("--trace records only the network's messages for %s: %s.", path, why)
		if why == "" {
			traceable++
		} else if requested.On() && !slices.Contains(warnings, warning) {
			warnings = append(warnings, warning)
		}
	}
	command.Warn(warnings)

	// A diagram must show the run that the seed gives without it.
	needsTrace := c.to.HTML != "" && !flags.Changed("trace")
	keepsRun := traceable == len(loaded) && s.Options.Pauses == goroutines.PausesNever
	if needsTrace && keepsRun {
		requested.Mode = node.TraceFull
	}
	if requested.On() && traceable > 0 {
		s.Options.Trace = requested
	}
	return nil
}

// repeat treats Maelstrom's --test-count as --seeds.
func (c *simCommand) repeat(flags *pflag.FlagSet) error {
	if c.times == 1 {
		return nil
	}
	if flags.Changed("seeds") || c.many.KeepGoing {
		return fmt.Errorf("--test-count %d cannot be used with --seeds or --keep-going: "+
			"--test-count is Maelstrom's name for --seeds %d; use one of them", c.times, c.times)
	}

	c.many.Seeds = c.times
	return nil
}

// check rejects invalid values and combinations of the flags for sweeps.
func (c *simCommand) check(flags *pflag.FlagSet) error {
	many := &c.many
	isSingle := many.Seeds == 0 && !c.isExhaustive()
	hasNoSingleStore := many.Seeds > 0 || c.to.NoStore
	hasSweepFlag := many.KeepGoing || many.NoShrink || many.Remote.Enabled()

	switch {
	case flags.Changed("seeds") && many.Seeds < 1:
		return fmt.Errorf("--seeds %d: expected at least 1", many.Seeds)
	case c.to.HTML != "" && hasNoSingleStore:
		return errors.New("--html cannot be used with --seeds or --no-store: " +
			"a diagram needs the files of one run; rerun one seed with --seed and --html")
	case !c.isExhaustive() && !slices.Contains(search.Names(), many.Strategy):
		return fmt.Errorf("--search %s: expected one of %s, %s",
			many.Strategy, strings.Join(search.Names(), ", "), search.AllOrders)
	case c.debug != "" && c.isSweep():
		return fmt.Errorf("--debug %s needs a single run: select it with --seed", c.debug)
	case isSingle && flags.Changed("search"):
		return fmt.Errorf("--search %s requires --seeds: a search needs many runs; add --seeds 100", many.Strategy)
	case many.Remote.Enabled() && many.Strategy == search.Coverage:
		return fmt.Errorf("--search %s cannot be used with --on: "+
			"it learns from messages, which workers do not send back; use another strategy", many.Strategy)
	case flags.Changed("max-faults") && !c.isExhaustive():
		return fmt.Errorf("--max-faults %d requires --search exhaustive: "+
			"in other runs, --nemesis-interval controls the number of faults", many.FaultsMax)
	case many.FaultsMax < 0:
		return fmt.Errorf("--max-faults %d: expected 0 or more", many.FaultsMax)
	case many.Against != "" && !many.KeepGoing:
		return fmt.Errorf("--against %s requires --keep-going: "+
			"a sweep that stops at its first failure cannot tell which failures are gone", many.Against)
	case isSingle && hasSweepFlag:
		return fmt.Errorf("%s requires --seeds: it applies only to a sweep of many runs; add --seeds 100",
			firstSweepFlag(flags))
	}
	return many.Remote.Check(flags)
}

// unused returns a warning for each flag that was set but has no effect on the run.
func (c *simCommand) unused(flags *pflag.FlagSet) []string {
	all := slices.Concat(
		cmdline.Unused(c.program.Workloads, flags, &c.options),
		command.Unused(flags, &c.options, command.Simulator),
	)
	for _, flag := range c.trace.Arguments(flags) {
		if c.to.NoStore && c.options.Bin == "" { // In a program, a trace moves the pauses.
			all = append(all, flag+" has no effect with --no-store: a trace needs files.")
		}
	}
	return all
}

// firstSweepFlag returns the first of the flags for sweeps that was set. At least one must have been.
func firstSweepFlag(flags *pflag.FlagSet) string {
	names := []string{"keep-going", "no-shrink", "on"}
	return "--" + names[slices.IndexFunc(names, flags.Changed)]
}

// interruptGrace is how long eddy sim may take to write its report after an interrupt.
const interruptGrace = 1500 * time.Millisecond

// exitSoonAfterInterrupt terminates the process if it is still running interruptGrace after an interrupt. A simulation
// notices an interrupt only between steps, and neither a long step nor a checker can be cancelled. The nodes are killed
// together with their parent.
func exitSoonAfterInterrupt() (release func()) {
	interrupted, stop := progress.UntilInterrupt()
	finished := make(chan struct{})

	context.AfterFunc(interrupted, func() {
		select {
		case <-finished:
		case <-time.After(interruptGrace):
			fmt.Fprintln(os.Stderr,
				"\nInterrupted. The run did not stop in time for a report, so its files may be incomplete.")
			os.Exit(testbench.ExitCouldNot)
		}
	})

	return func() {
		close(finished)
		stop()
	}
}

// runOnce makes a single run, and reports it.
func (c *simCommand) runOnce(s sim.Simulation) error {
	fmt.Fprintf(c.to.Out(), "Running in the simulator from seed %d.\n", s.Options.Seed)
	interrupts, release := realtime.Interrupts()
	defer release()
	shown := progress.New(c.to.Quiet)
	ctx, stop := progress.UntilInterrupt()
	defer stop()

	end := command.Interruptible(interrupts)
	attend := func(c *testbench.Runner) {
		if shown.Due() {
			shown.Show(c.Status().String())
		}
		end(c)
	}
	if c.debug == "" {
		attend = new(command.Pace).Watch(c.to, &s.Options, program.Name()+" test", attend)
	}

	var outcome testbench.Outcome
	if c.to.NoStore {
		outcome = s.Show(attend)
	} else {
		outcome = s.Record(c.to.Store, attend)
	}

	if c.trace.On() && s.Options.Trace.On() && command.HadNoActors(&outcome) {
		outcome.Meta.Warnings = append(outcome.Meta.Warnings, "--trace found no actors: "+
			"a program must call node.Run, or give its actor system the option node.Instrument().")
	}

	if held, ok := s.Programs.(programs.Held); ok {
		s.Programs = held.Programs // The explanation reruns the simulation, and must not pause for the debugger.
	}
	s.RemeasureTargets(&outcome, end)
	command.Conclude(ctx, s, &outcome, c.to, end)
	command.SuggestJitter(&outcome)

	shown.Clear()
	return c.to.Draw(c.program.Workloads, outcome.Meta.Dir, c.to.Finish(&outcome))
}
