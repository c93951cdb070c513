package sim

import (
	"bytes"
	"math/rand/v2"
	"time"

	"go.uber.org/zap/zapcore"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/internal/actorkit/schedule"
	"eddy/internal/cluster/nemesis"
	"eddy/internal/nodekit/crashmodel"
	"eddy/internal/nodekit/disk"
	"eddy/workload/report"
)

// Actors describes nodes that are built from actors. Each node has its own simulated disk.
type Actors struct {
	Service   node.Service
	LineMax   int               // see [node.Options]
	LogLevel  zapcore.Level     // the log level for [Simulation.Watched]
	Trace     node.TraceOptions // selects what is traced to Logs
	Overrides []string          // see [node.Options.Actors]
	Logs      *Logs             // destination for logs; nil discards them
	// Suspects, if not nil, names the lines of the source that may make a run irreproducible, or returns "". It is
	// called only by [Nondeterminism].
	Suspects func() string
	// SharedVariable, if not nil, returns the value of [eddy/workload/checker.Results.SharedVariable]. It is called at
	// the end of each run.
	SharedVariable func() string
	// Hold, if not nil, prepares state of the process that the nodes read, such as flags in package-level variables. A
	// run lets its nodes execute only between Hold and release. It calls release even after an error, which ends the
	// run.
	Hold func() (release func(), err error)
}

// Config returns the configuration for one run. Each run needs its own.
func (a Actors) Config(meta report.Meta) Config {
	reader := &node.Reader{}
	disks := make(map[string]*actorDisk)
	clientTimeout := new(time.Duration)

	start := func(w *actor.Simulator, id string, out func([]byte)) Process {
		if disks[id] == nil {
			disks[id] = &actorDisk{files: disk.Simulated{Node: id}, rng: w.Rand()}
		}

		options := node.Options{
			Disk:          disks[id].files.Open(),
			LineMax:       a.LineMax,
			Reader:        reader,
			Actors:        a.Overrides,
			ClientTimeout: *clientTimeout,
		}
		if a.Logs != nil {
			options.Log = a.Logs.logger(id, schedule.Of(w))
			options.Trace = a.Trace
			options.Trace.To = a.Logs.Records(id)
		}

		printLine := func(l node.Line) { out(bytes.TrimSuffix(l.Data, []byte("\n"))) }
		return node.Simulate(w, id, a.Service, printLine, options)
	}
	diskOf := func(id string) Disk {
		if disks[id] == nil {
			return nil
		}
		return disks[id]
	}

	return Config{
		Meta:           meta,
		Actors:         true,
		Start:          start,
		Disk:           diskOf,
		inProcess:      true,
		overrides:      a.Overrides,
		clientTimeout:  clientTimeout,
		logs:           a.Logs,
		suspects:       a.Suspects,
		sharedVariable: a.SharedVariable,
		Hold:           a.Hold,
	}
}

type actorDisk struct {
	files disk.Simulated
	rng   *rand.Rand
}

func (d *actorDisk) Killed(rng *rand.Rand)   { d.files.Kill(rng) }
func (d *actorDisk) Files() *crashmodel.Disk { return d.files.Files() }
func (d *actorDisk) Unsynced() bool          { return d.files.Unsynced() }

func (d *actorDisk) Replace(with *crashmodel.Disk) { d.files.Replace(with) }

// BreakDisk injects a disk fault and reports whether it did so. It returns false if the node does not use its disk.
func (d *actorDisk) BreakDisk(fault string, slowdown int) bool {
	if !d.files.Used() {
		return false
	}

	f := &d.files.Faults
	switch fault {
	case nemesis.DiskFull:
		f.Full = true
		f.Late = d.rng.IntN(2) == 0
	case nemesis.DiskSlow:
		f.Slow = slowdown
	case nemesis.DiskSync:
		f.SyncFails = true
	case nemesis.DiskFlip:
		return d.files.Flip(d.rng)
	}
	return true
}

func (d *actorDisk) RepairDisk() (restart bool) {
	restart = d.files.Failed()
	d.files.Faults = disk.Faults{}
	return restart
}
