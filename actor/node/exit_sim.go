package node

import (
	"eddy/actor"
	"eddy/actor/internal/kernel"
)

// Stop begins an orderly stop, as [Options.Stop] does for a live node. It calls exited in a later event, when the node
// has exited for any reason; the node is then in the same state as after [Simulated.Kill]. A paused node stops only
// when it resumes. Stop may be called wherever Feed may.
func (s *Simulated) Stop(exited func()) {
	s.onExit = append(s.onExit, exited)
	if len(s.onExit) > 1 { // A stop is already in progress.
		return
	}

	a := s.input.admitter
	stop := newOrderlyStop(s.node.now(), s.options.DrainFor)
	handOver := func() bool { return stop.step(a) }
	failOpen := func() bool {
		a.failRemaining()
		return true
	}
	report := func() bool {
		stop.result(a.in).report(s.options.Stopped, s.simulator.Now())
		return true
	}

	// These are the phases of [liveExit.await]. The output stops last, so that it still writes the errors of failOpen.
	phases := []func() bool{handOver, s.drainPhase(), s.stopPhase(s.sys), failOpen, s.stopPhase(s.output), report}
	s.simulator.At(s.simulator.Elapsed(), func() { s.runPhases(phases) })
}

// afterActors is called when the node's actors have terminated. It fails the open requests of a node that exits
// without an orderly stop.
func (s *Simulated) afterActors() {
	if s.killed {
		return
	}
	s.simulator.At(s.simulator.Elapsed(), func() {
		s.host.Enter(func() {
			if !s.killed {
				s.input.admitter.failRemaining()
			}
		})
	})
}

// runPhases calls each function periodically until it returns true, and then ends the node.
func (s *Simulated) runPhases(phases []func() (done bool)) {
	s.host.Enter(func() {
		hasFailed := s.killed || s.Err() != nil
		for !hasFailed && len(phases) > 0 {
			if !phases[0]() {
				// A simulation cannot sleep, so a later event repeats the phase.
				s.simulator.At(s.simulator.Elapsed()+stopInterval, func() { s.runPhases(phases) })
				return
			}
			phases = phases[1:]
		}

		s.Kill()
		for _, exited := range s.onExit {
			s.simulator.At(s.simulator.Elapsed(), exited)
		}
		s.onExit = nil
	})
}

// drainPhase returns the counterpart of [liveExit.drain].
func (s *Simulated) drainPhase() func() (done bool) {
	var d *drainer
	return func() bool {
		if d == nil {
			s.input.admitter.serve()
			s.inputClosed = true
			d = newDrainer(s.output, s.node.now(), s.options.DrainFor, afterStop)
		}
		return d.step(s.input.admitter, func(_ *ingress, f func()) { f() })
	}
}

// stopPhase returns a phase that stops one of the node's systems.
func (s *Simulated) stopPhase(sys *actor.System) func() (done bool) {
	hasBegun := false
	return func() bool {
		if !hasBegun {
			hasBegun = true
			kernel.SystemOf(sys).Terminate(s.options.DrainFor)
		}
		return isClosed(sys.Done())
	}
}
