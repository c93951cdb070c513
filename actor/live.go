package actor

import (
	"context"
	"math/rand/v2"
	"time"
)

// live is the executor that [Live] returns.
type live struct {
	unrecorded
	start     time.Time
	adoptions chan *adoption // free list of adoption requests for reuse by [Spawn]
}

// Live returns an executor that runs each actor in a goroutine of its own, on the wall clock, with randomness seeded by
// the operating system.
func Live() Executor { return newLive() }

// isLive reports whether an executor gives actors their own goroutines and the wall clock.
func isLive(e Executor) bool {
	_, ok := e.(interface{ runsLive() })
	return ok
}

func newLive() *live { return &live{start: time.Now(), adoptions: make(chan *adoption, 1)} }

func (*live) runsLive()                  {}
func (l *live) elapsed() time.Duration   { return time.Since(l.start) }
func (l *live) clock() time.Duration     { return time.Since(l.start) }
func (*live) now() time.Time             { return time.Now() }
func (l *live) startTime() time.Time     { return l.start }
func (*live) launch(a *loop)             { go a.run() }
func (l *live) newWaker() waker          { return &liveWaker{live: l} }
func (*live) nextIncarnation(string) int { return 0 }

func (*live) seeds(*identity, int) (uint64, uint64) { return rand.Uint64(), rand.Uint64() }
func (*live) awaitDone(done <-chan struct{})        { <-done }

func (*live) prepare(a *loop, o options) {
	if o.capacity > maxChannelSlots {
		o.capacity = smallChannelSlots
	}
	a.typed.makeChannel(o.capacity + reservedSlots)
	a.box.queue, a.box.signals, a.box.held = liveQueue{a}, newCounter(), newCounter()
	if a.box.onDemand = o.onDemand; o.onDemand {
		a.box.done = make(chan *loop, 1)
	}
}

// beginCall reuses the caller of an earlier call, if there is one. That saves creating its timer, and registering it
// for the end of the system.
func (*live) beginCall(ctx context.Context, s *System, timeout time.Duration) (c *caller) {
	select {
	case c = <-s.callers:
	default:
		c = newCaller(s)
		c.unregister = context.AfterFunc(s.extras.lifetime, c.expire)
	}
	switch {
	case ctx.Done() != nil:
		c.disarm = context.AfterFunc(ctx, c.expire)
	case c.timer == nil:
		c.timer = time.AfterFunc(timeout, c.expire)
	default:
		c.timer.Reset(timeout)
	}
	return c
}

func (*live) await(c *caller) *signal {
	for !c.hasGivenUp() || len(c.outcomes) > 0 {
		if sig := <-c.outcomes; c.isCurrent(sig) {
			return sig
		}
	}
	return nil
}

// endCall keeps the caller for reuse, unless it has expired or is about to.
func (*live) endCall(c *caller) {
	reusable := c.disarm != nil && c.disarm() || c.disarm == nil && c.timer.Stop()
	if c.disarm = nil; reusable {
		select {
		case c.sys.callers <- c:
			return
		default:
		}
	}
	c.unregister()
}

// adopt asks the root to add a child, and waits for the result.
func (l *live) adopt(root *loop, child *core) error {
	var a *adoption
	select {
	case a = <-l.adoptions:
	default:
		a = newAdoption()
	}
	a.child = child
	root.deliver(&a.sig)
	err := <-a.done
	a.child = nil
	select {
	case l.adoptions <- a:
	default:
	}
	return err
}

// adoption is a request to a system's root to add a top-level actor as its child.
type adoption struct {
	sig   signal
	child *core
	done  chan error // receives the result; buffered, so the root never blocks
}

func newAdoption() *adoption {
	a := &adoption{done: make(chan error, 1)}
	a.sig.action = a
	return a
}

func (*adoption) name() string        { return "adopt" }
func (a *adoption) apply(l *loop)     { a.done <- l.adopt(a.child) }
func (a *adoption) undelivered(*loop) { a.done <- ErrStopped }

// census requests an actor's counters. It returns nil if the actor has terminated or does not reply within a second.
func (*live) census(target *loop) *census {
	reply := make(chan *census, 1)
	target.deliver(&signal{action: censusRequest(reply)})
	select {
	case c := <-reply:
		return c
	case <-time.After(time.Second):
		return nil
	}
}

// liveWaker is the [waker] of a live actor. It uses a runtime timer.
type liveWaker struct {
	live  *live
	timer *time.Timer
}

func (w *liveWaker) wake(to inbox, at time.Duration) {
	d := at - w.live.elapsed()
	if w.timer == nil {
		w.timer = time.AfterFunc(d, func() { to.deliver(wakeSignal) })
		return
	}
	w.timer.Reset(d)
}

func (w *liveWaker) cancel() bool { return w.timer != nil && w.timer.Stop() }
