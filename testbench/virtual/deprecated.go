// Package virtual forwards the names that Eddy's first release exported from this path to package
// eddy/testbench/engine/sim.
//
// Deprecated: use eddy/testbench/engine/sim.
package virtual

import (
	"eddy/actor"
	"eddy/testbench"
	"eddy/testbench/engine/sim"
	"eddy/workload/builtin"
	"eddy/workload/report"
)

// Process is a node in the simulator.
//
// Deprecated: use sim.Process.
type Process = sim.Process

// Start starts an incarnation of a node.
//
// Deprecated: use sim.Start.
type Start = sim.Start

// Config is what the engine needs beyond the options of the test.
//
// Deprecated: use sim.Config.
type Config struct {
	Start    Start
	Meta     report.Meta
	Recorder testbench.Recorder
	World    func(*actor.Simulator) // called with the empty simulator
	Attend   func(*testbench.Conductor)
}

func (c Config) current() sim.Config {
	return sim.Config{Start: c.Start, Meta: c.Meta, Recorder: c.Recorder, Simulator: c.World, Attend: c.Attend}
}

// ofEddy adds Eddy's workloads to options that name none.
func ofEddy(o testbench.Options) testbench.Options {
	if o.Workloads == nil {
		o.Workloads = builtin.Workloads()
	}
	return o
}

// Nobody is the recorder that keeps nothing.
//
// Deprecated: use eddy/testbench.Discard.
var Nobody testbench.Recorder = testbench.Discard{}

// Run makes a run and judges it.
//
// Deprecated: use sim.Run.
func Run(o testbench.Options, c Config) testbench.Outcome { return sim.Run(ofEddy(o), c.current()) }

// Record is Run that also writes the files of a run.
//
// Deprecated: use sim.Record.
func Record(dir string, o testbench.Options, c Config, wrap func(testbench.Recorder) testbench.Recorder) testbench.Outcome {
	return sim.Record(dir, ofEddy(o), c.current(), wrap)
}

// Failure says in a few words what is wrong with a run.
//
// Deprecated: use sim.Failure.
func Failure(o *testbench.Outcome) string { return sim.Failure(o) }

// Shrink looks for a smaller run that still fails.
//
// Deprecated: use sim.Shrink.
func Shrink(o testbench.Options, triesMax int, fails func(testbench.Options) bool) (smallest testbench.Options, tries int) {
	return sim.Shrink(ofEddy(o), triesMax, fails)
}
