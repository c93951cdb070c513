package relay

import (
	"fmt"
	"time"

	"eddy/actor"
	"eddy/gossip/internal/preview"
	"eddy/internal/peer/link"
	"eddy/internal/peer/rtt"
)

// each implements [sender] for --ack each and --ack none. It retransmits every message with values until the peer
// acknowledges that message: first after Retry, then after twice as long, up to RetryMax. This survives loss,
// duplication, reordering and partitions, but not a peer that loses its memory. With [AckNone] it sends each value only
// once. The first timeout is longer than Retry if the measured round trips require it.
type each struct {
	env        Env
	config     *Config `eddy:"-"`
	queue      [][]byte
	lastID     int64            // ID of the last message sent
	unacked    map[int64]*batch // unacknowledged messages, by ID
	roundTrips rtt.Estimator    // measures only the messages that were not retransmitted

	watchedID      int64 // value of lastID when watch was last called
	watchedUnacked int   // number of unacknowledged messages up to watchedID
}

// batch is a message that has not been acknowledged.
type batch struct {
	values [][]byte
	sends  int // number of times that it has been sent
	sentAt time.Duration
}

// timerRetryBatch retransmits the batch with this ID.
type timerRetryBatch struct{ id int64 }

// retryJitter is the random jitter of the retransmission timeout, as a fraction of the timeout.
const retryJitter = 0.1

// newEach returns a sender whose message IDs count up from the incarnation number, so that an acknowledgement meant for
// an earlier incarnation matches none of its messages.
func newEach(env Env, config *Config, incarnation int64) *each {
	return &each{env: env, config: config, lastID: incarnation, unacked: make(map[int64]*batch)}
}

func (s *each) enqueue(values [][]byte, _ bool) { s.queue = append(s.queue, values...) }
func (s *each) pending() bool                   { return len(s.queue) > 0 }
func (s *each) maxDelay() time.Duration         { return 0 }
func (s *each) handshake()                      {}

func (s *each) flush(time.Duration) {
	for len(s.queue) > 0 {
		n := s.batchLen()
		b := &batch{values: s.queue[:n:n]}
		s.queue = s.queue[n:]
		if s.config.Ack == AckNone {
			s.env.Send(MessageType, outgoing{values: b.values})
			continue
		}
		s.lastID++
		s.unacked[s.lastID] = b
		s.send(s.lastID, b)
	}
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
	s.env.Send(MessageType, outgoing{id: id, values: b.values})
	if s.config.Bug == link.SkipRetries {
		return
	}
	timeout := max(s.config.Retry, s.roundTrips.Timeout())
	s.env.SetJitteredTimer(timerRetryBatch{id}, rtt.Backoff(timeout, b.sends, s.config.RetryMax), retryJitter)
	b.sends++
	b.sentAt = s.env.Now()
}

// receive acknowledges the peer's message id, and records that the peer has acknowledged this node's message acked. An
// argument of 0 means that there is no such message.
func (s *each) receive(id, acked int64) {
	if id != 0 {
		s.env.Send(MessageType, outgoing{acked: id})
	}
	if b := s.unacked[acked]; b != nil {
		if b.sends == 1 {
			now := s.env.Now()
			s.roundTrips.Add(now, now-b.sentAt)
		}
		s.env.StopTimer(timerRetryBatch{acked})
		delete(s.unacked, acked)
		if acked <= s.watchedID {
			s.watchedUnacked--
		}
	}
}

func (t timerRetryBatch) apply(l *Link) {
	s := l.sender.(*each)
	s.env.Trace(actor.RecordRetry, actor.Fact{About: actor.FactSent, Last: t.id})
	s.send(t.id, s.unacked[t.id])
}

func (s *each) watch()                      { s.watchedID, s.watchedUnacked = s.lastID, len(s.unacked) }
func (s *each) watchedAcked() (int64, bool) { return 0, s.watchedUnacked == 0 }

func (s *each) view() string {
	inFlight := 0
	for _, b := range s.unacked {
		inFlight += len(b.values)
	}
	return fmt.Sprintf("%d sent and unacknowledged, %d queued%s", inFlight, len(s.queue), preview.Queued(s.queue))
}
