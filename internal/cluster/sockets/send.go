package sockets

import (
	"slices"
	"time"
)

// These are the Linux defaults; see tcp(7).
const (
	retryMin      = 200 * time.Millisecond // added to the round-trip time
	retryMax      = 2 * time.Minute
	retriesMax    = 15 // net.ipv4.tcp_retries2
	duplicateAcks = 3  // number of duplicate ACKs that trigger a fast retransmit
)

// sender is the state of a connection's outgoing stream. Positions count bytes from the start of the stream.
type sender struct {
	out        []segment // unacknowledged segments, in order
	sent       int       // how many of them are in flight
	next       uint64    // position of the next byte that the program writes
	windowEnd  uint64    // position up to which the peer accepts data
	finished   bool      // the FIN has been queued
	scheduled  bool      // a flush is scheduled
	boundaries boundaries
	names      names

	freed   int  // acknowledged bytes that have not been reported to the program
	blocked bool // the program waits for free space in its send buffer

	retries      int           // timeouts since the last progress
	stalledSince time.Duration // when the first of them occurred
	duplicates   int           // acknowledgements without progress
	roundTrip    time.Duration
}

// segment is a piece of the stream. A FIN occupies one position.
type segment struct {
	at       uint64
	data     []byte
	capacity int      // size up to which further writes are appended to data
	names    []string // the messages that begin in data
	fin      bool
	lastSent time.Duration
}

func (s *segment) end() uint64 {
	end := s.at + uint64(len(s.data))
	if s.fin {
		end++
	}
	return end
}

// write queues data from the program. The first segment of a write carries the names of its messages.
func (c *connection) write(b []byte) {
	if c.state == closed {
		return
	}

	for names := c.names.of(b); len(b) > 0; names = nil {
		if n := len(c.out); n == 0 || len(c.out[n-1].data) >= c.out[n-1].capacity {
			s := segment{at: c.next, capacity: c.boundaries.capacity()}
			if c.boundaries.singleWrite() {
				s.capacity = min(s.capacity, len(b))
			}
			c.out = append(c.out, s)
		}

		s := &c.out[len(c.out)-1]
		for _, name := range names {
			if !slices.Contains(s.names, name) {
				s.names = append(s.names, name)
			}
		}

		n := min(len(b), s.capacity-len(s.data))
		s.data = append(s.data, b[:n]...)
		b = b[n:]
		c.next += uint64(n)
	}
	c.scheduleFlush()
}

// finish queues a FIN after all data.
func (c *connection) finish() {
	if c.finished || c.state == closed {
		return
	}
	c.finished = true
	c.out = append(c.out, segment{at: c.next, fin: true})
	c.next++
	c.scheduleFlush()
}

// scheduleFlush sends new segments after the program's current step, or a little later.
func (c *connection) scheduleFlush() {
	if c.scheduled {
		return
	}
	c.scheduled = true
	c.machine.network.clock.At(c.now()+c.boundaries.hold(), func() {
		c.scheduled = false
		c.flush()
	})
}

// flush sends as much as fits into the peer's window.
func (c *connection) flush() {
	if c.state != open || c.machine.off {
		return
	}

	idle := c.sent == 0
	for ; c.sent < len(c.out) && c.fitWindow(c.sent); c.sent++ {
		c.sendSegment(c.sent)
	}
	if idle && len(c.out) > 0 && (c.sent > 0 || c.retries == 0) {
		c.startRetryTimer()
	}
}

// fitWindow splits a segment that crosses the end of the peer's window, and reports whether the segment may be sent.
func (c *connection) fitWindow(i int) bool {
	s := &c.out[i]
	if s.at+uint64(len(s.data)) <= c.windowEnd {
		return true
	}
	if s.at >= c.windowEnd {
		return false
	}

	n := int(c.windowEnd - s.at)
	rest := segment{at: c.windowEnd, data: s.data[n:], capacity: s.capacity - n}
	s.data = s.data[:n:n]
	c.out = slices.Insert(c.out, i+1, rest)
	return true
}

func (c *connection) sendSegment(i int) {
	s := &c.out[i]
	s.lastSent = c.now()
	s.capacity = 0
	copied := *s
	c.transmit(packet{segment: &copied})
}

func (c *connection) startRetryTimer() {
	backoff := min((retryMin+c.roundTrip)<<min(c.retries, retriesMax), retryMax)
	c.setTimer(c.withinUserTimeout(backoff), c.retry)
}

// withinUserTimeout shortens the wait for a retry, so that it ends when TCP_USER_TIMEOUT expires.
func (c *connection) withinUserTimeout(wait time.Duration) time.Duration {
	if limit := c.options.userTimeout; limit > 0 && c.retries > 0 {
		return min(wait, max(0, c.stalledSince+limit-c.now()))
	}
	return wait
}

// userTimeoutExpired reports whether TCP_USER_TIMEOUT has passed. As in Linux, it counts from the first retry.
func (c *connection) userTimeoutExpired() bool {
	return c.options.userTimeout > 0 && c.retries > 0 && c.now()-c.stalledSince >= c.options.userTimeout
}

// retry retransmits the first segment, or probes a closed window. The other segments follow when it is acknowledged.
// TCP_USER_TIMEOUT replaces the limit on retries. Without it, probing continues for as long as the peer responds.
func (c *connection) retry() {
	if len(c.out) == 0 {
		return
	}

	windowOpen := c.fitWindow(0)
	unanswered := c.probes
	if windowOpen {
		unanswered = c.retries
	}
	outOfRetries := c.options.userTimeout == 0 && unanswered >= retriesMax
	if c.userTimeoutExpired() || outOfRetries {
		c.fail(errTimedOut)
		return
	}

	c.retries++
	if c.retries == 1 {
		c.stalledSince = c.now()
	}
	if windowOpen {
		c.sendSegment(0)
		c.sent = 1
	} else {
		c.probe()
	}
	c.startRetryTimer()
}

// receiveAck discards the segments that the peer has acknowledged, and sends
// more if its window allows.
func (c *connection) receiveAck(p packet) {
	n := 0
	for ; n < len(c.out) && c.out[n].end() <= p.ack; n++ {
		c.freed += len(c.out[n].data)
		c.roundTrip = c.now() - c.out[n].lastSent
	}

	widened := p.windowEnd > c.windowEnd
	c.windowEnd = max(c.windowEnd, p.windowEnd)

	switch {
	case n > 0:
		clear(c.out[:n])
		c.out = c.out[n:]
		c.sent = max(0, c.sent-n)
		c.retries = 0
		c.duplicates = 0
		c.stopTimer()
		if c.sent > 0 {
			c.startRetryTimer()
		}
		c.reportFreed()
	case c.sent == 0 && widened:
		c.retries = 0
	case c.sent > 0 && p.segment == nil && !widened:
		c.duplicates++
		if c.duplicates == duplicateAcks {
			c.sendSegment(0)
		}
	}

	if c.sent < len(c.out) && !c.scheduled {
		c.flush()
	}
}

// reportFreed notifies the program of how many bytes have left its send buffer.
// Each event costs the program a step, so unless the program is blocked,
// reportFreed waits until a quarter of the buffer has been freed.
func (c *connection) reportFreed() {
	canWait := !c.blocked && c.freed < c.options.sendBuffer/4
	if c.freed == 0 || c.socket == nil || canWait {
		return
	}

	c.notify(eventFreed, uint32Bytes(uint32(c.freed)))
	c.freed = 0
	c.blocked = false
}
