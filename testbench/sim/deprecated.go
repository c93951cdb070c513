// Package sim keeps the names that earlier releases exported from this path, so that existing tests continue to work.
//
// Deprecated: use eddy/testbench/engine/sim.
package sim

import (
	"slices"
	"time"

	"go.uber.org/zap/zapcore"

	"eddy/testbench"
	"eddy/testbench/engine/sim"
	"eddy/workload"
	"eddy/workload/history"
)

// These types configure a simulated run.
//
// Deprecated: use eddy/testbench/engine/sim.
type (
	Config  = sim.Config
	Process = sim.Process
	Start   = sim.Start
)

// Run executes a simulated run.
//
// Deprecated: use eddy/testbench/engine/sim.
func Run(options testbench.Options, config Config) testbench.Outcome { return sim.Run(options, config) }

// These types have moved.
//
// Deprecated: Use eddy/testbench/engine/sim.
type (
	Actors      = sim.Actors
	Attached    = sim.Attached
	Bench       = sim.Bench
	Convergence = sim.Convergence
	Disk        = sim.Disk
	Logs        = sim.Logs
	Session     = sim.Session
)

// These constants have moved.
//
// Deprecated: Use eddy/testbench/engine/sim.
const (
	CouldNotRun = sim.CouldNotRun
)

// Begin has moved.
//
// Deprecated: Use [sim.Begin].
func Begin(options testbench.Options, config sim.Config) (*sim.Session, error) {
	return sim.Begin(options, config)
}

// CollectLess has moved.
//
// Deprecated: Use [sim.CollectLess].
func CollectLess(o *testbench.Options) { sim.CollectLess(o) }

// Converging has moved.
//
// Deprecated: Use [sim.Converging].
func Converging(w *workload.Workload, nodes int) *sim.Convergence { return sim.Converging(w, nodes) }

// Decide has moved.
//
// Deprecated: Use [sim.Decide].
func Decide(
	o testbench.Options, config func() sim.Config, triesMax int, fails func(testbench.Options) bool,
) (decided testbench.Options, found bool) {
	return sim.Decide(o, config, triesMax, fails)
}

// Failure has moved.
//
// Deprecated: Use [sim.Failure].
func Failure(o *testbench.Outcome) string { return sim.Failure(o) }

// LastMoment has moved.
//
// Deprecated: Use [sim.LastMoment].
func LastMoment(h history.History) time.Duration { return sim.LastMoment(h) }

// LogsIn has moved.
//
// Deprecated: Use [sim.LogsIn].
func LogsIn(dir string, stderr bool, level zapcore.Level) *sim.Logs {
	return sim.LogsIn(dir, stderr, level)
}

// LogsTo has moved.
//
// Deprecated: Use [sim.LogsTo].
func LogsTo(to func(id string, lines []byte), level zapcore.Level) *sim.Logs {
	return sim.LogsTo(to, level)
}

// Ordered has moved.
//
// Deprecated: Use [sim.Ordered].
func Ordered(o testbench.Options, config sim.Config) testbench.Options { return sim.Ordered(o, config) }

// Record has moved.
//
// Deprecated: Use [sim.Record].
func Record(
	dir string, options testbench.Options, config sim.Config, wrap func(testbench.Recorder) testbench.Recorder,
) testbench.Outcome {
	return sim.Record(dir, options, config, wrap)
}

// SameFailure has moved.
//
// Deprecated: Use [sim.SameFailure].
func SameFailure(first *testbench.Outcome) (same func(*testbench.Outcome) bool, description string) {
	return sim.SameFailure(first)
}

// Shrink has moved.
//
// Deprecated: Use [sim.Shrink].
func Shrink(
	o testbench.Options, triesMax int, fails func(testbench.Options) bool,
) (smallest testbench.Options, tries int) {
	return sim.Shrink(o, triesMax, fails)
}

// ShrinkOrder has moved.
//
// Deprecated: Use [sim.ShrinkOrder].
func ShrinkOrder(
	o testbench.Options, config sim.Config, triesMax int, fails func(testbench.Options) bool,
) testbench.Options {
	return sim.ShrinkOrder(o, config, triesMax, fails)
}

// UnusualSteps has moved.
//
// Deprecated: Use [sim.UnusualSteps].
func UnusualSteps(o testbench.Options, config sim.Config) []string {
	return sim.UnusualSteps(o, config)
}

// Vacuous has moved.
//
// Deprecated: Use [sim.Vacuous].
func Vacuous(o *testbench.Outcome) bool { return sim.Vacuous(o) }

// FailingFutures simulates the given number of random continuations of a run from time at, and returns the number for
// which same returns true.
//
// Deprecated: Use [sim.FuturesOf].
func FailingFutures(
	options testbench.Options, config func() Config, same func(*testbench.Outcome) bool, at time.Duration, forks int,
) (failed int) {
	before := slices.DeleteFunc(slices.Clone(options.Branches), func(b testbench.Branch) bool { return b.At >= at })
	for i := range forks {
		options.Branches = append(slices.Clip(before), testbench.Branch{At: at, Seed: 1 + uint64(i)})
		if out := sim.Run(options, config()); same(&out) {
			failed++
		}
	}
	return failed
}
