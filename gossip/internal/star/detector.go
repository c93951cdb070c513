package star

import "time"

// detector is the failure detector of a [Link]. It records which reply the link is waiting for, and counts the
// timeouts. retry.go has the timeouts themselves, and what the link sends when one expires.
//
// The detector is in one of four states:
//
//	idle      the link waits for nothing; this is the zero value
//	waiting   timerRetry is set for an acknowledgement, and no ping is outstanding
//	pinging   a ping has had no pong (pingedAt is set), so an acknowledgement alone no longer ends the wait
//	silent    like pinging, after more than maxRetries timeouts: the link sends new values once, and retransmits none
//
// These are its transitions:
//
//	idle             -> waiting   the link has sent values
//	waiting          -> idle      the peer has acknowledged more values; if some remain, the link waits again
//	waiting          -> pinging   the acknowledgement is overdue, so the link retransmits with a ping
//	idle, waiting    -> pinging   the link needs the peer's version vector, or must find out whether values were lost
//	pinging          -> pinging   the pong is overdue, so the link tries again, and may report peerSilent
//	pinging          -> silent    the pong is overdue, and the link has retried maxRetries times
//	pinging, silent  -> idle      the pong has arrived
//	any              -> idle      the peer has restarted, or its role has changed
//
// Invariant: if the peer is the hub or a leaf, and a ping is outstanding or values are unacknowledged, timerRetry is
// set.
type detector struct {
	awaiting    bool          // timerRetry is set
	awaitedWith time.Duration // the timeout from which timerRetry was computed
	pingedAt    int64         // the oldest ping that has had no pong; 0 for none

	retries     int // number of timeouts since the last pong
	missedPings int // number of those timeouts that were for a ping
	extraPings  int // number of further pings since the last pong; see [route.Timing.Retries]

	heardLately bool // a message has arrived since the link began to wait
	ackedLately bool // an acknowledgement has arrived since the last timeout, while a pong was outstanding
}

// maxRetries is the number of timeouts after which a link stops retransmitting, and its peer counts as silent.
const maxRetries = 3

// pinging reports whether a ping is outstanding, which is also true of a silent peer.
func (d *detector) pinging() bool { return d.pingedAt != 0 }

// silent reports whether the link has given up retransmitting.
func (d *detector) silent() bool { return d.retries > maxRetries }

// hasSparePing reports whether the link may repeat its first ping without counting a timeout. The router allows a
// number of spare pings if messages are often lost.
func (d *detector) hasSparePing(allowed int) bool {
	return d.pinging() && d.extraPings < allowed && d.missedPings == 0 && !d.silent()
}

// countTimeout records a timeout, and reports whether the link must report the peer as silent. measured is true
// if the timeout comes from measured round trips.
func (d *detector) countTimeout(measured bool) (suspect bool) {
	if d.pinging() {
		d.missedPings++
		suspect = d.suspects(measured)
	}
	d.ackedLately = false
	d.retries++
	return suspect
}

// suspects reports whether the peer must be reported, now that a ping has timed out. A peer whose other messages arrive
// gets a second ping, or all attempts if the timeout is only a guess.
func (d *detector) suspects(measured bool) bool {
	switch {
	case d.ackedLately:
		return false // a new acknowledgement shows that messages pass in both directions
	case !d.heardLately:
		return true
	case measured:
		return d.missedPings > 1
	}
	return d.retries >= maxRetries
}
