package testbench

import (
	"slices"
	"time"

	"eddy/internal/base/saturate"
	"eddy/internal/cluster"
	"eddy/internal/cluster/nemesis"
	"eddy/workload"
)

type phase int

const (
	phaseIdle phase = iota
	phaseInit
	phaseTopology
	phaseStartup
	phaseMain
	phaseHeal
	phaseRecovery
	phaseFinal
	phaseProbe
	phaseOver
)

// String returns the name of the phase as shown in the status line.
func (p phase) String() string {
	return [...]string{"starting", "starting nodes", "sending the topology", "waiting for the cluster", "running",
		"ending faults", "waiting for recovery", "final reads", "checking progress", "finished"}[p]
}

// mainPhase holds the state of the main phase, in which the workload's operations run and faults are injected.
type mainPhase struct {
	next    time.Duration // when the next operation is due; negative means immediately
	cutoff  time.Duration // no operation starts at or after this time
	faults  time.Duration // no fault starts before this time
	wake    time.Duration // when the next call to step is scheduled; negative if none is
	healing []nemesis.Op  // remaining nemesis operations that end the faults
}

// finalPhase holds the state of the phase that follows recovery, in which every worker runs its final script.
type finalPhase struct {
	scripts []workload.Script
	open    int           // number of workers that have not finished
	cutoff  time.Duration // no operation starts at or after this time; 0 means no limit
}

// startMain starts the main phase. The first operation and the first fault are due immediately, except that a load test
// first waits until the cluster serves.
func (c *Runner) startMain() {
	if c.phase == phaseOver {
		return
	}

	switch err := c.workers.begin(); {
	case err != nil:
		c.cluster.Ending.Fail(err)
	case !c.options.OpenLoop:
		c.startOperations()
	case c.options.LoadTest:
		c.phase = phaseStartup
		c.startup.deadline = c.clock.Now() + startupMax
		c.stepStartup()
	default:
		c.startLoad()
	}
}

// startLoad starts the main phase of an open-loop run.
func (c *Runner) startLoad() {
	c.prepareLoad()
	c.clock.At(c.clock.Now(), c.startOperations) // A real clock may stand still during a callback.
}

// startOperations starts the main phase once the run is prepared for it.
func (c *Runner) startOperations() {
	if c.phase == phaseOver {
		return
	}

	c.phase = phaseMain
	now := c.clock.Now()
	c.main = mainPhase{next: -1, cutoff: saturate.Add(now, c.options.TimeLimit), wake: -1}
	c.workers.cutoff = c.main.cutoff
	if c.options.Independent() {
		c.main.faults = now + 1 // The first operation must not depend on the faults.
	}

	c.main.healing = c.nemesis.Final()
	c.rate.start(now)
	c.planMaintenance(true)

	for _, a := range c.earlyActions {
		c.runAction(a)
	}
	c.step()
}

// step starts all operations and faults that are due. It is called whenever a thread becomes free or one of them
// becomes due.
func (c *Runner) step() {
	for more := true; more; {
		switch c.phase {
		case phaseMain:
			more = c.stepMain()
		case phaseHeal:
			c.stepHeal()
			return
		case phaseFinal:
			if c.final.open == 0 && c.threads.allFree() {
				c.finish()
			}
			return
		default:
			return
		}
	}
}

// stepMain starts the earliest operation or fault if it is due, and reports whether step should continue.
func (c *Runner) stepMain() (more bool) {
	if c.options.Ordered() {
		return c.stepOrdered()
	}

	now := c.clock.Now()
	if len(c.maintenance.steps) > 0 && now >= c.maintenance.due {
		return c.stepMaintenance(now)
	}

	at, next := c.soonest(now)
	switch {
	case next == startNothing && c.options.Rate > 0 && !c.threads.allFree():
		return false // step is called again when a thread becomes free.
	case next == startNothing || at >= c.main.cutoff:
		return c.leaveMain(now)
	case at > now:
		c.wakeAt(at)
		return false
	case next == startFault:
		c.injectFault(c.nemesis.Take(now))
	case c.options.OpenLoop && c.loadMeter.behind != nil && c.loadMeter.behind():
		// More operations would only make the earlier ones time out. The wait counts as latency.
		c.wakeAt(now + time.Millisecond)
		return false
	default:
		c.startOperation(now)
	}
	return true
}

// start is a kind of event that the main phase starts.
type start int

const (
	startNothing start = iota
	startOperation
	startFault
)

// soonest returns the due time and the kind of the next operation or fault, whichever is earlier. Operations are
// considered only if a worker is free. As in Jepsen's generators, ties are broken at random.
func (c *Runner) soonest(now time.Duration) (at time.Duration, next start) {
	if c.threads.idle > 0 && c.options.Rate > 0 {
		at = max(now, c.main.next)
		next = startOperation
	}
	if !c.threads.isFree(c.threads.nemesis()) {
		return at, next
	}

	due, scheduled := c.nemesis.Due(max(now, c.main.faults))
	switch {
	case !scheduled:
		return at, next
	case next == startNothing, due < at, due == at && c.random.coin():
		return due, startFault
	}
	return at, next
}

