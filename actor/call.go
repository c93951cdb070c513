package actor

import (
	"context"
	"time"
)

// Call is [Ask] for code outside actors, such as main or a test: it blocks until the reply arrives, the request fails
// or the timeout expires. Handlers must not call it. On a [Simulator], Call runs the simulation while it waits.
func Call[Q, A any](to Ref[Q], within time.Duration, build func(Reply[A]) Q) (answer A, err error) {
	if to.to == nil {
		return answer, ErrStopped
	}
	exec := to.to.loop.id.sys.exec
	c := exec.caller()
	req, err := sendCall(c, to, build)
	if err != nil {
		return answer, err
	}
	return req.outcome(exec.await(c, within))
}

// CallContext is like [Call], but takes a context instead of a timeout. If ctx is done before the reply arrives,
// CallContext returns the context's cause. Even on a [Simulator], the context follows the wall clock.
func CallContext[Q, A any](ctx context.Context, to Ref[Q], build func(Reply[A]) Q) (answer A, err error) {
	if to.to == nil {
		return answer, ErrStopped
	}
	if ctx.Err() != nil {
		return answer, context.Cause(ctx)
	}
	exec := to.to.loop.id.sys.exec
	c := exec.caller()
	req, err := sendCall(c, to, build)
	if err != nil {
		return answer, err
	}
	sig := exec.awaitContext(ctx, c)
	if sig == nil && ctx.Err() != nil {
		return answer, context.Cause(ctx)
	}
	return req.outcome(sig)
}

// sendCall sends a request whose outcome goes to c.
func sendCall[Q, A any](c *caller, to Ref[Q], build func(Reply[A]) Q) (*request[A], error) {
	if c.seq++; c.seq%callsPerCheck == 1 && to.to.loop.box.sim == nil && to.to.loop.id.sys.watchdog > 0 {
		to.to.loop.checkCall()
	}
	req := newRequest[A](nil)
	req.head.replyTo, req.head.gen = c, c.seq
	switch to.to.send(build(Reply[A]{req}), &req.head.sig, nil) {
	case Accepted:
		return req, nil
	case Stopped:
		return nil, ErrStopped
	}
	return nil, ErrFull
}

// outcome returns the reply or the failure that sig carries. A nil sig means that the call timed out.
func (r *request[A]) outcome(sig *signal) (answer A, err error) {
	if sig == nil {
		return answer, ErrTimeout
	}
	if failed, ok := sig.action.(*requestFailure); ok {
		return answer, failed.err
	}
	return r.answer.Value, r.answer.Err
}

// caller is the inbox of a goroutine that is blocked in [Call]. Callers are reused, so a stale outcome of an earlier
// call may still be delivered, possibly concurrently with the outcome of the current call.
type caller struct {
	outcomes chan *signal // has capacity 1
	seq      uint32       // sequence number of the current call; stored in its request's gen field
	timer    *time.Timer  // measures the timeout; nil in a simulation
	// timeoutSignal is the signal that is delivered when a call times out. It refers to timeoutRequest, whose gen field
	// holds the sequence number of the call that timed out.
	timeoutSignal  signal
	timeoutRequest requestHead
}

func newCaller() *caller {
	c := &caller{outcomes: make(chan *signal, 1)}
	c.timeoutSignal = signal{request: &c.timeoutRequest}
	return c
}

// deliver implements [inbox]. If the channel is full, deliver keeps the outcome that belongs to the later call. Of two
// outcomes of the same call, it keeps the one that arrived first.
func (c *caller) deliver(sig *signal) {
	for {
		select {
		case c.outcomes <- sig:
			return
		default:
		}
		select {
		case other := <-c.outcomes:
			if int32(other.outcomeRequest().gen-sig.outcomeRequest().gen) >= 0 {
				sig = other
			}
		default:
		}
	}
}

// expire delivers the timeout of the current call.
func (c *caller) expire() { c.deliver(&c.timeoutSignal) }

// wait returns the outcome of the current call, or nil for a timeout.
func (c *caller) wait() *signal {
	for {
		sig := <-c.outcomes
		if sig == &c.timeoutSignal {
			return nil
		}
		if sig.outcomeRequest().gen == c.seq {
			return sig
		}
	}
}

// poll is the non-blocking form of wait, for a [Simulator]. It returns nil if there is no outcome yet.
func (c *caller) poll() *signal {
	select {
	case sig := <-c.outcomes:
		return sig
	default:
		return nil
	}
}
