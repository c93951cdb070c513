package sweep

import "eddy/testbench"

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
	if !r.overloaded() {
		return r.rejects()
	}
	return r.rejects() && r.Figures[RefusedMessages].Mean > r.estimate(overloadRejections).Mean+negligible
}
