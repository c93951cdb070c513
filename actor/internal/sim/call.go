package sim

import (
	"context"
	"time"

	"eddy/actor/internal/kernel"
)

// call is a blocking request in a simulation. Its outcomes take effect like any other send.
type call struct {
	simulator *Simulator
	system    *kernel.System
	caller    *kernel.Caller
	ctx       context.Context
	timeout   cancelToken
}

func (sim *Simulator) BeginCall(ctx context.Context, s *kernel.System, timeout time.Duration) *kernel.Caller {
	if sim.isStray() {
		return beginStrayCall(ctx, s, timeout)
	}
	sim.checkBlocking(kernel.DescribeCall)

	c := &call{simulator: sim, system: s, ctx: ctx}
	c.caller = kernel.NewCaller(s, c)
	sim.cancellableAt(kernel.Later(sim.time, timeout), &c.timeout, c.caller.Expire)
	return c.caller
}

func (sim *Simulator) EndCall(c *kernel.Caller) {
	switch c := c.Via().(type) {
	case *strayCall:
		c.end()
	case *call:
		sim.events.cancel(&c.timeout)
	}
}

func (c *call) Deliver(sig *kernel.Signal) {
	c.simulator.ordering.operate()
	effect{caller: c.caller, envelope: kernel.Envelope{Signal: sig}}.send(c.simulator)
}

// checkExpiry reports whether a caller, which may be nil, must give up. A simulation does not start goroutines to
// notice that.
func checkExpiry(caller *kernel.Caller) bool {
	if caller == nil {
		return false
	}
	if c := caller.Via().(*call); c.ctx.Err() != nil || c.system.HasStopped() {
		caller.Expire()
	}
	return caller.HasGivenUp()
}

func (sim *Simulator) Await(c *kernel.Caller) (got *kernel.Signal) {
	if isStrayCall(c) {
		return new(kernel.Live).Await(c)
	}

	expired := false
	sim.runUntil(func() bool {
		if got == nil && !expired {
			got = c.Poll()
			expired = got == nil && checkExpiry(c)
		}
		return got != nil || expired
	})
	return got
}

// runUntil runs the simulation for a caller that is blocked until done returns true. From then on, done must always
// return true.
func (sim *Simulator) runUntil(done func() bool) {
	sim.sender().flush(sim) // A handler that blocks cannot leave its request held back.
	if o := sim.ordering; o.inHandler() {
		o.suspend(done)
		o.touchAll()
	} else if r := sim.explored(); r != nil {
		r.drive(kernel.Never, done)
	} else if o == nil {
		sim.RunWhile(func() bool { return !done() })
	}
}

func (sim *Simulator) AwaitDone(done <-chan struct{}) {
	sim.runUntil(func() bool {
		select {
		case <-done:
			return true
		default:
			return false
		}
	})
}
