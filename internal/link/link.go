package link

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"eddy/actor/node/wire"
)

// Link is one node's end of the connection to a peer. It belongs to one goroutine.
//
// Items are numbered from 1 in each epoch. The queue holds the items from acked+1 on, and those up to sent are in
// flight, so acked <= sent <= acked+len(queue). A retransmission sets sent back to acked. After more than Tries of
// those in a row the link is probing, and has only one message in flight until an acknowledgement arrives.
type Link struct {
	config Config `eddy:"-"`
	peer   incarnations

	// Receiving.
	peerEpoch  int64
	upTo       int64   // all items from the peer up to this number have arrived
	early      []Frame // frames that follow a gap, in order
	earlyItems int     // the number of items in early
	gapPending bool    // a gap is to be reported at gapAt
	gapAt      time.Duration
	owesAck    bool // an acknowledgement is to be sent, alone at ackAt if no other message takes it
	ackAt      time.Duration

	// Sending.
	epoch       int64
	queue       []item        // unacknowledged items
	discarded   []item        // the queue for the peer's previous incarnation; kept until the next frame, for Requeue
	acked       int64         // number of the last acknowledged item
	sent        int64         // number of the last item in flight
	highestSent int64         // highest number sent in this epoch
	retryAt     time.Duration // when to retransmit, if sent > acked
	probing     bool          // the peer is silent
	tries       int           // retransmissions since the last acknowledgement
	fill        int64         // the peer has reported a gap that ends at this number; 0 for none
	filled      int64         // start of the last gap that was retransmitted; -1 for none
	reached     int64         // highest acknowledged mark
	overflowed  bool          // the queue grew too long and was cleared, and Receive has not reported that yet

	// The handshake.
	hello   bool          // the peer does not know this incarnation yet
	helloAt time.Duration // when to announce it again
	replies []Outgoing    // challenges and their echoes, waiting to be sent
}

type item struct {
	data []byte
	mark int64
}

// Config holds the timing and the limits of a link. All fields except Tries, AckDelay and Bug must be positive.
type Config struct {
	Retry    time.Duration // time until items are retransmitted; must exceed AckDelay plus a round trip
	RetryMax time.Duration // time between messages to a silent peer
	Tries    int           // retransmissions of all items before the peer counts as silent
	AckDelay time.Duration // how long an acknowledgement waits to be piggybacked on another message
	Bytes    int           // maximum size of the items in a message; a longer item is sent alone
	QueueMax int           // maximum number of unacknowledged items
	Bug      Bug           // only for tests
}

const (
	burstBytes = 1 << 20 // maximum size of the messages from one call of Due
	repliesMax = 16      // maximum number of challenges and echoes from one call of Due

	// gapTimeout is how long to wait for reordered messages before reporting a gap.
	gapTimeout = 100 * time.Millisecond
)

// IncarnationMax is the largest incarnation, which every JSON parser reads exactly.
const IncarnationMax = 1 << 52

// New returns a link. incarnation identifies this node's incarnation, and is a random number from 1 to
// [IncarnationMax].
func New(incarnation int64, config Config) *Link {
	return &Link{config: config, peer: incarnations{own: incarnation}, epoch: 1, filled: -1}
}

// Push queues an encoded item for the peer. The caller chooses the mark; see [Link.Reached].
func (l *Link) Push(data []byte, mark int64) {
	if !l.overflowed && len(l.queue) >= l.config.QueueMax {
		l.startEpoch()
		l.overflowed = true
		l.hello = true // to notice when the peer is back
	}
	if !l.overflowed {
		l.queue = append(l.queue, item{data, mark})
	}
}

// Requeue queues the items that the previous incarnation of the peer did not acknowledge. Call it when [Received].Lost
// is true, but the peer still has the items that it acknowledged.
func (l *Link) Requeue() { l.queue, l.discarded = append(l.discarded, l.queue...), nil }

// Queued returns the number of unacknowledged items.
func (l *Link) Queued() int { return len(l.queue) }

// Describe returns a human-readable description of the link's state. waiting is the number of items that the caller has
// yet to push.
func (l *Link) Describe(waiting int) string {
	inFlight := int(l.sent - l.acked)
	return fmt.Sprintf("acknowledged up to %d, %d sent, %d queued; received up to %d",
		l.acked, inFlight, len(l.queue)-inFlight+waiting, l.upTo)
}

// Unsent returns the items that are queued but not in flight.
func (l *Link) Unsent() (items [][]byte) {
	for _, it := range l.queue[min(int(l.sent-l.acked), len(l.queue)):] {
		items = append(items, it.data)
	}
	return items
}

// Reached returns the highest mark of the acknowledged items.
func (l *Link) Reached() int64 { return l.reached }

