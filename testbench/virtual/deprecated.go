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

// Config holds the settings that the engine needs in addition to the test options.
//
// Deprecated: use sim.Config.
type Config struct {
	Start    Start
	Meta     report.Meta
	Recorder testbench.Recorder
	World    func(*actor.Simulator) // called with the simulator before any node is started
	Attend   func(*testbench.Conductor)
}

func (c Config) current() sim.Config {
	return sim.Config{Start: c.Start, Meta: c.Meta, Recorder: c.Recorder, Simulator: c.World, Attend: c.Attend}
}

// ofEddy sets o.Workloads to Eddy's built-in workloads if it is nil.
func ofEddy(o testbench.Options) testbench.Options {
	if o.Workloads == nil {
		o.Workloads = builtin.Workloads()
	}
	return o
}

// Nobody is a recorder that discards everything.
//
// Deprecated: use eddy/testbench.Discard.
var Nobody testbench.Recorder = testbench.Discard{}

// Run executes a simulated run and checks its results.
//
// Deprecated: use sim.Run.
func Run(o testbench.Options, c Config) testbench.Outcome { return sim.Run(ofEddy(o), c.current()) }

// Record is like [Run], but also writes the run's files.
//
// Deprecated: use sim.Record.
func Record(dir string, o testbench.Options, c Config, wrap func(testbench.Recorder) testbench.Recorder) testbench.Outcome {
	return sim.Record(dir, ofEddy(o), c.current(), wrap)
}

// Failure returns a short description of why a run failed.
//
// Deprecated: use sim.Failure.
func Failure(o *testbench.Outcome) string { return sim.Failure(o) }

// Shrink looks for a smaller run that still fails.
//
// Deprecated: use sim.Shrink.
func Shrink(o testbench.Options, triesMax int, fails func(testbench.Options) bool) (smallest testbench.Options, tries int) {
	return sim.Shrink(ofEddy(o), triesMax, fails)
}
