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

	"eddy/internal/base/prerequisites"
	"eddy/internal/engine/maelstrom"
	"eddy/internal/engine/realtime"
	"eddy/testbench"
	"eddy/workload"
	"eddy/workload/report"
)

// An Engine executes test runs.
type Engine struct {
	Name         string // name used with --engine
	Announcement string // tells the user which engine is running, followed by any warnings about it
	Virtual      bool   // whether the engine uses virtual time, so that a seed determines the run
	Missing      error  // why the engine is unavailable on this machine; nil if it is available
	Run          func(job Job) testbench.Outcome
}

// Job describes a run for an engine to execute.
type Job struct {
	Options    testbench.Options
	Meta       report.Meta
	Store      string           // directory in which runs are stored
	Interrupts <-chan os.Signal // signals that stop the run
	Progress   io.Writer        // receives progress reports; may be nil
	Terminal   bool             // whether Progress is a terminal
	Quiet      bool             // if set, Progress receives only the logs that the options request
}

// These are the names of the engines.
const (
	NameMaelstrom = "maelstrom"
	NameBuiltin   = "builtin"
)

// Builtin returns the engine that runs nodes as processes on host, or on this machine if host is nil.
func Builtin(host realtime.Host) Engine {
	run := func(job Job) testbench.Outcome {
		if job.Options.Seed == 0 {
			job.Options.Seed = DrawSeed()
		}
		return realtime.Run(job.Options, realtime.Config{
			Meta:       job.Meta,
			Store:      job.Store,
			Interrupts: job.Interrupts,
			Progress:   job.Progress,
			Terminal:   job.Terminal,
			Quiet:      job.Quiet,
			Host:       host,
		})
	}
	return Engine{Name: NameBuiltin, Announcement: "Running on the built-in engine.", Run: run}
}

// DrawSeed returns a random seed that is short enough to type.
func DrawSeed() uint64 { return rand.Uint64N(1_000_000_000) }

// Maelstrom returns the engine that runs the real Maelstrom. Maelstrom's output is saved in the run's directory. If
// log is true, [Job.Progress] receives all of that output; otherwise it receives only status updates.
func Maelstrom(log bool) Engine {
	program, err := maelstrom.Find()
	notice := "Running under Maelstrom, " + program + "."
	warnings, _ := prerequisites.Check(program) // Find has returned the error.
	for _, warning := range warnings {
		notice += "\nwarning: " + warning
	}

	return Engine{Name: NameMaelstrom, Announcement: notice, Missing: err, Run: func(job Job) testbench.Outcome {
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

// Pick returns the engine with the given name. It returns an error if the engine is unknown or unavailable.
func Pick(name string, all ...Engine) (Engine, error) {
	var names []string
	for _, e := range all {
		if e.Name == name {
			return e, e.Missing
		}
		names = append(names, e.Name)
	}

	last := len(names) - 1
	return Engine{}, fmt.Errorf("--engine %s: no such engine; choose %s or %s",
		name, strings.Join(names[:last], ", "), names[last])
}

// ForWorkload is like [Pick], but selects an engine for workload w. If name is empty, it chooses Maelstrom if that
// is installed and supports the workload, and the built-in engine otherwise.
func ForWorkload(w *workload.Workload, name string, all ...Engine) (Engine, error) {
	switch {
	case w.EddyOnly && name == NameMaelstrom:
		return Engine{}, fmt.Errorf("--engine maelstrom: Maelstrom has no workload %s; "+
			"remove --engine to use the built-in engine", w.Name)
	case w.EddyOnly && name == "":
		return Pick(NameBuiltin, all...)
	case name != "":
		return Pick(name, all...)
	}

	chosen, err := Pick(NameMaelstrom, all...)
	if missing := err; errors.Is(missing, maelstrom.ErrNotFound) {
		chosen, err = Pick(NameBuiltin, all...)
		chosen.Announcement = "Running on the built-in engine: " + missing.Error()
	}
	return chosen, err
}
