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
