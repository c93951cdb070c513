package configurations

import (
	"cmp"
	"runtime"
	"slices"
	"strings"

	"eddy/internal/bench/ranking"
)

// Simulated runs of a user's service take turns if their flags differ; see package flagstate. This file orders the runs
// so that consecutive ones can share a turn.

const (
	// runsPerCore is the length of a turn. Cores are idle while the last runs of a turn finish, which favours long
	// turns, but a benchmark that stops early can compare only the seeds that all rows have had.
	runsPerCore = 4
	// coresOfWorkers stands in for the real number, because a resumed sweep must number its jobs in the same way.
	coresOfWorkers = 32
)

// takesTurns reports whether the rows may give different flags to a user's service in one process.
func (s *Set) takesTurns() bool {
	served, err := s.Program.Services.Named(s.Options.Workload)
	sharesProcess := err == nil && !served.Builtin && s.Options.Bin == "" && !s.Processes
	return sharesProcess && slices.ContainsFunc(s.Axes, func(a ranking.Axis) bool { return !a.OfTest })
}

// groupedByFlags returns the rows in an order in which those with the same node flags are adjacent. Otherwise it keeps
// their order, because a search runs the most promising rows first.
func (r *Runs) groupedByFlags(rows []int) []int {
	first := make(map[string]int) // the position of the first row with the given flags
	group := make(map[int]int)    // that position for each row
	for i, row := range rows {
		flags := strings.Join(r.Of.At(r.For.Rows[row].Values).NodeArgs, "\x00")
		if _, known := first[flags]; !known {
			first[flags] = i
		}
		group[row] = first[flags]
	}
	return slices.SortedStableFunc(slices.Values(rows), func(a, b int) int { return cmp.Compare(group[a], group[b]) })
}

// seedsPerTurn returns the number of consecutive seeds that each row gets in a batch that starts at the given seed
// index.
func (r *Runs) seedsPerTurn(first int) int {
	cores := runtime.GOMAXPROCS(0)
	if r.On.Enabled() {
		cores = coresOfWorkers
	}

	if r.Budget > 0 && first == 0 { // Every row needs a run before the budget is used up.
		return cores
	}
	return runsPerCore * cores
}

// checkFlags stops the benchmark if a configuration cannot get its own flags, which is no evidence against it.
func (r *Runs) checkFlags(all []Configuration) {
	for _, c := range all {
		if hold := c.simulated.Actors.Hold; hold != nil && r.Err == nil {
			release, err := hold()
			release()
			r.Err = err
		}
	}
}
