// Package engine lists the engines, which differ in where the nodes of a run execute and in how time passes. The
// command selects an engine by name and needs to know nothing else about it.
//
// The subpackages implement the engines. Package realtime runs processes, package maelstrom runs the real Maelstrom,
// and package sim runs nodes in virtual time, using packages guest, native and wasi for external programs. The engines
// import the test bench, which does not import them.
package engine

import (
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"strings"

	"eddy/testbench"
	"eddy/testbench/engine/maelstrom"
	"eddy/testbench/engine/realtime"
	"eddy/workload"
	"eddy/workload/report"
)

// Engine makes runs.
type Engine struct {
	Name    string // as in --engine
	Says    string // a sentence for the user
	Virtual bool   // time is the simulator's, and a seed determines the run
	Missing error  // why it cannot run here; nil if it can
	Run     func(job Job) testbench.Outcome
}

// Job is a run that an engine is to make.
type Job struct {
	Options    testbench.Options
	Meta       report.Meta
	Store      string           // directory for the files of runs
	Interrupts <-chan os.Signal // end the run
	Progress   io.Writer        // nil for no reports
	Terminal   bool             // Progress is a terminal
	Quiet      bool             // it receives only the logs that the options ask for
}

// Names of engines.
const (
	NameMaelstrom = "maelstrom"
	NameBuiltin   = "builtin"
)

// Builtin runs nodes as processes, on this machine if host is nil.
func Builtin(host realtime.Host) Engine {
	return Engine{Name: NameBuiltin, Says: "Running on the built-in bench.", Run: func(job Job) testbench.Outcome {
		if job.Options.Seed == 0 {
			job.Options.Seed = DrawSeed()
		}
		return realtime.Run(job.Options, realtime.Config{
			Meta: job.Meta, Store: job.Store, Interrupts: job.Interrupts, Progress: job.Progress, Terminal: job.Terminal, Quiet: job.Quiet, Host: host,
		})
	}}
}

// DrawSeed draws a seed that is easy to type.
func DrawSeed() uint64 { return rand.Uint64N(1_000_000_000) }

// Maelstrom runs the real Maelstrom. Its output goes to the directory of the run. Progress gets all of it with log,
// and else the progress of the run.
func Maelstrom(log bool) Engine {
	program, err := maelstrom.Find()
	return Engine{Name: NameMaelstrom, Says: "Running under Maelstrom, " + program + ".", Missing: err, Run: func(job Job) testbench.Outcome {
		config := maelstrom.Config{Program: program, Meta: job.Meta, Store: job.Store, Interrupts: job.Interrupts}
		switch {
		case log:
			config.Output = job.Progress
		case job.Progress != nil && !job.Quiet:
			config.Output = maelstrom.Progress(job.Progress, job.Terminal)
		}
		return maelstrom.Run(job.Options, config)
	}}
}

// Pick returns the engine with a name, if it can run here.
func Pick(name string, all ...Engine) (Engine, error) {
	var names []string
	for _, e := range all {
		if e.Name == name {
			return e, e.Missing
		}
		names = append(names, e.Name)
	}
	last := len(names) - 1
	return Engine{}, fmt.Errorf("--engine %s: no such engine; choose %s or %s", name, strings.Join(names[:last], ", "), names[last])
}

// ForWorkload is [Pick] for one workload. Without a name it takes Maelstrom, if that is installed and has the workload.
func ForWorkload(w *workload.Workload, name string, all ...Engine) (Engine, error) {
	switch {
	case w.EddyOnly && name == NameMaelstrom:
		return Engine{}, fmt.Errorf("--engine maelstrom: Maelstrom has no workload %s; remove --engine to use the built-in bench", w.Name)
	case w.EddyOnly && name == "":
		return Pick(NameBuiltin, all...)
	case name != "":
		return Pick(name, all...)
	}
	chosen, err := Pick(NameMaelstrom, all...)
	if errors.Is(err, maelstrom.ErrNotFound) {
		chosen, err = Pick(NameBuiltin, all...)
		chosen.Says = "Running on the built-in bench: Maelstrom is neither in $MAELSTROM nor on the PATH."
	}
	return chosen, err
}
