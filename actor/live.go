package actor

import (
	"context"
	"math/rand/v2"
	"time"
)

// live is the executor that [Live] returns.
type live struct {
	start     time.Time
	callers   chan *caller   // free list of callers for reuse by [Call]
	adoptions chan *adoption // free list of adoption requests for reuse by [Spawn]
}

// maxIdleCallers is the maximum number of idle callers that are kept for reuse.
const maxIdleCallers = 64

// Live returns an executor that runs each actor in a goroutine of its own, on the wall clock, with randomness seeded by
// the operating system.
func Live() Executor { return newLive() }

// isLive reports whether an executor gives actors their own goroutines and the wall clock.
func isLive(e Executor) bool {
	switch e.(type) {
	case *live, *recorder:
		return true
	}
	return false
}

func newLive() *live {
	return &live{start: time.Now(), callers: make(chan *caller, maxIdleCallers), adoptions: make(chan *adoption, 1)}
}

func (l *live) elapsed() time.Duration { return time.Since(l.start) }
func (l *live) now() time.Time         { return time.Now() }
func (l *live) startTime() time.Time   { return l.start }
func (l *live) launch(a *loop)         { go a.run() }
func (l *live) newWaker() waker        { return &liveWaker{live: l} }

func (l *live) initialCapacity(capacity int) int      { return capacity }
func (l *live) nextIncarnation(string) int            { return 0 }
func (l *live) seeds(*identity, int) (uint64, uint64) { return rand.Uint64(), rand.Uint64() }

// caller returns an idle caller from an earlier call, or a new one.
func (l *live) caller() *caller {
	select {
	case c := <-l.callers:
		return c
	default:
		return newCaller()
	}
}

// releaseCaller returns c to the free list. It must not be called after a call has timed out, because the timeout
// signal could still arrive.
func (l *live) releaseCaller(c *caller) {
	select {
	case l.callers <- c:
	default:
	}
}

func (l *live) await(c *caller, timeout time.Duration) *signal {
	c.timeoutRequest.gen = c.seq
	if c.timer == nil {
		c.timer = time.AfterFunc(timeout, c.expire)
	} else {
		c.timer.Reset(timeout)
	}
	sig := c.wait()
	if c.timer.Stop() {
		l.releaseCaller(c)
	}
	return sig
}

func (l *live) awaitContext(ctx context.Context, c *caller) *signal {
	c.timeoutRequest.gen = c.seq
	stop := context.AfterFunc(ctx, c.expire)
	sig := c.wait()
	if stop() {
		l.releaseCaller(c)
	}
	return sig
}

func (l *live) awaitDone(done <-chan struct{}) { <-done }

// adopt asks the root to add a child, and waits for the result.
func (l *live) adopt(root *loop, child *core) error {
	var a *adoption
	select {
	case a = <-l.adoptions:
	default:
		a = &adoption{done: make(chan error, 1)}
		a.sig.action = a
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

// census requests an actor's counters. It returns nil if the actor has terminated or does not reply within a second.
func (l *live) census(target inbox) *census {
	reply := make(chan *census, 1)
	target.deliver(&signal{action: censusRequest(reply)})
	timeout := time.NewTimer(time.Second)
	defer timeout.Stop()
	select {
	case c := <-reply:
		return c
	case <-timeout.C:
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

func (w *liveWaker) cancel() {
	if w.timer != nil {
		w.timer.Stop()
	}
}
