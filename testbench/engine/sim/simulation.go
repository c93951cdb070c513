package sim

import (
	"fmt"
	"hash/fnv"
	"os"
	"path/filepath"
	"slices"
	"time"

	"eddy/internal/engine/netlog"
	"eddy/internal/logformat/loggap"
	"eddy/internal/stored"
	"eddy/testbench"
	"eddy/workload/checker"
	"eddy/workload/report"
)

// Simulation describes a run that can be executed any number of times, including concurrently, because each
// execution has its own simulator. Its methods never modify it; they return modified copies instead.
type Simulation struct {
	Options  testbench.Options
	Meta     report.Meta
	NodeArgs []string // arguments passed to the nodes
	Actors   Actors   // the nodes, if Programs is nil
	Programs Programs // nil if the nodes are built from actors
	// Violations lists the rules for actors that the source of Programs breaks. Every run reports them.
	Violations []checker.Problem
	// Written returns the command that executes a run with the given options and additional flags, both as a list
	// of arguments and as a shell command line.
	Written func(o testbench.Options, nodeArgs, more []string) (arguments []string, line string)
}

// Programs provides the nodes of a run when they are external programs rather than actors.
type Programs interface {
	// Config returns the configuration for one run. If log is not nil, it receives the nodes' standard error.
	Config(o *testbench.Options, args []string, log func(id string, text []byte)) Config
	// Identity returns a string that identifies the programs. It is empty for programs that depend only on the seed.
	Identity() string
}

// With returns a copy of the simulation with the given options.
func (s Simulation) With(o testbench.Options) Simulation {
	s.Options = o
	s.Meta.NodeOf = o.NodeOf()
	return s
}

// Seeded returns a copy of the simulation with the given seed.
func (s Simulation) Seeded(seed uint64) Simulation {
	o := s.Options
	o.Seed = seed
	return s.With(o)
}

// Command returns the command line that executes this run, with the given additional flags.
func (s Simulation) Command(more ...string) string {
	_, line := s.Written(s.Options, s.NodeArgs, more)
	return line
}

// Config returns the configuration for one run. The nodes log to logs; if it is nil, their logs are discarded.
func (s Simulation) Config(logs *Logs) Config {
	if s.Programs == nil {
		s.Actors.Logs = logs
		s.Actors.Overrides = slices.Concat(s.Actors.Overrides, s.Options.Overrides)
		return s.Actors.Config(s.Meta)
	}

	var log func(id string, text []byte)
	if logs != nil {
		log = logs.addOutput
		logs.warned.Unobserved = true
	}

	c := s.Programs.Config(&s.Options, s.NodeArgs, log)
	c.Meta = s.Meta
	c.overrides = s.Options.Overrides
	c.violations = s.Violations
	c.logs = logs
	return c
}

// Run executes the run without writing any files.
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

// Observed executes the run with the given options and recorder, without writing any files.
func (s Simulation) Observed(o testbench.Options, to testbench.Recorder) testbench.Outcome {
	c := s.With(o).Config(nil)
	c.Recorder = to
	return Run(o, c)
}

// Record executes the run and writes its files to a new directory in store. attend may be nil; see [Config.Attend].
func (s Simulation) Record(store string, attend func(*testbench.Runner)) (out testbench.Outcome) {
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
		out.Meta.Actors = logs.around(out.Meta.Actors, out.Run.Blocked)
	}()

	if s.Programs == nil || s.Programs.Identity() == "" {
		return Record(dir, s.Options, c, s.netLog)
	}

	sent := fnv.New64a()
	out = Record(dir, s.Options, c, func(to testbench.Recorder) testbench.Recorder { return s.netLog(sums{to, sent}) })

	command += s.Programs.Identity()
	if out.History.HasLists() {
		command += " lists" // Do not compare with stored runs that hashed their lists in full.
	}
	if warning := compare(dir, command, sent, out.Err == nil && !out.Interrupted); warning != "" {
		out.Meta.Warnings = append(out.Meta.Warnings, warning)
	}
	return out
}

// Show executes the run without writing any files, and prints the logs that the options request to standard error.
func (s Simulation) Show(attend func(*testbench.Runner)) testbench.Outcome {
	c, logs := s.Watched(attend, "")
	defer logs.Close()
	c.Recorder = s.netLog(testbench.Discard{})
	out := Run(s.Options, c)
	out.Meta.Actors = logs.around(out.Meta.Actors, out.Run.Blocked)
	return out
}

// Watched returns the configuration for a run that calls attend periodically, and the run's logs. The caller must
// close the logs.
func (s Simulation) Watched(attend func(*testbench.Runner), logDir string) (Config, *Logs) {
	logs := LogsIn(logDir, s.Options.LogStderr, s.Actors.LogLevel)
	logs.limit = loggap.Limit{BytesMax: s.Options.StoreBytesMax, Traced: s.Actors.Trace.On() || s.Options.Trace.On()}
	c := s.Config(logs)
	c.Attend = attend
	return c, logs
}

// netLog wraps a recorder so that it also prints the messages that the options ask to log.
func (s Simulation) netLog(to testbench.Recorder) testbench.Recorder {
	return netlog.Wrap(to, &s.Options, func(line string) { fmt.Fprintln(os.Stderr, line) })
}
