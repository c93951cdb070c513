// Package rtt derives timeouts from round-trip times, as TCP does (RFC 6298). All links between nodes use it.
package rtt

import "time"

// Estimator tracks the mean and the mean deviation of round-trip times. The zero value has no samples.
type Estimator struct {
	mean, deviation time.Duration
	samples         int
}

// A sample counts as at most maxGrowth times the current timeout, or as minSampleLimit if that is more. A reply that
// has waited for a paused node therefore does not delay the detection of failures for long, while the timeout still
// grows exponentially in a network that has become slow.
const (
	maxGrowth      = 2
	minSampleLimit = time.Second
)

// Add records a round-trip time.
func (e *Estimator) Add(sample time.Duration) {
	sample = max(sample, 0)
	e.samples++
	if e.samples == 1 {
		// RFC 6298 assumes a deviation of half the sample. An idle link may never get a second sample, and would then
		// take three round trips to notice a failure.
		e.mean, e.deviation = sample, sample/8
		return
	}
	sample = min(sample, max(maxGrowth*e.Timeout(), minSampleLimit))
	// The first samples have equal weights, so that the very first one does not dominate.
	e.deviation += ((sample - e.mean).Abs() - e.deviation) / time.Duration(min(e.samples, 4))
	e.mean += (sample - e.mean) / time.Duration(min(e.samples, 8))
}

// Samples returns the number of recorded round trips.
func (e *Estimator) Samples() int { return e.samples }

// Floor returns the value that [Estimator.Timeout] would have if round trips did not vary.
func (e *Estimator) Floor() time.Duration { return e.mean * 3 / 2 }

// Timeout returns how long to wait for a reply: the mean plus four mean deviations. It is 0 without samples.
//
// Whatever their distribution, at most one round trip in eight takes longer, provided that the two estimates are
// right. This follows from Markov's inequality, because the expected excess over the mean is half the mean deviation.
func (e *Estimator) Timeout() time.Duration { return max(e.mean+4*e.deviation, e.Floor()) }

// Backoff returns timeout, doubled for each failed attempt, but at most limit.
func Backoff(timeout time.Duration, failures int, limit time.Duration) time.Duration {
	for ; failures > 0 && timeout < limit; failures-- {
		timeout *= 2
	}
	return min(timeout, limit)
}
