// Package rtt derives timeouts from round-trip times, as TCP does (RFC 6298). All links between nodes use it.
package rtt

import "time"

// Estimator tracks the mean and the mean deviation of round-trip times. The zero value has no samples.
type Estimator struct {
	averages
	outlier outlier       // the most recent outlier
	wasTiny bool          // the last sample was less than a tinyFraction of the timeout
	fastest time.Duration `eddy:"-"`
}

// averages holds the moving averages of an [Estimator].
type averages struct {
	mean, deviation time.Duration
	samples         int
}

// An outlier is a sample above [Estimator.Limit]. It counts only as much as that limit, and further outliers are
// ignored for one timeout, because a node that resumes after a pause replies to all its pings together. If the first
// round trip that begins after the outlier is as short as before, the outlier is forgotten. In a network that has
// become slow, outliers keep arriving, and the timeout grows exponentially.
type outlier struct {
	at, until time.Duration // when it arrived, and until when further ones are ignored
	before    averages      // the averages without it
	undecided bool          // no round trip has begun and ended since it arrived
}

const (
	maxGrowth      = 2           // the ratio of the limit to the timeout
	minSampleLimit = time.Second // the minimum of the limit
)

// Consecutive samples below a tinyFraction of the timeout show that the network has become fast. From the second on,
// each divides the averages by shrinkFactor, because a quiet link gets too few samples to forget them otherwise.
const (
	tinyFraction = 16
	shrinkFactor = 4
)

// Add records a round trip that has ended at the time now.
func (e *Estimator) Add(now, sample time.Duration) {
	sample = max(sample, 0)
	if e.samples == 0 || sample < e.fastest {
		e.fastest = sample
	}

	o := &e.outlier
	if now < o.until && sample > o.before.limit() {
		return
	}
	if o.undecided && now-sample >= o.at {
		o.undecided = false
		if sample <= o.before.limit()/maxGrowth {
			e.averages = o.before
		}
	}

	isTiny := sample < e.Timeout()/tinyFraction
	if isTiny && e.wasTiny {
		e.mean /= shrinkFactor
		e.deviation /= shrinkFactor
	}
	e.wasTiny = isTiny

	if e.samples == 0 || sample <= e.limit() {
		e.add(sample)
		return
	}

	*o = outlier{at: now, before: e.averages, undecided: true}
	e.add(e.limit())
	o.until = now + e.Timeout()
}

func (a *averages) add(sample time.Duration) {
	a.samples++
	if a.samples == 1 {
		// RFC 6298 assumes a deviation of half the sample. An idle link may never get a second sample, and would then
		// take three round trips to notice a failure.
		a.mean = sample
		a.deviation = sample / 8
		return
	}
	// The first samples have equal weights, so that the very first one does not dominate.
	a.deviation += ((sample - a.mean).Abs() - a.deviation) / time.Duration(min(a.samples, 4))
	a.mean += (sample - a.mean) / time.Duration(min(a.samples, 8))
}

func (a *averages) floor() time.Duration   { return a.mean * 3 / 2 }
func (a *averages) timeout() time.Duration { return max(a.mean+4*a.deviation, a.floor()) }
func (a *averages) limit() time.Duration   { return max(maxGrowth*a.timeout(), minSampleLimit) }

// Samples returns the number of round trips in the averages.
func (e *Estimator) Samples() int { return e.samples }

// Fastest returns the shortest round trip so far, which is mostly latency rather than queueing. It is 0 without
// samples.
func (e *Estimator) Fastest() time.Duration { return e.fastest }

// Floor returns the value that [Estimator.Timeout] would have if round trips did not vary.
func (e *Estimator) Floor() time.Duration { return e.floor() }

// Timeout returns how long to wait for a reply: the mean plus four mean deviations. It is 0 without samples.
//
// Whatever their distribution, at most one round trip in eight takes longer, provided that the two estimates are
// right. This follows from Markov's inequality, because the expected excess over the mean is half the mean deviation.
func (e *Estimator) Timeout() time.Duration { return e.timeout() }

// Limit returns the longest round trip that counts in full: twice the timeout, but at least a second.
func (e *Estimator) Limit() time.Duration { return e.limit() }

// Retry returns the retransmission timeout after a number of failed attempts. It begins at least, or at
// [Estimator.Timeout] plus the time for which the peer may delay its reply, and doubles up to most. That maximum does
// not apply if round trips are steadily longer, because every message would then be sent twice.
func (e *Estimator) Retry(least, most, replyDelay time.Duration, failures int) time.Duration {
	return Backoff(max(least, replyDelay+e.Timeout()), failures, max(least, most, replyDelay+e.Floor()))
}

// Backoff returns timeout, doubled for each failed attempt, but at most limit.
func Backoff(timeout time.Duration, failures int, limit time.Duration) time.Duration {
	for ; failures > 0 && timeout < limit; failures-- {
		timeout *= 2
	}
	return min(timeout, limit)
}
