package sim

import (
	"slices"

	"eddy/internal/actorkit/stdlog"
)

// Join implements [kernel.Joiner].
func (q *queue) Join() (leave func()) {
	sim := q.simulator
	rules := sim.rules
	sim.enterHelper()
	if rules != nil {
		rules.coroutines.Swap(q)
	}

	return func() {
		if rules != nil {
			rules.coroutines.Swap(nil)
		}
		sim.leaveHelper()
	}
}

// enterHelper is called by a new goroutine that runs the code of actors while the simulator waits for it. In a run of
// the test bench, it is then no stray, and its lines of package log reach their node.
func (sim *Simulator) enterHelper() {
	if sim.strays != nil {
		sim.strays.helpers.Swap(sim)
		stdlog.Swap(sim.logSink)
	}
}

// leaveHelper must be called before that goroutine exits.
func (sim *Simulator) leaveHelper() {
	if sim.strays != nil {
		sim.strays.helpers.Swap(nil)
		stdlog.Swap(nil)
	}
}

// closer releases the coroutines of one actor. The garbage collector would never free them, nor their simulator.
type closer struct {
	release func()
	guarded bool // the actor has started inside Guard
}

// OnClose implements [kernel.Closable].
func (q *queue) OnClose(release func()) (cancel func()) {
	sim := q.simulator
	c := &closer{release: release, guarded: sim.guard != nil}
	sim.closers = append(sim.closers, c)
	return func() {
		sim.closers = slices.DeleteFunc(sim.closers, func(other *closer) bool { return other == c })
	}
}

// releaseCoroutines is called when no further step will be taken. It does nothing if a handler is still blocked.
func (sim *Simulator) releaseCoroutines() {
	for len(sim.closers) > 0 && sim.running == nil {
		c := sim.closers[0]
		sim.closers = sim.closers[1:]
		if !c.guarded {
			c.release()
			continue
		}

		// Guard's goroutine was not locked to a thread. The caller may be, and then it cannot resume these coroutines.
		done := make(chan struct{})
		go func() {
			defer close(done)
			sim.enterHelper()
			defer sim.leaveHelper()
			c.release()
		}()
		<-done
	}
}
