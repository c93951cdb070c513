package relay

import (
	"time"

	"eddy/gossip/internal/preview"
	"eddy/internal/peer/link"
)

// cumulative is the sender for --ack cumulative. It uses package link to give the values sequence numbers, and
// retransmits them until they are acknowledged. A peer that restarts without its memory is sent everything again; one
// that restarts with its disk intact is sent only what it had not acknowledged.
//
// The store learns values as they arrive, even after a gap, because a set has no order.
type cumulative struct {
	env      Env
	diskID   int64 // identifies this node's disk; 0 for none
	endpoint *link.Endpoint[Command, Position]
	queue    [][]byte // values waiting for the end of the interval, or for capacity in endpoint

	pushed       int64 // number of the last value pushed to endpoint, in its current epoch
	returnedUpTo int64 // values up to this number are being resent to a peer that lost its state
	total        int64 // number of values pushed in all epochs
	watched      int64 // value of total when watch was last called

	contacted  bool  // a message from the peer has arrived
	peerDiskID int64 // 0 if the peer has no disk, or it is unknown

	rhythm  rhythm        // schedules sends to arrive just before the peer's next batch
	arrived time.Duration // when the peer's last values arrived; 0 once their wait is reported to the peer
}

// timerRetransmit fires when a retransmission or a delayed acknowledgement is due.
type timerRetransmit struct{}

const (
	// tries is the number of full retransmissions before a link sends only single probe messages. It is higher than for
	// other users of package link, because a set can use values that arrive out of order, so it is worth sending new
	// values while older ones are retransmitted.
	tries = 3
	// probeBytes limits the size of the values in a probe message.
	probeBytes = 2 << 10
	// maxUnacked is the maximum number of unacknowledged values. Further values stay in the queue, which shares their
	// bytes with the set.
	maxUnacked = 1 << 16
)

func newCumulative(env Env, c *Config, incarnation int64) *cumulative {
	l := link.New(incarnation, link.Config{
		Retry: c.Retry, RetryMax: c.RetryMax, Tries: tries, AckDelay: c.AckDelay,
		Bytes: c.BatchBytes, ProbeBytes: probeBytes, QueueMax: maxUnacked, Bug: c.Bug,
	})
	return &cumulative{
		env: env, diskID: c.DiskID, peerDiskID: c.Resume.DiskID,
		endpoint: link.NewEndpoint[Command](l, env, timerRetransmit{}, 0),
	}
}

func (s *cumulative) enqueue(values [][]byte, returned bool) {
	if len(s.queue) == 0 {
		s.queue = values
	} else {
		s.queue = append(s.queue, values...)
	}
	if returned {
		s.returnedUpTo = s.pushed + int64(len(s.queue))
	}
}

func (s *cumulative) pending() bool           { return len(s.queue) > 0 }
func (s *cumulative) maxDelay() time.Duration { return s.rhythm.wait(s.env.Now()) }

func (s *cumulative) flush(interval time.Duration) {
	n := min(len(s.queue), maxUnacked-s.endpoint.Queued())
	for _, value := range s.queue[:n] {
		s.total++
		s.endpoint.Push(value, s.total)
	}
	s.queue = s.queue[n:]
	if len(s.queue) == 0 {
		s.queue = nil // Let the garbage collector free the array.
	}
	s.pushed += int64(n)
	s.endpoint.Flush(func(o link.Outgoing) { s.send(o, interval) })
}

func (timerRetransmit) apply(l *Link) {
	s := l.sender.(*cumulative)
	s.endpoint.Expire(func(o link.Outgoing) { s.send(o, 0) })
}

// send sends a frame. At the end of an interval, it adds the timing information for the peer's [rhythm].
func (s *cumulative) send(o link.Outgoing, interval time.Duration) {
	now := s.env.Now()
	first, last := o.Numbers()
	o.Note = note{diskID: s.diskID, returned: 0 < first && first <= s.returnedUpTo}.encode()
	s.rhythm.observeSend(now, last)
	if interval > 0 {
		o.Every = interval.Microseconds()
		if s.arrived > 0 {
			o.Waited = (now - s.arrived).Microseconds()
		}
		s.arrived = 0
	}
	s.env.Send(MessageType, o)
}

