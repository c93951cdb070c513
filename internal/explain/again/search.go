package again

import (
	"context"

	"eddy/internal/explain"
	"eddy/internal/stored/model"
	"eddy/testbench"
	"eddy/testbench/engine/sim"
)

// search is a simulation whose failure is being explained. Its reruns and its reads of files stop when ctx is done.
type search struct {
	sim.Simulation
	ctx context.Context
}

func (s search) attend(run *testbench.Runner) {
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
	c.Attend = s.attend
	c.Recorder = to
	return sim.Run(o, c)
}

// reproduces repeats a run, and reports whether it has found no difference.
func (s search) reproduces(out *testbench.Outcome) bool {
	again := sim.Run(s.Options, s.config())
	return !sim.Differs(out.Run.Digest, &again)
}

// explain explains a run from the files in dir. Where they are not enough, it calls again, unless that is nil.
func (s search) explain(dir string, again explain.Again, out *testbench.Outcome) (follow string) {
	return explain.OfSimulated(model.OpenContext(s.ctx, dir), again, out)
}
