package command

import (
	"context"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"eddy/internal/cli/cmdline"
	"eddy/internal/cli/nodeflags"
	"eddy/internal/cli/program"
	"eddy/internal/cli/progress"
	"eddy/internal/explain"
	"eddy/internal/explain/again"
	"eddy/internal/stored"
	"eddy/internal/stored/model"
	"eddy/testbench"
	"eddy/testbench/engine/sim"
)

// ExplainRun adds an explanation of what went wrong first to the outcome of a failed simulation. Ctrl-C ends the
// search for it.
func ExplainRun(s sim.Simulation, out *testbench.Outcome) {
	ctx, release := progress.UntilInterrupt()
	defer release()
	explainRunContext(ctx, s, out)
}

// explainRunContext is like [ExplainRun], but ends the search when ctx is done.
func explainRunContext(ctx context.Context, s sim.Simulation, out *testbench.Outcome) {
	again.Run(ctx, s, out, followCommands)
}

// HadNoActors reports whether the programs of a traced simulation have served requests without actors. A program that
// has exited or was killed reports no statistics, so its log decides.
func HadNoActors(out *testbench.Outcome) bool {
	if out.Results.Stats.OKCount == 0 || out.Run.Actors.Handled > 0 {
		return false
	}
	if out.Meta.Dir == "" {
		return len(out.Results.Problems)+len(out.History.Faults()) == 0
	}
	return model.Open(out.Meta.Dir).Files().Untraced()
}

// ExplainTest adds an explanation of what went wrong first to the outcome of a failed eddy test run, as far as the
// run's files show it.
func ExplainTest(out *testbench.Outcome, traced bool) {
	if !again.NeedsCause(out) || out.Meta.Dir == "" {
		return
	}
	commands := followCommands(out, explain.Of(out.Meta.Dir, out))

	ofCommand := out.Meta.Flags
	if dash := slices.Index(ofCommand, "--"); dash >= 0 {
		ofCommand = ofCommand[:dash]
	}
	needsTrace := !traced && !nodeflags.Has(ofCommand, "bin")
	if len(out.Meta.Flags) > 0 && (out.Options.Seed != 0 || needsTrace) {
		repeat := WithSeed(out.Meta.Flags, out.Options.Seed)
		if needsTrace {
			repeat = cmdline.With(repeat, "--trace", "full")
		}
		commands = append([]string{program.Command(repeat)}, commands...)
	}

	out.Meta.Commands = commands
	again.Keep(out)
}

// WithSeed sets --seed in a run's arguments, so that they reproduce its operations and faults. A seed of 0 stands for a
// Maelstrom run, which has no seed, and leaves the arguments unchanged.
func WithSeed(args []string, seed uint64) []string {
	if seed == 0 {
		return args
	}

	var kept []string
	for i, arg := range args {
		if arg == "--" {
			kept = append(kept, args[i:]...)
			break
		}
		isFlag := arg == "--seed" || strings.HasPrefix(arg, "--seed=")
		isValue := i > 0 && args[i-1] == "--seed"
		if !isFlag && !isValue {
			kept = append(kept, arg)
		}
	}
	return cmdline.With(kept, "--seed", strconv.FormatUint(seed, 10))
}

// followCommands returns the command that follows a value or a message through the trace, or nil if follow is empty.
func followCommands(out *testbench.Outcome, follow string) []string {
	if follow == "" {
		return nil
	}
	command := []string{"trace"}
	if run := out.Meta.Dir; run != "" && filepath.Dir(filepath.Dir(run)) != stored.DefaultStore {
		command = append(command, run)
	}
	return []string{program.Command(append(command, "--follow", follow))}
}