// Greet announces this incarnation to the peer, repeatedly until the peer confirms it.
func (l *Link) Greet() { l.hello = true }

// Received is the result of handling a frame.
type Received struct {
	Items []wire.Raw // the new items, in order
	// Present reports whether the frame came from the peer's current incarnation. Callers must ignore other frames.
	Present bool
	// Known reports whether the sender knew this incarnation, which proves that the frame was sent after it started.
	Known bool
	// Lost reports whether earlier items will not reach the peer, because it has a new incarnation or the queue was
	// cleared.
	Lost bool
}

// Receive handles a message from the peer.
func (l *Link) Receive(now time.Duration, m *Frame) (r Received) {
	l.discarded = nil
	if m.From == 0 {
		return r
	}
	status, kept := l.peer.classify(m)
	var challenge, echo int64
	if status == unproven {
		challenge = l.peer.challenge(m)
	}
	if m.To == l.peer.own {
		echo = m.Challenge
	}
	if (challenge != 0 || echo != 0) && len(l.replies) < repliesMax {
		l.replies = append(l.replies, Outgoing{from: l.peer.own, epoch: l.epoch, to: m.From, challenge: challenge,
			echo: echo})
	}
	if status == unproven {
		return r
	}
	if status == successor {
		l.discarded = l.queue
		l.startEpoch()
		l.overflowed, r.Lost = false, true
		l.oweAck(now, true) // confirm that its echo has arrived
	}
	if status == first && m.Hello != 0 && m.To == 0 {
		l.sent, l.probing, l.tries = l.acked, false, 0 // the peer has just started, so what was sent before is lost
	}
	if status != present {
		l.startPeerEpoch(0)
	}
	for i := range kept {
		l.receive(now, &kept[i], &r)
	}
	l.receive(now, m, &r)
	return r
}

// receive handles a message from the current incarnation.
func (l *Link) receive(now time.Duration, m *Frame, r *Received) {
	r.Present = true
	if m.To == l.peer.own && m.Challenge == 0 {
		l.hello, r.Known = false, true
	}
	if m.Hello != 0 {
		l.oweAck(now, true)
	}
	switch {
	case m.To != 0 && m.To != l.peer.own:
		l.oweAck(now, false) // it was meant for an earlier incarnation: tell the peer
		return
	case m.Epoch < l.peerEpoch:
		return
	case m.Epoch > l.peerEpoch:
		l.startPeerEpoch(m.Epoch)
	}
	if m.To == l.peer.own && l.overflowed {
		l.overflowed, r.Lost = false, true
	}
	if m.To == l.peer.own && m.Of == l.epoch {
		l.acknowledged(now, m.Ack)
		if m.Ack == l.acked && m.Gap > l.acked+1 && m.Gap <= l.sent && l.filled != l.acked && !l.probing &&
			l.retries() {
			l.fill = m.Gap - 1
			l.tries++
		}
	}
	if len(m.Items) > 0 {
		l.oweAck(now, false)
		r.Items = append(r.Items, l.take(m)...)
		if len(l.early) == 0 {
			l.gapPending = false
		} else if !l.gapPending {
			l.gapPending, l.gapAt = true, now+gapTimeout
		}
	}
}

// startPeerEpoch starts receiving the items of a new epoch of the peer.
func (l *Link) startPeerEpoch(epoch int64) {
	l.peerEpoch, l.upTo, l.early, l.earlyItems, l.gapPending = epoch, 0, nil, 0, false
}

// startEpoch starts a new epoch with an empty queue.
func (l *Link) startEpoch() {
	l.epoch++
	l.queue, l.acked, l.sent, l.highestSent, l.probing, l.tries, l.fill, l.filled = nil, 0, 0, 0, false, 0, 0, -1
}

// take returns the new items of a frame, followed by those of early frames that it makes contiguous.
func (l *Link) take(m *Frame) (fresh []wire.Raw) {
	if m.First > l.upTo+1 && l.config.Bug != AcksOverGaps {
		at, there := slices.BinarySearchFunc(l.early, m.First,
			func(e Frame, first int64) int { return cmp.Compare(e.First, first) })
		if !there && l.earlyItems+len(m.Items) <= l.config.QueueMax {
			l.early = slices.Insert(l.early, at, *m)
			l.earlyItems += len(m.Items)
		}
		return nil
	}
	fresh = l.appendFresh(fresh, m)
	for len(l.early) > 0 && l.early[0].First <= l.upTo+1 {
		fresh = l.appendFresh(fresh, &l.early[0])
		l.earlyItems -= len(l.early[0].Items)
		l.early = slices.Delete(l.early, 0, 1)
	}
	return fresh
}

