package cli

import (
	"fmt"
	"os"
	"slices"
	"strconv"

	"eddy/cli/internal/command"
	"eddy/cli/program"
	"eddy/testbench"
	"eddy/testbench/engine/programs"
	"eddy/testbench/engine/sim"
	"eddy/testbench/goroutines"
	"eddy/testbench/show/challenges"
	"eddy/workload/report"
)

// The official run of a challenge has one seed and no pauses, so it misses races and rare failures. This file looks for
// them in further runs, whose failures are only findings.

const (
	furtherSeeds = 10 // the default of --seeds
	furtherNodes = 5  // the largest cluster of a further run
	// furtherMessages bounds the work: the further runs of a challenge may send this many messages per seed, on average.
	// Unlike a bound on time, this gives the same findings on every machine.
	furtherMessages = 20_000
)

// harderFlags returns the flags of a short and busy run of the attempt's challenge, with only that challenge's faults.
func (c *glomersCommand) harderFlags(a attempt) []string {
	flags, _ := c.selection(a.Challenge)
	flags = append(flags, "--time-limit", "3", "--rate", "100")
	if a.options.NodeCount > furtherNodes {
		flags = append(flags, "--node-count", strconv.Itoa(furtherNodes))
	}
	if len(a.options.Nemesis) > 0 {
		flags = append(flags, "--nemesis-interval", "1")
	}
	return flags
}

// lookFurther simulates further seeds of a solved challenge, and adds the first failure to its row.
func (c *glomersCommand) lookFurther(solved attempt, row *challenges.Row, interrupts <-chan os.Signal) (isInterrupted bool) {
	flags, attend, messages := c.harderFlags(solved), interruptible(interrupts), int64(0)
	if !programs.IsWASM(solved.options.Bin) { // A prebuilt module has no pause points.
		flags = append(flags, "--pauses", goroutines.PausesOften)
	}
	for i := 0; i < c.seeds && messages/furtherMessages < int64(c.seeds); i++ {
		a, err := c.attemptWith(solved.Challenge, command.WithSeed(flags, c.seed+1+uint64(i)), solved.nodeArgs)
		var s sim.Simulation
		if err == nil {
			s, err = c.program.NewSimulation(a.options, a.nodeArgs, a.meta)
		}
		if err != nil {
			row.Line += "\n  warning: no further seeds were run: " + report.OneLine(err.Error())
			return false
		}
		outcome := s.Show(attend)
		if outcome.Interrupted {
			return true
		}
		if messages += outcome.Run.Net.All.Sends; sim.Failure(&outcome) == "" || sim.Vacuous(&outcome) {
			continue
		}
		command.ExplainRun(s, &outcome)
		addFailure(row, a, &outcome, solved.options.NodeCount > furtherNodes)
		break
	}
	return false
}

// addFailure adds the failure of a further run to a row. A program may rely on the official size of the cluster, so the
// finding mentions a smaller one.
func addFailure(row *challenges.Row, a attempt, outcome *testbench.Outcome, isSmaller bool) {
	failed, run := a.row(outcome), "A short run with another seed"
	if isSmaller {
		run += fmt.Sprintf(" and only %d nodes", furtherNodes)
	}
	finding := fmt.Sprintf("%s fails (%s). %s", run, sim.Failure(outcome), failed.Cause)
	row.Findings, row.FindingCommand = append(row.Findings, finding), failed.Command
	row.Line += "\n  finding: " + report.OneLine(finding) + "\n  reproduce: " + report.OneLine(failed.Command)
}

// adviceToLookFurther returns a line with a command that tests the user's programs harder than a run of processes has.
// It is empty if they were simulated, or have solved no challenge.
func (c *glomersCommand) adviceToLookFurther(attempts []attempt, rows []challenges.Row) string {
	var hardest *attempt // the last solved challenge with faults, or else the last solved one
	for i, row := range rows {
		if a := &attempts[i]; row.Solved && (hardest == nil || len(a.options.Nemesis) >= len(hardest.options.Nemesis)) {
			hardest = a
		}
	}
	if c.simulated() || len(c.bins) == 0 || c.seeds == 0 || hardest == nil {
		return ""
	}
	var nodeArgs []string
	if len(hardest.nodeArgs) > 0 {
		nodeArgs = append([]string{"--"}, hardest.nodeArgs...)
	}
	if canSimulate(hardest.options.Bin) {
		args := slices.Concat([]string{"sim", hardest.Workload, "--seeds", "100"}, c.harderFlags(*hardest), nodeArgs)
		return "To look for races and rare failures, simulate more seeds: " + program.Command(args)
	}
	args := slices.Concat([]string{"test", hardest.Workload, "--engine", c.engine}, c.harderFlags(*hardest), nodeArgs)
	return "To look for races and rare failures, simulate the directory of a Go package, or repeat this run: " + program.Command(args)
}
