package route

import "time"

const (
	// MinTimeout allows for the scheduling delays of a process, which are too rare to show in the samples.
	MinTimeout = 300 * time.Millisecond
	// MaxRetryInterval limits the time between two attempts to reach a peer, so that a cluster recovers within seconds
	// of a fault, however slow it was during the fault. It does not limit the time until a peer is suspected.
	MaxRetryInterval = 6 * time.Second
	// TrustedSamples is the number of round trips to a peer from which their variation is estimated.
	TrustedSamples = 4
	// maxFreshWindow limits how long a message from the parent counts as recent, if the windows are long.
	maxFreshWindow = 500 * time.Millisecond
)

// Timing determines how long a link waits for its peer.
type Timing struct {
	Timeout time.Duration // time after which the reply to a ping is overdue
	Round   time.Duration // time between attempts to reach a peer that is considered unreachable
	Samples int           // number of round trips to this peer that have been measured
	// Retries is the number of additional pings that the link sends, one for each timeout, before it reports the peer.
	Retries int
	Advice  time.Duration // the value of [Header.Advice] for messages to the peer
}

// Timing returns the timing for the link to a peer. Until there are enough round trips to that peer, it relies on
// those to all peers.
func (r *Router) Timing(node int) Timing {
	own := &r.peer(node).roundTrips
	timeout := max(own.Timeout(), MinTimeout)
	if own.Samples() < TrustedSamples {
		timeout = max(own.Floor(), r.timeout())
	}

	return Timing{
		Timeout: timeout,
		Round:   r.roundInterval(),
		Samples: own.Samples(),
		Retries: r.losses.retries,
		Advice:  r.advice(),
	}
}

// measure records a round trip to a peer that has just ended.
func (r *Router) measure(p *peer, roundTrip time.Duration) {
	now := r.host.Now()
	// If the first reply after a suspicion is for a later ping, the overdue one was lost rather than delayed.
	wasLost := p.suspectedAt != 0 && now-roundTrip > p.suspectedAt-MinTimeout/2
	if wasLost && now-p.suspectedAt < 2*r.roundInterval() {
		r.losses.falseSuspicion(p.suspectedAt, now)
	} else {
		r.losses.success()
	}
	p.suspectedAt = 0

	own := roundTrip
	if p.roundTrips.Samples() == 0 && r.roundTrips.Samples() > 0 {
		own = min(own, r.roundTrips.Limit()) // An estimator cannot tell whether its first sample is an outlier.
	}

	p.roundTrips.Add(now, own)
	r.roundTrips.Add(now, roundTrip)
}

// timeout returns how long to wait for a reply from any peer.
func (r *Router) timeout() time.Duration {
	timeout := max(r.roundTrips.Timeout(), MinTimeout)
	switch samples := r.roundTrips.Samples(); {
	case samples == 0:
		return max(timeout, r.initialTimeout, r.advised)
	case samples < TrustedSamples:
		return max(timeout, r.advised)
	}
	return timeout
}

// advice returns a hub's timeout, if it is well founded and above the minimum.
func (r *Router) advice() time.Duration {
	timeout := r.timeout()
	wellFounded := r.roundTrips.Samples() >= TrustedSamples
	if r.layout.IsHub(r.self) && wellFounded && timeout > MinTimeout {
		return timeout
	}
	return 0
}

// retryInterval returns the time after which a probe may be repeated.
func (r *Router) retryInterval() time.Duration { return min(r.timeout(), MaxRetryInterval) }

// roundInterval returns the time between two rounds of probes.
func (r *Router) roundInterval() time.Duration {
	return max(4*r.window, 2*time.Second, r.retryInterval())
}

// longSilence returns how long a peer must be silent before that is unlikely to be a delay.
func (r *Router) longSilence(node int) time.Duration {
	return max(r.roundInterval(), 3*r.Timing(node).Timeout)
}

// freshness returns the longest time between two messages from a busy parent.
func (r *Router) freshness() time.Duration {
	return min(r.window, maxFreshWindow) + r.retryInterval()/2
}

// recent reports whether a message that arrived at the given time can be the latest one from a busy parent.
func (r *Router) recent(at time.Duration) bool { return at != 0 && r.host.Now()-at <= r.freshness() }

// Stamp returns a time in microseconds. It never returns 0, because 0 marks an absent field in a message.
func Stamp(now time.Duration) int64 { return max(1, now.Microseconds()) }

// Echo returns the pong for a ping whose reply was held back for the given time. Adding that time keeps it out of the
// round trip that the sender of the ping measures.
func Echo(ping int64, held time.Duration) int64 { return ping + held.Microseconds() }

// RoundTrip returns the round-trip time that a pong shows, or 0 if there is no pong.
func RoundTrip(now time.Duration, pong int64) time.Duration {
	if pong <= 0 {
		return 0
	}
	return time.Duration(max(Stamp(now)-pong, 1)) * time.Microsecond
}
