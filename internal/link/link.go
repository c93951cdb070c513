package link

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"eddy/actor/node/wire"
)

// Link is one node's end of the connection to a peer. It belongs to one goroutine.
type Link struct {
	config Config
	peer   incarnations

	peerEpoch int64
	upTo      int64   // all items of the peer up to this number have arrived
	early     []Frame // messages after a gap
	waiting   int     // number of their items
	gapTimed  bool
	gapAt     time.Duration // if gapTimed: when to report the gap

	epoch   int64         // current numbering of the items; a new one starts at 1
	queue   []item        // unacknowledged items
	unacked []item        // of the peer's previous incarnation, until the next message
	acked   int64         // number of the last acknowledged item
	sent    int64         // number of the last item that is on its way
	told    int64         // highest number ever sent
	retryAt time.Duration // when to repeat, if sent > acked
	probing bool          // the peer is silent: send one message at a time
	tries   int           // retries since the last acknowledgement
	fill    int64         // the peer misses items up to this number
	filled  int64         // start of the last repeated gap
	reached int64         // highest acknowledged mark
	dropped bool          // the queue was too long and is cleared; not reported yet

	owesAck bool
	ackAt   time.Duration // when to send the acknowledgement alone

	hello   bool          // the peer must learn of this incarnation
	helloAt time.Duration // when to tell it again

	replies []Outgoing // challenges, and answers to them
}

type item struct {
	data []byte
	mark int64
}

// Config has the timing and the limits of a link. All fields except Tries, AckDelay and Bug must be positive.
type Config struct {
	Retry    time.Duration // time until items are repeated; must exceed AckDelay plus a round trip
	RetryMax time.Duration // time between messages to a silent peer
	Tries    int           // retries of all items before the peer counts as silent
	AckDelay time.Duration // how long an acknowledgement waits for a message to travel with
	Bytes    int           // of items per message; a longer item gets its own message
	QueueMax int           // unacknowledged items
	Bug      Bug           // only for tests
}

const (
	burstBytes = 1 << 20 // of messages per call of Due
	repliesMax = 16      // answers to challenges per call of Due

	// gapPatience is how long to wait for reordered messages before reporting a gap.
	gapPatience = 100 * time.Millisecond
)

// IncarnationMax is the largest incarnation, which every JSON parser reads exactly.
const IncarnationMax = 1 << 52

// New returns a link for an incarnation of this node, a random number from 1 to [IncarnationMax].
func New(incarnation int64, config Config) *Link {
	return &Link{config: config, peer: incarnations{own: incarnation}, epoch: 1, filled: -1}
}

// Push queues an encoded item for the peer. Marks are numbers of the caller that never decrease; see [Link.Reached].
func (l *Link) Push(data []byte, mark int64) {
	if !l.dropped && len(l.queue) >= l.config.QueueMax {
		l.begin()
		l.dropped = true
		l.hello = true // to notice when the peer is back
	}
	if !l.dropped {
		l.queue = append(l.queue, item{data, mark})
	}
}

// Requeue queues the items that the previous incarnation of the peer did not acknowledge. Call it when [Received].Lost
// is true, but the peer still has the items that it acknowledged.
func (l *Link) Requeue() { l.queue, l.unacked = append(l.unacked, l.queue...), nil }

// Queued returns the number of unacknowledged items.
func (l *Link) Queued() int { return len(l.queue) }

// Describe returns the state of the link for people. waiting is the number of items that the caller has yet to push.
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

// Greet tells the peer of this incarnation, and repeats it until the peer knows.
func (l *Link) Greet() { l.hello = true }

// Received is the result of a message.
type Received struct {
	Items []wire.Raw // the new ones, in order
	// Present reports whether the message came from the current incarnation of the peer. Ignore other messages.
	Present bool
	// Known reports whether the sender also knew this incarnation, so that its message is not older.
	Known bool
	// Lost reports whether earlier items will not reach the peer, because it has a new incarnation or the queue was
	// cleared.
	Lost bool
}

// Receive handles a message from the peer.
func (l *Link) Receive(now time.Duration, m *Frame) (h Received) {
	l.unacked = nil
	if m.From == 0 {
		return h
	}
	standing, kept := l.peer.hear(m)
	var challenge, echo int64
	if standing == unproven {
		challenge = l.peer.challenge(m)
	}
	if m.To == l.peer.own {
		echo = m.Challenge
	}
	if (challenge != 0 || echo != 0) && len(l.replies) < repliesMax {
		l.replies = append(l.replies, Outgoing{from: l.peer.own, epoch: l.epoch, to: m.From, challenge: challenge, echo: echo})
	}
	if standing == unproven {
		return h
	}
	if standing == successor {
		l.unacked = l.queue
		l.begin()
		l.dropped, h.Lost = false, true
		l.oweAck(now, true) // tell it that its challenge is answered
	}
	if standing == first && m.Hello != 0 && m.To == 0 {
		l.sent, l.probing, l.tries = l.acked, false, 0 // the peer has just started, so what was sent before is lost
	}
	if standing != present {
		l.count(0)
	}
	for i := range kept {
		l.receive(now, &kept[i], &h)
	}
	l.receive(now, m, &h)
	return h
}

