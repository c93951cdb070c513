// Package configurations executes the runs of eddy bench. A configuration is one combination of the values being
// compared. The package runs each configuration until the budget is used up or the user presses Ctrl-C.
//
// It may import package program and that package's dependencies. Package ranking decides which metrics are compared,
// and how.
//
// # The load of a capacity search
//
// The load is open-loop: requests are scheduled at a fixed rate, and latency is measured from the scheduled time, so a
// node cannot hide a stall by slowing its clients down. It begins once the cluster has served 16 operations in a row,
// or after 10 s, so that a first election does not count. Every run is checked, and a configuration that loses data is
// invalid.
//
// The mix of operations is Maelstrom's, with one exception. Maelstrom's kafka clients poll no key until their first,
// rare assign, whereas in a search every poll names a key. A poll that returns messages also commits them, and both
// requests count as one operation. The requests of the other workloads all do work.
package configurations

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"eddy/actor/node"
	"eddy/internal/base/gobuild"
	"eddy/internal/base/scratch"
	"eddy/internal/base/setting"
	"eddy/internal/bench/ranking"
	"eddy/internal/cli/cmdline"
	"eddy/internal/cli/command"
	"eddy/internal/cli/flagset"
	"eddy/internal/cli/flagstate"
	"eddy/internal/cli/liveactors"
	"eddy/internal/cli/program"
	"eddy/internal/cli/runsize"
	"eddy/internal/cli/serve"
	"eddy/internal/cli/vet"
	"eddy/internal/engine"
	"eddy/internal/engine/maelstrom"
	"eddy/internal/engine/realtime"
	"eddy/internal/nodekit/overrides"
	"eddy/testbench"
	"eddy/testbench/engine/sim"
	"eddy/workload/checker"
	"eddy/workload/report"
)

// Set holds the configurations of a sweep.
type Set struct {
	Program   *program.Program
	Options   testbench.Options // base options, which the axes override
	NodeArgs  []string          // base node flags, to which the axes add their own
	Processes bool              // the nodes are real processes rather than simulated
	Maelstrom bool              // the processes run under Maelstrom, not on the built-in engine
	Axes      []ranking.Axis
	Capacity  *Capacity // if it is not nil, each run is a search for the highest rate

	IsChallenge bool     // the test is a challenge, which fixes the recovery
	OwnArgs     []string // the node flags of [ranking.OwnService], which gets neither NodeArgs nor those of the axes

	// Combine returns the node flags of a configuration, given those that its axes set. If it is nil, the axes' flags
	// are appended to NodeArgs.
	Combine func(ofAxes []string) []string

	known  map[string]Configuration     // cache of configurations, keyed by their axis values
	vetted map[string][]checker.Problem // what eddyvet has found, by the value of --bin
	warned []string                     // the values of --bin whose warnings have been printed

	declared *pflag.FlagSet // the result of serviceFlags; nil before its first call
}

// Configuration is one combination of axis values, resolved once from the challenge, the common flags and its own.
type Configuration struct {
	Options  testbench.Options
	NodeArgs []string
	Setup    setting.Setup // describes Options and NodeArgs, for the report and the files
	Wrong    string        // why the configuration cannot run; empty if it can
	Run      func(seed uint64, interrupts <-chan os.Signal) testbench.Outcome

	search    *capacitySearch // nil unless [Set.Capacity] is set
	simulated sim.Simulation  // zero if the nodes are real processes
}

// At returns the configuration that has the given value on each axis.
func (s *Set) At(values []string) Configuration {
	key := strings.Join(values, "\x00")
	if c, known := s.known[key]; known {
		return c
	}
	if s.known == nil {
		s.known = make(map[string]Configuration)
		s.vetted = make(map[string][]checker.Problem)
	}

	c, err := s.resolve(values)
	if err == nil {
		err = s.makeRunnable(&c)
	}
	if err != nil {
		// eddy test compares nothing, so the remedy for a program that cannot be simulated is another engine.
		forBench := strings.NewReplacer("\n", "; ", gobuild.AsProcesses, "--engine builtin")
		c.Wrong = forBench.Replace(setting.Flags(err).Error())
	} else {
		c.Setup = s.setupOf(&c)
	}

	s.known[key] = c
	return c
}

