package link

import (
	"time"

	"eddy/actor"
)

// Endpoint runs a [Link] inside a [Machine]. It traces the link's progress, and keeps one timer for its retransmissions
// and delayed acknowledgements.
type Endpoint[C, R any] struct {
	*Link
	env         Env[C, R]
	timer       C             // the command that the machine receives when the timer fires
	minInterval time.Duration // minimum time between a message to the peer and the next timer

	notBefore time.Duration // earliest time at which the timer may fire
	timerSet  bool          // the timer is pending
	timerAt   time.Duration // when the pending timer fires
}

// NewEndpoint returns an Endpoint for l. The machine receives the command timer when the Endpoint's timer fires, and
// must then call [Endpoint.Expire]. quiet is the minimum delay between a message to the peer and the next firing of the
// timer.
func NewEndpoint[C, R any](l *Link, env Env[C, R], timer C, quiet time.Duration) *Endpoint[C, R] {
	return &Endpoint[C, R]{Link: l, env: env, timer: timer, minInterval: quiet}
}

// Receive handles a frame from the peer. The caller must then call Schedule or Flush.
func (e *Endpoint[C, R]) Receive(m *Frame) Received { return e.ReceiveTraced(e.env.Now(), m, e.env) }

// Flush calls send for each message that is due, and sets the timer for the next message.
func (e *Endpoint[C, R]) Flush(send func(Outgoing)) {
	now := e.env.Now()
	if e.FlushTraced(now, e.env, send) {
		e.notBefore = now + e.minInterval
	}
	e.Schedule()
}

// Expire must be called when the Endpoint's timer fires. It calls send for each message that is due.
func (e *Endpoint[C, R]) Expire(send func(Outgoing)) {
	e.timerSet = false
	e.Flush(send)
}

// Schedule sets the timer for the next message that will be due, or stops it if there is none.
func (e *Endpoint[C, R]) Schedule() {
	now := e.env.Now()
	at, wanted := e.Next(now)
	at = max(at, e.notBefore, now)

	switch {
	case wanted && (!e.timerSet || at != max(e.timerAt, now)):
		// This runs after every frame, so the timer is replaced only if its time changes. One that is already due is
		// about to fire, and counts as set for the current time.
		e.timerAt = at
		e.env.SetTimer(e.timer, at-now)
	case !wanted && e.timerSet:
		e.env.StopTimer(e.timer)
	}
	e.timerSet = wanted
}

// FlushTraced calls send for each message that is due, and reports whether it sent any messages.
func (l *Link) FlushTraced(now time.Duration, t Tracer, send func(Outgoing)) bool {
	acked := l.acked
	tries := l.tries
	retransmitted := false
	due := l.Due(now)

	for _, o := range due {
		retransmitted = retransmitted || o.retransmission
		if first, last := o.Numbers(); first > 0 {
			t.Trace(o.recordKind(), actor.Fact{About: actor.FactSent, First: first, Last: last})
		}
		send(o)
	}

	if l.tries > tries && !retransmitted && l.config.Bug != "" { // an injected Bug suppressed the retransmission
		last := l.acked + int64(len(l.queue))
		t.Trace(actor.RecordRetry, actor.Fact{About: actor.FactSent, First: l.sent + 1, Last: last})
	}
	l.traceAcked(t, acked)
	return len(due) > 0
}

// ReceiveTraced calls [Link.Receive] and traces what changed.
func (l *Link) ReceiveTraced(now time.Duration, m *Frame, t Tracer) Received {
	epoch := l.epoch
	acked := l.acked
	current := l.peer.current
	peerEpoch := l.peerEpoch
	received := l.receivedUpTo

	r := l.Receive(now, m)
	// Sequence numbers start again with a new incarnation or epoch, so the values from before the frame would hide the
	// progress that it has brought.
	if l.peer.current != current || l.peerEpoch != peerEpoch {
		received = 0
	}
	if l.epoch != epoch || r.Lost {
		acked = 0
		t.Trace(actor.RecordState, actor.Fact{About: actor.FactForgot})
	}
	if l.receivedUpTo > received {
		t.Trace(actor.RecordState, actor.Fact{About: actor.FactHas, Last: l.receivedUpTo})
	}
	l.traceAcked(t, acked)
	return r
}

// traceAcked writes a trace record if l.acked has advanced past its previous value, before.
func (l *Link) traceAcked(t Tracer, before int64) {
	if l.acked > before {
		t.Trace(actor.RecordState, actor.Fact{About: actor.FactAcked, Last: l.acked})
	}
}
