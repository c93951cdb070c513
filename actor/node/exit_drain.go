package node

import (
	"slices"
	"time"

	"go.uber.org/zap"

	"eddy/actor"
	"eddy/actor/internal/kernel"
)

// drainer runs before any actor stops. It waits until the actors have handled the remaining input and all messages that
// result from it. Replies from other nodes can no longer arrive at this point.
//
// It polls all actors. A poll is quiet if no actor is starting or terminating, no mailbox holds a message, and no actor
// waits for the outcome of a request with a deadline. The drain ends in one of these ways:
//
//   - A quiet poll finds the same actors with the same counters as the one before it.
//   - Short periodic timers never let that happen. So it also ends when quiet polls have covered tickingTime, during
//     which timers kept firing, no request was in progress, and the node wrote nothing. A line may be one of several
//     batches, which cannot be told from heartbeats. Only after a hand-over are the batches known to have left.
//   - Its time is up.
//
// If no client is waiting, a [patientExit] moves the deadline, and lets open requests wait for timers.
type drainer struct {
	output   *actor.System // the system of the stdout actor
	cause    drainCause
	deadline time.Duration
	warnAt   time.Duration // when to log what the drain is waiting for

	awaitsTimers bool // the drain goes on for as long as a timer is due before the deadline

	previous drainPoll
	lines    uint64        // the number of lines that the node had written when they were last counted
	ticking  time.Duration // for how long only timers have kept the actors busy
}

// drainCause is the reason for which a node no longer reads its input.
type drainCause uint8

const (
	afterInput drainCause = iota
	afterStop             // the first phase of an orderly stop has ended
)

// drainPoll is the result of polling the actors once.
type drainPoll struct {
	at      time.Duration
	took    time.Duration // how long the actors took to respond
	actors  []*kernel.Census
	busy    []string      // the actors because of which the poll is not quiet
	changed []string      // the actors that differ from the previous poll
	wokenAt time.Duration // when a timer last fired

	nextTimer   time.Duration // when the next timer is due, or kernel.Never
	sleepsUntil time.Duration // when the last sleep of a handler ends, or 0
}

const (
	// maxDrainPollInterval is the longest interval between two polls of a live node.
	maxDrainPollInterval = 10 * time.Millisecond
	// tickingTime is how long a drain lasts if nothing but timers keeps the actors busy.
	tickingTime = 100 * time.Millisecond
	// drainWarningDelay is the time after which a drain logs the actors for which it waits.
	drainWarningDelay = time.Second
	// maxLoggedActors is the number of actors that this warning names.
	maxLoggedActors = 8
)

func newDrainer(output *actor.System, now, timeout time.Duration, cause drainCause) *drainer {
	return &drainer{
		output:   output,
		cause:    cause,
		deadline: kernel.Later(now, timeout),
		warnAt:   now + drainWarningDelayFor(timeout),
		previous: drainPoll{at: now},
	}
}

func drainWarningDelayFor(timeout time.Duration) time.Duration {
	return min(drainWarningDelay, timeout/2)
}

// awaitFunc calls a function that waits for the actors. It is [awaitActors], except in a simulation.
type awaitFunc func(in *ingress, f func())

// step polls the actors once, and reports whether they can stop.
func (d *drainer) step(a *admitter, await awaitFunc) (done bool) {
	in := a.in
	in.failOverdue()
	if in.node.now() >= d.deadline {
		return true
	}

	// No reply can arrive any more, so the request table fails its calls. Their callers would otherwise count as busy
	// until the calls time out.
	if !in.endDelivered {
		in.takeInput([]byte(inputEnded))
	}

	isWorking, excused := d.openRequests(in)
	before := d.previous
	p := d.poll(in, await, excused)
	d.previous = p

	isQuiet := in.endDelivered && len(p.busy) == 0
	isUnchanged := len(p.changed) == 0 && len(p.actors) == len(before.actors)
	switch {
	case d.awaitsTimers && p.nextTimer < d.deadline:
		// An actor may be keeping a request until that timer fires.
		d.ticking = 0
		return false
	case isQuiet && isUnchanged:
		// One poll does not see all actors at the same moment, so a message could pass between two of them unseen.
		return true
	case isWorking || p.wokenAt <= before.wokenAt || d.maySendBatches(in):
		// Something other than timers keeps the actors busy, or their output may still matter.
		d.ticking = 0
	case isQuiet:
		d.ticking += min(p.at-before.at, maxDrainPollInterval)
	}

	// Waiting for a request in progress is the purpose of the drain, and needs no warning.
	if p.at >= d.warnAt && !isWorking {
		d.warn(in.node.log, p)
	}
	return d.ticking >= tickingTime
}

// openRequests reports whether a request that does not wait on purpose is open. If none is, an orderly stop does not
// wait for the calls and sleeps of the actors that have received the others, which are returned as excused.
func (d *drainer) openRequests(in *ingress) (isWorking bool, excused map[string]bool) {
	excused = make(map[string]bool)
	for _, e := range in.ledger.open {
		if e.typ != "init" && !in.node.declared.mayWait(e.typ) {
			return true, nil
		}
		excused[e.receiver] = d.cause == afterStop
	}
	return false, excused
}

// poll examines all actors once, and compares them with the previous poll.
func (d *drainer) poll(in *ingress, await awaitFunc, excused map[string]bool) (p drainPoll) {
	sys := kernel.SystemOf(in.node.System)
	began := in.node.now()
	await(in, func() { p.actors, p.busy = sys.Censuses() })
	p.at = in.node.now()
	p.took = p.at - began
	p.nextTimer = kernel.Never

	before := d.previous.actors
	for i, c := range p.actors {
		now := &c.Stats
		awaitsReply := now.Asking > 0 && !excused[now.Path]
		if now.Waiting > 0 || awaitsReply {
			p.busy = append(p.busy, now.Path)
		}

		// If actors have come or gone, the indexes shift, and the later actors merely count as changed once.
		isSameActor := i < len(before) && before[i].Stats.Path == now.Path
		if !isSameActor || before[i].Stats.Received != now.Received {
			p.changed = append(p.changed, now.Path)
		}
		p.wokenAt = max(p.wokenAt, c.WokenAt)
		p.nextTimer = min(p.nextTimer, c.NextDeadline)
		p.sleepsUntil = max(p.sleepsUntil, c.SleepsUntil)
	}
	return p
}

// maySendBatches reports whether the node has written lines since the previous call, and more of them may matter.
func (d *drainer) maySendBatches(in *ingress) bool {
	if d.cause == afterStop && in.handOver != nil {
		return false
	}

	stats := d.output.Stats()
	if len(stats) == 0 || stats[0].Received == d.lines {
		return false
	}
	d.lines = stats[0].Received
	return true
}

// activeActors returns the sorted paths of the actors that are busy or have changed.
func (p *drainPoll) activeActors() []string {
	actors := slices.Concat(p.busy, p.changed)
	slices.Sort(actors)
	return slices.Compact(actors)
}

// warn logs the actors for which the drain waits, once.
func (d *drainer) warn(log *zap.Logger, p drainPoll) {
	d.warnAt = kernel.Never
	actors := p.activeActors()

	const remedy = "these actors have messages, wait for a reply, or keep sending on ticks; " +
		"let them become idle, or shorten Options.DrainFor"
	log.Warn("the exit is waiting for busy actors",
		zap.Strings("actors", actors[:min(len(actors), maxLoggedActors)]), zap.Int("count", len(actors)),
		zap.Int64("remaining_ns", int64(max(d.deadline-p.at, 0))), zap.String("remedy", remedy))
}
