package star

import (
	"time"

	"eddy/internal/nodekit/limits"
)

// flight is the send window of a link. It limits the bytes that are unacknowledged, so that a backlog does not pile up
// in front of a slow peer, where it would delay the pongs and be mistaken for lost.
//
// The limit doubles for as long as a full window is acknowledged about as fast as the fastest one was, which shows that
// the latency is the bottleneck, and not the bandwidth.
type flight struct {
	parts     []sentPart    // the unacknowledged messages, oldest first
	bytes     int           // total size of their values
	doublings int           // number of times that the limit has doubled
	fastest   time.Duration // shortest time in which a full window was acknowledged; 0 before the first
}

// sentPart is a message with values.
type sentPart struct {
	to    int // position in the history after its last value
	bytes int
	at    time.Duration
}

const (
	maxDoublings = 7 // to 16 MiB
	// maxQueueing is the additional delay that a larger window may cause even if the latency is 0.
	maxQueueing = 50 * time.Millisecond
)

// full reports whether the link must wait for an acknowledgement. The last message may exceed the limit.
func (f *flight) full() bool { return f.bytes >= limits.StarFlightBytes.Get()<<f.doublings }

func (f *flight) add(now time.Duration, m *Outgoing) {
	part := sentPart{to: int(m.To), at: now}
	for i := range m.items {
		part.bytes += len(m.items[i].raw) + len(",")
	}
	f.parts = append(f.parts, part)
	f.bytes += part.bytes
}

// ack removes the messages up to a position in the history.
func (f *flight) ack(now time.Duration, position int) {
	if last := len(f.parts) - 1; f.full() && f.parts[last].to <= position {
		f.resize(max(now-f.parts[last].at, 1))
	}
	for len(f.parts) > 0 && f.parts[0].to <= position {
		f.bytes -= f.parts[0].bytes
		f.parts = f.parts[1:]
	}
}

// resize adapts the limit to the time in which a full window was acknowledged.
func (f *flight) resize(took time.Duration) {
	if f.fastest == 0 || took < f.fastest {
		f.fastest = took
	}
	if took <= f.fastest*5/4+maxQueueing {
		f.doublings = min(f.doublings+1, maxDoublings)
	}
}

// sentBefore reports whether an unacknowledged message was sent before the given time.
func (f *flight) sentBefore(t time.Duration) bool { return len(f.parts) > 0 && f.parts[0].at < t }

// mayBeQueued reports whether many bytes are in flight, and may still be waiting on a slow link although a ping that
// was sent at the given time has arrived.
func (f *flight) mayBeQueued(pingedAt time.Duration) bool {
	return f.bytes > limits.BlindBytes.Get() && f.parts[len(f.parts)-1].at >= pingedAt
}
