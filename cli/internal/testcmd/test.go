// Package testcmd implements eddy test, which runs a cluster of real processes. It chooses the engine and the nodes'
// program, sets up metrics, profiles and recordings, and reports each run.
package testcmd

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"eddy/actor/node"
	"eddy/cli/cmdline"
	"eddy/cli/internal/command"
	"eddy/cli/internal/flagargs"
	"eddy/cli/internal/glomers"
	"eddy/cli/internal/help"
	"eddy/cli/internal/liveactors"
	"eddy/cli/internal/runsize"
	"eddy/cli/internal/watchdog"
	"eddy/cli/program"
	"eddy/cli/workers"
	"eddy/internal/actorkit/overrides"
	"eddy/internal/scratch"
	"eddy/testbench"
	"eddy/testbench/engine"
	"eddy/testbench/engine/programs"
	"eddy/testbench/engine/realtime"
	"eddy/testbench/stored"
	"eddy/workload/report"
)

type testCommand struct {
	program     *program.Program
	options     testbench.Options
	task        command.Task
	to          command.Outputs
	engine      string // the value of --engine
	times       int    // the value of --test-count
	trace       *cmdline.Trace
	remote      *workers.Nodes
	instruments instruments
}

// Command returns the command eddy test.
func Command(p *program.Program) *cobra.Command {
	c := &testCommand{program: p}
	cmd := &cobra.Command{
		ValidArgsFunction: c.program.CompleteWorkload,
		RunE:              c.run,
	}
	flags := cmd.Flags()
	c.task.Declare(c.program, cmd, &c.options)
	c.task.Processes = true
	c.to.Declare(flags)
	flags.IntVar(&c.times, "test-count", 1, "number of runs; stops at the first failure")
	flags.StringVar(&c.engine, "engine", "", "maelstrom, builtin or nats (nodes on other machines); default: Maelstrom if it is installed")
	c.remote = workers.DeclareNodes(flags, command.LogToStderr)
	c.trace = cmdline.DeclareTrace(flags)
	c.instruments.declare(flags)
	help.Hide(flags, command.OnlySimulated...)
	help.Hide(flags, "stalls")
	flags.Lookup("nemesis").Usage += "; eddy help faults says which of them need the simulator"
	return cmd
}

