package sim

import (
	"fmt"
	"hash/fnv"
	"os"
	"path/filepath"
	"slices"
	"time"

	"eddy/internal/loggap"
	"eddy/testbench"
	"eddy/testbench/engine/netlog"
	"eddy/testbench/stored"
	"eddy/workload/report"
)

// Simulation is a run that can be made any number of times, also concurrently: each time has its own simulator. Its
// methods return changed copies.
type Simulation struct {
	Options  testbench.Options
	Meta     report.Meta
	NodeArgs []string // arguments of the nodes
	Actors   Actors   // the nodes, unless Programs are
	Programs Programs // nil for actors
	// Written returns the command that makes a run with these options, and with more flags: its arguments, and the
	// line that a shell takes.
	Written func(o testbench.Options, nodeArgs, more []string) (arguments []string, line string)
}

// Programs are the nodes of a run that are programs, not actors.
type Programs interface {
	// Config returns the configuration of one run. log takes what nodes write to their standard error. It may be nil.
	Config(o *testbench.Options, args []string, log func(id string, text []byte)) Config
	// Identity is the same for the same programs. It is empty for programs that depend on nothing but the seed.
	Identity() string
}

// With returns the simulation with other options.
func (s Simulation) With(o testbench.Options) Simulation {
	s.Options = o
	s.Meta.NodeOf = o.NodeOf()
	return s
}

// Seeded returns the simulation with another seed.
func (s Simulation) Seeded(seed uint64) Simulation {
	o := s.Options
	o.Seed = seed
	return s.With(o)
}

// Command returns the command line that makes this run, with more flags.
func (s Simulation) Command(more ...string) string {
	_, line := s.Written(s.Options, s.NodeArgs, more)
	return line
}

// Config returns the configuration of one run. Nodes log to logs, or nowhere if it is nil.
func (s Simulation) Config(logs *Logs) Config {
	if s.Programs == nil {
		s.Actors.Logs, s.Actors.Overrides = logs, slices.Concat(s.Actors.Overrides, s.Options.Overrides)
		return s.Actors.Config(s.Meta)
	}
	var log func(id string, text []byte)
	if logs != nil {
		log = func(id string, text []byte) { logs.Records(id)(text) }
	}
	c := s.Programs.Config(&s.Options, s.NodeArgs, log)
	c.Meta = s.Meta
	return c
}

// Run makes the run without files.
func (s Simulation) Run() testbench.Outcome {
	c := s.Config(nil)
	w, err := s.Options.Workloads.Named(s.Options.Workload)
	if err != nil {
		return testbench.Outcome{Options: s.Options, Err: err}
	}
	values := Converging(w, s.Options.NodeCount)
	if values == nil {
		return Run(s.Options, c)
	}
	c.Recorder = values
	out := Run(s.Options, c)
	out.Run.Convergence = values.Latencies()
	return out
}

// Observed makes the run without files, with other options and a recorder.
func (s Simulation) Observed(o testbench.Options, to testbench.Recorder) testbench.Outcome {
	c := s.With(o).Config(nil)
	c.Recorder = to
	return Run(o, c)
}

// Record makes the run and writes its files to a new directory in store. attend may be nil; see [Config].
func (s Simulation) Record(store string, attend func(*testbench.Conductor)) (out testbench.Outcome) {
	dir, err := stored.NewRunDir(store, s.Options.Workload, time.Now())
	if err == nil {
		err = stored.PointLatest(store, dir)
	}
	if err != nil {
		return testbench.Outcome{Options: s.Options, Meta: s.Meta, Err: err}
	}
	arguments, command := s.Written(s.Options, s.NodeArgs, nil)
	s.Meta.Replay = arguments[1:]
	c, logs := s.Watched(attend, filepath.Join(dir, stored.LogDir))
	defer func() {
		logs.Close()
		out.Meta.Warnings = append(out.Meta.Warnings, logs.warnings()...)
	}()
	if s.Programs == nil || s.Programs.Identity() == "" {
		return Record(dir, s.Options, c, s.netLog)
	}
	sent := fnv.New64a()
	out = Record(dir, s.Options, c, func(to testbench.Recorder) testbench.Recorder { return s.netLog(sums{to, sent}) })
	if command += s.Programs.Identity(); out.History.HasLists() {
		command += " lists" // earlier versions hashed them whole
	}
	if warning := compare(dir, command, sent, out.Err == nil && !out.Interrupted); warning != "" {
		out.Meta.Warnings = append(out.Meta.Warnings, warning)
	}
	return out
}

// Show makes the run without files, but with the output that the options ask for on standard error.
func (s Simulation) Show(attend func(*testbench.Conductor)) testbench.Outcome {
	c, logs := s.Watched(attend, "")
	defer logs.Close()
	c.Recorder = s.netLog(testbench.Discard{})
	return Run(s.Options, c)
}

// Watched returns the configuration of a run that attend follows, and its logs, which the caller closes.
func (s Simulation) Watched(attend func(*testbench.Conductor), logDir string) (Config, *Logs) {
	logs := LogsIn(logDir, s.Options.LogStderr, s.Actors.LogLevel)
	logs.limit = loggap.Limit{BytesMax: s.Options.StoreBytesMax, Traced: s.Actors.Trace.On()}
	c := s.Config(logs)
	c.Attend = attend
	return c, logs
}

// netLog wraps a recorder to print messages as the options ask.
func (s Simulation) netLog(to testbench.Recorder) testbench.Recorder {
	return netlog.Wrap(to, &s.Options, func(line string) { fmt.Fprintln(os.Stderr, line) })
}
