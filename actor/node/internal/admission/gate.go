package admission

import (
	"cmp"
	"time"
)

// Backlog is a reading of a queue inside the node.
type Backlog struct {
	Queue     any    // identifies the queue; must be comparable
	Actor     string // the path of the actor that owns the queue
	Length    int
	Capacity  int  // the length at which the queue holds up the input
	Taken     int  // increases as entries leave a long queue
	Full      bool // the queue must not get another message, whatever has filled it
	IsOutput  bool // the queue holds the node's output
	IsSuspect bool // the queue is within its capacity, but slow requests seem to be waiting in it
	IsWork    bool // the queue holds blocking work, which may be waiting for further input
}

const (
	// peerHeadroom is how much longer a queue may be for a peer's message than for a client's.
	peerHeadroom = 32

	initialWait = 100 * time.Millisecond
	// stalledWorkWait is how long queued work must make no progress before it is taken to be waiting for input.
	stalledWorkWait = time.Second
	// growthWait is how long a backlog must grow without input before further growth is expected.
	growthWait = 1500 * time.Millisecond
	// trialTolerance is how much a backlog may fluctuate during a trial.
	trialTolerance = 2
	// minPacePeriod is the shortest period of a pace.
	minPacePeriod = 50 * time.Millisecond
)

// gates holds the two gates of a queue.
type gates struct {
	clients, peers gate
	meter          meter         // for the messages of clients
	heldPeersAt    time.Duration // when the queue last held up a peer's message
}

// passes is [gate.passes] for a message from a client or from a peer.
func (g *gates) passes(from int, b *Backlog, limit int, c clock) (ok bool, retry time.Duration) {
	if from == fromClient {
		if g.clients.isClosed() && g.heldPeersAt > g.clients.closedAt { // What peers add is not background work.
			g.clients.restartWait(g.heldPeersAt)
		}
		return g.clients.passes(b, limit, c)
	}

	// A backlog that the clients' gate tolerates on trial must not hold up peers, which take precedence.
	ok, retry = g.peers.passes(b, max(limit, g.clients.trial.ceiling+peerHeadroom), c)
	if g.peers.isClosed() {
		g.heldPeersAt = c.now
	}
	return ok, retry
}

// gate holds up messages while one queue is long.
//
// The queue may be long because of background work, which holding up the input does not reduce. So a gate that has been
// closed for a whole wait opens on trial, and stays open for as long as the backlog does not grow. Each trial doubles
// the wait, so a backlog that the input does cause soon gets the time to drain.
type gate struct {
	direct      bool // admitted messages enter the queue immediately, so the gate needs no pace
	hasDeadline bool // they must also get through it well within their timeout

	state    gateState
	heldAt   time.Duration // when the gate or its pace last held up a message
	closedAt time.Duration // when the current wait began
	peak     int           // the largest length during that wait
	midway   Backlog       // the reading with which the state measuring began
	wait     time.Duration // how long the gate stays closed before a trial; zero means initialWait

	trial        trial
	overshoot    overshoot
	pace         pace
	lag          time.Duration // an estimate of how long admitted messages take to reach the queue
	older, newer tally         // begin when the gate reopens; the older one gives the rate of the next pace
}

// gateState is the state of a gate. docs/decisions/admission.md has the transitions and their reasons.
type gateState uint8

const (
	flowing   gateState = iota // the queue is short, or a trial tolerates it
	settling                   // in the first half of a wait, earlier input may still be reaching the queue
	measuring                  // in the second half, whatever reaches the queue is background work
)

func (g *gate) isClosed() bool { return g.state != flowing }

// trial is the state of a gate that tolerates a backlog. The zero value means that there is no trial.
type trial struct {
	began   int // the length at the beginning
	ceiling int // the length at which the gate closes; it follows the backlog down
	slack   int // the distance between the ceiling and the backlog's lowest point
	// persistent is set if the queue was being refilled while the input waited. Reaching the ceiling does not end such
	// a trial, because the backlog would never drain.
	persistent bool
}

