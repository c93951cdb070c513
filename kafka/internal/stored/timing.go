package stored

import (
	"errors"
	"time"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/internal/servicekit/rtt"
)

// timing sets the timeouts of a node's requests to lin-kv. All logs share it, because their requests wait in the same
// queues, and together could keep those full with retransmissions alone.
//
// A reply to a request that was retransmitted gives no round trip, so the backoff stays in effect for new requests
// until one gets its reply in time (Karn's algorithm).
type timing struct {
	roundTrips rtt.Estimator
	failures   int // number of consecutive rounds of requests that have timed out
}

// attempt describes a request in flight.
type attempt struct {
	sentAt, timeout time.Duration // timeout is the time until its first retransmission
	failures        int           // the value of timing.failures when it was sent
}

// The retransmission timeout and the pause after a failure double between these bounds. They double only with every
// second failure, because a single one is more often caused by loss.
const (
	minTimeout, maxTimeout = 500 * time.Millisecond, 4 * time.Second
	minPause, maxPause     = 100 * time.Millisecond, time.Second
)

func (t *timing) begin(now time.Duration) attempt {
	timeout := t.roundTrips.Retry(minTimeout, maxTimeout, 0, t.failures/2)
	return attempt{sentAt: now, timeout: timeout, failures: t.failures}
}

// options returns the options of the request. A retransmission repeats the same compare-and-set, so it can fail because
// an earlier copy has succeeded.
func (a attempt) options() node.KVOptions {
	return node.KVOptions{Within: 3 * a.timeout, Retry: node.Retry{First: a.timeout}}
}

// end records the result of a request.
func (t *timing) end(now time.Duration, a attempt, err error) {
	switch took := now - a.sentAt; {
	case errors.Is(err, actor.ErrFull): // The request has not left the node.
	case took < a.timeout:
		t.roundTrips.Add(now, took)
		t.failures = 0
	default:
		t.failures = max(t.failures, a.failures+1)
	}
}

// pause returns the delay before a failed request is repeated.
func (t *timing) pause() time.Duration { return rtt.Backoff(minPause, t.failures/2, maxPause) }
