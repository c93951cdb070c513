// Package sim is the engine that runs a test as a deterministic simulation, in one process and in virtual time. The
// conductor and the nodes share one Simulator. The seed determines every latency, every operation and the order in
// which actors run.
//
// The phases of a run are the same as in the other engines. The caller provides the nodes ([Start]). Nothing depends on
// real time: the same options, seed and binary give the same history, byte for byte.
package sim

import (
	"math/rand/v2"
	"os"
	"runtime/debug"
	"time"

	"eddy/actor"
	"eddy/internal/orders"
	"eddy/testbench"
	"eddy/testbench/cluster/network"
	"eddy/testbench/stored"
	"eddy/workload/report"
)

// Process is a node in the simulator, as its engine sees it.
type Process interface {
	// Feed hands the node a line, without its line feed.
	Feed(line []byte)
	// Err returns why the node exited or crashed, nil while it runs.
	Err() error

	// The nemesis calls the rest between steps of the simulator, at any time from start to kill.

	// Kill ends the node at once. It prints nothing more.
	Kill()
	// Pause stops the node until Resume. Its input waits.
	Pause()
	Resume()
	// SetClock sets the node's time of day ahead of the simulator's, or behind it if ahead is negative.
	SetClock(ahead time.Duration)
}

// Bench takes what a process reports about itself.
type Bench interface {
	// Exited reports that the process ended by itself, with a status such as "exit status 1" and the last lines of its
	// standard error.
	Exited(status string, lastStderr []string)
	// Warn adds a warning about the node to the report: what it did, and what was expected.
	Warn(kind, what, expected string)
	// LineTooLong reports a printed line of more than limit bytes that begins with start.
	LineTooLong(start []byte, limit int)
}

// Attached is a process that reports to a [Bench] and must be closed after the run.
type Attached interface {
	Process
	Attach(Bench)
	Close()
}

// Start starts an incarnation of a node. The node calls out with each line that it prints, without the line feed, in
// the simulator's goroutine.
type Start func(w *actor.Simulator, id string, out func(line []byte)) Process

// Disk is what a node finds again after a kill. One that can fail is a [testbench.DiskFaulty].
type Disk interface {
	// Killed is called after a kill: what the node had not synced may be lost.
	Killed(rng *rand.Rand)
}

// Config is what the engine needs beyond the options of the test.
type Config struct {
	Start Start
	// Actors says that the nodes are made of actors in this process. The run then checks the rules for actors, and ends
	// if a handler blocks.
	Actors    bool
	Disk      func(node string) Disk // nil if nodes have none
	Meta      report.Meta
	Recorder  testbench.Recorder     // records the run as it happens; may be nil
	Simulator func(*actor.Simulator) // called with the empty simulator; may be nil
	// OnFate is called for each message that a fault affects, Unsynced for each node that is killed with unsynced
	// writes. Both may be nil.
	OnFate   func(at time.Duration, m *network.Message, which int, f network.Fate)
	Unsynced func(at time.Duration, node string)
	// Always is called after every step of the simulator, and returns the name of a broken invariant and the error.
	// That ends the run as invalid. It may be nil.
	Always func() (invariant string, broken error)
	// Nodes adds what the nodes found to a run that is over, such as data races; it may be nil.
	Nodes func(*testbench.Run)
	// Choose returns the index of what happens next in an ordered run; a negative one interrupts the run. Nil has
	// [testbench.Options.Order] choose.
	Choose func([]testbench.Choice) int
	// Steps is told what the steps of actors touch, if Choose is part of a search; see [testbench.StepActor]. It may be
	// nil.
	Steps *orders.Search
	// PrintedMax bounds the bytes that all nodes print. Beyond it the run is interrupted. 0 is no bound.
	PrintedMax int64
	// Attend is called every few thousand steps of the simulator, to show progress or to interrupt the run. It may be
	// nil.
	Attend func(*testbench.Conductor)

	overrides []string // the values of --actor; each must match an actor by the end of the run
	inProcess bool     // the nodes are made of actors, even if Actors has been cleared to skip its checks
}

// Run makes a run and judges it. If it could not be made, the outcome's Err says why.
func Run(options testbench.Options, config Config) testbench.Outcome {
	config.Meta.Workload, config.Meta.Engine = options.Workload, "simulator"
	run, err := conduct(options, config)
	if err != nil {
		return testbench.Outcome{Options: options, Meta: config.Meta, Err: err}
	}
	return testbench.Judge(options, run, config.Meta)
}

// conduct steps the simulator until the run is over.
func conduct(options testbench.Options, config Config) (testbench.Run, error) {
	s, err := Begin(options, config)
	if err != nil {
		return testbench.Run{}, err
	}
	defer s.Close()
	if err := s.stepAll(); err != nil {
		return testbench.Run{}, err
	}
	return s.Run()
}

// clock is a simulator's time as the conductor knows it.
type clock struct{ simulator *actor.Simulator }

func (c clock) Now() time.Duration           { return c.simulator.Elapsed() }
func (c clock) At(t time.Duration, f func()) { c.simulator.At(t, f) }

// Simulated runs are short and produce much garbage. Letting the heap grow to five times the live memory saves a sixth
// of their time. Large clusters keep the default, since they need the memory.
const (
	gcPercent      = 400
	gcRoomyNodes   = 1000
	gcPercentOfEnv = "GOGC" // takes precedence
)

// CollectLess makes garbage collections of the process less frequent, for runs of small clusters.
func CollectLess(o *testbench.Options) {
	if _, chosen := os.LookupEnv(gcPercentOfEnv); !chosen && len(o.Nodes()) <= gcRoomyNodes {
		debug.SetGCPercent(gcPercent)
	}
}

// Record is Run, and writes history, messages, results and picture to a directory made by [stored.NewRunDir]. It
// ignores the recorder of config; wrap, if not nil, may put one in front of the files.
//
// The files contain no real time. A goroutine writes each file, from one channel, so the bytes do not depend on how
// goroutines are scheduled.
func Record(dir string, options testbench.Options, config Config, wrap func(testbench.Recorder) testbench.Recorder) testbench.Outcome {
	config.Meta.Dir = dir
	recording, err := stored.NewRecording(dir, options.StoreBytesMax)
	if err != nil {
		return testbench.Outcome{Options: options, Meta: config.Meta, Err: err}
	}
	config.Recorder = recording
	if wrap != nil {
		config.Recorder = wrap(recording)
	}
	out := Run(options, config)
	keepDisks(&out, &config)
	out.Keep(recording)
	return out
}
