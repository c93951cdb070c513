package sim

import "slices"

// Join implements [kernel.Joiner].
func (q *queue) Join() (leave func()) {
	sim := q.simulator
	rules, outer := sim.rules, sim.enterLog()
	if rules != nil {
		rules.coroutines.Swap(q)
	}
	return func() {
		if rules != nil {
			rules.coroutines.Swap(nil)
		}
		sim.leaveLog(outer)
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
	c := &closer{release, sim.guard != nil}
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
			c.release()
		}()
		<-done
	}
}
