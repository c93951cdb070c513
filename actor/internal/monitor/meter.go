package monitor

import (
	"time"

	"eddy/actor/internal/kernel"
	"eddy/internal/actorkit/histogram"
	"eddy/internal/actorkit/hosted"
)

// meter counts what one actor does. Except for stamp and collect, its methods belong to the actor.
//
// Reading the clock for every message would slow a saturated actor down by several percent. So the meter reads it, and
// times the wait of a message, only once per stride. The stride is 1 at the start of each interval, and grows with the
// number of messages.
type meter struct {
	actor    *kernel.Actor
	interval time.Duration
	stamps   chan struct{} // a sender that gets a token from here adds the time to its message
	resting  chan *sample  // holds the sample of an idle actor, so that the collector need not wake it
	types    typeTimer
	progress
	sample *sample // nil while the actor is idle

	takenAt    time.Duration // the time of the last sample
	lastTimed  uint64        // the value of Actor.Received at the last timed message
	inInterval int           // messages handled since the collector last requested a sample
	unstamped  int           // messages handled since a token was last added to stamps
}

// progress holds an actor's totals since it was spawned. An actor publishes it when it wakes up, so the collector can
// account for an actor that is too busy to reply.
type progress struct {
	handled   uint64        // number of messages handled
	busy      time.Duration // time spent in handlers
	busyUntil time.Duration // the time up to which busy has been counted
}

// sample holds an actor's progress, and its measurements since its previous sample.
type sample struct {
	progress
	maxDepth int                 // largest number of queued messages
	waits    histogram.Histogram // times that messages spent in the mailbox
	byType   typeTotals          // time spent in handlers, by the type of their message
	restarts int32               // number of restarts since the actor was spawned

	lateSignals int64 // number of signals that came too late for their handler; progress does not count them
}

const (
	maxStamps = 64  // the maximum number of tokens in meter.stamps
	maxStride = 256 // the maximum sampling interval, in messages
)

func newMeter(a *kernel.Actor, interval time.Duration) *meter {
	m := &meter{
		actor:    a,
		interval: interval,
		stamps:   make(chan struct{}, maxStamps),
		resting:  make(chan *sample, 1),
		sample:   &sample{},
	}
	m.types.meter = m
	m.offerStamps(maxStamps)
	return m
}

func (m *meter) now() time.Duration {
	executor := m.actor.System().Executor()
	if hosted.Active { // A trace changes which messages are timed.
		return hosted.Peek(executor.Elapsed)
	}
	return executor.Elapsed()
}

// stride returns the current sampling interval, in messages.
func (m *meter) stride() int { return min(1+m.inInterval/maxStride, maxStride) }

// offerStamps adds up to n tokens to m.stamps.
func (m *meter) offerStamps(n int) {
	for range min(n, cap(m.stamps)-len(m.stamps)) {
		select {
		case m.stamps <- struct{}{}:
		default:
		}
	}
}

// stamp adds the current time to a sample of the messages. Because a burst can use up the tokens, every 64th message in
// a long queue is timed too. The depths at which that happens are not near a power of two, because those are typical
// capacities, and the queue of a saturated actor stays near its capacity.
func (m *meter) stamp(sig *kernel.Signal) *kernel.Signal {
	if n := sig.Note(); n != nil && n.Timed {
		return sig
	}

	select {
	case <-m.stamps:
	default:
		if m.actor.Queue().Len()%maxStamps != maxStamps*5/8 {
			return sig
		}
	}

	n := kernel.WithNote(sig)
	n.SentAt = m.now()
	n.Timed = true
	return n.Signal()
}

// wake is called before the first entry after an idle period. It takes the sample back, or begins a new interval if the
// collector has taken it.
func (m *meter) wake() {
	if m.sample != nil { // This is the actor's first step.
		return
	}
	select {
	case m.sample = <-m.resting:
	default:
		m.sample = &sample{}
		m.takenAt = m.busyUntil
		m.beginInterval()
	}
}

// rest is called when the actor has found its mailbox empty, and leaves the sample where the collector can take it.
func (m *meter) rest() {
	m.count()
	m.resting <- m.sample
	m.sample = nil
}

// collect returns the sample of an idle actor, or nil if it has been collected already or the actor is awake.
func (m *meter) collect() *sample {
	select {
	case s := <-m.resting:
		m.offerStamps(maxStamps)
		return s
	default:
		return nil
	}
}

// begin is called before each entry. It adds the wait of a timed message to the histogram, weighted by the number of
// messages since the previous one.
func (m *meter) begin(sig *kernel.Signal) {
	depth := m.actor.Queue().Len()
	if sig != kernel.StartSignal {
		depth++
	}
	m.sample.maxDepth = max(m.sample.maxDepth, depth)

	if !sig.IsMessage() && kernel.IsForHandler(sig) && m.actor.HandlesResult(sig) {
		m.types.beginSignal(sig)
	}

	if n := sig.Note(); n != nil && n.Timed {
		weight := int(m.actor.Received() + 1 - m.lastTimed)
		if n.Tag == nil || weight >= m.stride() { // A trace times every message, so skip those between samples.
			m.lastTimed = m.actor.Received() + 1
			m.sample.waits.AddN(m.now()-n.SentAt, min(max(weight, 1), m.stride()+maxStamps))
		}
	}
}

// end is called after each handler, and reports whether the collector should get the sample now. watched is set if the
// collector has found the actor busy. An actor that stays busy sends samples unprompted, so that they arrive in the
// right interval even if a later handler takes long.
func (m *meter) end(watched bool) bool {
	if !watched && (int(m.actor.Received()-m.handled) < m.stride() || m.actor.Queue().Len() == 0) {
		return false
	}
	m.count()
	return watched || m.busyUntil-m.takenAt > m.interval/20
}

// count adds the messages handled and the busy time since the previous call to the progress.
func (m *meter) count() {
	now := m.now()
	m.busy += now - m.busyUntil
	m.types.reconcile(now - m.busyUntil)
	m.busyUntil = now

	handled := int(m.actor.Received() - m.handled)
	m.handled = m.actor.Received()
	m.sample.progress = m.progress
	m.sample.restarts = m.actor.Restarts()

	m.inInterval += handled
	m.unstamped += handled
	m.offerStamps(m.unstamped / m.stride())
	m.unstamped %= m.stride()
}

// take returns the sample of an actor that is awake, and starts a new one. requested is set if the collector waits for
// it, which means that an interval ends.
func (m *meter) take(requested bool) *sample {
	s := m.sample
	m.sample = &sample{progress: m.progress}
	m.takenAt = m.busyUntil
	if requested {
		m.beginInterval()
	}
	return s
}

// beginInterval makes the meter time every message again.
func (m *meter) beginInterval() {
	m.inInterval = 0
	m.types.inInterval = 0
	m.offerStamps(maxStamps)
}