func (l *Link) appendFresh(fresh []wire.Raw, m *Frame) []wire.Raw {
	if last := m.First + int64(len(m.Items)) - 1; last > l.upTo {
		fresh = append(fresh, m.Items[max(l.upTo+1-m.First, 0):]...)
		l.upTo = last
	}
	return fresh
}

// oweAck schedules an acknowledgement, immediately or after AckDelay.
func (l *Link) oweAck(now time.Duration, immediately bool) {
	if !l.owesAck {
		l.owesAck, l.ackAt = true, now+l.config.AckDelay
	}
	if immediately {
		l.ackAt = min(l.ackAt, now)
	}
}

func (l *Link) acknowledged(now time.Duration, upTo int64) {
	n := int(upTo - l.acked)
	if n <= 0 || n > len(l.queue) {
		return
	}
	for _, i := range l.queue[:n] {
		l.reached = max(l.reached, i.mark)
	}
	if l.queue = l.queue[n:]; len(l.queue) == 0 {
		l.queue = nil
	}
	l.acked, l.probing, l.tries = upTo, false, 0
	l.sent = max(l.sent, upTo)
	l.retryAt = now + l.config.Retry
}

// Due returns the messages to send now.
func (l *Link) Due(now time.Duration) []Outgoing {
	if l.sent > l.acked && now >= l.retryAt && l.retries() {
		l.retry(now)
	}
	var out []Outgoing
	bytes := 0
	for from := l.acked; from < l.fill && bytes < burstBytes; l.filled = l.acked {
		o := l.outgoing(from, l.fill)
		out = append(out, o)
		from += int64(len(o.items))
		bytes += o.bytes()
		l.retryAt = now + l.config.Retry
	}
	l.fill = 0
	for l.pending() && bytes < burstBytes {
		if l.sent == l.acked {
			l.retryAt = now + l.retryDelay()
		}
		o := l.outgoing(l.sent, l.acked+int64(len(l.queue)))
		out = append(out, o)
		l.sent += int64(len(o.items))
		bytes += o.bytes()
	}
	if l.config.Bug == TrustsTheNetwork {
		l.acknowledged(now, l.sent)
	}
	gap := l.gapPending && now >= l.gapAt // reported once, and again after further messages
	if len(out) == 0 && (l.owesAck && now >= l.ackAt || l.hello && now >= l.helloAt || gap) {
		out = append(out, l.outgoing(0, 0))
	}
	if len(out) > 0 {
		l.owesAck = false
		l.helloAt = now + l.config.Retry
	}
	if gap {
		l.gapPending, out[0].gap = false, l.early[0].First
	}
	out = append(out, l.replies...)
	l.replies = nil
	return out
}

// retryDelay returns the time until unacknowledged items are retransmitted.
func (l *Link) retryDelay() time.Duration {
	if l.probing {
		return l.config.RetryMax
	}
	return l.config.Retry
}

// pending reports whether there are items to send. While probing, only one message is in flight.
func (l *Link) pending() bool {
	return l.sent-l.acked < int64(len(l.queue)) && !(l.probing && l.sent > l.acked)
}

// outgoing returns a message with the items from number from+1 up to number to, or as many of them as fit.
func (l *Link) outgoing(from, to int64) Outgoing {
	o := Outgoing{from: l.peer.own, epoch: l.epoch, to: l.peer.present, of: l.peerEpoch, ack: l.upTo}
	if l.hello || l.probing && from < to {
		o.hello = 1
	}
	if from == to {
		return o
	}
	o.first, o.items = from+1, l.queue[from-l.acked:to-l.acked]
	bytes := 0
	for i, it := range o.items {
		if bytes += len(it.data) + 1; bytes > l.config.Bytes && i > 0 {
			o.items = o.items[:i]
			break
		}
	}
	_, last := o.Numbers()
	o.retransmission, l.highestSent = o.first <= l.highestSent, max(l.highestSent, last)
	return o
}

// Next returns when to call [Link.Due]. If wanted is false, there is nothing to send or to wait for.
func (l *Link) Next(now time.Duration) (at time.Duration, wanted bool) {
	soonest := func(t time.Duration) {
		if !wanted || t < at {
			at, wanted = t, true
		}
	}
	if l.pending() || l.fill > 0 || len(l.replies) > 0 {
		soonest(now)
	}
	if l.gapPending {
		soonest(l.gapAt)
	}
	if l.sent > l.acked && l.retries() {
		soonest(l.retryAt)
	}
	if l.owesAck {
		soonest(l.ackAt)
	}
	if l.hello {
		soonest(l.helloAt)
	}
	return at, wanted
}

// Stalled reports whether the peer has failed to acknowledge items although they were retransmitted Tries times.
func (l *Link) Stalled() bool { return l.sent > l.acked && l.probing }
