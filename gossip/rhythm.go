package gossip

import (
	"slices"
	"time"
)

// rhythm lets a node with one neighbour send its values just in time for the neighbour's next batches. So they travel
// together, and reach the others no later than if each had gone at once. It is a pure state machine.
//
// The nodes share no clock. The neighbour says how long the last values waited there for its batches. Had they been
// sent later by that time, they would still have been in time, and the same holds after each further interval.
type rhythm struct {
	every time.Duration // the neighbour's interval
	last  int64         // number of the last value sent
	sent  time.Duration // when
	came  moments       // when the neighbour's last batches came
	// latest are the times at which the last values sent would just have been in time.
	latest moments
}

// moments are recent times that would be whole intervals apart if latencies did not vary.
type moments []time.Duration

const (
	// everyMin is the shortest interval at which values wait. With shorter ones there are hardly fewer messages, and a
	// value that is late costs more than it saves.
	everyMin = time.Second
	// A node learns from its last messages how much their latencies vary: from latestMin to latestMax.
	latestMin = 3
	latestMax = 16
	// The times may vary by a varied-th of the interval for each message: by a tenth with latestMax. Beyond that, values
	// that wait are often late.
	varied = 10 * latestMax
	// earliness is how early values should arrive at least.
	earliness = 12 * time.Millisecond
)

// sending notes a message with values up to a number.
func (r *rhythm) observeSend(now time.Duration, last int64) {
	if last > r.last {
		r.last, r.sent = last, now
	}
}

// batch handles a batch that the neighbour sent at the end of an interval. It has the values up to ack. The last of
// them waited there for so long, or for 0 if an earlier batch has said so.
func (r *rhythm) observeBatch(now, every, waited time.Duration, ack int64) {
	if every != r.every {
		r.every, r.came, r.latest = every, nil, nil
	}
	r.came.add(now)
	if waited == 0 || ack != r.last {
		return
	}
	r.latest.add(r.sent + waited)
}

func (m *moments) add(at time.Duration) {
	if len(*m) == latestMax {
		*m = slices.Delete(*m, 0, 1)
	}
	*m = append(*m, at)
}

// spread returns by how much the moments differ from the first, apart from whole intervals.
func (m moments) spread(every time.Duration) (least, most time.Duration) {
	for _, at := range m {
		d := modulo(at-m[0]+every/2, every) - every/2
		least, most = min(least, d), max(most, d)
	}
	return least, most
}

// wait is the time until new values should be sent: 0 if the neighbour is not known to send batches now, or latencies
// vary too much.
func (r *rhythm) wait(now time.Duration) time.Duration {
	if r.every < everyMin || len(r.latest) < latestMin || now-r.came[len(r.came)-1] > r.every*3/2 {
		return 0
	}
	least, most := r.latest.spread(r.every)
	first, last := r.came.spread(r.every)
	if max(most-least, last-first) > r.every/varied*time.Duration(len(r.latest)) {
		return 0
	}
	return modulo(r.latest[0]+least-(most-least)/4-earliness-now, r.every)
}

func modulo(d, n time.Duration) time.Duration { return (d%n + n) % n }
