// Package configurations executes the runs of eddy bench. A configuration is one combination of the values being
// compared. The package runs each configuration until the budget is used up or the user presses Ctrl-C.
//
// It may import package program and that package's dependencies. Package sweep decides which metrics are compared, and
// how.
package configurations

import (
	"errors"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"eddy/actor/node"
	"eddy/cli/cmdline"
	"eddy/cli/program"
	"eddy/internal/liveactors"
	"eddy/internal/runsize"
	"eddy/internal/scratch"
	"eddy/internal/setting"
	"eddy/testbench"
	"eddy/testbench/engine"
	"eddy/testbench/engine/maelstrom"
	"eddy/testbench/engine/realtime"
	"eddy/testbench/many/sweep"
	"eddy/workload/report"
)

// Set has the configurations of a sweep.
type Set struct {
	Program   *program.Program
	Options   testbench.Options // where no axis sets others
	NodeArgs  []string          // flags of the nodes, to which the axes add theirs
	Processes bool              // the nodes are processes, not simulated
	Maelstrom bool              // the processes run under Maelstrom, not on the built-in bench
	Axes      []sweep.Axis
	Capacity  *Capacity // if it is not nil, each run is a search for the highest rate

	known map[string]Configuration // by their values
}

// Configuration is a combination of values.
type Configuration struct {
	Options  testbench.Options
	NodeArgs []string
	Wrong    string // why it cannot run
	Run      func(seed uint64, interrupts <-chan os.Signal) testbench.Outcome

	search *capacitySearch // nil without [Set.Capacity]
}

// At returns the configuration with these values of the axes.
func (s *Set) At(values []string) Configuration {
	key := strings.Join(values, "\x00")
	if c, known := s.known[key]; known {
		return c
	}
	c, err := s.settled(values)
	if err == nil {
		err = s.makeRunnable(&c)
	}
	if err != nil {
		c.Wrong = strings.ReplaceAll(setting.Flags(err).Error(), "\n", "; ")
	}
	if s.known == nil {
		s.known = make(map[string]Configuration)
	}
	s.known[key] = c
	return c
}

func (s *Set) settled(values []string) (c Configuration, err error) {
	c.Options = testbench.Defaults(s.Program.Workloads)
	set := pflag.NewFlagSet("point", pflag.ContinueOnError)
	cmdline.Declare(set, &c.Options)
	c.Options = s.Options // the flags point into it
	c.NodeArgs = slices.Clone(s.NodeArgs)
	for i, a := range s.Axes {
		if values[i] == sweep.NotApplicable {
			continue
		}
		if !a.OfTest {
			c.NodeArgs = append(c.NodeArgs, cmdline.AxisArguments(a, values[i])...)
			continue
		}
		if err := set.Set(cmdline.TestFlag(a, values[i])); err != nil {
			return c, cmdline.ExplainInvalid(err)
		}
	}
	return c, cmdline.CheckValues(set, &c.Options)
}

// makeRunnable sets the function that makes the runs. An error says why the combination is not valid.
func (s *Set) makeRunnable(c *Configuration) error {
	if s.Processes {
		return s.runProcesses(c)
	}
	simulated, err := s.Program.NewSimulation(c.Options, c.NodeArgs, report.Meta{})
	c.Run = func(seed uint64, _ <-chan os.Signal) testbench.Outcome { return simulated.Seeded(seed).Run() }
	return err
}

// runProcesses is [Set.makeRunnable] for processes. It deletes their files after each run.
func (s *Set) runProcesses(c *Configuration) error {
	o := c.Options
	if err := errors.Join(o.Validate(), cmdline.CheckProcesses(&o)); err != nil {
		return err
	}
	if _, err := runsize.Check(&o, runsize.Processes); err != nil {
		return err
	}
	chosen := engine.Engine{Run: func(job engine.Job) testbench.Outcome { // Unlike engine.Builtin, it keeps the seed 0.
		return realtime.Run(job.Options, realtime.Config{Store: job.Store, Interrupts: job.Interrupts})
	}}
	if s.Maelstrom {
		chosen = engine.Maelstrom(false)
		if err := errors.Join(chosen.Missing, maelstrom.CheckOptions(o)); err != nil {
			return err
		}
	}
	var nodes cmdline.Nodes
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

// metricsEvery is how often nodes log their metrics. They are killed at the end of a run, and lose the last interval.
const metricsEvery = 250 * time.Millisecond
