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
	"eddy/internal/base/scratch"
	"eddy/internal/cli/cmdline"
	"eddy/internal/cli/command"
	"eddy/internal/cli/glomers"
	"eddy/internal/cli/help"
	"eddy/internal/cli/liveactors"
	"eddy/internal/cli/nodeflags"
	"eddy/internal/cli/outfile"
	"eddy/internal/cli/program"
	"eddy/internal/cli/runsize"
	"eddy/internal/cli/serve"
	"eddy/internal/cli/vet"
	"eddy/internal/cli/workers"
	"eddy/internal/engine"
	"eddy/internal/engine/programs"
	"eddy/internal/engine/realtime"
	"eddy/internal/nodekit/overrides"
	"eddy/testbench"
	"eddy/workload/report"
)

// testCommand holds the flags of eddy test.
type testCommand struct {
	program     *program.Program
	options     testbench.Options
	task        command.Task
	to          command.Outputs
	engine      string // the value of --engine
	times       int    // the value of --test-count
	trace       *serve.Trace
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
	flags.StringVar(&c.engine, "engine", "",
		"maelstrom, builtin or nats (nodes on other machines); default: Maelstrom if it is installed")
	c.remote = workers.DeclareNodes(flags, command.LogToStderr)
	c.trace = serve.DeclareTrace(flags)
	c.instruments.declare(flags)

	help.Hide(flags, command.OnlySimulated...)
	help.Hide(flags, "stalls")
	flags.Lookup("nemesis").Usage += "; eddy help faults says which of them need the simulator"
	return cmd
}

// A plan holds everything besides the options that the runs of one command have in common.
type plan struct {
	meta       report.Meta
	engine     engine.Engine
	bin        string      // the value of --bin; [testCommand.resolveProgram] may replace it in the options
	given      []string    // the arguments after "--"
	nodeArgs   []string    // given, combined with the node flags of a challenge
	nodes      serve.Nodes // the parsed flags of Eddy's own nodes
	actorFlags []string    // the values of --actor, both of the nodes and of the command
}

// run makes the runs that the command line specifies, up to the first failure.
func (c *testCommand) run(cmd *cobra.Command, args []string) error {
	p, err := c.resolveFlags(cmd, args)
	if err != nil {
		return err
	}
	if err := c.resolveNodes(cmd.Flags(), p); err != nil {
		return err
	}

	c.to.Reports, err = outfile.Prepare(cmd.Flags(), outfile.ProgramInputs(p.bin, p.given)...)
	if err != nil {
		return err
	}
	if c.to.NoStore { // The engine writes files even with --no-store.
		var remove func()
		c.to.Store, remove, err = scratch.New("test")
		if err != nil {
			return err
		}
		defer remove()
	}
	if err := os.MkdirAll(filepath.Join(c.to.Store, c.options.Workload), 0o755); err != nil {
		return fmt.Errorf("--store %s: %w; choose another --store, or --no-store", c.to.Store, err)
	}

	c.announce(p)
	p.meta.NodeOf = c.options.NodeOf()
	return command.Repeated(c.to.Out(), c.times, func(i int) error { return c.runOnce(p, i) })
}

// resolveFlags determines the workload and the engine, and checks the flags against them.
func (c *testCommand) resolveFlags(cmd *cobra.Command, args []string) (p *plan, err error) {
	flags := cmd.Flags()
	o := &c.options
	p = &plan{meta: report.Meta{Flags: os.Args[1:]}}
	args, p.given = command.SplitAtDash(cmd, args)
	p.nodeArgs, err = c.task.Resolve(flags, args, p.given, o, &p.meta)
	if err != nil {
		return nil, err
	}

	w, err := c.program.Workloads.Named(o.Workload)
	if err != nil {
		return nil, err
	}
	p.engine, err = engine.ForWorkload(w, c.engine, engine.Maelstrom(false), engine.Builtin(nil), c.remote.Engine())
	if err != nil {
		return nil, err
	}
	if err := c.remote.Check(flags, c.engine); err != nil {
		return nil, err
	}
	if err := cmdline.CheckProcesses(o); err != nil {
		return nil, err
	}

	p.warn(cmdline.Unused(c.program.Workloads, flags, o))
	p.warn(command.Unused(flags, o, p.engine.Name))
	p.warn(c.task.UnusedDiskLatency(o, p.nodeArgs))
	return p, c.instruments.apply(flags, c.engine, c.to.NoStore, o)
}

// warn adds warnings to the report of each run.
func (p *plan) warn(warnings []string) {
	p.meta.Warnings = append(p.meta.Warnings, warnings...)
}

