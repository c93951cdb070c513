package admission

import "time"

const (
	// MinQueueLimit is the length that a queue may have unless its actor is very slow. With shorter queues, services
	// that handle their messages in batches would lose throughput.
	MinQueueLimit = 32
	// minSlowQueueLimit is the length that any queue may have.
	minSlowQueueLimit = 2
	// throughputPeriod is how much work a queue may hold if that is more than MinQueueLimit messages.
	throughputPeriod = 10 * time.Millisecond
)

// meter measures how fast a queue takes the messages that are admitted to it.
type meter struct {
	throughput   int      // the number of messages that the queue takes in a throughputPeriod
	rate         tally    // begins when throughput is computed
	recent       [2]tally // begin an eighth of the timeout apart, the older one first
	recentLength [2]int   // the length of the queue at those times
}

// shortLimit returns a limit for the queue that keeps its delay short. It is below MinQueueLimit until the queue has
// shown that it takes that many messages in a quarter of the timeout.
func (m *meter) shortLimit(b *Backlog, c clock) int {
	// A fast actor may have more than MinQueueLimit messages queued, as long as it takes them in one period.
	if c.now-m.rate.began >= throughputPeriod {
		m.throughput = int(m.rate.per(throughputPeriod, c))
		m.rate = c.tally()
	}

	// With two tallies, the older one always covers the recent past, even just after they have moved on. After a pause,
	// both are out of date.
	span := c.timeout / 8
	if c.now-m.recent[1].began >= 2*span {
		m.recent = [2]tally{c.tally(), c.tally()}
		m.recentLength = [2]int{b.Length, b.Length}
	} else if c.now-m.recent[1].began >= span {
		m.recent = [2]tally{m.recent[1], c.tally()}
		m.recentLength = [2]int{m.recentLength[1], b.Length}
	}

	// Whatever was in the queue or has been admitted since, and is no longer there, has been taken. The bound keeps the
	// count within an int of 32 bits.
	taken := int(min(c.admitted-m.recent[0].admitted, 1<<30)) + m.recentLength[0] - b.Length
	return min(max(m.throughput, min(taken+minSlowQueueLimit, MinQueueLimit)), b.Capacity)
}

// tally is the beginning of a span of time in which admitted messages are counted.
type tally struct {
	began    time.Duration
	admitted int64
	valid    bool
}

// per returns the number of messages that were admitted in a period, on average.
func (t tally) per(period time.Duration, c clock) int64 {
	return (c.admitted - t.admitted) * int64(period) / int64(max(c.now-t.began, 1))
}

func (c clock) tally() tally { return tally{began: c.now, admitted: c.admitted, valid: true} }
