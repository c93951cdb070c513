package sweep

import (
	"fmt"
	"math"
	"slices"

	"eddy/testbench"
	"eddy/workload/report"
)

// This file handles the requests that overloaded nodes reject before any mailbox receives them. They count as rejected
// messages. The metric overloadRejections is their part of that count; tables omit it, but sentences need it.

func overloadRejectionsOf(o *testbench.Outcome) (n float64) {
	for _, x := range o.Results.Overloads {
		n += float64(x.Rejected)
	}
	return n
}

// overloaded reports whether an overloaded node rejected a request in any valid run.
func (r *Row) overloaded() bool { return r.estimate(overloadRejections).Mean > 0 }

// overflows reports whether a full mailbox rejected or dropped a message in any valid run.
func (r *Row) overflows() bool {
	return r.rejects() && (!r.overloaded() || r.Figures[RefusedMessages].Mean > r.estimate(overloadRejections).Mean+negligible)
}

// handicap is 1 for a row that ranks below the others because it was overloaded, and otherwise 0. Rejected requests
// cause no messages and have no latency, so they improve most metrics. Only throughput and the counts of failures
// account for them.
func (g Goal) handicap(r *Row) int {
	if r.overloaded() && g.Objective != PerSecond && !g.Objective.bursty() {
		return 1
	}
	return 0
}

// withoutOverloaded removes the rows with a handicap, unless all have one, and returns a sentence about them.
func (w *writer) withoutOverloaded(rows []int, name func(row int) string) (kept []int, sentence string) {
	handicapped := func(i int) bool { return w.Goal.handicap(&w.Rows[i]) > 0 }
	kept = slices.DeleteFunc(slices.Clone(rows), handicapped)
	if len(kept) == 0 || len(kept) == len(rows) {
		return rows, ""
	}
	first := rows[slices.IndexFunc(rows, handicapped)]
	w.quoted = append(w.quoted, RefusedMessages)
	sentence = fmt.Sprintf("Overloaded configurations rank lower: with %s, the nodes rejected %s per run.", name(first),
		report.Plural(int(math.Ceil(w.Rows[first].typical(overloadRejections))), "request", "requests"))
	return kept, sentence
}
