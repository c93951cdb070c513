package ranking

import (
	"cmp"
	"fmt"
	"slices"

	"eddy/testbench"
)

// This file handles overloaded nodes. The requests that they reject before any mailbox receives them count as rejected
// messages. The metric overloadRejections is their part of that count; tables omit it, but sentences need it.

// saturated is the share of the time from which an actor in its handlers cannot keep up with a random load.
const saturated = 0.9

// isBeyondCapacity reports whether a row served clearly less than the load because its nodes were too busy, and not
// only because of faults or too few clients.
func (r *Row) isBeyondCapacity() bool {
	_, share := r.hottest()
	servesLess := r.mean(served)*matters < 100
	hasCause := r.fellShort() || r.mean(unserved) > 0 // Operations are due at random, so a short run may have few.
	return servesLess && hasCause && (share >= saturated || r.rejects())
}

// servesLoad reports whether a row served the load, apart from a share that does not matter.
func (r *Row) servesLoad() bool { return r.mean(served)*matters >= 100 }

// haveSameLoad reports whether the values of a metric in some rows can be compared. Latencies cannot if one row has
// fallen short of the rate, and started fewer operations than another.
func (s Sweep) haveSameLoad(f Metric, rows ...int) bool {
	for _, i := range rows {
		if slices.ContainsFunc(rows, func(j int) bool { return i != j && s.hadLighterLoad(i, j, f) }) {
			return false
		}
	}
	return true
}

// fellBehind reports whether a row has served less than another because it could not keep up the rate.
func (r *ranking) fellBehind(row, other int) bool {
	servesLess := r.isBeyondTie(comparison{row, other, served})
	return servesLess && r.hadLighterLoad(row, other, RequestP99Ms) && !r.areUnexercised(row, other)
}

// mayServeAsMuch reports whether more seeds could show that a row, which is behind another by the load that it served,
// is not. Such an order does not wait for a significant difference, because the later criteria favour a lighter load.
func (r *ranking) mayServeAsMuch(row, other int) bool {
	c := comparison{row, other, served}
	switch {
	case r.clear(c):
		return false
	case r.onProcesses() && r.Rows[row].Runs < runsMin:
		return true
	case r.isBeyondTie(c) && r.Rows[other].servesLoad():
		return false
	}
	p, _ := r.difference(&r.Rows[other], &r.Rows[row], served)
	return p > r.level()
}

// isRuledOut reports whether a row is overloaded, although one of some rows that is as correct serves the load.
func (r *ranking) isRuledOut(row int, rows []int) bool {
	return slices.ContainsFunc(rows, func(i int) bool {
		return r.Rows[i].flaws() <= r.Rows[row].flaws() && r.counts(comparison{row, i, byOverload})
	})
}

// overloadedAlternative names a valid row that meets the goal but is ruled out, or returns "".
func (w *writer) overloadedAlternative() string {
	for _, i := range w.rows[1:] {
		if w.Rows[i].Failed == 0 && w.Goal.isMetBy(&w.Rows[i]) && w.isRuledOut(i, w.rows) {
			return fmt.Sprintf("%s meets the bounds, but is overloaded: %s.",
				asSubject(w.name(i)), served.clause(w.quote(i, served)))
		}
	}
	return ""
}

// overload returns the sentence that begins the answer if the nodes were overloaded in every row.
func (w *writer) overload() string {
	if !w.areOverloaded(w.rows) {
		return ""
	}

	for _, i := range w.rows {
		w.overloaded[i] = true
	}
	most := slices.MaxFunc(w.rows, func(i, j int) int { return cmp.Compare(w.Rows[i].mean(served), w.Rows[j].mean(served)) })
	return fmt.Sprintf("All rows are overloaded: none serves more than %s of the load, "+
		"so a lower --rate may give another answer.", w.quote(most, served))
}

func (s Sweep) areOverloaded(rows []int) bool {
	return !slices.ContainsFunc(rows, func(i int) bool { return !s.Rows[i].isBeyondCapacity() })
}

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
	if !r.overloaded() {
		return r.rejects()
	}
	return r.rejects() && r.Metrics[RejectedMessages].Mean > r.estimate(overloadRejections).Mean+negligible
}