// receive handles a message from the current incarnation.
func (l *Link) receive(now time.Duration, m *Frame, h *Received) {
	h.Present = true
	if m.To == l.peer.own && m.Challenge == 0 {
		l.hello, h.Known = false, true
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
		l.count(m.Epoch)
	}
	if m.To == l.peer.own && l.dropped {
		l.dropped, h.Lost = false, true
	}
	if m.To == l.peer.own && m.Of == l.epoch {
		l.acknowledged(now, m.Ack)
		if m.Ack == l.acked && m.Gap > l.acked+1 && m.Gap <= l.sent && l.filled != l.acked && !l.probing && l.retries() {
			l.fill = m.Gap - 1
			l.tries++
		}
	}
	if len(m.Items) > 0 {
		l.oweAck(now, false)
		h.Items = append(h.Items, l.take(m)...)
		if len(l.early) == 0 {
			l.gapTimed = false
		} else if !l.gapTimed {
			l.gapTimed, l.gapAt = true, now+gapPatience
		}
	}
}

// count starts to count the items of a new epoch of the peer.
func (l *Link) count(epoch int64) {
	l.peerEpoch, l.upTo, l.early, l.waiting, l.gapTimed = epoch, 0, nil, 0, false
}

// begin starts a new epoch with an empty queue.
func (l *Link) begin() {
	l.epoch++
	l.queue, l.acked, l.sent, l.told, l.probing, l.tries, l.fill, l.filled = nil, 0, 0, 0, false, 0, 0, -1
}

// take returns the new items of a message, and those that waited for them.
func (l *Link) take(m *Frame) (fresh []wire.Raw) {
	if m.First > l.upTo+1 && l.config.Bug != AcksOverGaps {
		at, there := slices.BinarySearchFunc(l.early, m.First, func(e Frame, first int64) int { return cmp.Compare(e.First, first) })
		if !there && l.waiting+len(m.Items) <= l.config.QueueMax {
			l.early = slices.Insert(l.early, at, *m)
			l.waiting += len(m.Items)
		}
		return nil
	}
	fresh = l.through(fresh, m)
	for len(l.early) > 0 && l.early[0].First <= l.upTo+1 {
		fresh = l.through(fresh, &l.early[0])
		l.waiting -= len(l.early[0].Items)
		l.early = slices.Delete(l.early, 0, 1)
	}
	return fresh
}

func (l *Link) through(fresh []wire.Raw, m *Frame) []wire.Raw {
	if last := m.First + int64(len(m.Items)) - 1; last > l.upTo {
		fresh = append(fresh, m.Items[max(l.upTo+1-m.First, 0):]...)
		l.upTo = last
	}
	return fresh
}

// oweAck schedules an acknowledgement, after AckDelay or at once.
func (l *Link) oweAck(now time.Duration, atOnce bool) {
	if !l.owesAck {
		l.owesAck, l.ackAt = true, now+l.config.AckDelay
	}
	if atOnce {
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
			l.retryAt = now + l.patience()
		}
		o := l.outgoing(l.sent, l.acked+int64(len(l.queue)))
		out = append(out, o)
		l.sent += int64(len(o.items))
		bytes += o.bytes()
	}
	if l.config.Bug == TrustsTheNetwork {
		l.acknowledged(now, l.sent)
	}
	gap := l.gapTimed && now >= l.gapAt // reported once, and again after further messages
	if len(out) == 0 && (l.owesAck && now >= l.ackAt || l.hello && now >= l.helloAt || gap) {
		out = append(out, l.outgoing(0, 0))
	}
	if len(out) > 0 {
		l.owesAck = false
		l.helloAt = now + l.config.Retry
	}
	if gap {
		l.gapTimed, out[0].gap = false, l.early[0].First
	}
	out = append(out, l.replies...)
	l.replies = nil
	return out
}

// patience returns the time until unacknowledged items are repeated.
func (l *Link) patience() time.Duration {
	if l.probing {
		return l.config.RetryMax
	}
	return l.config.Retry
}

// pending reports whether there are items to send. To a silent peer, only one message is on its way at a time.
func (l *Link) pending() bool {
	return l.sent-l.acked < int64(len(l.queue)) && !(l.probing && l.sent > l.acked)
}

// outgoing returns a message with the items after number from, up to number to, as far as they fit.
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
	o.again, l.told = o.first <= l.told, max(l.told, last)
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
	if l.gapTimed {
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
