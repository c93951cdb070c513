package actor

import (
	"time"

	"eddy/internal/histogram"
)

// meter counts what one actor does. Except for stamp, its methods belong to the actor.
//
// Reading the clock for every message would slow a saturated actor down by several percent. So the meter reads it, and
// times the wait of a message, only once per stride. The stride is 1 at the start of each interval, and grows with the
// number of messages.
type meter struct {
	actor    *loop
	interval time.Duration
	stamps   chan struct{} // a sender that gets a token from here adds the time to its message
	types    typeTimer
	sample

	requested  bool          // the collector has asked for the sample
	takenAt    time.Duration // the time of the last sample
	lastTimed  uint64        // the value of loop.received at the last timed message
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
}

const (
	maxStamps = 64  // the maximum number of tokens in meter.stamps
	maxStride = 256 // the maximum sampling interval, in messages
)

func newMeter(l *loop, interval time.Duration) *meter {
	m := &meter{actor: l, interval: interval, stamps: make(chan struct{}, maxStamps), types: typeTimer{actor: l}}
	m.offerStamps(maxStamps)
	return m
}

func (m *meter) now() time.Duration { return m.actor.id.sys.exec.elapsed() }

// stride returns the current sampling interval, in messages.
func (m *meter) stride() int { return min(1+m.inInterval/maxStride, maxStride) }

// offerStamps adds up to n tokens to m.stamps.
func (m *meter) offerStamps(n int) {
	for range min(n, cap(m.stamps)-len(m.stamps)) {
		m.stamps <- struct{}{} // Only the actor adds tokens, so there is space.
	}
}

// stamp adds the current time to a sample of the messages. Because a burst can use up the tokens, every 64th message in
// a long queue is timed too. The depths at which that happens are not near a power of two, because those are typical
// capacities, and the queue of a saturated actor stays near its capacity.
func (m *meter) stamp(sig *signal) *signal {
	if n := sig.getNote(); n != nil && n.timed {
		return sig
	}
	select {
	case <-m.stamps:
	default:
		if m.actor.typed.len()%maxStamps != maxStamps*5/8 {
			return sig
		}
	}
	n := withNote(sig)
	n.sentAt, n.timed = m.now(), true
	return &n.sig
}

// begin is called before each entry. It adds the wait of a timed message to the histogram, weighted by the number of
// messages since the previous one.
func (m *meter) begin(sig *signal, awake bool) {
	if !awake {
		m.busyUntil = m.now()
	}
	m.requested = m.requested || sig == pokeSignal
	depth := m.actor.typed.len()
	if sig != pokeSignal && sig != startSignal {
		depth++
	}
	m.maxDepth = max(m.maxDepth, depth)
	if n := sig.getNote(); n != nil && n.timed {
		weight := int(m.actor.received + 1 - m.lastTimed)
		if !n.tag.valid || weight >= m.stride() { // A trace times every message, so skip those between samples.
			m.lastTimed = m.actor.received + 1
			m.waits.AddN(m.now()-n.sentAt, min(max(weight, 1), m.stride()+maxStamps))
		}
	}
}

// end is called after each handler, and reports whether the collector should get the sample now. watched is set if the
// collector has found the actor busy. An actor that stays busy sends samples unprompted, so that they arrive in the
// right interval even if a later handler takes long.
func (m *meter) end(watched bool) bool {
	m.requested = m.requested || watched
	if !m.requested && (int(m.actor.received-m.handled) < m.stride() || m.actor.typed.len() == 0) {
		return false
	}
	m.count()
	return m.requested || m.busyUntil-m.takenAt > m.interval/20
}

// idle is like end, but is called when the actor has found its mailbox empty.
func (m *meter) idle(watched bool) bool {
	m.count()
	m.requested = watched
	return watched
}

// count adds the messages handled and the busy time since the previous call to the progress.
func (m *meter) count() {
	now, handled := m.now(), int(m.actor.received-m.handled)
	m.busy += now - m.busyUntil
	m.busyUntil, m.handled = now, m.actor.received
	m.inInterval += handled
	m.unstamped += handled
	m.offerStamps(m.unstamped / m.stride())
	m.unstamped %= m.stride()
}

// take returns the current sample, and starts a new one.
func (m *meter) take() *sample {
	s := m.sample
	s.restarts, s.byType = m.actor.restarts, m.types.take(m.requested)
	m.sample, m.takenAt = sample{progress: s.progress}, m.busyUntil
	if m.requested {
		m.requested, m.inInterval = false, 0
		m.offerStamps(maxStamps)
	}
	return &s
}