// flagDefaults returns the defaults of the service's own flags --mailbox and --overflow, if the sweep varies them. Each
// has the form of an actor setting, and follows a separator.
func (s *Set) flagDefaults() (settings string) {
	for _, a := range s.Axes {
		if a.Flag != "mailbox" && a.Flag != "overflow" {
			continue
		}
		if f := s.serviceFlags().Lookup(a.Flag); f != nil {
			value := f.DefValue
			if _, stated, found := strings.Cut(f.Usage, "(default "); found { // The service replaces the zero value.
				value = strings.Trim(stated, `")`)
			}
			settings += overrides.Separator + overrides.Everything + ":" + f.Name + "=" + value
		}
	}
	return settings
}

// serviceFlags returns the service's own flags, with their defaults. The set is empty for a program of --bin.
func (s *Set) serviceFlags() *pflag.FlagSet {
	if s.declared != nil { // Declaring the flags again would wait for the runs that are in flight.
		return s.declared
	}

	s.declared = flagset.New("service")
	of, err := s.Program.Services.Named(s.Options.Workload)
	if err == nil && s.Options.Bin == "" {
		flagstate.Declare(of, s.declared)
	}
	return s.declared
}

// resolve returns the options and the node flags of the configuration that has the given value on each axis.
func (s *Set) resolve(values []string) (c Configuration, err error) {
	c.Options = testbench.Defaults(s.Program.Workloads)
	set := pflag.NewFlagSet("point", pflag.ContinueOnError)
	cmdline.Declare(set, &c.Options)
	c.Options = s.Options // The flags point into c.Options, so setting them modifies this copy.

	var ofAxes []string
	for i, a := range s.Axes {
		if values[i] == ranking.NotApplicable {
			continue
		}
		if !a.OfTest {
			ofAxes = append(ofAxes, cmdline.AxisArguments(a, values[i])...)
			continue
		}
		if err := set.Set(cmdline.TestFlag(a, values[i])); err != nil {
			return c, flagset.ExplainInvalid(err)
		}
	}

	c.NodeArgs = slices.Concat(s.NodeArgs, ofAxes)
	if s.Combine != nil {
		c.NodeArgs = s.Combine(ofAxes)
	}
	if err := cmdline.CheckValues(set, &c.Options); err != nil {
		return c, err
	}

	if ranking.IsOwnService(s.Axes, values) {
		return c, s.useOwnService(&c)
	}
	return c, nil
}

// useOwnService makes a configuration run Eddy's own service instead of a program, under the same conditions.
func (s *Set) useOwnService(c *Configuration) error {
	served, err := s.Program.Services.Named(s.Options.Workload)
	if err != nil || !served.Builtin {
		return fmt.Errorf("this program does not contain Eddy's own service for %s: run the same benchmark "+
			"with the command eddy, or write ./%s for a program of that name", s.Options.Workload, ranking.OwnService)
	}

	c.NodeArgs = s.OwnArgs
	o := &c.Options
	o.Bin = ""

	// These options say how a program is built and paused.
	o.WASM = false
	o.Race = false
	o.Pauses = ""
	o.PauseModules = nil
	return nil
}

// makeRunnable sets c.Run. It returns an error if the combination of values is invalid.
func (s *Set) makeRunnable(c *Configuration) error {
	if s.Processes {
		return s.runProcesses(c)
	}

	simulated, err := s.Program.NewSimulation(c.Options, c.NodeArgs, report.Meta{})
	if err == nil && c.Options.StrictActors {
		simulated.Violations = s.violations(simulated)
	}
	if c.Options.Bin != "" && err == nil && !slices.Contains(s.warned, c.Options.Bin) {
		s.warned = append(s.warned, c.Options.Bin)
		command.Warn(simulated.Meta.Warnings)
	}

	c.simulated = simulated
	c.Run = func(seed uint64, _ <-chan os.Signal) testbench.Outcome { return simulated.Seeded(seed).Run() }
	if s.Capacity != nil {
		c.search = &capacitySearch{
			goal:      s.Capacity,
			options:   simulated.Options,
			run:       simulatedLoad(simulated),
			simulated: true,
		}
		c.Run = func(seed uint64, interrupts <-chan os.Signal) testbench.Outcome {
			search := *c.search
			return search.find(seed, interrupts)
		}
	}
	return err
}

