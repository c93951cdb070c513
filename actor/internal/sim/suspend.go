package sim

import (
	"fmt"
	"iter"
	"strings"

	"eddy/actor/internal/kernel"
)

// With an [ordering], each handler runs in a coroutine, so that it can be suspended wherever a live one could be
// descheduled with a visible effect: before each operation that another actor can observe or influence, such as a send.
// Only one coroutine runs at a time. The test function of [Explore] is suspended in the same way, by running the
// simulation from inside the operation.

// coroutine takes steps of actors, one after the other.
type coroutine struct {
	actor  *queue // the actor whose step it has begun; nil between steps
	resume func() (struct{}, bool)
	stop   func()
	yield  func(struct{}) bool
}

// coroutines is a pool of idle coroutines. Creating one costs as much as several steps.
type coroutines []*coroutine

func (pool *coroutines) get() *coroutine {
	if n := len(*pool); n > 0 {
		co := (*pool)[n-1]
		*pool = (*pool)[:n-1]
		return co
	}

	co := &coroutine{}
	co.resume, co.stop = iter.Pull(func(yield func(struct{}) bool) {
		sim := co.actor.simulator // A simulator that captures package log does not share its pool.
		sim.enterHelper()
		defer sim.leaveHelper()

		co.yield = yield
		for {
			co.actor.step(wholeStep)
			co.actor = nil
			if !yield(struct{}{}) {
				return
			}
		}
	})
	return co
}

// close ends the goroutines of the pool.
func (pool *coroutines) close() {
	for _, co := range *pool {
		co.stop()
	}
	*pool = nil
}

// run begins or continues a step of an actor, until that step ends or is suspended.
func (o *ordering) run(q *queue) {
	a := q.ordered
	if a.coroutine == nil {
		a.coroutine = o.pool.get()
		a.coroutine.actor = q
	}

	current := o.current
	running := o.sim.running
	acted := o.acted
	o.current = q
	o.sim.running = nil
	o.acted = false

	a.stepped = o.sim.time
	q.touch(aspectState)
	q.noteInterest(kernel.IgnoresNotices)
	restarts := q.actor.Restarts()

	_, alive := a.coroutine.resume()
	if !alive {
		a.coroutine = nil // A call of runtime.Goexit has ended it.
	} else if a.coroutine.actor == nil {
		*o.pool = append(*o.pool, a.coroutine)
		a.coroutine = nil
	}

	o.current = current
	o.sim.running = running
	o.acted = acted

	if q.actor.Restarts() == restarts {
		q.noteInterest(kernel.IgnoresNotices)
	} else { // The restart may be over already, but would have waited for any notice that was still to come.
		q.noteInterest(kernel.CountsNotices)
	}
}

// finishSteps lets all suspended handlers run to their end, so that their coroutines can be reused. No step can follow.
func (o *ordering) finishSteps() {
	o.search = nil
	o.exploring = nil
	o.finished = true
	o.sim.CheckInvariants(nil)

	for i := 0; i < len(o.sim.ready); i++ {
		if q := o.sim.ready[i]; q.ordered.coroutine != nil {
			o.run(q)
		}
	}
}

// inHandler reports whether the running code is a handler that can be suspended.
func (o *ordering) inHandler() bool {
	return o != nil && !o.finished && o.current != nil && o.sim.running == o.current.actor
}

// inTest reports whether the running code is the test function of [Explore].
func (o *ordering) inTest() bool {
	return o != nil && o.exploring != nil && o.current == nil && o.sim.running == nil && !o.sim.inEvent
}

// operate is called before each visible operation. A step has at most one, so if the running code has made one already,
// other steps may come first.
func (o *ordering) operate() {
	switch {
	case o == nil || o.indivisible:
		return
	case o.acted && o.inHandler():
		o.suspend(nil)
	case o.acted && o.inTest():
		o.exploring.pause()
	}
	o.acted = true
}

// suspend suspends the running handler until its actor is chosen again, which is possible only while ready, if not nil,
// returns true.
func (o *ordering) suspend(ready func() bool) {
	sim := o.sim
	q := o.current
	a := q.ordered
	if len(rootOf(q.actor.System()).systemInvariants) > 0 { // They are not checked while a handler is suspended.
		rootOf(q.actor.System()).touch(aspectInvariant)
	}
	sim.endGuarded()

	a.ready = ready
	a.coroutine.yield(struct{}{})
	a.ready = nil

	sim.running = q.actor
	sim.beginGuarded(a.step)
}

// awaitSpace suspends a sender until the full mailbox of q has space. It returns false if the message must be
// admitted beyond the capacity instead.
func (o *ordering) awaitSpace(q *queue, s kernel.Sender) bool {
	a := q.actor
	// A restart that waits for children or siblings admits a blocked sender, which may be one of them.
	admits := func() bool { return a.Phase() == kernel.Restarting && !a.BacksOff() }
	ready := func() bool {
		return q.queued < a.Capacity() || a.HasEnded() || checkExpiry(s.Caller) || admits()
	}

	q.read(aspectState)
	if o.inTest() {
		o.exploring.drive(kernel.Never, ready)
	} else if !admits() && !o.reportCycle(q) {
		o.current.ordered.awaits = q
		o.suspend(ready)
		o.current.ordered.awaits = nil
	}

	o.acted = true
	q.read(aspectState)
	q.read(aspectLife)
	q.touchLength()
	return ready() && !admits()
}

// reportCycle reports whether the running actor is about to wait for space in a mailbox whose actor waits for it. That
// fails a run of [Explore].
func (o *ordering) reportCycle(to *queue) bool {
	paths := []string{o.current.actor.Path()}
	for q := to; q != o.current; q = q.ordered.awaits {
		q.read(aspectState)
		if q.ordered.awaits == nil || q.ordered.ready() {
			return false
		}
		paths = append(paths, q.actor.Path())
	}

	if o.exploring != nil {
		o.exploring.fail(fmt.Errorf("deadlock: %s waits for space in the mailbox of %s. "+
			"Use the policy Wait only for actors that send no messages", strings.Join(paths, " waits for "), paths[0]))
	}
	return true
}
