// Package sim is the engine that runs a test as a deterministic simulation, in one process and in virtual time. The
// runner and the nodes share one Simulator. The seed determines every latency, every operation and the order in
// which actors run.
//
// The phases of a run are the same as in the other engines. The caller provides the nodes ([Start]). Nothing depends on
// real time: the same options, seed and binary give the same history, byte for byte.
//
// # Time and the network
//
// --jitter is log-normal: one message in 100 is delayed at least 20 times as long as the median. It also delays actors,
// which exposes races between them, and starts the nodes at different times, so that they neither tick nor retry in
// lockstep. With --ideal-delivery, a message's jitter holds up only the later messages from the same sender to the same
// receiver.
//
// At latency 0, messages that a program keeps repeating get a small delay, so that time passes. The report names that
// delay if it may have caused a timeout. An actor must poll with a timer.
//
// # Stalls
//
// --stalls random stalls actors with every seed, and bursts=4 sends bursts. @28ms+1ms stalls an actor the first time
// that it handles or sends a message from 28 ms on. @28ms#2+1ms lets it do that twice, and stalls it the third time.
// The runs of a capacity search, whose clients do not wait for replies, have no stalls by default.
//
// # Searches
//
// An exhaustive search varies the order of messages. It does not vary the operations, which the seed determines, or
// packets on sockets. Time passes in it only while all actors are idle.
//
// eddy cause finds the moment at which a failure became inevitable. That is an estimate from 8 to 16 forked runs per
// step, in which the actors' own random choices, such as election timeouts, stay the same.
package sim

import (
	"errors"
	"math/rand/v2"
	"os"
	"runtime/debug"
	"time"

	"eddy/actor"
	"eddy/internal/actorkit/hosted"
	"eddy/internal/actorkit/orders"
	"eddy/internal/base/prose"
	"eddy/internal/cluster/network"
	"eddy/internal/stored"
	"eddy/internal/stored/ending"
	"eddy/testbench"
	"eddy/workload/checker"
	"eddy/workload/report"
)

// Process is the engine's interface to a node in the simulator.
type Process interface {
	// Feed passes the node a line of input, without the trailing newline.
	Feed(line []byte)
	// Err returns the reason why the node exited or crashed, or nil if it is still running.
	Err() error

	// The nemesis may call the remaining methods between any two steps of the simulator, until the node is killed.

	// Kill terminates the node immediately. The node prints nothing more.
	Kill()
	// Pause suspends the node until Resume is called. Its input is queued in the meantime.
	Pause()
	Resume()
	// SetClock sets the node's wall clock ahead of the simulator's, or behind it if ahead is negative.
	SetClock(ahead time.Duration)
}

// Bench receives the events that a process reports about itself.
type Bench interface {
	// Exited reports that the process exited without being killed, with a status such as "exit status 1" and the
	// last lines of its standard error.
	Exited(status string, lastStderr []string)
	// Warn adds a warning about the node to the report: what it did, and what was expected.
	Warn(kind, what, expected string)
	// LineTooLong reports that the process printed a line longer than limit bytes. start is a prefix of the line.
	LineTooLong(start []byte, limit int)
}

// Attached is a process that reports to a [Bench] and must be closed after the run.
type Attached interface {
	Process
	Attach(Bench)
	Close()
}

// Start starts an incarnation of a node. The node calls out on the simulator's goroutine for each line that it
// prints, without the trailing newline.
type Start func(w *actor.Simulator, id string, out func(line []byte)) Process

// Disk is a node's storage, which persists across kills. A disk that supports faults also implements
// [testbench.DiskFaulty].
type Disk interface {
	// Killed is called after the node has been killed. Any data that the node had not synced may be lost.
	Killed(rng *rand.Rand)
}