// overshoot describes the waits in which a queue has grown far beyond its limit. Such a queue either gets the effects
// of the input late, or has periodic background work. In the second case, its peak does not rise.
type overshoot struct {
	peak       int  // the largest length in the last such wait
	isRising   bool // a peak has exceeded the previous one, so the gate reopens with a pace
	repeats    int  // how often in a row the peak has not risen
	tolerated  int  // replaces the limit while the peaks seem to come from background work
	minRepeats int  // how many repeats that takes; it rises whenever the queue exceeds such a limit
}

// passes reports whether a message may enter, given the length at which the gate normally closes. If not, it returns
// when to ask again even if the queue has not changed.
func (g *gate) passes(b *Backlog, limit int, c clock) (ok bool, retry time.Duration) {
	// This is the usual case: the queue is short, and no earlier backlog has left any state to update.
	isAtRest := !g.isClosed() && g.trial.ceiling == 0 && g.pace.quota == 0 && g.wait == 0
	if isAtRest && b.Length < limit {
		return true, 0
	}

	hasFlowedFreely := c.now-g.heldAt > c.timeout/2 && !g.isClosed()
	if hasFlowedFreely && b.Length <= max(limit, g.trial.began/2) {
		g.wait = 0 // The input is not what has filled the queue.
	}
	if o := &g.overshoot; o.tolerated > 0 && b.Length >= o.tolerated {
		// The queue has outgrown the peaks that were taken for background work, so that conclusion was wrong. It needs
		// more evidence the next time.
		o.tolerated = 0
		o.repeats = 0
		o.minRepeats = 2*o.minRepeats + 1
	}
	limit = max(limit, g.overshoot.tolerated)
	g.followTrial(b.Length, limit)

	ok, retry = g.decide(b, limit, c)
	if !ok {
		g.heldAt = c.now
	}
	return ok, retry
}

// decide moves the gate through its states, and returns the results of passes.
func (g *gate) decide(b *Backlog, limit int, c clock) (ok bool, retry time.Duration) {
	// The queue is short, or a trial tolerates it. Only a pace can then hold up the message.
	if b.Length < max(limit, g.trial.ceiling) {
		if g.isClosed() {
			g.reopen(limit, c)
		}
		return g.pace.allows(c.now, c.admitted)
	}

	if !g.isClosed() {
		g.peak = 0
		g.restartWait(c.now)
		if g.trial.persistent {
			// The backlog may have been temporary. With a fixed ceiling, an admitted message would then replace each
			// entry that leaves, and the queue would never get shorter.
			g.trial.ceiling--
		}
	}
	g.peak = max(g.peak, b.Length)

	if t := &g.trial; t.persistent && b.Length <= t.began+trialTolerance {
		// The backlog has reached a ceiling that was lowered during the trial. The trial has already accepted this
		// much, so the shortest wait suffices.
		if end := g.closedAt + initialWait; c.now < end {
			return false, end
		}
		g.state = flowing
		t.ceiling = b.Length + t.slack
		return true, 0
	}

	// Earlier input may still reach the queue in the first half of the wait, so only the second half is measured.
	wait := max(g.wait, initialWait)
	if g.state == settling {
		if middle := g.closedAt + wait/2; c.now < middle {
			return false, middle
		}
		g.state = measuring
		g.midway = *b
	}
	if end := g.closedAt + wait; c.now < end {
		return false, end
	}

	// The wait is over, and the queue is still long. refilled counts the entries that have arrived although the input
	// was held up. The queue is too slow if, at the measured rate, it needs more than an eighth of the timeout for its
	// entries.
	taken := b.Taken - g.midway.Taken
	refilled := taken + b.Length - g.midway.Length
	isTooSlow := time.Duration(b.Length)*wait/2 > time.Duration(taken)*c.timeout/8
	wouldBeLate := (b.IsOutput || g.hasDeadline) && isTooSlow
	holdsOnlyInput := g.direct && refilled <= 0
	if wouldBeLate || holdsOnlyInput {
		// There is no trial, because a message would only wait in this queue instead.
		g.restartWait(c.now)
		if taken == 0 {
			return false, Never // The next entry that leaves the queue continues the wait.
		}
		return false, c.now + wait/2
	}

	if b.IsWork && taken == 0 && wait >= stalledWorkWait {
		// The work seems to wait for further input, so it cannot drain while the gate is closed. Counting it as
		// refilled makes the trial persistent, and gives it a slack of half the backlog for that input.
		refilled = b.Length
	}
	g.noteOvershoot(limit)
	g.beginTrial(b, refilled, wait, c)
	return true, 0
}

