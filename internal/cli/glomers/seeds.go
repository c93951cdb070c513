package glomers

import (
	"fmt"
	"os"
	"slices"
	"strconv"

	"eddy/internal/cli/command"
	"eddy/internal/cli/program"
	"eddy/internal/explain/again"
	"eddy/internal/show/challenges"
	"eddy/internal/workloadkit/caveat"
	"eddy/testbench"
	"eddy/testbench/engine/sim"
	"eddy/workload/checker"
)

// The official run of a challenge has one seed and no pauses or stalls, so it misses rare races and failures. This file
// looks for them in further runs, whose failures are only findings.

const (
	furtherSeeds = 10 // the default of --seeds
	furtherNodes = 5  // the largest cluster of a further run
	// furtherMessages bounds the work: the further runs of a challenge may send this many messages per seed, on
	// average. Unlike a bound on time, this gives the same findings on every machine.
	furtherMessages = 20_000
)

// harderFlags returns the flags that make the attempt's challenge short and busy, with only that challenge's faults.
func harderFlags(a attempt) []string {
	flags := []string{"--time-limit", "3", "--rate", "100"}
	if a.options.NodeCount > furtherNodes {
		flags = append(flags, "--node-count", strconv.Itoa(furtherNodes))
	}
	if len(a.options.Nemesis) > 0 {
		flags = append(flags, "--nemesis-interval", "1")
	}
	return flags
}

// getsFurtherSeeds reports whether an attempt simulates a user's node. Eddy's own services have their own sweeps.
func (c *glomersCommand) getsFurtherSeeds(a attempt) bool {
	served, _ := c.program.Services.Named(a.Workload) // The challenge comes from this service.
	isUsersNode := a.options.Bin != "" || !served.Builtin
	return c.simulated() && isUsersNode
}

// tryFurtherSeeds simulates further seeds of a solved challenge, up to the first failure, and adds its results to run.
func (c *glomersCommand) tryFurtherSeeds(
	solved attempt, run *sharedRun, interrupts <-chan os.Signal,
) (isInterrupted bool) {
	flags := harderFlags(solved)
	if solved.options.Bin == "" {
		flags = append(flags, "--strict-actors")
	}

	attend := command.Interruptible(interrupts)
	var messages int64
	for i := 0; i < c.seeds && messages/furtherMessages < int64(c.seeds); i++ {
		a, err := c.attemptWith(solved.Challenge, command.Provoke, command.WithSeed(flags, c.seed+1+uint64(i)))
		var s sim.Simulation
		if err == nil {
			s, err = c.program.NewSimulation(a.options, a.nodeArgs, a.meta)
		}
		if err != nil {
			run.warnings = append(run.warnings, "no further seeds were run: "+err.Error())
			return false
		}

		s.Actors.Suspects = c.to.Source.Suspects
		outcome := s.Show(attend)
		if outcome.Interrupted {
			return true
		}
		messages += outcome.Run.Net.All.Sends
		if sim.Failure(&outcome) != "" && !sim.Vacuous(&outcome) {
			run.failedSeed = explainSeed(solved, a, s, &outcome)
			return false
		}

		// Determinism is one of the rules for actors. Breaking it is often harmless, so the search continues.
		isChecked := i == 0 && a.options.StrictActors && !a.options.NoActorChecks
		if !isChecked || outcome.ExitStatus() != 0 {
			continue
		}
		isDeterministic := again.Recheck(s, &outcome, attend)
		if !isDeterministic {
			text := "The node is not deterministic, so a seed may not reproduce a failure: " +
				outcome.Run.Nondeterminism
			found := challenges.Finding{Kind: checker.NotDeterministic, Text: text, Command: a.row(&outcome).Command}
			run.findings = append(run.findings, found)
		}
	}
	return false
}

// explainSeed describes the failed run of a further seed.
func explainSeed(solved, further attempt, s sim.Simulation, outcome *testbench.Outcome) *challenges.Finding {
	failure := caveat.Append(sim.Failure(outcome), caveat.Of(outcome.Results, outcome.Meta.Busy))
	problems := outcome.Results.Problems // The search for the cause may add a problem.
	command.ExplainRun(s, outcome)

	row := further.row(outcome)
	conditions := differences(&solved.options, &further.options)
	text := fmt.Sprintf("A short run with %s fails (%s). %s", conditions, failure, row.Cause)
	if outcome.Meta.Cause == "" && len(problems) > 0 { // The row's cause only counts the problems.
		text += " " + row.Findings[0]
	}
	return &challenges.Finding{Text: text, Command: row.Command}
}

// differences names the conditions of a further run. A node may rely on the official numbers of nodes and clients.
func differences(official, further *testbench.Options) string {
	text := "another seed"
	if further.NodeCount < official.NodeCount {
		text += fmt.Sprintf(" and only %d nodes", further.NodeCount)
	}
	if clients := further.Workers() / len(further.Nodes()); further.Concurrency == "1n" && clients > 1 {
		text += fmt.Sprintf(" and %d clients per node", clients)
	}
	return text
}

// adviceToLookFurther returns a sentence and a command that tests the user's programs more thoroughly than their run as
// processes did. It returns "" if they were simulated, or have solved no challenge.
func (c *glomersCommand) adviceToLookFurther(attempts []attempt, rows []challenges.Row) string {
	var hardest *attempt // the last solved challenge with faults, or else the last solved one
	for i, row := range rows {
		if !row.Solved {
			continue
		}
		if a := &attempts[i]; hardest == nil || len(a.options.Nemesis) >= len(hardest.options.Nemesis) {
			hardest = a
		}
	}

	if c.simulated() || len(c.bins) == 0 || c.seeds == 0 || hardest == nil {
		return ""
	}

	selection, nodeArgs := c.selection(hardest.Challenge)
	if len(nodeArgs) > 0 {
		nodeArgs = append([]string{"--"}, nodeArgs...)
	}
	flags := slices.Concat(selection, harderFlags(*hardest), nodeArgs)

	if canSimulate(hardest.options.Bin) {
		args := slices.Concat([]string{"sim", hardest.Workload, "--seeds", "100"}, flags)
		return "To look for races and rare failures, simulate more seeds:\n  " + program.Command(args)
	}
	args := slices.Concat([]string{"test", hardest.Workload, "--engine", c.engine}, flags)
	return "To look for races and rare failures, simulate the directory of a Go package, or repeat this run:\n  " +
		program.Command(args)
}