// Config holds the engine's settings, as opposed to the options of the test.
type Config struct {
	Start Start
	// Actors indicates that the nodes are built from actors in this process. The run then checks the rules for
	// actors, and stops if a handler blocks.
	Actors    bool
	Disk      func(node string) Disk // nil if the nodes have no disks
	Meta      report.Meta
	Recorder  testbench.Recorder     // records the run as it happens; may be nil
	Simulator func(*actor.Simulator) // called with the new simulator before any node starts; may be nil
	// OnFate is called for each message that a fault affects, and Unsynced is called for each node that is killed
	// with unsynced writes. Either may be nil.
	OnFate   func(at time.Duration, m *network.Message, which int, f network.Fate)
	Unsynced func(at time.Duration, node string)
	// Always, if not nil, is called after every step of the simulator. If an invariant is violated, it returns the
	// invariant's name and an error, which ends the run and makes it invalid.
	Always func() (invariant string, broken error)
	// Nodes, if not nil, adds the nodes' own findings, such as data races, to a finished run.
	Nodes func(*testbench.Run)
	// Choose returns the index of the next step in an ordered run. A negative index interrupts the run. If Choose
	// is nil, the steps are chosen by [testbench.Options.Order].
	Choose func([]testbench.Choice) int
	// Steps, if not nil, is notified of the state that each actor step touches. It is used when Choose is part of a
	// search; see [testbench.StepActor].
	Steps *orders.Search
	// PrintedMax limits the total number of bytes that the nodes print. The run is interrupted when it exceeds the
	// limit. Zero means no limit.
	PrintedMax int64
	// Attend, if not nil, is called every few thousand steps of the simulator, and sooner if a native Go program
	// computes a lot. It can show progress or interrupt the run.
	Attend func(*testbench.Runner)
	// Hold is like [Actors.Hold], for nodes of any kind. One goroutine calls both Hold and release.
	Hold func() (release func(), err error)

	overrides      []string          // the values of --actor; each must match an actor by the end of the run
	violations     []checker.Problem // see [Simulation.Violations]
	suspects       func() string     // see [Actors.Suspects]
	sharedVariable func() string     // see [Actors.SharedVariable]
	inProcess      bool              // the nodes are built from actors, even if Actors was cleared to skip its checks
	logs           *Logs             // if not nil, the run tells the logs where their lines stand among the messages
	clientTimeout  *time.Duration    // if not nil, the run stores its clients' timeout there before it calls Start
}

// Run executes a run and checks it. If the run could not be executed, the outcome's Err field holds the reason.
func Run(options testbench.Options, config Config) testbench.Outcome {
	config.Meta.Workload = options.Workload
	config.Meta.Engine = prose.SimulatorEngine

	run, err := simulate(options, &config)
	if err != nil {
		return testbench.Outcome{Options: options, Meta: config.Meta, Err: err}
	}

	out := testbench.Check(options, run, config.Meta)
	if config.sharedVariable != nil {
		out.NoteSharedVariable(config.sharedVariable())
	}
	return out
}

// simulate steps the simulator until the run is over, and adds the actors' panics, restarts and other runtime events to
// config.Meta.
func simulate(options testbench.Options, config *Config) (testbench.Run, error) {
	if config.Hold != nil { // Holding once for the whole run keeps other runs from interrupting it.
		release, err := config.Hold()
		defer release()
		if err != nil {
			return testbench.Run{}, err
		}
		config.Hold = nil
	}

	s, err := Begin(options, *config)
	if err != nil {
		return testbench.Run{}, err
	}
	var blocked *actor.BlockedError
	defer func() {
		if blocked == nil { // Otherwise the simulator still belongs to the goroutine of the blocked handler.
			s.Close()
		}
	}()

	err = s.stepAll()
	if errors.As(err, &blocked) && isStuck(blocked) {
		return s.stuckRun(blocked), nil
	}
	if err != nil {
		return testbench.Run{}, err
	}

	run, err := s.Run()
	config.Meta.Actors = s.actorEvents.Lines()
	config.Meta.Logged = s.logged
	return run, err
}

// clock adapts a simulator to the runner's [testbench.Clock] interface.
type clock struct{ simulator *actor.Simulator }

func (c clock) Now() time.Duration           { return c.simulator.Elapsed() }
func (c clock) At(t time.Duration, f func()) { c.simulator.At(t, f) }

// Simulated runs are short and produce a lot of garbage. Letting the heap grow to five times the live memory
// reduces their running time by a sixth. Large clusters keep the default, because they need the memory.
const (
	gcPercent      = 400
	gcNodesMax     = 1000
	gcPercentOfEnv = "GOGC" // if set, this variable takes precedence
)

// CollectLess reduces the frequency of garbage collection for the whole process, unless the cluster is large or
// GOGC is set.
func CollectLess(o *testbench.Options) {
	if _, chosen := os.LookupEnv(gcPercentOfEnv); !chosen && len(o.Nodes()) <= gcNodesMax {
		debug.SetGCPercent(gcPercent)
	}
}

// Record is like [Run], but also writes the history, messages, results and latency chart to dir, which must have
// been created by [stored.NewRunDir]. It ignores config.Recorder. If wrap is not nil, it is used to wrap the
// recorder that writes the files. Until Record returns, the run counts as running, or as interrupted if the process has
// been killed.
//
// The files contain no real timestamps. Each file is written by one goroutine from one channel, so its contents do
// not depend on goroutine scheduling.
func Record(
	dir string, options testbench.Options, config Config, wrap func(testbench.Recorder) testbench.Recorder,
) testbench.Outcome {
	config.Meta.Dir = dir
	config.Meta.Engine = prose.SimulatorEngine
	defer ending.MarkRunning(dir)()
	if err := testbench.BeginAt(options, config.Meta, hosted.Epoch); err != nil {
		return testbench.Outcome{Options: options, Meta: config.Meta, Err: err}
	}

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
