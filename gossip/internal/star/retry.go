package star

import (
	"time"

	"eddy/actor"
	"eddy/internal/nodekit/limits"
	"eddy/internal/servicekit/route"
	"eddy/internal/servicekit/rtt"
)

// This file holds the part of a [Link] that waits for acknowledgements and pongs. Its state is a [detector].

// retryJitter is the random jitter of the retransmission timeout, as a fraction of the timeout.
const retryJitter = 0.05

// apply handles an overdue acknowledgement or pong. This is how a link recovers from a lost message.
func (timerRetry) apply(l *Link) {
	l.detector.awaiting = false
	switch {
	case !l.expectsReply():
		// Nothing is outstanding any more, or the deliberate bug SkipRetries is enabled.
	case l.timeoutHasGrown():
		// By the current estimate the reply is not overdue, and a timeout could cause a false suspicion.
		l.await(l.retryTimeout() - l.detector.awaitedWith)
	case l.pongMayStillCome():
		// Attempts are at most route.MaxRetryInterval apart, but only an overdue pong counts against the peer.
		l.ping()
	case l.detector.hasSparePing(l.snapshot.timing.Retries):
		// In a lossy network, one missing pong is too little evidence that the peer has failed.
		l.detector.extraPings++
		l.ping()
	default:
		l.countTimeout()
		l.retransmitOrPing()
	}
}

func (l *Link) expectsReply() bool {
	return (l.detector.pinging() || l.progress.unacked()) && !l.config.SkipRetries
}

// timeoutHasGrown reports whether longer round trips have been measured since timerRetry was set.
func (l *Link) timeoutHasGrown() bool {
	return l.retryTimeout() > l.detector.awaitedWith && !l.detector.silent()
}

// pongMayStillCome reports whether round trips are longer than the time between retries, and the pong is not overdue
// yet.
func (l *Link) pongMayStillCome() bool {
	timeout := l.snapshot.timing.Timeout
	return l.detector.pinging() && timeout > l.retryTimeout() && l.env.Now()-fromMicros(l.detector.pingedAt) < timeout
}

// countTimeout reports a peer that has missed a ping, and stops retransmitting to one that has become silent.
func (l *Link) countTimeout() {
	wasSilent := l.detector.silent()
	suspect := l.detector.countTimeout(l.snapshot.timing.Samples > 0)
	if suspect {
		l.env.Report(peerSilent)
	}

	if l.detector.silent() && !wasSilent {
		// A silent peer is sent each pending value once, without a send window. So send only what is new if the peer
		// may have any part of the history, or if there is a backlog. The next handshake recovers the skipped values.
		if !l.progress.known || l.progress.flight.full() {
			l.progress.skipTo(len(l.snapshot.items))
		}
		l.progress.synced = false // the peer may now get values from other nodes
	}
}

// retransmitOrPing retransmits the unacknowledged values with a ping. If there are many, they may only be queued on a
// slow link, so the ping goes alone, and its pong shows whether they were lost.
func (l *Link) retransmitOrPing() {
	if l.progress.synced && l.progress.unacked() && l.progress.flight.bytes <= limits.BlindBytes.Get() {
		l.retransmit()
	}
	// A retransmission includes a ping and sets timerRetry. If there was none, the ping goes alone.
	if !l.detector.awaiting {
		l.ping()
	}
}

// retryTimeout returns how long the link waits for a reply before it tries again. A leaf that rarely sends has measured
// few round trips, but the hub's batches show it how much latencies vary.
func (l *Link) retryTimeout() time.Duration {
	timeout := l.snapshot.timing.Timeout
	if delays := l.pacer.downDelays; l.snapshot.timing.Samples < route.TrustedSamples && len(delays) > 0 {
		timeout = max(timeout, 3*spread(delays))
	}
	return min(timeout, route.MaxRetryInterval)
}

