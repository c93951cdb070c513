package configurations

import (
	"cmp"
	"fmt"
	"math"
	"os"
	"time"

	"eddy/testbench"
	"eddy/testbench/engine/sim"
	"eddy/workload/history"
	"eddy/workload/report"
)

// These are the parameters of the run at twice the capacity.
//
// A queue that grows without bound harms nobody until its wait exceeds the clients' timeout. At twice the capacity, the
// nodes reach the first such request after two timeouts. The run therefore lasts for four, and only its second half is
// measured. The usual timeout of 5 s would take 20 s and up to millions of clients, so it is shortened.
const (
	overloadFactor     = 2
	overloadTimeouts   = 4
	overloadTimeoutMin = 500 * time.Millisecond
	timeoutPerBound    = 10 // the timeout is at least this multiple of the goal's bounds
	overloadClientsMax = 250_000
	offeredShareMin    = 0.95 // the share of the requests that must start for the load to count as offered
	timeoutPerDelay    = 4    // the timeout must be at least this multiple of the load generator's own delay
)

// goodputMetric is the name of the goodput in a [ranking.Extra].
const goodputMetric = "goodput at twice the capacity"

// goodput is the result of a run at twice the capacity.
type goodput struct {
	measured  bool
	perSecond float64 // operations that were served before their timeout
	note      string  // why nothing was measured, or what went wrong in the run
}

// overloadOptions returns the options of a run that offers twice the given capacity.
func (s *capacitySearch) overloadOptions(seed uint64, capacity float64) (o testbench.Options, clients float64) {
	o = s.loadOptions(seed, overloadFactor*capacity)
	bound := max(s.goal.Median, s.goal.P99, s.goal.Max)
	o.ClientTimeout = min(o.ClientTimeout, max(overloadTimeoutMin, timeoutPerBound*bound))
	o.TimeLimit = max(o.TimeLimit, overloadTimeouts*o.ClientTimeout)
	o.Recovery = min(max(s.recovery, 2*o.ClientTimeout), s.goal.RecoveryMax)

	// Each client has one request in flight, and every request may take the whole timeout. Some workloads need an even
	// number of clients per node.
	nodes := float64(len(o.Nodes()))
	perNode := 2 * math.Ceil((1.1*o.Rate*o.ClientTimeout.Seconds()/nodes+16)/2)
	o.Concurrency = fmt.Sprintf("%.0fn", perNode)
	return o, perNode * nodes
}

// measureGoodput offers twice the given capacity. It also returns the outcome of that run, which is zero if there was
// none. An invalid run does not disqualify the configuration, whose capacity was found with valid runs.
func (s *capacitySearch) measureGoodput(
	seed uint64, capacity float64, interrupts <-chan os.Signal,
) (g goodput, out testbench.Outcome) {
	o, clients := s.overloadOptions(seed, capacity)
	if clients > overloadClientsMax {
		g.note = fmt.Sprintf("no goodput: twice the capacity needs %s clients, but the limit is %s",
			report.Grouped(int(clients)), report.Grouped(overloadClientsMax))
		return g, out
	}

	out = s.run(o, interrupts)
	failsOnlyWorkload := ranToEnd(&out) && isInvalid(&out) && len(out.Results.Problems)+len(out.Results.Failures) == 0
	if failsOnlyWorkload && o.Recovery < s.goal.RecoveryMax && hasFinals(out.History) {
		o.Recovery = s.goal.RecoveryMax // The nodes may need longer to work off their backlogs.
		out = s.run(o, interrupts)
	}

	l := out.Run.Load
	due := o.Rate * o.TimeLimit.Seconds()
	switch {
	case out.Err != nil || l == nil:
		cause := cmp.Or[any](out.Err, "it ended early")
		g.note = fmt.Sprintf("no goodput: the run at twice the capacity failed: %v", cause)
	case float64(l.NotStarted) > (1-offeredShareMin)*due:
		offered := (due - float64(l.NotStarted)) / o.TimeLimit.Seconds()
		g.note = fmt.Sprintf("no goodput: this machine could offer only %s of %s ops/s, which is twice the capacity",
			report.Grouped(int(offered)), report.Grouped(int(o.Rate)))
	case out.Run.Delivery.P99 > o.ClientTimeout/timeoutPerDelay:
		g.note = fmt.Sprintf("no goodput: the load generator could not deliver %s ops/s, which is twice the capacity; "+
			"it delayed messages by %v", report.Grouped(int(o.Rate)), report.Brief(out.Run.Delivery.P99))
	default:
		g.measured = true
		g.perSecond = servedPerSecond(out.History, l.Start+o.TimeLimit/2, l.Start+o.TimeLimit)
		if isInvalid(&out) {
			g.note = "a run at twice the capacity was invalid: " + sim.Failure(&out)
		}
	}
	return g, out
}

func hasFinals(h history.History) bool { return len(h) > 0 && h[len(h)-1].Final }

// servedPerSecond returns the rate of the operations that were served in a period of the history.
func servedPerSecond(h history.History, from, to time.Duration) float64 {
	served := 0
	for i := range h {
		op := &h[i]
		inPeriod := from <= op.Time && op.Time < to
		if inPeriod && op.Served() && op.Process != history.Nemesis && !op.Final {
			served++
		}
	}
	return float64(served) / (to - from).Seconds()
}
