package sim

// A stray is a goroutine that a node has started against the rules, such as one with a ticker. It runs concurrently with
// the simulator, and outlives the run, so its sends and calls would corrupt the simulator's state before any report could
// name it. In a run of the test bench, the simulator makes those sends on its behalf, between two steps. Nothing protects
// the other operations, such as spawning an actor or replying to a client.

import (
	"context"
	"time"

	"eddy/actor/internal/kernel"
	"eddy/internal/actorkit/goroutine"
)

// strays tells the simulator's own goroutines from the others.
type strays struct {
	creator, stepper goroutine.Key              // the goroutines that have begun the run, and that take its steps
	helpers          goroutine.Local[Simulator] // set for the goroutines that run only while one of those waits
	sends            chan func()                // nil until the first step
}

// maxStraySends is the number of sends that can wait for the end of a step. Further ones fail.
const maxStraySends = 1024

func (c *control) Confine() (sends <-chan func()) {
	s := c.sim.strays
	s.stepper, s.sends = goroutine.Current(), make(chan func(), maxStraySends)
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
func (sim *Simulator) sendForStray(to *kernel.Actor, p kernel.Parcel) kernel.Delivery {
	callers := goroutine.Here()
	send := func() {
		if sim.rules != nil {
			sim.reportGoroutine(callers)
		}
		sim.Send(to, p, kernel.Sender{})
	}
	select {
	case sim.strays.sends <- send:
		return kernel.Accepted
	default:
		return kernel.Stopped
	}
}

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