// resolveNodes determines how the nodes are started, and checks the complete options.
func (c *testCommand) resolveNodes(flags *pflag.FlagSet, p *plan) (err error) {
	o := &c.options
	p.bin = o.Bin
	c.to.Programs = vet.NewPrograms(o, c.to.Quiet)
	p.nodes, err = c.resolveProgram(flags, p.nodeArgs)
	if err != nil {
		return err
	}

	p.actorFlags = slices.Concat(p.nodes.Overrides, o.Overrides)
	if len(p.actorFlags) > 0 && c.instruments.metrics == 0 {
		o.Env = append(o.Env, node.MetricsVariable+"=1s") // The metrics reveal which actors exist.
	}
	if err := errors.Join(o.Validate(), overrides.CheckLive(p.nodes.Overrides)); err != nil {
		return err
	}

	large, err := runsize.Check(o, runsize.Processes, runsize.Cluster{})
	p.warn(large)
	return err
}

// announce completes the warnings of the plan and prints them, followed by the engine that is used.
func (c *testCommand) announce(p *plan) {
	withGivenBin := c.options
	withGivenBin.Bin = p.bin
	p.warn(p.nodes.Warnings)
	command.NoteShortRecovery(&p.meta, c.program, &withGivenBin, p.nodeArgs)
	command.Warn(p.meta.Warnings)

	fmt.Fprintln(c.to.Out(), p.engine.Announcement)
	if c.options.Strict && p.engine.Name == engine.NameMaelstrom {
		fmt.Fprintln(c.to.Out(), "Some checks of --strict need --engine builtin; docs/verdicts.md lists them.")
	}
}

// runOnce makes the run with the index i, and reports it.
func (c *testCommand) runOnce(p *plan, i int) error {
	if err := program.CheckUnused(p.nodes.Data); err != nil {
		return err
	}

	job := c.to.Job(c.options, p.meta)
	if c.options.Seed != 0 {
		job.Options.Seed += uint64(i)
	}
	var release func()
	job.Interrupts, release = realtime.Interrupts()
	outcome := c.instruments.profiled(c.to.Store, job.Options, func(o testbench.Options) testbench.Outcome {
		job.Options = o
		return p.engine.Run(job)
	})
	release()

	traced := c.trace.Mode == node.TraceFull || p.nodes.Trace.Mode == node.TraceFull
	c.explain(p, &outcome, traced)
	dir := outcome.Meta.Dir
	if c.to.NoStore {
		c.forgetFiles(&outcome)
	}

	outcome.Meta.Next = append(nextSteps(&outcome, c.to.Store, traced, p.bin == ""), outcome.Meta.Next...)
	glomers.SuggestSlowerNetwork(c.program, &outcome, c.task.Challenge, p.bin, p.given)
	return c.to.Draw(c.program.Workloads, dir, c.to.Finish(&outcome))
}

// explain checks that the nodes have applied the values of --actor, and finds the cause of a failure.
func (c *testCommand) explain(p *plan, outcome *testbench.Outcome, traced bool) {
	if len(p.actorFlags) > 0 {
		liveactors.Read(outcome, p.actorFlags)
	}
	if errors.Is(outcome.Err, overrides.ErrNotApplied) { // The verdict holds for the nodes' own settings.
		outcome.Meta.Warnings = append(outcome.Meta.Warnings, outcome.Err.Error()+".")
		outcome.Err = nil
	}

	c.to.AnnounceVerdict(outcome)
	command.ExplainTest(outcome, traced)
}

// forgetFiles removes the references to the temporary store of --no-store from an outcome. The store is kept if the
// outcome's error names it.
func (c *testCommand) forgetFiles(outcome *testbench.Outcome) {
	scratch.KeepIfNamed(c.to.Store, outcome.Err)
	outcome.Meta.Dir = ""
	outcome.Meta.Commands = slices.DeleteFunc(outcome.Meta.Commands, func(command string) bool {
		return strings.Contains(command, c.to.Store)
	})
}

// resolveProgram determines which program runs the nodes. For Eddy's own nodes, it also returns their parsed flags.
func (c *testCommand) resolveProgram(flags *pflag.FlagSet, nodeArgs []string) (nodes serve.Nodes, err error) {
	o := &c.options
	bin := o.Bin
	if bin == "" {
		// Only Eddy's own nodes are traced for the diagram. For other programs, it is drawn from the network's journal.
		if err := c.to.TraceForDiagram(flags); err != nil {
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

	isTaken := func(f nodeflags.Flag) bool { return !c.task.IsEddysFlag(f.Name) }
	if c.options.Bin == "" && !slices.ContainsFunc(nodeflags.Split(given), isTaken) {
		return slices.Concat(nodeArgs, given), nil
	}

	requested, err := c.trace.Options()
	c.options.Env = append(c.options.Env, requested.Variable())
	return nodeArgs, err
}
