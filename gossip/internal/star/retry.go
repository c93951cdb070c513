package star

import (
	"time"

	"eddy/actor"
	"eddy/internal/limits"
	"eddy/internal/peer/route"
	"eddy/internal/peer/rtt"
)

// This file holds the part of a [Link] that waits for acknowledgements and pongs.

const (
	// maxRetries is the number of timeouts after which a link stops retransmitting, and its peer counts as silent.
	maxRetries = 3
	// retryJitter is the random jitter of the retransmission timeout, as a fraction of the timeout.
	retryJitter = 0.05
)

// silent reports whether the link has given up retransmitting.
func (l *Link) silent() bool { return l.retries > maxRetries }

// retryTimeout returns how long the link waits for a reply before it tries again. A leaf that rarely sends has measured
// few round trips, but the hub's batches show it how much latencies vary.
func (l *Link) retryTimeout() time.Duration {
	timeout := l.node.timing.Timeout
	if delays := l.pacer.downDelays; l.node.timing.Samples < route.TrustedSamples && len(delays) > 0 {
		timeout = max(timeout, 3*spread(delays))
	}
	return min(timeout, route.MaxRetryInterval)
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
		l.await(l.node.timing.Round)
	} else {
		l.await(rtt.Backoff(l.retryTimeout(), l.missedPings, max(l.node.timing.Round, l.retryTimeout())))
	}
}

// awaitAck waits for the acknowledgement of the values that have been sent, unless the link is waiting already. A hub
// acknowledges at the end of its window, whereas a leaf may wait for AckDelay. Retry covers that and a usual round
// trip, and is extended if round trips take longer.
func (l *Link) awaitAck() {
	switch {
	case l.awaiting || !l.progress.unacked():
	case l.node.role == roleHub:
		l.await(l.pacer.ackWait(l.env.Now(), l.config.Window) + l.retryTimeout())
	case l.node.role == roleLeaf:
		l.await(l.config.Retry + max(l.retryTimeout()-max(l.config.Retry-l.config.AckDelay, route.MinTimeout), 0))
	}
}

func (l *Link) await(timeout time.Duration) {
	l.awaiting, l.awaitedWith = true, l.retryTimeout()
	l.env.SetJitteredTimer(timerRetry{}, timeout, retryJitter)
}

func (l *Link) stopAwaiting() {
	l.awaiting, l.pingedAt = false, 0
	l.retries, l.missedPings, l.extraPings = 0, 0, 0
	l.heardLately, l.ackedLately = false, false
	l.env.StopTimer(timerRetry{})
}

// receiveAck handles the acknowledgement and the pong in a message for this incarnation.
func (l *Link) receiveAck(b *Body) {
	p, now := &l.progress, l.env.Now()
	wasFull := p.flight.full()
	advanced := p.ack(b, len(l.node.items))
	if advanced {
		p.flight.ack(now, p.acked)
		l.ackedLately = true
		l.trace(actor.RecordState, actor.FactAcked, 0, int64(p.acked))
	}
	ponged := l.pingedAt != 0 && l.pingedAt <= b.Pong && b.Pong <= route.Stamp(now)
	if ponged || advanced && l.pingedAt == 0 {
		l.stopAwaiting()
		if p.synced {
			l.awaitAck()
		}
	}
	// Values are lost if a later ping has arrived without them. While more are being sent, allow for reordering.
	overtaken := ponged && p.unacked() &&
		(route.Stamp(l.sentAt) < b.Pong || p.flight.sentBefore(fromMicros(b.Pong)-l.retryTimeout()))
	switch {
	case !p.synced || l.node.role == roleNone:
	case !overtaken && b.Gap != 0 && p.flight.mayBeQueued(0): // The gap's values may be on their way.
		if l.pingedAt == 0 {
			l.ping()
		}
	case (overtaken || p.reportsGap(b)) && !l.config.SkipRetries:
		l.retransmit()
	case wasFull:
		l.sendPending()
	}
}

// suspects reports whether the peer must be reported, now that a ping has timed out. A peer whose other messages arrive
// gets a second ping, or all attempts if the timeout is only a guess.
func (l *Link) suspects() bool {
	switch {
	case l.ackedLately:
		return false
	case !l.heardLately:
		return true
	case l.node.timing.Samples > 0:
		return l.missedPings > 1
	}
	return l.retries >= maxRetries
}

func (timerRetry) apply(l *Link) {
	l.awaiting = false
	if l.pingedAt == 0 && !l.progress.unacked() || l.config.SkipRetries {
		return
	}
	if grown := l.retryTimeout() - l.awaitedWith; grown > 0 && !l.silent() {
		l.await(grown)
		return
	}
	if l.pingedAt != 0 {
		if timeout := l.node.timing.Timeout; timeout > l.retryTimeout() && l.env.Now()-fromMicros(l.pingedAt) < timeout {
			l.ping() // it is time to try again, but the pong is not overdue yet
			return
		}
		if l.extraPings < l.node.timing.Retries && l.missedPings == 0 && !l.silent() {
			l.extraPings++
			l.ping()
			return
		}
		l.missedPings++
		if l.suspects() {
			l.env.Report(peerSilent)
		}
	}
	l.ackedLately = false
	l.retries++
	if l.retries == maxRetries+1 {
		// Send only what is new if the peer may have any part of the history, or if there is a backlog.
		if !l.progress.known || l.progress.flight.full() {
			l.progress.skipTo(len(l.node.items))
		}
		l.progress.synced = false // the peer may now get values from other nodes
	}
	if l.progress.synced && l.progress.unacked() && l.progress.flight.bytes <= limits.BlindBytes.Get() {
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
	l.progress.rewind()
	if l.pending() {
		l.ping()
		l.sendPending()
	}
}
