package actor

import (
	"context"
	"time"
)

// Call is [Ask] for code outside actors, such as main or a test: it blocks until there is an answer. Handlers must not
// call it. On a [Simulator] it runs the simulation until there is an answer.
func Call[Q, A any](to Ref[Q], within time.Duration, build func(Reply[A]) Q) (answer A, err error) {
	if to.to == nil {
		return answer, ErrStopped
	}
	exec := to.to.loop.id.sys.exec
	c := exec.caller()
	x, err := callWith(c, to, build)
	if err != nil {
		return answer, err
	}
	return x.outcome(exec.await(c, within))
}

// CallContext is [Call] with a context in place of a time. If ctx ends before there is an answer, it returns the cause.
// On a [Simulator], the context still follows the wall clock.
func CallContext[Q, A any](ctx context.Context, to Ref[Q], build func(Reply[A]) Q) (answer A, err error) {
	if to.to == nil {
		return answer, ErrStopped
	}
	if ctx.Err() != nil {
		return answer, context.Cause(ctx)
	}
	exec := to.to.loop.id.sys.exec
	c := exec.caller()
	x, err := callWith(c, to, build)
	if err != nil {
		return answer, err
	}
	sig := exec.awaitContext(ctx, c)
	if sig == nil && ctx.Err() != nil {
		return answer, context.Cause(ctx)
	}
	return x.outcome(sig)
}

// callWith sends a request whose outcome goes to c.
func callWith[Q, A any](c *caller, to Ref[Q], build func(Reply[A]) Q) (*request[A], error) {
	if c.calls++; c.calls%callsPerCheck == 1 && to.to.loop.box.sim == nil && to.to.loop.id.sys.watchdog > 0 {
		to.to.loop.checkCall()
	}
	x := newRequest[A](nil)
	x.head.home, x.head.gen = c, c.calls
	switch to.to.send(build(Reply[A]{x}), &x.head.sig, nil) {
	case Accepted:
		return x, nil
	case Stopped:
		return nil, ErrStopped
	}
	return nil, ErrFull
}

// outcome returns the answer in a signal; nil means that none arrived in time.
func (x *request[A]) outcome(sig *signal) (answer A, err error) {
	if sig == nil {
		return answer, ErrTimeout
	}
	if failed, ok := sig.action.(*requestFailure); ok {
		return answer, failed.err
	}
	return x.answer.Value, x.answer.Err
}

// caller is the inbox of a goroutine that waits for one answer. Later calls reuse it, so outcomes of earlier calls may
// still arrive, even several at once.
type caller struct {
	outcomes chan *signal // holds one
	calls    uint32       // number of the current call, the gen of its request
	timer    *time.Timer  // live
	timeout  signal
	timedOut requestHead // of timeout; its gen is that of the call
}

func newCaller() *caller {
	c := &caller{outcomes: make(chan *signal, 1)}
	c.timeout = signal{request: &c.timedOut}
	return c
}

// deliver implements [inbox]. If the channel is full, deliver keeps the outcome of the latest call, and of that the first.
func (c *caller) deliver(sig *signal) {
	for {
		select {
		case c.outcomes <- sig:
			return
		default:
		}
		select {
		case other := <-c.outcomes:
			if int32(other.outcomeOf().gen-sig.outcomeOf().gen) >= 0 {
				sig = other
			}
		default:
		}
	}
}

func (c *caller) expire() { c.deliver(&c.timeout) }

// wait returns the outcome of the current call, or nil for a timeout.
func (c *caller) wait() *signal {
	for {
		sig := <-c.outcomes
		if sig == &c.timeout {
			return nil
		}
		if sig.outcomeOf().gen == c.calls {
			return sig
		}
	}
}

// poll is wait for a [Simulator]: it returns nil if there is no outcome yet.
func (c *caller) poll() *signal {
	select {
	case sig := <-c.outcomes:
		return sig
	default:
		return nil
	}
}
