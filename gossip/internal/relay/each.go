package relay

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"eddy/actor"
	"eddy/gossip/internal/preview"
	"eddy/internal/nodekit/limits"
	"eddy/internal/servicekit/link"
	"eddy/internal/servicekit/rtt"
)

// each implements [sender] for --ack each and --ack none. It retransmits every message with values until the peer
// acknowledges that message: first after Retry, then after twice as long, up to RetryMax. The timeouts are longer
// if the measured round trips require it. With [AckNone] it sends each value only once.
//
// If many values are in flight, or the peer has received copies that were not needed, messages may be waiting on a slow
// link. A message is then retransmitted only after a later one has been acknowledged, and a ping ensures that there is
// a later one.
type each struct {
	env        Env
	config     *Config `eddy:"-"`
	queue      [][]byte
	lastID     int64            // ID of the last message sent
	unacked    map[int64]*batch // unacknowledged messages, by ID
	roundTrips rtt.Estimator
	copies     copies

	sends     int   // number of transmissions, which gives them an order
	delivered int   // the latest transmission that is known to have arrived
	probeID   int64 // ID of the last ping that was sent in place of a retransmission
	needless  int   // number of repeated acknowledgements since a message that was sent once got a timely one

	heldBytes int   // the [cost] of the values in queue and unacked
	returned  bool  // the queue holds values that are [Returned]
	helloID   int64 // ID of the last hello or ping; 0 if none has been sent
	known     bool  // the peer has acknowledged a message, so it knows this incarnation
}

// batch is a message that has not been acknowledged.
type batch struct {
	values          [][]byte
	returned        int64         // see [Body]
	ping            bool          // see [Body.IsHello]
	sends           int           // number of times that it has been sent
	first, last     int           // numbers of its first and last transmission; see each.sends
	firstAt, sentAt time.Duration // times of those transmissions
}

// copies tracks the further acknowledgements of a retransmitted message. The first one may belong to any copy, so it
// gives no round trip (Karn's rule). But if every copy is acknowledged, the last acknowledgement belongs to the last
// copy.
type copies struct {
	id            int64
	left          int           // number of acknowledgements that have not arrived
	sentAt, until time.Duration // when the last copy was sent, and when to give up waiting
}

// timerRetryBatch retransmits the batch with this ID.
type timerRetryBatch struct{ id int64 }

// retryJitter is the random jitter of the retransmission timeout, as a fraction of the timeout.
const retryJitter = 0.1

// fewMessages is the number of unacknowledged messages whose copies cannot keep a link full.
const fewMessages = 8

// newEach returns a sender whose message IDs count up from the incarnation number, so that an acknowledgement meant for
// an earlier incarnation matches none of its messages.
func newEach(env Env, config *Config, incarnation int64) *each {
	return &each{env: env, config: config, lastID: incarnation, unacked: make(map[int64]*batch)}
}

func (s *each) enqueue(value []byte, returned bool) {
	s.queue = append(s.queue, value)
	s.returned = s.returned || returned
	if s.config.Ack != AckNone {
		s.heldBytes += cost(value)
	}
}

func (s *each) full() bool {
	return s.heldBytes >= limits.EachBytes.Get() || len(s.unacked) >= limits.EachMessages.Get()
}
func (s *each) awaitsReply() bool        { return len(s.unacked) > 0 }
func (s *each) pending() bool            { return len(s.queue) > 0 }
func (s *each) roundTrip() time.Duration { return s.roundTrips.Floor() }
func (s *each) maxDelay() time.Duration  { return 0 }

func (s *each) handshake() {
	if s.helloID == 0 {
		s.sendNew(&batch{})
		s.helloID = s.lastID
	}
}

// peerRestarted discards all values, and sends a ping, or a new hello if the last one has not been acknowledged.
func (s *each) peerRestarted() {
	last := s.unacked[s.helloID]
	for _, id := range slices.Sorted(maps.Keys(s.unacked)) {
		s.release(id)
	}
	s.queue = nil
	s.heldBytes = 0
	s.known = false

	s.sendNew(&batch{ping: last == nil || last.ping})
	s.helloID = s.lastID
}

func (s *each) flush(time.Duration) {
	for len(s.queue) > 0 {
		n := s.batchLen()
		b := &batch{values: s.queue[:n:n]}
		s.queue = s.queue[n:]
		if s.returned {
			b.returned = 1
		}

		if s.config.Ack == AckNone {
			s.env.Send(MessageType, outgoing{values: b.values, returned: b.returned})
			continue
		}
		s.sendNew(b)
	}
	s.returned = false
}