func (s *cumulative) handshake() {
	if !s.contacted {
		s.endpoint.Greet()
		s.endpoint.Schedule()
	}
}

// receive handles a frame from the peer, and reports whether the peer must be sent the whole log again.
func (s *cumulative) receive(m *link.Frame) (lost bool) {
	defer s.endpoint.Schedule()
	r := s.endpoint.Receive(m)
	if !r.Present {
		return false
	}
	if r.Lost {
		s.pushed, s.returnedUpTo, s.rhythm = 0, 0, rhythm{}
	}
	if len(r.Items) > 0 {
		s.arrived = s.env.Now()
	}
	if m.Every > 0 && r.Known {
		s.rhythm.observeBatch(s.env.Now(), fromMicros(m.Every), fromMicros(m.Waited), m.Ack)
	}
	diskID := decodeNote(m.Note).diskID
	memory := s.peerMemory(r.Lost, diskID)
	s.contacted, s.peerDiskID = true, diskID
	switch memory {
	case memoryOnDisk:
		s.endpoint.Requeue()
		s.pushed = int64(s.endpoint.Queued())
	case memoryLost:
		s.queue = nil
	}
	return memory == memoryLost
}

// peerMemory describes whether a peer still has the values that it acknowledged.
type peerMemory uint8

const (
	memoryIntact peerMemory = iota // the peer has not restarted, or nothing was assumed about it
	memoryOnDisk                   // the peer has restarted on the same disk, and has lost only unacknowledged values
	memoryLost                     // the peer has restarted without a disk, or on a different one
)

// peerMemory returns how much state the sender of a frame has kept, given whether it has restarted and the ID of its
// disk.
func (s *cumulative) peerMemory(restarted bool, diskID int64) peerMemory {
	sameDisk := diskID != 0 && diskID == s.peerDiskID
	// Before the first contact, peerDiskID comes from this node's journal, and the link has not sent the values that
	// the peer had already stored on that disk. If the peer's disk has been replaced, they must be sent again.
	diskReplaced := !s.contacted && s.peerDiskID != 0 && !sameDisk
	switch {
	case restarted && sameDisk:
		return memoryOnDisk
	case restarted || diskReplaced:
		return memoryLost
	}
	return memoryIntact
}

func (s *cumulative) watch() { s.watched = s.total }

func (s *cumulative) watchedAcked() (diskID int64, acked bool) {
	return s.peerDiskID, s.contacted && (s.endpoint.Reached() >= s.watched || s.endpoint.Queued() == 0)
}

func (s *cumulative) view() string {
	return s.endpoint.Describe(len(s.queue)) + preview.Queued(append(s.endpoint.Unsent(), s.queue...))
}

// note is the extra data that gossip stores in [link.Frame.Note]. On the wire, bit 0 holds the returned field and the
// higher bits hold diskID.
type note struct {
	diskID   int64 // identifies the sender's disk; 0 for none
	returned bool  // the frame's values are being returned to a receiver that lost its memory
}

// MaxDiskID is the largest disk ID. It is small enough that every JSON parser decodes a [note] without losing
// precision.
const MaxDiskID = link.IncarnationMax / 2

func (n note) encode() int64 {
	if n.returned {
		return n.diskID<<1 | 1
	}
	return n.diskID << 1
}

func decodeNote(n int64) note { return note{diskID: n >> 1, returned: n&1 != 0} }

// Returned reports whether the values in a frame are being returned to a receiver that has lost its memory.
func Returned(f *link.Frame) bool { return decodeNote(f.Note).returned }

func fromMicros(us int64) time.Duration { return time.Duration(us) * time.Microsecond }