// ping adds a ping to the next message, and waits for the pong. If the link does not know what the peer has, the two
// carry version vectors.
func (l *Link) ping() {
	l.next.Ping = route.Stamp(l.env.Now())
	if !l.detector.pinging() {
		l.detector.pingedAt = l.next.Ping // only the oldest is kept, so that the pong for any of them ends the wait
	}
	if !l.progress.synced {
		l.next.WantsVersions = 1
	}

	// A silent peer is pinged again after one round of the router. For any other, the timeout doubles with each missed
	// ping, in case round trips have become longer.
	if l.detector.silent() {
		l.await(l.snapshot.timing.Round)
	} else {
		timeout := l.retryTimeout()
		l.await(rtt.Backoff(timeout, l.detector.missedPings, max(l.snapshot.timing.Round, timeout)))
	}
}

// awaitAck waits for the acknowledgement of the values that have been sent, unless the link is waiting already. A hub
// acknowledges at the end of its window, whereas a leaf may wait for AckDelay. Retry covers that and a usual round
// trip, and is extended if round trips take longer.
func (l *Link) awaitAck() {
	switch {
	case l.detector.awaiting || !l.progress.unacked():
	case l.snapshot.role == peerIsHub:
		l.await(l.pacer.ackWait(l.env.Now(), l.config.Window) + l.retryTimeout())
	case l.snapshot.role == peerIsLeaf:
		usualRoundTrip := max(l.config.Retry-l.config.AckDelay, route.MinTimeout)
		l.await(l.config.Retry + max(l.retryTimeout()-usualRoundTrip, 0))
	}
}

func (l *Link) await(timeout time.Duration) {
	l.detector.awaiting = true
	l.detector.awaitedWith = l.retryTimeout()
	l.env.SetJitteredTimer(timerRetry{}, timeout, retryJitter)
}

func (l *Link) stopAwaiting() {
	l.detector = detector{}
	l.env.StopTimer(timerRetry{})
}

// receiveAck handles the acknowledgement and the pong in a message for this incarnation.
func (l *Link) receiveAck(b *Body) {
	p := &l.progress
	now := l.env.Now()

	wasFull := p.flight.full()
	advanced := p.ack(b, len(l.snapshot.items))
	if advanced {
		p.flight.ack(now, p.acked)
		l.detector.ackedLately = true
		l.trace(actor.RecordState, actor.FactAcked, 0, int64(p.acked))
	}

	// A pong counts only if it is for one of the outstanding pings. While there are any, an acknowledgement alone does
	// not end the wait, because the link needs the pong to find out what was lost.
	ponged := l.detector.pinging() && l.detector.pingedAt <= b.Pong && b.Pong <= route.Stamp(now)
	if ponged || (advanced && !l.detector.pinging()) {
		l.stopAwaiting()
		if p.synced {
			l.awaitAck() // for the values that remain; without a handshake, [Link.Handle] pings instead
		}
	}

	if !p.synced || l.snapshot.role == peerIsNeither {
		// Nothing is retransmitted before the handshake has shown what the peer has, or to a peer outside the tree.
		return
	}

	// Values are lost if a later ping has arrived without them. While more are being sent, allow for reordering.
	overtaken := ponged && p.unacked() &&
		(route.Stamp(l.sentAt) < b.Pong || p.flight.sentBefore(fromMicros(b.Pong)-l.retryTimeout()))
	const noPing = 0 // no ping has overtaken the values, so only their size counts
	if !overtaken && b.Gap != 0 && p.flight.mayBeQueued(noPing) {
		// The gap's values may be waiting on a slow link, which a large retransmission would make slower still. A ping
		// waits behind them, so its pong shows whether they are lost.
		if !l.detector.pinging() {
			l.ping()
		}
		return
	}

	lost := overtaken || p.reportsGap(b)
	switch {
	case lost && !l.config.SkipRetries:
		l.retransmit()
	case wasFull:
		// Values that the send window has held back have missed their batch, so they do not wait for another.
		l.sendPending()
	}
}

func (l *Link) retransmit() {
	l.trace(actor.RecordRetry, actor.FactSent, int64(l.progress.acked)+1, int64(len(l.snapshot.items)))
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