// startOperation assigns the next operation to a worker and schedules the following one.
func (c *Runner) startOperation(now time.Duration) {
	mean := saturate.Nanoseconds(float64(time.Second) / c.options.Rate)
	due := c.main.next
	from := c.rate.begun(now, due, mean)
	if c.options.OpenLoop && due >= 0 {
		from = due
	}

	intervals, sameNode := c.bursts.next(c.random.operations)
	interval := workload.Stagger(c.random.operations, mean)
	c.main.next = saturate.Add(from, saturate.Times(interval, int64(intervals)))

	thread, inv, err := c.workers.next()
	if err != nil {
		c.cluster.Ending.Fail(err)
		return
	}
	c.threads.keepNode(thread, sameNode)
	if c.workers.skips(inv) {
		return
	}

	if c.options.OpenLoop {
		c.loadMeter.begun(thread, from, c.options.TimeLimit)
	}
	c.workers.invoke(thread, inv)
}

// operationEnded records that w has completed an operation, and starts any work that was waiting for it.
func (c *Runner) operationEnded(w *worker, done workload.Completion) {
	now := c.clock.Now()
	c.rate.freed(now, c.threads.idle)
	c.loadMeter.ended(w.thread, done, now, c.cluster.Silence.Timeout)

	var source any = c.workers.generator
	if c.phase == phaseFinal {
		source = c.final.scripts[w.thread]
	}
	if o, observes := source.(workload.Observer); observes {
		o.Ended(w.invocation, done)
	}

	switch c.phase {
	case phaseStartup:
		c.continueStartup(done)
	case phaseFinal:
		c.nextFinal(w.thread)
	}
	c.step()
}

// endSilent ends the run because all nodes have stopped replying, and reports whether it did so. It does nothing
// outside the main phase or if that phase is nearly over.
func (c *Runner) endSilent() (over bool) {
	if c.phase != phaseMain || c.main.cutoff-c.clock.Now() < c.cluster.Silence.Timeout {
		return false
	}
	c.silent = true
	c.end()
	return true
}

// endIfMute ends the run during the main phase if no node is able to reply and no fault will restart one.
func (c *Runner) endIfMute(last *cluster.Node) {
	if !last.Mute() || len(c.options.Actions) > 0 {
		return
	}

	restarts := func(fault string) bool { return fault == nemesis.FaultKill || fault == nemesis.FaultDisk }
	if !slices.ContainsFunc(c.options.Nemesis, restarts) && c.cluster.Silence.AllMute(c.cluster.Nodes) {
		c.endSilent()
	}
}

// wakeAt schedules a call to step at the given time, unless an earlier call is already scheduled.
func (c *Runner) wakeAt(at time.Duration) {
	if c.main.wake >= 0 && c.main.wake <= at && c.main.wake > c.clock.Now() {
		return
	}
	c.main.wake = at
	c.clock.At(at, func() {
		if c.main.wake == at {
			c.main.wake = -1
		}
		c.step()
	})
}

func (c *Runner) leaveMain(now time.Duration) (more bool) {
	if c.options.Rate == 0 && now < c.main.cutoff {
		c.wakeAt(c.main.cutoff) // Even without operations, the run lasts until the time limit.
		return false
	}
	if last := c.lastAction(); now <= last {
		c.wakeAt(last + 1) // At a low rate, actions may follow the last operation.
		return false
	}
	if !c.threads.allFree() || len(c.maintenance.steps) > 0 {
		return false
	}
	if c.cluster.Stopping() {
		c.wakeAt(now + requestRetry)
		return false
	}

	c.stopMeters(now)
	if c.workload.Final == nil {
		c.traffic.noRecovery = true
		c.finish()
		return false
	}

	if c.workload.Checker.OwnFinals {
		c.clock.At(now+extensionDelay, c.extend)
	}
	c.phase = phaseHeal
	return true
}

// stepHeal ends the faults one at a time, and then waits for the nodes to recover.
func (c *Runner) stepHeal() {
	switch {
	case !c.threads.allFree():
	case len(c.hands.Open) > 0:
		c.endManualFaults()
		c.stepHeal()
	case len(c.main.healing) > 0:
		op := c.main.healing[0]
		c.main.healing = c.main.healing[1:]
		c.injectFault(op)
	case c.Probing():
		c.phase = phaseProbe
		c.progress.probe(c.end)
	default:
		c.phase = phaseRecovery
		c.traffic.quietFrom = c.clock.Now()
		c.clock.At(saturate.Add(c.clock.Now(), c.options.Recovery), c.startFinal)
	}
}

// startFinal begins the final phase, starting the workers in random order.
func (c *Runner) startFinal() {
	if c.phase != phaseRecovery {
		return
	}

	c.phase = phaseFinal
	if c.workload.Checker.OwnFinals {
		c.extend()
	}
	c.traffic.quietTo = c.clock.Now()
	c.cluster.Clients.StartFinal()

	c.final = finalPhase{open: c.finalWorkers()}
	if c.workload.FinalLimit > 0 {
		c.final.cutoff = c.clock.Now() + c.workload.FinalLimit
	}
	for range c.finalWorkers() {
		c.final.scripts = append(c.final.scripts, c.workload.Final(c.workers.generator))
	}

	for _, thread := range c.random.operations.Perm(c.finalWorkers()) {
		c.nextFinal(thread)
	}
	c.step()
}

// nextFinal starts or schedules the next operation in the final script of a free worker.
func (c *Runner) nextFinal(thread int) {
	now := c.clock.Now()
	inv, due, more := c.final.scripts[thread].Next(now, c.random.operations)
	due = max(now, due)
	tooLate := c.final.cutoff > 0 && due >= c.final.cutoff

	switch {
	case !more || c.threads.retired[thread] || tooLate:
		c.final.open--
	case due == now:
		c.workers.invoke(thread, inv)
	default:
		c.clock.At(due, func() {
			if c.phase == phaseFinal {
				c.workers.invoke(thread, inv)
			}
		})
	}
}
