package node

import (
	"slices"
	"time"

	"go.uber.org/zap"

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
type drainer struct {
	in       *ingress
	input    func([]byte) // passes an input to the ingress, and records it if the node is recorded
	await    func(func()) // calls a function that waits for the actors; see [liveInput.await]
	cause    drainCause
	deadline time.Duration
	warnAt   time.Duration // when to log what the drain is waiting for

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
	actors  []*kernel.Census
	busy    []string      // the actors because of which the poll is not quiet
	changed []string      // the actors that differ from the previous poll
	wokenAt time.Duration // when a timer last fired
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

func newDrainer(in *ingress, input func([]byte), await func(func()), timeout time.Duration, cause drainCause) *drainer {
	now := in.node.now()
	return &drainer{
		in: in, input: input, cause: cause, deadline: kernel.Later(now, timeout), warnAt: now + min(drainWarningDelay, timeout/2),
		previous: drainPoll{at: now}, await: await,
	}
}

// step polls the actors once, and reports whether they can stop. The caller must own the edge.
func (d *drainer) step() (done bool) {
	in, n := d.in, d.in.node
	if n.ledger.failOverdue(n); n.now() >= d.deadline {
		return true
	}
	if !in.endDelivered {
		d.input([]byte(inputEnded))
	}
	isWorking, excused := d.openRequests()
	before, p := d.previous, d.poll(excused)
	d.previous = p
	isQuiet := in.endDelivered && len(p.busy) == 0
	switch {
	case isQuiet && len(p.changed) == 0 && len(p.actors) == len(before.actors):
		return true
	case isWorking || p.wokenAt <= before.wokenAt || d.maySendBatches():
		d.ticking = 0
	case isQuiet:
		d.ticking += min(p.at-before.at, maxDrainPollInterval)
	}
	if p.at >= d.warnAt && !isWorking {
		d.warn(p)
	}
	return d.ticking >= tickingTime
}

// openRequests reports whether a request that does not wait on purpose is open. If none is, an orderly stop does not
// wait for the calls and sleeps of the actors that have received the others, which are returned as excused.
func (d *drainer) openRequests() (isWorking bool, excused map[string]bool) {
	n, excused := d.in.node, make(map[string]bool)
	for _, e := range n.ledger.open {
		if e.typ != "init" && !slices.Contains(n.edge.waiting, e.typ) {
			return true, nil
		}
		excused[e.receiver] = d.cause == afterStop
	}
	return false, excused
}

func (d *drainer) poll(excused map[string]bool) (p drainPoll) {
	d.await(func() { p.actors, p.busy = d.in.node.edge.sys.Censuses() })
	p.at = d.in.node.now()
	for i, c := range p.actors {
		now, before := &c.Stats, d.previous.actors
		if now.Waiting > 0 || now.Asking > 0 && !excused[now.Path] {
			p.busy = append(p.busy, now.Path)
		}
		if i >= len(before) || before[i].Stats.Path != now.Path || before[i].Stats.Received != now.Received {
			p.changed = append(p.changed, now.Path)
		}
		p.wokenAt = max(p.wokenAt, c.WokenAt)
	}
	return p
}

// maySendBatches reports whether the node has written lines since the previous call, and more of them may matter.
func (d *drainer) maySendBatches() bool {
	if d.cause == afterStop && d.in.handOver.send != nil {
		return false
	}
	stats, _ := d.in.node.edge.stdout.Owner().System().Stats()
	if len(stats) == 0 || stats[0].Received == d.lines {
		return false
	}
	d.lines = stats[0].Received
	return true
}

// warn logs the actors for which the drain waits, once.
func (d *drainer) warn(p drainPoll) {
	d.warnAt = kernel.Never
	actors := slices.Compact(slices.Sorted(slices.Values(slices.Concat(p.busy, p.changed))))
	d.in.node.log.Warn("the exit is waiting for busy actors", zap.Strings("actors", actors[:min(len(actors), maxLoggedActors)]),
		zap.Int("count", len(actors)), zap.Int64("remaining_ns", int64(max(d.deadline-p.at, 0))),
		zap.String("remedy", "these actors have messages, wait for a reply, or keep sending on ticks; let them become idle, or shorten Options.DrainFor"))
}
