package admission

import "time"

const (
	// MinRoom is the length that a queue may have unless its actor is very slow. With shorter queues, services that
	// handle their messages in batches would lose throughput.
	MinRoom = 32
	// minSlowRoom is the length that any queue may have.
	minSlowRoom = 2
	// roomPeriod is how much work a queue may hold if that is more than MinRoom messages.
	roomPeriod = 10 * time.Millisecond
)

// meter measures how fast a queue takes the messages that are admitted to it.
type meter struct {
	room         int      // the number of messages that the queue takes in a roomPeriod
	rate         tally    // begins when room is computed
	recent       [2]tally // begin an eighth of the timeout apart, the older one first
	recentLength [2]int   // the length of the queue at those times
}

// shortLimit returns a limit for the queue that keeps its delay short. It is below MinRoom until the queue has shown
// that it takes that many messages in a quarter of the timeout.
func (m *meter) shortLimit(b *Backlog, c clock) int {
	if c.now-m.rate.began >= roomPeriod {
		m.room = int(m.rate.per(roomPeriod, c))
		m.rate = c.tally()
	}

	span := c.timeout / 8
	if c.now-m.recent[1].began >= 2*span {
		m.recent = [2]tally{c.tally(), c.tally()}
		m.recentLength = [2]int{b.Length, b.Length}
	} else if c.now-m.recent[1].began >= span {
		m.recent = [2]tally{m.recent[1], c.tally()}
		m.recentLength = [2]int{m.recentLength[1], b.Length}
	}

	taken := int(min(c.admitted-m.recent[0].admitted, 1<<30)) + m.recentLength[0] - b.Length
	return min(max(m.room, min(taken+minSlowRoom, MinRoom)), b.Capacity)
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
