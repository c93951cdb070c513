package command

import (
	"context"
	"os"

	"eddy/internal/explain/again"
	"eddy/testbench"
	"eddy/testbench/engine/sim"
)

// SimulatedBin is the help text of --bin for the commands that use the simulator.
const SimulatedBin = "comma-separated `programs` to run: Go package directories or WASI modules " +
	"(default: eddy's own nodes)"

// Interruptible returns a callback that interrupts the current run when a signal arrives. From then on, it also
// interrupts every later run.
func Interruptible(interrupts <-chan os.Signal) func(*testbench.Runner) {
	interrupted := false
	return func(c *testbench.Runner) {
		select {
		case <-interrupts:
			interrupted = true
		default:
		}
		if interrupted {
			c.Interrupt()
		}
	}
}

// Conclude completes the verdict of a simulated run, and finds the cause of a failure. Create ctx before the run, so
// that an interrupt during the checker also prevents the search.
func Conclude(
	ctx context.Context, s sim.Simulation, outcome *testbench.Outcome, to Outputs, attend func(*testbench.Runner),
) {
	checksDeterminism := s.Options.StrictActors && !s.Options.NoActorChecks
	if checksDeterminism && outcome.ExitStatus() == 0 {
		again.Recheck(s, outcome, attend)
	}

	to.AnnounceVerdict(outcome)
	explainRunContext(ctx, s, outcome)
}
