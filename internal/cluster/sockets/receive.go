package sockets

import (
	"cmp"
	"slices"
)

// Linux starts with a small receive window, and enlarges it only while the program reads; see net.ipv4.tcp_rmem.
const (
	initialWindow = 64 << 10
	windowMax     = 6 << 20
)

// receiver is the state of a connection's incoming stream.
type receiver struct {
	expected     uint64    // position of the next byte
	early        []segment // segments that arrived after a gap, ordered by position
	unread       int       // bytes that the program has not read
	growth       int       // how much the window has grown
	advertised   uint64    // the end of the window as it was last sent to the peer
	peerFinished bool      // the FIN has arrived
}

// window returns how many bytes the receive buffer holds. Linux reserves half of SO_RCVBUF for its bookkeeping.
func (c *connection) window() int { return cmp.Or(c.options.receiveBuffer/2, initialWindow+c.growth) }

// freeSpace returns how many more bytes fit into the receive buffer.
func (c *connection) freeSpace() int { return max(0, c.window()-c.unread) }

// advertise returns the end of the window for an outgoing packet. It never moves backwards.
func (c *connection) advertise() uint64 {
	c.advertised = max(c.advertised, c.expected+uint64(c.freeSpace()))
	return c.advertised
}

// read records that the program has read n bytes. It sends a window update if
// the peer may be waiting for one.
func (c *connection) read(n int) {
	c.unread -= n
	c.growth = min(c.growth+n, windowMax-initialWindow)

	known := int(max(c.advertised, c.expected) - c.expected)
	if c.state == open && !c.peerFinished && c.freeSpace() >= max(2*known, known+c.window()/4) {
		c.transmit(packet{})
	}
}

// receiveSegment delivers a segment, together with any buffered segments that
// directly follow it. A segment that arrives after a gap is buffered instead.
func (c *connection) receiveSegment(s segment) {
	if s.at > c.expected {
		byPosition := func(e segment, at uint64) int { return cmp.Compare(e.at, at) }
		i, known := slices.BinarySearchFunc(c.early, s.at, byPosition)
		if !known {
			c.early = slices.Insert(c.early, i, s)
		}
		return
	}

	c.deliver(s)
	for len(c.early) > 0 && c.early[0].at <= c.expected {
		s = c.early[0]
		c.early = c.early[1:]
		c.deliver(s)
	}
}

// deliver passes a segment to the program, unless it is a duplicate. A segment never changes once it has been sent, so
// it cannot overlap with another.
func (c *connection) deliver(s segment) {
	if s.at < c.expected {
		return
	}

	c.expected = s.end()
	switch {
	case s.fin:
		c.peerFinished = true
		c.notify(eventEnd, nil)
	case c.orphan: // nobody will read the data
		c.reset()
	default:
		c.unread += len(s.data)
		c.notify(eventData, s.data)
	}
}
