package route

import "time"

const (
	// maxRetries limits [Timing.Retries], and thereby the delay that losses add to the detection of a failure.
	maxRetries = 7
	// successesPerRetry is the number of round trips after which a router lowers its retries by one.
	successesPerRetry = 32
)

// lossHistory decides how many pings a peer may miss. A longer timeout does not help if messages are lost, so each
// suspicion that a loss has caused doubles the number of pings, and successful round trips slowly lower it again. The
// local health multiplier of Lifeguard (Dadgar, Phillips and Currey, 2018) works in a similar way.
type lossHistory struct {
	retries   int
	raisedAt  time.Duration // when retries was last raised
	successes int           // number of round trips since retries last changed
}

// falseSuspicion records that a peer has replied soon after a suspicion. Suspicions from before the last increase do
// not show that it was too small.
func (h *lossHistory) falseSuspicion(suspectedAt, now time.Duration) {
	if suspectedAt > h.raisedAt {
		h.retries = min(2*h.retries+1, maxRetries)
		h.raisedAt = now
		h.successes = 0
	}
}

// success records any other round trip.
func (h *lossHistory) success() {
	h.successes++
	if h.successes == successesPerRetry {
		h.retries = max(h.retries-1, 0)
		h.successes = 0
	}
}
