package node

import (
	"time"

	"eddy/actor/internal/kernel"
)

// drainer runs before any actor stops. It waits until the actors have handled the remaining input and all messages that
// result from it. It polls the counters of all actors until all respond, the counters no longer change, no mailbox
// holds a message, and no request with a deadline is outstanding. Replies from other nodes can no longer arrive at this
// point.
type drainer struct {
	in       *ingress
	input    func([]byte) // passes an input to the ingress, and records it if the node is recorded
	deadline time.Duration
	handled  uint64 // number of messages that the actors had handled at the last poll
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
	before, outstanding := d.handled, len(busy)
	d.handled = 0
	for _, s := range stats {
		d.handled += s.Received
		outstanding += s.Waiting + s.Asking
	}
	return in.endDelivered && outstanding == 0 && d.handled == before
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
