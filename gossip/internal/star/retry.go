package star

import (
	"time"

	"eddy/actor"
	"eddy/internal/peer/route"
)

// This file holds the part of a [Link] that waits for acknowledgements and pongs.

const (
	// maxRetries is the number of timeouts after which a link stops retransmitting, and its peer counts as silent.
	maxRetries = 3
	// retryJitter is the random jitter of the retransmission timeout, as a fraction of the timeout.
	retryJitter = 0.05
	// handshakeTimeout is how long a link waits for the reply to a handshake before it has measured a round trip.
	handshakeTimeout = 500 * time.Millisecond
)

// silent reports whether the link has given up retransmitting.
func (l *Link) silent() bool { return l.retries > maxRetries }

// knownRoundTrip returns the round-trip time to the peer, or 0 if it is unknown.
func (l *Link) knownRoundTrip() time.Duration { return max(l.pacer.roundTrip(), l.roundTrip) }

func (l *Link) pongTimeout() time.Duration {
	roundTrip := l.knownRoundTrip()
	if roundTrip == 0 && !l.progress.synced {
		return handshakeTimeout
	}
	return route.PongTimeout(roundTrip)
}

// ping adds a ping to the next message, and waits for the pong. If the link does not know what the peer has, the two
// carry version vectors.
func (l *Link) ping() {
	l.next.Ping = route.Stamp(l.env.Now())
	if l.pingedAt == 0 {
		l.pingedAt = l.next.Ping
	}
	if !l.progress.synced {
		l.next.WantsVersions = 1
	}
	if l.silent() {
		l.await(route.RoundInterval(l.config.Window))
	} else {
		l.await(l.pongTimeout())
	}
}

// awaitAck waits for the acknowledgement of the values that have been sent, unless the link is waiting already. A hub
// acknowledges at the end of its window, whereas a leaf may wait for AckDelay.
func (l *Link) awaitAck() {
	switch {
	case l.awaiting || !l.progress.unacked():
	case l.node.role == roleHub:
		l.await(l.pacer.ackWait(l.env.Now(), l.config.Window) + l.pongTimeout())
	case l.node.role == roleLeaf:
		l.await(l.config.Retry)
	}
}

func (l *Link) await(timeout time.Duration) {
	l.awaiting = true
	l.env.SetJitteredTimer(timerRetry{}, timeout, retryJitter)
}

func (l *Link) stopAwaiting() {
	l.awaiting, l.pingedAt, l.retries = false, 0, 0
	l.heardLately, l.ackedLately = false, false
	l.env.StopTimer(timerRetry{})
}

// receiveAck handles the acknowledgement and the pong in a message for this incarnation.
func (l *Link) receiveAck(b *Body) {
	p, now := &l.progress, l.env.Now()
	advanced := p.ack(b, len(l.node.items))
	if advanced {
		l.ackedLately = true
		l.trace(actor.RecordState, actor.FactAcked, 0, int64(p.acked))
	}
	ponged := l.pingedAt != 0 && l.pingedAt <= b.Pong && b.Pong <= route.Stamp(now)
	// The peer's router may have delayed the pong for a probe, so that is only a first estimate.
	if ponged || b.Pong != 0 && (b.WantsVersions != 0 || l.roundTrip == 0 || l.node.role == roleNone) {
		l.roundTrip = max(now-fromMicros(b.Pong), 1)
	}
	if advanced && l.pingedAt == 0 && l.pacer.roundTrip() != 0 {
		l.roundTrip = 0 // batches are acknowledged in time, so the pacer's estimate is good enough and more recent
	}
	if ponged || advanced && l.pingedAt == 0 {
		l.stopAwaiting()
		if p.synced {
			l.awaitAck()
		}
	}
	// Values are lost if a later ping has arrived without them.
	overtaken := ponged && p.unacked() && route.Stamp(l.sentAt) < b.Pong
	if p.synced && l.node.role != roleNone && (overtaken || p.reportsGap(b)) && !l.config.SkipRetries {
		l.retransmit()
	}
}

func (timerRetry) apply(l *Link) {
	l.awaiting = false
	if l.pingedAt == 0 && !l.progress.unacked() || l.config.SkipRetries {
		return
	}
	// If the peer is sending, and the link has no round trip to go by, the timeout may just be too short.
	unsure := l.heardLately && l.knownRoundTrip() == 0 && l.retries < maxRetries
	if l.pingedAt != 0 && !l.ackedLately && !unsure {
		l.env.Report(peerSilent)
	}
	l.ackedLately = false
	if l.retries++; l.retries == maxRetries+1 {
		if !l.progress.known { // the peer may have any part of the history, so send it only what is new
			l.progress.skipTo(len(l.node.items))
		}
		l.progress.synced = false // the peer may now get values from other nodes
	}
	if l.progress.synced && l.progress.unacked() {
		l.retransmit()
	}
	if !l.awaiting {
		l.ping()
	}
}

func (l *Link) retransmit() {
	l.trace(actor.RecordRetry, actor.FactSent, int64(l.progress.acked)+1, int64(len(l.node.items)))
	l.catchUp()
}

// catchUp sends everything that the peer has not acknowledged and is not known to have.
func (l *Link) catchUp() {
	if l.progress.rewind(); l.pending() {
		l.ping()
		l.sendPending()
	}
}
