package relay

import (
	"slices"
	"time"
)

// rhythm lets a node with one neighbour send its values just in time for the neighbour's next batch. The values then
// travel together, and reach the other nodes no later than if each had been sent immediately.
//
// The nodes share no clock. The neighbour reports how long the last values waited there for its batch. They could have
// been sent that much later and still have been in time, and the same is true after each further interval.
type rhythm struct {
	interval  time.Duration // the neighbour's interval
	last      int64         // number of the last value sent
	sentAt    time.Duration // when the last value was sent
	arrivals  phases        // when the neighbour's recent batches arrived
	deadlines phases        // the latest times at which recent values could have been sent without missing a batch
}

// phases holds the times of recent periodic events. With constant latency, they would be exact multiples of the
// interval apart.
type phases []time.Duration

const (
	// minInterval is the shortest batch interval of the neighbour for which sends are delayed. With shorter intervals,
	// delaying saves too few messages to justify the risk of missing a batch.
	minInterval = time.Second
	// The variation of latencies is estimated from at least minSamples and at most maxSamples messages.
	minSamples = 3
	maxSamples = 16
	// Each sample allows interval/jitterDivisor of jitter, so maxSamples samples allow a tenth of the interval. With
	// more jitter, values that wait are often late.
	jitterDivisor = 10 * maxSamples
	// safetyMargin is the minimum time by which values should precede the batch.
	safetyMargin = 12 * time.Millisecond
)

// observeSend records a message whose last value has the given number.
func (r *rhythm) observeSend(now time.Duration, last int64) {
	if last > r.last {
		r.last = last
		r.sentAt = now
	}
}

// observeBatch records a batch that the neighbour sent at the end of an interval. ack is the last value that it has,
// and waited is how long that value waited there, or 0 if an earlier batch has reported that.
func (r *rhythm) observeBatch(now, interval, waited time.Duration, ack int64) {
	if interval != r.interval {
		r.interval = interval
		r.arrivals = nil
		r.deadlines = nil
	}

	r.arrivals.add(now)
	if waited == 0 || ack != r.last {
		return
	}
	r.deadlines.add(r.sentAt + waited)
}

func (m *phases) add(at time.Duration) {
	if len(*m) == maxSamples {
		*m = slices.Delete(*m, 0, 1)
	}
	*m = append(*m, at)
}

// spread returns the smallest and largest offset of the times in m from m[0], modulo interval.
func (m phases) spread(interval time.Duration) (least, most time.Duration) {
	for _, at := range m {
		d := modulo(at-m[0]+interval/2, interval) - interval/2
		least = min(least, d)
		most = max(most, d)
	}
	return least, most
}

// wait returns the time until new values should be sent. It returns 0 if the neighbour is not known to be sending
// batches, or if latencies vary too much.
func (r *rhythm) wait(now time.Duration) time.Duration {
	if r.interval < minInterval || len(r.deadlines) < minSamples {
		return 0
	}
	if lastBatch := r.arrivals[len(r.arrivals)-1]; now-lastBatch > r.interval*3/2 {
		return 0
	}

	least, most := r.deadlines.spread(r.interval)
	first, last := r.arrivals.spread(r.interval)
	jitter := max(most-least, last-first)
	if jitter > r.interval/jitterDivisor*time.Duration(len(r.deadlines)) {
		return 0
	}
	return modulo(r.deadlines[0]+least-(most-least)/4-safetyMargin-now, r.interval)
}

func modulo(d, n time.Duration) time.Duration { return (d%n + n) % n }
