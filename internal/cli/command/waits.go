package command

// This file has the notices that say why a command takes long.

import (
	"fmt"
	"os"
	"time"

	"github.com/mattn/go-isatty"

	"eddy/internal/explain/again"
	"eddy/testbench"
	"eddy/testbench/engine/sim"
	"eddy/workload/report"
)

// notice prints a line of progress output that later updates do not overwrite.
func (to Outputs) notice(text string) {
	if to.Quiet {
		return
	}
	if isatty.IsTerminal(os.Stderr.Fd()) {
		text = "\r\x1b[K" + text // Replace the progress line.
	}
	fmt.Fprintln(os.Stderr, text)
}

// AnnounceVerdict prints the verdict of a failed run. Call it before the search for the cause, which may take longer
// than the run.
func (to Outputs) AnnounceVerdict(out *testbench.Outcome) {
	if failure := sim.Failure(out); failure != "" && again.NeedsCause(out) {
		to.notice(fmt.Sprintf("The verdict is %v (%s). Searching for the cause.",
			out.Results.Verdict(), report.OneLine(failure)))
	}
}

const (
	lagMax       = 5 * time.Second // how far a simulation may fall behind real time without a notice
	processesMax = 100             // the largest cluster for which real processes are good advice
)

// Pace compares the simulations of a command with real time. The zero value is ready for use.
type Pace struct{ advised bool }

// Watch returns a function for [sim.Config.Attend] that calls attend. The first time that a run falls well behind, it
// suggests the given command, which runs real processes.
func (p *Pace) Watch(
	to Outputs, o *testbench.Options, command string, attend func(*testbench.Runner),
) func(*testbench.Runner) {
	if len(o.Nodes()) > processesMax {
		return attend
	}

	var began time.Time
	return func(run *testbench.Runner) {
		if began.IsZero() { // Until now, WebAssembly may have been compiling.
			began = time.Now()
		}
		if p.fallsBehind(run.Status().Elapsed, time.Since(began)) {
			to.notice("This simulation is slower than real time. " +
				"To run real processes instead, use " + command + " --engine builtin.")
		}
		attend(run)
	}
}

// fallsBehind reports whether a simulation is the first that is well behind real time.
func (p *Pace) fallsBehind(simulated, took time.Duration) bool {
	if p.advised || took < simulated+max(lagMax, simulated/2) {
		return false
	}
	p.advised = true
	return true
}