func (s *each) sendNew(b *batch) {
	s.lastID++
	s.unacked[s.lastID] = b
	s.send(s.lastID, b)
}

// batchLen returns how many of the queued values fit into one message. The result is at least 1.
func (s *each) batchLen() int {
	bytes := 0
	for i, value := range s.queue {
		bytes += len(value) + 1
		if bytes > s.config.BatchBytes && i > 0 {
			return i
		}
	}
	return len(s.queue)
}

func (s *each) send(id int64, b *batch) {
	o := outgoing{id: id, values: b.values, returned: b.returned}
	if b.ping {
		o.lastID = id // Without it, the peer would take the message for a hello; see [Body.IsHello].
	}
	s.env.Send(MessageType, o)
	if s.config.Bug == link.SkipRetries {
		return
	}

	s.await(id, b)
	s.sends++
	b.sends++
	b.last = s.sends
	b.sentAt = s.env.Now()
	if b.sends == 1 {
		b.first = b.last
		b.firstAt = b.sentAt
	}
}

// await sets the retransmission timer of a message.
func (s *each) await(id int64, b *batch) {
	timeout := s.roundTrips.Retry(s.config.Retry, s.config.RetryMax, 0, b.sends)
	s.env.SetJitteredTimer(timerRetryBatch{id}, timeout, retryJitter)
}

// measure takes a round trip from an acknowledgement if it can. b is nil if the message has been acknowledged before.
func (s *each) measure(id int64, b *batch) {
	now := s.env.Now()
	c := &s.copies

	switch {
	case b == nil:
		if id != 0 {
			s.needless++
		}
		if id == c.id && c.left > 0 {
			c.left--
			if c.left == 0 {
				s.roundTrips.Add(now, now-c.sentAt)
			}
		}
	case b.sends == 1:
		if now-b.sentAt < s.config.RetryMax {
			s.needless = 0
		}
		s.roundTrips.Add(now, now-b.sentAt)
	case b.sends > 1 && (c.left == 0 || now > c.until):
		*c = copies{id: id, left: b.sends - 1, sentAt: b.sentAt, until: now + 2*(now-b.firstAt)}
	}
}

// receive acknowledges the peer's message, and handles the acknowledgement in it.
func (s *each) receive(m ReceivedBatch) {
	if m.ID != 0 {
		ack := outgoing{acked: m.ID}
		// An acknowledgement has no ID of its own. It carries lastID if a hello or a ping has asked for it, or if the
		// peer may not know this incarnation. A jump in the IDs shows the peer's [RestartDetector] that this node has
		// restarted, and the peer then compares the sets.
		if m.Empty || !s.known {
			ack.lastID = s.lastID
		}
		s.env.Send(MessageType, ack)
	}

	b := s.unacked[m.Acked]
	s.measure(m.Acked, b)
	if b == nil {
		return
	}

	s.known = true
	s.delivered = max(s.delivered, b.first)
	s.release(m.Acked)
}

// release stops retransmitting a message.
func (s *each) release(id int64) {
	for _, value := range s.unacked[id].values {
		s.heldBytes -= cost(value)
	}
	s.env.StopTimer(timerRetryBatch{id})
	delete(s.unacked, id)
}

func (t timerRetryBatch) apply(l *Link) {
	s := l.sender.(*each)
	b := s.unacked[t.id]

	mayBeQueued := s.heldBytes > limits.BlindBytes.Get() || min(s.needless, len(s.unacked)) > fewMessages
	if len(b.values) > 0 && b.last > s.delivered && mayBeQueued {
		s.await(t.id, b)
		if s.unacked[s.probeID] == nil {
			s.sendNew(&batch{ping: true})
			s.probeID = s.lastID
		}
		return
	}

	s.env.Trace(actor.RecordRetry, actor.Fact{About: actor.FactSent, Last: t.id})
	s.send(t.id, b)
}

func (s *each) view() string {
	inFlight := 0
	for _, b := range s.unacked {
		inFlight += len(b.values)
	}
	return fmt.Sprintf("%d sent and unacknowledged, %d queued%s", inFlight, len(s.queue), preview.Queued(s.queue))
}