func (g *gate) restartWait(now time.Duration) {
	g.state = settling
	g.closedAt = now
}

// beginTrial opens a gate whose wait is over. refilled is the number of entries that have arrived by
// themselves.
func (g *gate) beginTrial(b *Backlog, refilled int, wait time.Duration, c clock) {
	// The slack allows for as much background work as was measured, up to half of the backlog.
	slack := 1 + max(min(refilled, b.Length/2), trialTolerance)
	if wait >= growthWait { // The backlog may be growing by itself. Check that again after several such waits.
		slack = max(slack, 16*(b.Length-g.midway.Length))
	}
	g.state = flowing
	g.trial = trial{began: b.Length, ceiling: b.Length + slack, slack: slack, persistent: refilled > 0}

	g.wait = 2 * wait
	if g.trial.persistent { // A backlog that keeps growing by itself must not make requests miss their timeouts.
		g.wait = min(g.wait, max(c.timeout/2, growthWait))
	}

	// The effects of the input reach this queue late. Without a pace, all waiting messages would enter before the trial
	// could see them.
	if !g.direct {
		g.pace = pace{began: c.now, period: wait / 4, quota: int64(slack / 2), admitted: c.admitted}
	}
}

// followTrial ends a trial if the backlog is gone, or has turned out to grow with the input.
func (g *gate) followTrial(length, limit int) {
	t := &g.trial
	switch {
	case t.ceiling == 0: // There is no trial.
	case length >= t.ceiling && !t.persistent: // The queue grew only once the input flowed, so the input is the cause.
		g.trial = trial{}
		g.pace = pace{}
	default:
		// The ceiling follows the backlog down, so that the input cannot take over the space that the backlog frees.
		t.ceiling = min(t.ceiling, length+t.slack)
		if length < limit {
			g.trial = trial{}
		}
	}
}

// noteOvershoot is called at the end of a wait. It compares the peak of the queue with the previous one; see
// [overshoot].
func (g *gate) noteOvershoot(limit int) {
	if g.direct || g.peak <= max(limit, g.trial.ceiling)+2*MinQueueLimit {
		// No input can reach the queue late, or the queue has stayed near its limit.
		return
	}

	o := &g.overshoot
	o.repeats++
	if g.peak > o.peak*5/4 {
		// A clearly higher peak points to late effects of the input. The first peak has none to be compared with.
		o.repeats = 0
		o.isRising = o.isRising || o.peak > 0
	} else if o.repeats > o.minRepeats && g.peak > o.peak*3/4 {
		// Peaks of about the same height point to periodic background work, for which the input need not wait.
		o.tolerated = max(g.peak, o.peak) * 5 / 4
	}
	o.peak = g.peak
}

// reopen opens a gate whose queue has become short. If the queue overshoots more and more after the gate has
// closed, the input resumes at the rate that the queue has recently served.
func (g *gate) reopen(limit int, c clock) {
	g.state = flowing
	if g.direct {
		// The gate sees each admitted message immediately, so it closes in time without a pace.
		return
	}

	// A wait lasts at least as long as messages take to reach the queue.
	g.lag = max(g.lag, min(c.now-g.closedAt, c.timeout/4), minPacePeriod)
	g.noteOvershoot(limit)
	if g.overshoot.isRising && g.older.valid {
		// The pace begins slightly above the recent rate, and with at least one message, since a quota of 0 means no
		// pace.
		quota := g.older.per(g.lag, c)*9/8 + 1
		g.pace = pace{began: c.now, period: g.lag, quota: quota, admitted: c.admitted}
	}

	// The tallies move on only after two lags, so that a pace keeps its rate across brief waits. The estimate of the
	// lag decays here, because a wait can only raise it.
	if !g.newer.valid || c.now-g.newer.began >= 2*g.lag {
		g.older = cmp.Or(g.newer, c.tally())
		g.newer = c.tally()
		g.lag = g.lag * 3 / 4
	}
}
