package testbench

import (
	"time"

	"eddy/internal/cluster"
	"eddy/workload"
	"eddy/workload/history"
)

// A load test waits until the cluster serves, because a node may reply to init long before that, for example while it
// elects a leader. The workload's own operations run one at a time, and are checked like all others.
const (
	// startupStreak is the number of consecutive operations that must be served. One is not enough, because some kinds
	// of operation need no leader, or not even a request.
	startupStreak = 16
	startupRetry  = 50 * time.Millisecond // the pause after an operation that was not served
	startupMax    = 10 * time.Second      // after this time, the load begins even if the cluster does not serve
)

// startupPhase holds the state of the phase in which a load test waits for the cluster.
type startupPhase struct {
	served   int // number of operations that were served since the last one that was not
	deadline time.Duration
}

// stepStartup starts the next operation, or the load if the wait is over. No operation may be in flight.
func (c *Runner) stepStartup() {
	if c.phase != phaseStartup {
		return
	}
	if c.startup.served == startupStreak || c.clock.Now() >= c.startup.deadline || c.cluster.Any((*cluster.Node).Mute) {
		c.startLoad()
		return
	}

	switch thread, inv, err := c.workers.next(); {
	case err != nil:
		c.cluster.Ending.Fail(err)
	case c.workers.skips(inv):
		c.clock.At(c.clock.Now()+startupRetry, c.stepStartup)
	default:
		c.workers.invoke(thread, inv)
	}
}

// continueStartup counts a completed operation, and schedules the next step.
func (c *Runner) continueStartup(done workload.Completion) {
	next := c.clock.Now()
	if op := (history.Op{Type: done.Type, Error: done.Error}); op.Served() || !op.Requested() {
		c.startup.served++
	} else {
		c.startup.served = 0
		next += startupRetry
	}
	c.clock.At(next, c.stepStartup)
}
