package actor

import (
	"context"
	"math/rand/v2"
	"time"
)

// live is the executor that [Live] returns.
type live struct {
	unrecorded
	start time.Time
}

// Live returns an executor that runs each actor in a goroutine of its own, on the wall clock, with randomness seeded by
// the operating system.
func Live() Executor { return newLive() }

// isLive reports whether an executor gives actors their own goroutines and the wall clock.
func isLive(e Executor) bool {
	_, ok := e.(interface{ runsLive() })
	return ok
}

func newLive() *live { return &live{start: time.Now()} }

func (*live) runsLive()                  {}
func (l *live) elapsed() time.Duration   { return time.Since(l.start) }
func (l *live) clock() time.Duration     { return time.Since(l.start) }
func (*live) now() time.Time             { return time.Now() }
func (l *live) startTime() time.Time     { return l.start }
func (l *live) newWaker() waker          { return &liveWaker{live: l} }
func (*live) nextIncarnation(string) int { return 0 }

func (*live) seeds(*identity, int) (uint64, uint64) { return rand.Uint64(), rand.Uint64() }
func (*live) awaitDone(done <-chan struct{})        { <-done }

func (*live) launch(a *loop) {
	if a.parent == nil {
		go a.runRoot()
	} else if a.box.onDemand {
		go a.runFunc()
	} else {
		go a.run()
	}
}

func (*live) prepare(a *loop, o options) {
	if o.capacity > maxChannelSlots {
		o.capacity = smallChannelSlots
	}
	a.typed.makeChannel(o.capacity + reservedSlots)
	a.box.queue, a.box.signals, a.box.held = liveQueue{a}, newCounter(), newCounter()
	a.box.onDemand = o.onDemand
	if o.onDemand {
		a.box.done, a.runFunc = make(chan *loop, 1), a.run
	}
}

// beginCall reuses the caller of an earlier call, if there is one. That saves creating its timer, and registering it
// for the end of the system.
func (l *live) beginCall(ctx context.Context, s *System, timeout time.Duration) (c *caller) {
	select {
	case c = <-s.callers:
	default:
		c = newLiveCaller(s)
	}
	if ctx.Done() != nil {
		c.disarm, c.alarm.deadline = context.AfterFunc(ctx, c.expire), never
	} else {
		c.alarm.set(l.elapsed(), timeout)
	}
	return c
}

func (*live) await(c *caller) *signal {
	for !c.hasGivenUp() {
		if sig := <-c.outcomes; c.isCurrent(sig) {
			return sig
		}
	}
	return c.lastChance()
}

// endCall keeps the caller for reuse, unless it has expired or is about to.
func (*live) endCall(c *caller) {
	reusable := (c.disarm == nil || c.disarm()) && len(c.expired) == 0
	c.disarm = nil
	if reusable {
		select {
		case c.sys.callers <- c:
			return
		default:
		}
	}
	c.unregister()
	c.alarm.timer.Stop()
}

func newLiveCaller(s *System) *caller {
	c := newCaller(s)
	c.alarm = callAlarm{rang: newCounter(), ringsAt: never}
	c.alarm.timer = time.AfterFunc(never, func() {
		c.alarm.rang.increment()
		c.wake()
	})
	c.unregister = context.AfterFunc(s.extras.lifetime, func() {
		c.expire()
		c.alarm.timer.Stop()
	})
	return c
}

// callAlarm wakes a live [caller] no later than its deadline. Setting and stopping a timer for each call would take a
// sixth of the call's time. So the timer of an earlier call keeps running, and the caller sets it again when it rings.
type callAlarm struct {
	timer    *time.Timer
	rang     counter       // the number of times that the timer has fired without the caller noticing
	ringsAt  time.Duration // when the timer is due, since the executor started
	deadline time.Duration // the deadline of the current call
}

// set sets the deadline of a call that begins now.
func (a *callAlarm) set(now, timeout time.Duration) {
	a.deadline = later(now, timeout)
	if a.deadline < a.ringsAt {
		a.ringsAt = a.deadline
		a.timer.Reset(timeout)
	}
}

// isDue is called when the timer has fired. It reports whether the deadline has passed, and otherwise sets the timer.
func (a *callAlarm) isDue(now time.Duration) bool {
	a.rang.decrement()
	a.ringsAt = never
	if now >= a.deadline {
		return true
	}
	a.set(now, a.deadline-now)
	return false
}

// runRoot is [loop.run] for the root of a system. While the root waits for a signal, it lends its family to whoever
// spawns a top-level actor, which saves that goroutine a round trip.
func (l *loop) runRoot() {
	idle := l.id.sys.idleRoot
	for l.attach(); l.phase != finishing; {
		idle <- &l.core
		p, from := l.typed.pump()
		<-idle
		l.afterPump(p, from)
	}
	l.finish()
}

// adopt adds a top-level actor. If it cannot borrow the root, or the root must send signals for the child, it asks the
// root and waits for the result.
func (*live) adopt(root *loop, child *core) error {
	if idle := root.id.sys.idleRoot; !child.isOneForAll() {
		select {
		case borrowed := <-idle:
			err := borrowed.adopt(child)
			idle <- borrowed
			return err
		default:
		}
	}
	return <-requestAdoption(root, child)
}

// adoption is a request to a system's root to add a top-level actor as its child.
type adoption struct {
	sig   signal
	child *core
	done  chan error // receives the result; buffered, so the root never blocks
}

// requestAdoption sends an adoption to a root, and returns the channel of its result.
func requestAdoption(root *loop, child *core) <-chan error {
	a := &adoption{child: child, done: make(chan error, 1)}
	a.sig.action = a
	root.deliver(&a.sig)
	return a.done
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
