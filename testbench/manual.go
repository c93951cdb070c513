package testbench

import (
	"time"

	"eddy/internal/cluster/action"
	"eddy/internal/cluster/nemesis"
	"eddy/workload"
)

// requestRetry is the interval at which a manually requested operation polls for a free client.
const requestRetry = time.Millisecond

func (c *Runner) runAction(a action.Action) {
	switch {
	case c.phase < phaseMain:
		c.earlyActions = append(c.earlyActions, a)
	case c.phase == phaseOver:
	case c.phase != phaseMain:
		c.hands.Reject(a, "the workload had already finished")
	case a.Do == action.DoAsk:
		c.requestOperation(a)
	case a.Do == action.DoRate:
		c.options.Rate = a.Number
	case a.Do == action.DoEnd:
		c.main.cutoff = c.clock.Now()
		c.maintenance.steps = nil
		c.traffic.suspended = false
		c.step()
	case a.Do == action.DoIdle:
		c.main.next = max(c.main.next, c.clock.Now()+a.For)
	default:
		c.perform(&c.hands, a)
	}
}

// perform applies an action to the cluster. The workers of a node that it retires perform no more operations.
func (c *Runner) perform(hands *action.Hands, a action.Action) {
	if reason := hands.Do(a); reason != "" {
		hands.Reject(a, reason)
	}
	if a.Do != action.DoRetire {
		return
	}

	for _, w := range c.workers.all {
		if c.cluster.ByID[w.node].Retired {
			c.threads.retire(w.thread)
		}
	}
}

// lastAction returns the time of the last action that is due before the time limit, or -1 if there is none.
func (c *Runner) lastAction() time.Duration {
	last := time.Duration(-1)
	for _, a := range c.options.Actions {
		if a.At < c.main.cutoff {
			last = max(last, a.At)
		}
	}
	return last
}

// requestOperation invokes the operation described by a, as soon as one of the target node's clients is free.
func (c *Runner) requestOperation(a action.Action) {
	if c.cluster.ByID[a.Nodes[0]].Retired {
		c.hands.Reject(a, "the node was retired")
		return
	}
	if c.phase != phaseMain || c.clock.Now() >= c.main.cutoff {
		c.hands.Reject(a, "the node's clients were all busy until the workload finished")
		return
	}

	for thread := range c.workers.all {
		if c.workers.all[thread].node == a.Nodes[0] && c.threads.isFree(thread) {
			c.workers.invokeUnchecked(thread, workload.Invocation{F: a.F, Value: a.Value})
			return
		}
	}
	c.clock.At(c.clock.Now()+requestRetry, func() { c.requestOperation(a) })
}

// endManualFaults schedules the nemesis operations that end the faults started by actions. They run before the
// operations that end the nemesis's own faults.
func (c *Runner) endManualFaults() {
	var last []nemesis.Op
	for _, f := range c.options.Faults.Named(c.hands.Open) {
		if c.options.hasFault(f.Name) && !c.options.Ordered() {
			continue // The nemesis already ends all faults of this kind.
		}

		injector, err := f.New(faultTarget{c})
		if err != nil {
			c.cluster.Ending.Fail(err)
			return
		}
		c.nemesis.Add(injector, *f.Duration)
		last = append(last, injector.Final()...)
	}

	c.hands.Open = nil
	c.main.healing = append(last, c.main.healing...)
}
