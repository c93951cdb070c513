package node

import (
	"slices"
	"time"

	"eddy/actor/internal/kernel"
)

// drainer runs before any actor stops. It waits until the actors have handled the remaining input and all messages that
// result from it. It polls all actors until two polls in a row find the same actors with the same counters, none is
// starting or terminating, no mailbox holds a message, and no request with a deadline is outstanding. Replies from other
// nodes can no longer arrive at this point.
type drainer struct {
	in       *ingress
	input    func([]byte) // passes an input to the ingress, and records it if the node is recorded
	deadline time.Duration
	previous []kernel.Stats // the result of the last poll
}

// step polls the actors once, and reports whether they can stop.
func (d *drainer) step() (done bool) {
	in := d.in
	if in.node.now() >= d.deadline {
		return true
	}
	if !in.endDelivered {
		d.input([]byte(inputEnded))
	}
	stats, busy := kernel.SystemOf(in.node.System).Stats()
	unchanged := slices.EqualFunc(d.previous, stats, func(a, b kernel.Stats) bool {
		return a.Path == b.Path && a.Received == b.Received && b.Waiting+b.Asking == 0
	})
	d.previous = stats
	return in.endDelivered && len(busy) == 0 && unchanged
}

// drain runs a [drainer] for a live node.
func (in *ingress) drain(timeout time.Duration, input func([]byte)) {
	d := drainer{in: in, input: input, deadline: kernel.Later(in.node.now(), timeout)}
	for interval := 10 * time.Microsecond; !d.step(); interval = min(2*interval, maxDrainPollInterval) {
		time.Sleep(interval)
	}
}

// maxDrainPollInterval is the longest interval between two polls of drain.
const maxDrainPollInterval = 10 * time.Millisecond
