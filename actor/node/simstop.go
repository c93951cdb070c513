package node

import (
	"eddy/actor"
	"eddy/actor/internal/kernel"
	"eddy/actor/node/internal/admission"
)

// Stop begins an orderly stop, as [Options.Stop] does for a live node. It calls exited in a later event, when the node
// has exited for any reason; the node is then in the same state as after [Simulated.Kill]. A paused node stops only
// when it resumes. Stop may be called wherever Feed may.
func (s *Simulated) Stop(exited func()) {
	s.onExit = append(s.onExit, exited)
	if len(s.onExit) > 1 {
		return
	}
	stop := newOrderlyStop(s.in, s.in.handleInput, s.options.DrainFor)
	report := func() bool {
		s.in.node.ledger.expire(s.in.node, admission.Never)
		stop.result().report(s.options.Stopped, s.simulator.Now())
		return true
	}
	phases := []func() bool{stop.step, s.drainPhase(), s.stopPhase(s.sys), s.stopPhase(s.output), report}
	s.simulator.At(s.simulator.Elapsed(), func() { s.runPhases(phases) })
}

// runPhases calls each function periodically until it returns true, and then ends the node.
func (s *Simulated) runPhases(phases []func() (done bool)) {
	s.host.Enter(func() {
		hasFailed := s.killed || s.Err() != nil
		for !hasFailed && len(phases) > 0 {
			if !phases[0]() {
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

// drainPhase returns the counterpart of [ingress.drain].
func (s *Simulated) drainPhase() func() (done bool) {
	var d *drainer
	return func() bool {
		if d == nil {
			s.in.node.edge.serve()
			s.inputClosed = true
			d = &drainer{in: s.in, input: s.in.handleInput, deadline: kernel.Later(s.in.node.now(), s.options.DrainFor)}
		}
		return d.step()
	}
}

// stopPhase returns a phase that stops one of the node's systems.
func (s *Simulated) stopPhase(sys *actor.System) func() (done bool) {
	hasBegun := false
	return func() bool {
		if !hasBegun {
			hasBegun = true
			sys.BeginStop(s.options.DrainFor)
		}
		return isClosed(sys.Done())
	}
}