func (c *testCommand) run(cmd *cobra.Command, args []string) error {
	args, given := command.SplitAtDash(cmd, args)
	flags, o := cmd.Flags(), &c.options
	meta := report.Meta{Flags: os.Args[1:]}
	nodeArgs, err := c.task.Settle(flags, args, given, o, &meta)
	if err != nil {
		return err
	}
	w, err := c.program.Workloads.Named(o.Workload)
	if err != nil {
		return err
	}
	chosen, err := engine.ForWorkload(w, c.engine, engine.Maelstrom(false), engine.Builtin(nil), c.remote.Engine())
	if err != nil {
		return err
	}
	if err := c.remote.Check(flags, c.engine); err != nil {
		return err
	}
	if err := cmdline.CheckProcesses(o); err != nil {
		return err
	}
	meta.Warnings = append(meta.Warnings, cmdline.Unused(c.program.Workloads, flags, o)...)
	meta.Warnings = append(meta.Warnings, command.Unused(flags, o, chosen.Name)...)
	meta.Warnings = append(meta.Warnings, c.task.UnusedDiskLatency(o, nodeArgs)...)
	if err := c.instruments.settle(flags, c.engine, c.to.NoStore, o); err != nil {
		return err
	}
	bin := o.Bin // as given; place may replace it
	nodes, err := c.place(flags, nodeArgs)
	if err != nil {
		return err
	}
	actorFlags := slices.Concat(nodes.Overrides, o.Overrides)
	switch {
	case len(o.Overrides) > 0 && c.engine == workers.EngineNATS:
		return errors.New("--actor cannot be used with --engine nats: pass it to the nodes instead, after --")
	case len(actorFlags) > 0 && c.instruments.metrics == 0 && c.engine != workers.EngineNATS:
		o.Env = append(o.Env, node.MetricsVariable+"=1s") // The metrics reveal which actors exist.
	}
	if err := errors.Join(o.Validate(), overrides.CheckLive(nodes.Overrides)); err != nil {
		return err
	}
	large, err := runsize.Check(o, runsize.Processes)
	if err != nil {
		return err
	}
	meta.Warnings = append(meta.Warnings, large...)
	if c.to.Reports, err = cmdline.PrepareOutputs(flags, "json", "html"); err != nil {
		return err
	}
	if c.to.NoStore { // The engine writes files even with --no-store.
		var remove func()
		if c.to.Store, remove, err = scratch.New("test"); err != nil {
			return err
		}
		defer remove()
	}
	if err := os.MkdirAll(filepath.Join(c.to.Store, o.Workload), 0o755); err != nil {
		return fmt.Errorf("--store %s: %w; choose another --store, or --no-store", c.to.Store, err)
	}
	meta.Warnings = append(meta.Warnings, nodes.Warnings...)
	unplaced := *o
	unplaced.Bin = bin
	meta.Warnings = append(meta.Warnings, command.ShortRecovery(c.program, &unplaced, nodeArgs)...)
	command.Warn(meta.Warnings)
	fmt.Fprintln(c.to.Out(), chosen.Says)
	if o.Strict && chosen.Name == engine.NameMaelstrom {
		fmt.Fprintln(c.to.Out(), "Some checks of --strict need --engine builtin; docs/verdicts.md lists them.")
	}
	meta.NodeOf = o.NodeOf()
	return command.Repeated(c.to.Out(), c.times, func(i int) error {
		if err := program.CheckUnused(nodes.Data); err != nil {
			return err
		}
		job := c.to.Job(*o, meta)
		if o.Seed != 0 {
			job.Options.Seed += uint64(i)
		}
		var release func()
		job.Interrupts, release = realtime.Interrupts()
		outcome := c.instruments.profiled(c.to.Store, job.Options, func(o testbench.Options) testbench.Outcome {
			job.Options = o
			return chosen.Run(job)
		})
		release()
		traced := c.trace.Mode == node.TraceFull || nodes.Trace.Mode == node.TraceFull
		if len(actorFlags) > 0 && c.engine != workers.EngineNATS {
			liveactors.Read(&outcome, actorFlags)
		}
		if errors.Is(outcome.Err, overrides.ErrNotApplied) { // The verdict holds for the nodes' own settings.
			outcome.Meta.Warnings = append(outcome.Meta.Warnings, outcome.Err.Error()+".")
			outcome.Err = nil
		}
		outcome.Meta.Actors = stored.Mishaps(outcome.Meta.Dir)
		if !watchdog.NoteBlocked(&outcome) { // A blocked handler already explains any failures that follow from it.
			c.to.AnnounceVerdict(&outcome)
			command.ExplainTest(&outcome, traced)
		}
		dir := outcome.Meta.Dir
		if c.to.NoStore {
			scratch.KeepIfNamed(c.to.Store, outcome.Err)
			outcome.Meta.Dir = ""
			outcome.Meta.Commands = slices.DeleteFunc(outcome.Meta.Commands, func(command string) bool { return strings.Contains(command, c.to.Store) })
		}
		outcome.Meta.Next = append(nextSteps(&outcome, c.to.Store, traced, bin == ""), outcome.Meta.Next...)
		glomers.SuggestSlowerNetwork(c.program, &outcome, c.task.Challenge, bin, given)
		return c.to.Draw(c.program.Workloads, dir, c.to.Finish(&outcome))
	})
}

// place determines which program runs the nodes. For Eddy's own nodes, it also returns their parsed flags.
func (c *testCommand) place(flags *pflag.FlagSet, nodeArgs []string) (nodes cmdline.Nodes, err error) {
	o := &c.options
	bin := o.Bin
	if bin == "" {
		// Only Eddy's own nodes are traced for the diagram. For other programs, it is drawn from the network's journal.
		if err := c.to.TraceForPicture(flags); err != nil {
			return nodes, err
		}
	}
	nodeArgs, err = c.passTrace(flags, nodeArgs)
	if err != nil {
		return nodes, err
	}

	switch {
	case bin == "":
		nodes, err = c.program.ServeItself(o, nodeArgs)
	case programs.IsWASM(bin):
		o.Bin, o.Args, err = program.WASICommand(bin, nodeArgs)
	default:
		o.Args = nodeArgs
	}
	if err == nil && c.engine == workers.EngineNATS {
		err = c.remote.Settle(bin, nodeArgs, o)
	}
	return nodes, err
}

// passTrace passes the command's trace flags on to the nodes, and returns their arguments. If the nodes may have their
// own flags of these names, it uses the environment instead, which only nodes that are built on actor/node read.
func (c *testCommand) passTrace(flags *pflag.FlagSet, nodeArgs []string) ([]string, error) {
	given := c.trace.Arguments(flags)
	if len(given) == 0 {
		return nodeArgs, nil
	}

	isTaken := func(f flagargs.Flag) bool { return !c.task.IsEddysFlag(f.Name) }
	if c.options.Bin == "" && !slices.ContainsFunc(flagargs.Split(given), isTaken) {
		return slices.Concat(nodeArgs, given), nil
	}

	asked, err := c.trace.Options()
	c.options.Env = append(c.options.Env, asked.Variable())
	return nodeArgs, err
}
