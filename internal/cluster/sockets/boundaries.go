package sockets

import (
	"math/rand/v2"
	"time"
)

// TCP preserves no boundaries between writes. On a real network, one Read may return a part of a write, because its
// other packets are still in flight, or several writes, because they arrived before the reader ran.
//
// Using one event for each real packet would be slow, so a simulated segment
// stands for all packets that the receiver gets at the same moment. Its size is
// drawn from the seed, and consecutive segments arrive at different times.

const (
	segmentMax = 64 << 10

	// A segment is never cut before it has this many bytes, because Linux does
	// not split smaller writes.
	segmentMin         = 536      // the default maximum segment size of RFC 9293
	loopbackSegmentMin = 32 << 10 // half of the initial window

	// byteTime is the delay between two consecutive segments, per byte of the
	// second one.
	byteTime = time.Nanosecond

	holdMax = 2 * time.Millisecond
)

// boundaries decides at random how the writes on a connection are split and
// joined.
type boundaries struct {
	random   *rand.Rand
	loopback bool // both ends are on one machine
}

// capacity returns how many bytes a new segment may hold. Half of all segments
// get the maximum capacity, which keeps the number of events low. The
// capacities of the others are spread over all orders of magnitude.
func (b boundaries) capacity() int {
	if b.random.IntN(2) == 0 {
		return segmentMax
	}
	least := segmentMin
	if b.loopback {
		least = loopbackSegmentMin
	}
	return least + b.random.IntN((segmentMax-least)>>b.random.IntN(8))
}

// singleWrite reports whether a new segment ends with the write that began it, even if another follows immediately.
func (b boundaries) singleWrite() bool { return b.random.IntN(4) == 0 }

// hold returns how long new data waits for further writes, which are then sent with it.
func (b boundaries) hold() time.Duration {
	if b.loopback || b.random.IntN(8) != 0 {
		return 0
	}
	return b.random.N(holdMax)
}
