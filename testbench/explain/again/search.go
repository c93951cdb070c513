package again

import (
	"context"
	"slices"
	"time"

	"eddy/testbench"
	"eddy/testbench/engine/sim"
)

// search is a simulation whose failure is being explained. Its reruns are interrupted when ctx is done.
type search struct {
	sim.Simulation
	ctx context.Context
}

func (s search) attend(run *testbench.Conductor) {
	if s.ctx.Err() != nil {
		run.Interrupt()
	}
}

func (s search) config() sim.Config {
	c := s.Config(nil)
	c.Attend = s.attend
	return c
}

// rerun is like [sim.Simulation.Observed].
func (s search) rerun(o testbench.Options, to testbench.Recorder) testbench.Outcome {
	if s.ctx.Err() != nil {
		return testbench.Outcome{Options: o, Interrupted: true}
	}
	c := s.With(o).Config(nil)
	c.Attend, c.Recorder = s.attend, to
	return sim.Run(o, c)
}

// cleanupTime is how long an interrupted rerun may take to remove the files of its nodes.
const cleanupTime = 300 * time.Millisecond

// diagnose calls explain, which may change out.Meta, and returns its result. A pass over a large trace cannot be
// cancelled, so explain works on a copy of the outcome, and is abandoned after an interrupt.
func (s search) diagnose(out *testbench.Outcome, explain func(*testbench.Outcome) (follow string)) string {
	if s.ctx.Done() == nil {
		return explain(out)
	}
	own, done := *out, make(chan string, 1)
	own.Meta.Warnings = slices.Clone(own.Meta.Warnings)
	go func() { done <- explain(&own) }()
	select {
	case follow := <-done:
		out.Meta = own.Meta
		return follow
	case <-s.ctx.Done():
	}
	select {
	case <-done:
	case <-time.After(cleanupTime):
	}
	return ""
}
