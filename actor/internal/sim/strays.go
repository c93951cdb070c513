package sim

// A stray is a goroutine that a node has started against the rules, such as one with a ticker. It runs concurrently
// with the simulator, and outlives the run, so its sends and calls would corrupt the simulator's state before any
// report could name it. In a run of the test bench, the simulator makes those sends on its behalf, between two steps,
// and likewise its replies and the writes to its node's log. Nothing protects the other operations, such as spawning an
// actor.

import (
	"context"
	"time"

	"eddy/actor/internal/kernel"
	"eddy/internal/actorkit/goroutine"
)

// strays distinguishes the simulator's own goroutines from the others.
type strays struct {
	creator, stepper goroutine.Key              // the goroutines that have begun the run, and that take its steps
	helpers          goroutine.Local[Simulator] // set for the goroutines that run only while one of those waits
	sends            chan func()                // nil until the first step
}

// maxStraySends is the number of sends that can wait for the end of a step. Further ones fail.
const maxStraySends = 1024

func (c *control) Confine() (sends <-chan func()) {
	s := c.sim.strays
	s.stepper = goroutine.Current()
	s.sends = make(chan func(), maxStraySends)
	return s.sends
}

// isStray reports whether the calling goroutine is a stray. The goroutines of work that is running do not count.
func (sim *Simulator) isStray() bool {
	s := sim.strays
	if s == nil || s.sends == nil {
		return false
	}
	key := goroutine.Current()
	return key != s.stepper && key != s.creator && s.helpers.Get() == nil && sim.working == 0
}

// sendForStray passes a send to the simulator's goroutine.
func (sim *Simulator) sendForStray(to *kernel.Actor, e kernel.Envelope) kernel.Delivery {
	if !sim.relaySend(func() { sim.Send(to, e, kernel.Sender{}) }) {
		return kernel.Stopped
	}
	return kernel.Accepted
}

// relaySend is like relay, and also reports the send as a violation.
func (sim *Simulator) relaySend(send func()) bool {
	callers := goroutine.Here()
	return sim.relay(func() {
		if sim.rules != nil {
			sim.reportGoroutine(callers)
		}
		send()
	})
}

// relay passes an operation of a stray to the simulator's goroutine, and reports whether there was space for it.
func (sim *Simulator) relay(operation func()) bool {
	select {
	case sim.strays.sends <- operation:
		return true
	default:
		return false
	}
}

func (c *control) IsStray() bool          { return c.sim.isStray() }
func (c *control) Relay(operation func()) { c.sim.relay(operation) }
func (c *control) RelaySend(send func())  { c.sim.relaySend(send) }

// strayCall is a blocking request of a stray, which waits in real time.
type strayCall struct {
	caller *kernel.Caller
	end    context.CancelFunc
}

func beginStrayCall(ctx context.Context, s *kernel.System, timeout time.Duration) *kernel.Caller {
	c := new(strayCall)
	c.caller = kernel.NewCaller(s, c)
	ctx, c.end = context.WithTimeout(ctx, timeout)
	context.AfterFunc(ctx, c.caller.Expire)
	return c.caller
}

func (c *strayCall) Deliver(sig *kernel.Signal) { c.caller.Receive(sig) }

// isStrayCall reports whether a caller, which may be nil, belongs to a stray.
func isStrayCall(c *kernel.Caller) bool {
	if c == nil {
		return false
	}
	_, ok := c.Via().(*strayCall)
	return ok
}
