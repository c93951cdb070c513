package glomers

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"eddy/internal/cli/cmdline"
	"eddy/internal/cli/command"
	"eddy/internal/cli/program"
	"eddy/internal/engine"
	"eddy/internal/show/challenges"
	"eddy/testbench"
	"eddy/workload"
	"eddy/workload/report"
)

// attempt is the run of one challenge. It is derived from the arguments of eddy sim or eddy test in meta.Flags, so that
// those reproduce it.
type attempt struct {
	program.Challenge
	options  testbench.Options
	nodeArgs []string
	meta     report.Meta
	buildErr error // why the user's program cannot be built

	usesTopology bool // whether --topology is given, and may affect the nodes
}

// hasFlagsOf reports whether two attempts run the same nodes with the same options.
func (a attempt) hasFlagsOf(other attempt) bool {
	return slices.Equal(cmdline.Repeat(a.options, a.nodeArgs), cmdline.Repeat(other.options, other.nodeArgs))
}

// setsFlag reports whether the named flag is among the official ones of a challenge.
func setsFlag(c program.Challenge, name string) bool {
	return slices.ContainsFunc(c.Flags, func(flag string) bool { return strings.HasPrefix(flag, name+"=") })
}

// row returns the row for the attempt's outcome.
func (a attempt) row(outcome *testbench.Outcome) challenges.Row {
	// The built-in engine replaces the seed 0 with a random one.
	repeat := command.WithSeed(a.meta.Flags, outcome.Options.Seed)
	if outcome.Run.Storm.Early {
		repeat = cmdline.With(repeat, "--stop-early")
	}

	outcome.Meta.Next = []report.Step{
		{Purpose: "reproduce", Command: program.Command(repeat)},
		{Purpose: "evidence", Command: program.Command(cmdline.With(repeat, "--strict"))},
	}
	return challenges.Of(a.Challenge.Challenge, a.Workload, outcome)
}

// attempts returns the runs of the chosen challenges.
func (c *glomersCommand) attempts() (all []attempt, err error) {
	chosen, err := c.chosen()
	if err != nil {
		return nil, err
	}
	if c.topology != "" {
		if _, err := workload.Topology(c.topology, []string{"n0"}); err != nil {
			return nil, fmt.Errorf("--topology: %w", err)
		}
	}

	for _, of := range chosen {
		a, err := c.attemptAt(of)
		if err != nil {
			return nil, err
		}
		all = append(all, a)
	}
	return all, nil
}

// attemptAt returns the run that predicts a challenge. Additional flags override the official ones.
func (c *glomersCommand) attemptAt(of program.Challenge, flags ...string) (attempt, error) {
	if c.simulated() && setsFlag(of, "nemesis") {
		flags = append(flags, "--apart") // The faults must not depend on the program.
	}
	if c.engine != engine.NameMaelstrom {
		flags = append(flags, "--seed", strconv.FormatUint(c.seed, 10))
	}
	return c.attemptWith(of, command.Predict, flags)
}

// attemptWith returns a run of a challenge with additional flags.
func (c *glomersCommand) attemptWith(
	of program.Challenge, purpose command.Purpose, flags []string,
) (a attempt, err error) {
	selection, nodeArgs := c.selection(of)
	task := command.Task{Processes: !c.simulated(), Purpose: purpose}
	cmd := &cobra.Command{}
	task.Declare(c.program, cmd, &a.options)
	if err := cmd.ParseFlags(slices.Concat(selection, flags)); err != nil {
		return a, err
	}
	a.nodeArgs, err = task.Resolve(cmd.Flags(), nil, nodeArgs, &a.options, &a.meta)
	if err != nil {
		return a, err
	}

	a.Challenge = of
	a.usesTopology = cmd.Flags().Changed("topology") && !task.IgnoresTopology(&a.options, a.nodeArgs)
	if c.simulated() {
		timing := task.TimingFlags(cmd.Flags(), a.options, a.meta)
		a.meta.Flags = slices.Concat([]string{"sim", of.Workload}, selection, timing, flags)
	} else {
		a.meta.Flags = slices.Concat([]string{"test", of.Workload, "--engine", c.engine}, selection, flags)
	}
	if len(nodeArgs) > 0 {
		a.meta.Flags = slices.Concat(a.meta.Flags, []string{"--"}, nodeArgs)
	}
	return a, nil
}

// selection returns the flags that select a challenge, its topology and its program, and that program's arguments.
func (c *glomersCommand) selection(of program.Challenge) (flags, nodeArgs []string) {
	flags = []string{"--challenge", of.Number}
	if w, err := c.program.Workloads.Named(of.Workload); err == nil && w.Topology && c.topology != "" {
		flags = append(flags, "--topology", c.topology)
	}
	if words := c.programOf(of); words != nil {
		flags = append(flags, "--bin", words[0])
		nodeArgs = words[1:]
	}
	return append(flags, c.passed...), nodeArgs
}

// warnOfTopology warns if --topology has no effect on any of the runs.
func (c *glomersCommand) warnOfTopology(attempts []attempt) {
	uses := func(a attempt) bool { return a.usesTopology }
	if c.topology != "" && !slices.ContainsFunc(attempts, uses) {
		command.Warn([]string{"--topology " + c.topology +
			" has no effect: these nodes get no topology, or choose their own neighbours."})
	}
}
