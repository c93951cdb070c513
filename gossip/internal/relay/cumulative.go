package relay

import (
	"time"

	"eddy/gossip/internal/preview"
	"eddy/internal/nodekit/limits"
	"eddy/internal/servicekit/link"
)

// cumulative is the sender for --ack cumulative. It uses package link to give the values sequence numbers, and
// retransmits them until they are acknowledged.
//
// The store learns values as they arrive, even after a gap, because a set has no order.
type cumulative struct {
	env      Env
	endpoint *link.Endpoint[Command, Report]
	queue    [][]byte // values waiting for the end of the interval

	pushed       int64 // number of the last value pushed to endpoint, in its current epoch
	returnedUpTo int64 // values up to this number are [Returned]

	// Running totals of the [cost] of values. Each value is pushed with pushedBytes as its mark.
	queuedBytes, pushedBytes int64
	discardedBytes           int64 // value of queuedBytes when the peer last restarted

	greeting  bool  // handshake has been called
	contacted bool  // a message from the peer has arrived
	diskID    int64 // see [note]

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
	// maxUnacked is more values than limits.CumulativeBytes allows, so that the endpoint never overflows.
	maxUnacked = 1 << 17
)

func newCumulative(env Env, c *Config, incarnation int64) *cumulative {
	l := link.New(incarnation, link.Config{
		Retry:      c.Retry,
		RetryMax:   c.RetryMax,
		Tries:      tries,
		AckDelay:   c.AckDelay,
		Bytes:      c.BatchBytes,
		ProbeBytes: probeBytes,
		QueueMax:   maxUnacked,
		Bug:        c.Bug,
	})

	s := &cumulative{env: env, endpoint: link.NewEndpoint[Command](l, env, timerRetransmit{}, 0)}
	if c.Durable {
		s.diskID = 1 + incarnation%maxDiskID
	}
	return s
}

func (s *cumulative) enqueue(value []byte, returned bool) {
	s.queue = append(s.queue, value)
	s.queuedBytes += int64(cost(value))
	if returned {
		s.returnedUpTo = s.pushed + int64(len(s.queue))
	}
}

func (s *cumulative) full() bool {
	return s.queuedBytes-max(s.endpoint.Reached(), s.discardedBytes) >= int64(limits.CumulativeBytes.Get())
}

// peerRestarted keeps the values, because the endpoint discards them once the new incarnation has proven itself.
func (s *cumulative) peerRestarted() {
	s.endpoint.StartHandshake()
	s.endpoint.Schedule()
}

func (s *cumulative) awaitsReply() bool {
	awaitsHandshake := s.greeting && !s.contacted
	return s.endpoint.Queued() > 0 || awaitsHandshake
}

func (s *cumulative) pending() bool            { return len(s.queue) > 0 }
func (s *cumulative) roundTrip() time.Duration { return s.endpoint.RoundTrip() }
func (s *cumulative) maxDelay() time.Duration  { return s.rhythm.wait(s.env.Now()) }

func (s *cumulative) flush(interval time.Duration) {
	for _, value := range s.queue {
		s.pushedBytes += int64(cost(value))
		s.endpoint.Push(value, s.pushedBytes)
	}
	s.pushed += int64(len(s.queue))
	s.queue = nil

	if s.full() {
		s.endpoint.Hurry()
	}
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
		s.greeting = true
		s.endpoint.StartHandshake()
		s.endpoint.Schedule()
	}
}

// receive handles a frame from the peer. If the result is Lost, the sender has discarded all values.
func (s *cumulative) receive(m *link.Frame) link.Received {
	defer s.endpoint.Schedule()

	r := s.endpoint.Receive(m)
	if !r.Present {
		return r
	}

	if r.Lost {
		s.queue = nil
		s.pushed = 0
		s.returnedUpTo = 0
		s.pushedBytes = s.queuedBytes
		s.discardedBytes = s.queuedBytes
		s.rhythm = rhythm{}
	}

	if len(r.Items) > 0 {
		s.arrived = s.env.Now()
	}
	if m.Every > 0 && r.Known {
		s.rhythm.observeBatch(s.env.Now(), fromMicros(m.Every), fromMicros(m.Waited), m.Ack)
	}

	s.contacted = true
	s.diskID = 0
	return r
}

func (s *cumulative) view() string {
	return s.endpoint.Describe(len(s.queue)) + preview.Queued(append(s.endpoint.Unsent(), s.queue...))
}

// note is the extra data that gossip stores in [link.Frame.Note]. On the wire, bit 0 holds the returned field and the
// higher bits hold diskID.
type note struct {
	// diskID is set by a node with a journal until the peer has replied, and its receiver ignores it. Omitting it would
	// be safe, but would change the sizes of the messages in the run of every seed.
	diskID   int64
	returned bool // see [Returned]
}

// maxDiskID is the largest disk ID. It is small enough that every JSON parser decodes a [note] without losing
// precision.
const maxDiskID = link.IncarnationMax / 2

func (n note) encode() int64 {
	if n.returned {
		return n.diskID<<1 | 1
	}
	return n.diskID << 1
}

// Returned reports whether a frame holds values that its link does not ordinarily carry, but that the receiver is
// missing. Their origin has failed to deliver them, or was the receiver itself, so the receiver takes its role.
func Returned(f *link.Frame) bool { return f.Note&1 != 0 }

func fromMicros(us int64) time.Duration { return time.Duration(us) * time.Microsecond }
