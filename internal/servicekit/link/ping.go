package link

import (
	"time"

	"eddy/internal/nodekit/limits"
)

// pings is the part of a [Link] that distinguishes a slow link from a lossy one.
//
// A ping is a challenge to the peer's current incarnation, which every release echoes immediately. Its number is the
// negated time of sending, so it differs from all other challenges, and its echo gives a round trip that a
// retransmission cannot make ambiguous. A ping also waits behind the items that were sent before it, so those that are
// unacknowledged when its echo arrives are lost.
type pings struct {
	at         time.Duration // when the first ping followed the items up to upTo
	upTo       int64
	lostUpTo   int64 // an echo has shown that the unacknowledged items up to this number are lost
	resentUpTo int64 // the last item of the latest retransmission
	unmeasured int   // consecutive acknowledgements that gave no round trip because of retransmissions
}

// forget discards the evidence of earlier pings when a retransmission begins, because they do not follow it.
func (p *pings) forget() {
	p.upTo = 0
	p.lostUpTo = 0
}

// maxUnmeasured is the number of consecutive retransmissions, each acknowledged, that suggest too short a timeout.
const maxUnmeasured = 2

// The values of the last argument of [Link.ping].
const (
	withAck    = true
	withoutAck = false
)

// ping queues a ping. If wantsAck is set, the peer sends its acknowledgement before the echo.
func (l *Link) ping(now time.Duration, wantsAck bool) {
	o := Outgoing{from: l.peer.local, epoch: l.epoch, to: l.peer.current, challenge: -1 - now.Microseconds()}
	if wantsAck {
		o.hello = 1
	}
	l.replies = append(l.replies, o)
}

// expire handles a retransmission timeout. It retransmits if that is cheap, or if the items are known to be lost.
func (l *Link) expire(now time.Duration) {
	p := &l.pings
	isCheap := l.flightBytes() <= int64(limits.BlindBytes.Get())
	knownLost := l.acked < p.lostUpTo
	// A ping is echoed only by the incarnation that it names, so it is of no use before the peer's first message.
	if isCheap || knownLost || l.peer.current == 0 {
		p.forget()
		l.retransmit(now)
		return
	}

	// The items may only be waiting on a slow link, so a ping goes instead. While the items before an earlier ping are
	// unacknowledged, that ping's time is kept, so that its echo counts however late it is.
	if l.acked >= p.upTo {
		p.at = now.Truncate(time.Microsecond) // the precision of the echo with which it is compared
		p.upTo = l.sent
	}
	l.ping(now, withAck)

	// The ping counts as an attempt, so that the timeout backs off and a silent peer is noticed.
	l.tries++
	l.probing = l.tries > l.config.Tries
	l.retryAt = now + l.retryDelay()
}

// gapMayBeQueued reports whether a gap that the peer reports is being filled by a large retransmission.
func (l *Link) gapMayBeQueued() bool {
	return l.acked < l.pings.resentUpTo && l.flightBytes() > int64(limits.BlindBytes.Get())
}

// receiveEcho handles the echo of a ping.
func (l *Link) receiveEcho(now time.Duration, echo int64) {
	micros := -1 - echo
	if micros > now.Microseconds() {
		return // this link cannot have sent a ping with a time in the future
	}

	p := &l.pings
	sentAt := time.Duration(micros) * time.Microsecond
	l.roundTrips.Add(now, now-sentAt)

	// The ping followed the items up to upTo, so those that are still unacknowledged are lost. Only the first such echo
	// sets the timer, or further ones would keep postponing the retransmission.
	if sentAt >= p.at && l.acked < p.upTo && p.lostUpTo != p.upTo {
		p.lostUpTo = p.upTo
		l.retryAt = now + gapTimeout // The echo may have overtaken the acknowledgement.
	}
}

// measure updates the estimate of the round-trip time when the peer has acknowledged the items up to upTo. If
// retransmissions keep preventing a measurement, it sends a ping to get one.
func (l *Link) measure(now time.Duration, upTo int64) {
	switch {
	case l.timed != 0 && l.timed <= upTo:
		// The timed item was sent only once, so the sample is unambiguous. The estimate excludes AckDelay, which
		// retryDelay adds again.
		l.roundTrips.Add(now, now-l.timedAt-l.config.AckDelay)
		l.timed = 0
		l.pings.unmeasured = 0
	case l.tries > 0:
		// The acknowledgement follows a retry, so it gives no sample. If the timeout is shorter than the round trip,
		// that is true of all of them, and the estimate would never grow. The echo of a ping is unambiguous.
		l.pings.unmeasured++
		if l.pings.unmeasured == maxUnmeasured {
			l.pings.unmeasured = 0
			l.ping(now, withoutAck)
		}
	}
}