// violations returns what eddyvet finds in the programs of a simulation. It checks each list of programs once.
func (s *Set) violations(of sim.Simulation) []checker.Problem {
	found, known := s.vetted[of.Options.Bin]
	if !known {
		var warnings []string
		found, warnings = vet.Check(of)
		command.Warn(warnings)
		s.vetted[of.Options.Bin] = found
	}
	return found
}

// runOrSearch is like c.Run, and also stores the final state of a capacity search.
func (c *Configuration) runOrSearch(
	seed uint64, interrupts <-chan os.Signal, search *capacitySearch,
) testbench.Outcome {
	if c.search == nil {
		return c.Run(seed, interrupts)
	}

	*search = *c.search
	out := search.find(seed, interrupts)
	if !search.simulated { // Simulated searches run concurrently, and must depend only on their seeds.
		*c.search = *search
	}
	return out
}

// simulatedLoad returns the function with which a capacity search runs a simulation.
func simulatedLoad(simulated sim.Simulation) func(testbench.Options, <-chan os.Signal) testbench.Outcome {
	return func(o testbench.Options, interrupts <-chan os.Signal) testbench.Outcome {
		out := simulateUntil(simulated.With(o), interrupts, func() bool { return false })
		if ranToEnd(&out) && !isInvalid(&out) && out.Run.Actors.Hottest == "" && !hasProgramTime(&o) {
			out.Err = errNoServiceTime
		}
		return out
	}
}

var errNoServiceTime = errors.New("--goal throughput needs actors that take time: add a service time, " +
	"such as --service-time 1ms or --actor 'PATTERN:service-time=1ms', or use real processes with --engine builtin")

// hasProgramTime reports whether a simulated program takes time for each message, as a whole.
func hasProgramTime(o *testbench.Options) bool { return o.Bin != "" && o.ServiceTime > 0 }

// runProcesses implements [Set.makeRunnable] for real processes. The files of each run are deleted when it finishes,
// unless it could not start and its error refers to them.
func (s *Set) runProcesses(c *Configuration) error {
	o := c.Options
	if err := errors.Join(o.Validate(), cmdline.CheckProcesses(&o)); err != nil {
		return err
	}
	if _, err := runsize.Check(&o, runsize.Processes, runsize.Cluster{}); err != nil {
		return err
	}

	// Unlike engine.Builtin, this engine does not replace a seed of 0.
	chosen := engine.Engine{Run: func(job engine.Job) testbench.Outcome {
		return realtime.Run(job.Options, realtime.Config{Store: job.Store, Interrupts: job.Interrupts})
	}}
	if s.Maelstrom {
		chosen = engine.Maelstrom(false)
		if err := errors.Join(chosen.Missing, maelstrom.CheckOptions(o)); err != nil {
			return err
		}
	}

	var nodes serve.Nodes
	var err error
	if o.Bin == "" {
		nodes, err = s.Program.ServeItself(&o, c.NodeArgs)
	} else {
		o.Args = c.NodeArgs
		_, err = realtime.FindProgram(o.Bin)
	}
	o.Env = append(slices.Clone(o.Env), node.MetricsVariable+"="+metricsEvery.String())

	run := func(o testbench.Options, interrupts <-chan os.Signal) testbench.Outcome {
		store, remove, err := scratch.New("bench")
		if err != nil {
			return testbench.Outcome{Options: o, Err: err}
		}
		defer remove()

		out := notingInterrupts(interrupts, func(interrupts <-chan os.Signal) testbench.Outcome {
			return chosen.Run(engine.Job{Options: o, Store: store, Interrupts: interrupts})
		})
		if out.Err != nil && len(out.History) == 0 && !out.Interrupted {
			scratch.KeepIfNamed(store, out.Err)
		}

		liveactors.Read(&out, slices.Concat(nodes.Overrides, o.Overrides))
		return out
	}

	c.Run = func(seed uint64, interrupts <-chan os.Signal) testbench.Outcome {
		o.Seed = seed
		return run(o, interrupts)
	}
	if s.Capacity != nil {
		c.search = &capacitySearch{goal: s.Capacity, options: o, run: run}
		c.Run = c.search.find
	}
	return err
}

// metricsEvery is the interval at which nodes log their metrics. The last interval is lost, because the nodes are
// killed at the end of a run.
const metricsEvery = 250 * time.Millisecond
