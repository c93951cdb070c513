package link

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"eddy/actor/node/wire"
	"eddy/internal/nodekit/limits"
	"eddy/internal/servicekit/rtt"
)

// Link is one node's end of the connection to a peer. It belongs to one goroutine.
//
// Items are numbered from 1 in each epoch. The queue holds the items from acked+1 on, and those up to sent are in
// flight, so acked <= sent <= acked+len(queue). A retransmission sets sent back to acked. After more than Tries
// consecutive retransmissions, the link enters the probing state, in which it has only one message in flight until an
// acknowledgement arrives.
type Link struct {
	config Config `eddy:"-"`
	peer   incarnations

	receiving
	ackPending   bool // an acknowledgement is pending; it is sent alone at ackAt unless piggybacked earlier
	ackAt        time.Duration
	repeats      int // hellos without new items in the period that ends at repeatsUntil
	repeatsUntil time.Duration

	sending
	epoch      int64         // incremented whenever the numbering of items restarts
	longest    int           // size of the longest item since the queue was last empty
	retryAt    time.Duration // when to retransmit, if sent > acked
	reached    int64         // highest item.mark that the peer has acknowledged
	overflowed bool          // the queue grew too long and was cleared, and Receive has not reported that yet

	// Round trips. One item at a time is timed, and not if it is retransmitted (Karn's rule).
	roundTrips rtt.Estimator // without AckDelay
	timed      int64         // number of that item; 0 for none
	timedAt    time.Duration // when it was sent
	pings      pings

	// Handshake.
	helloPending bool          // the peer has not confirmed this incarnation yet
	helloAt      time.Duration // when to send the next hello
	replies      []Outgoing    // challenges and their echoes, waiting to be sent
}

// receiving is the state of a [Link] that lasts for one epoch of the peer.
type receiving struct {
	peerEpoch       int64   // the peer's current epoch; receivedUpTo counts items within it
	receivedUpTo    int64   // all items from the peer up to this number have arrived
	outOfOrder      []Frame // frames that follow a gap, in order
	outOfOrderItems int     // the number of items in outOfOrder
	gapPending      bool    // missing items will be reported to the peer at gapAt
	gapAt           time.Duration
}

// sending is the state of a [Link] that lasts for one of its own epochs.
type sending struct {
	queue       []item // unacknowledged items
	acked       int64  // number of the last acknowledged item
	sent        int64  // number of the last item in flight
	highestSent int64  // highest sequence number sent in this epoch
	probing     bool   // the peer is unresponsive, so only one message is in flight
	tries       int    // retransmissions since the last acknowledgement
	gapEnd      int64  // last item of the gap that the peer has reported; 0 for none
	lastGapAck  int64  // value of acked when a gap was last retransmitted; -1 for none
	awaited     int64  // the item that is to be acknowledged immediately; 0 for none
	repair      repair
}

// repair is a timeout for the items that were in flight when the peer reported a gap. Unlike Link.retryAt, it is not
// restarted by the acknowledgement of only some of them.
type repair struct {
	upTo     int64 // the last of those items
	deadline time.Duration
}

// item is an encoded value in the send queue.
type item struct {
	data   []byte
	mark   int64 // caller-defined progress value passed to Push; see [Link.Reached]
	offset int64 // position of data in a stream of all items; only differences matter
}

func (it *item) end() int64 { return it.offset + int64(len(it.data)) }

// Config holds the timing and the limits of a link. All fields except Tries, AckDelay, ProbeBytes, QueueBytes and Bug
// must be positive.
type Config struct {
	Retry    time.Duration // minimum time until items are retransmitted; should exceed AckDelay plus a round trip
	RetryMax time.Duration // limit of its backoff, and the retry interval for an unresponsive peer
	Tries    int           // number of retransmissions before the peer is considered unresponsive
	AckDelay time.Duration // how long an acknowledgement waits to be piggybacked on another message
	Bytes    int           // maximum size of the items in a message; a longer item is sent alone
	// ProbeBytes replaces Bytes while the peer is unresponsive, if it is smaller. A peer that has restarted meanwhile
	// is sent those items twice.
	ProbeBytes int
	QueueMax   int // maximum number of unacknowledged items
	// QueueBytes is the maximum size of the unacknowledged items while the peer is unresponsive. A responsive peer may
	// lag by four times as much. If it is 0, only QueueMax applies.
	QueueBytes int
	Bug        Bug // bug to inject; only for tests
}

const (
	burstFactor = 4  // see Config.QueueBytes
	maxReplies  = 16 // maximum number of challenges and echoes from one call of Due

	// gapTimeout is how long to wait for reordered messages before reporting a gap.
	gapTimeout = 100 * time.Millisecond

	// In one repeatPeriod, at most maxRepeats hellos without new items get an immediate reply.
	maxRepeats   = 8
	repeatPeriod = 100 * time.Millisecond
)

// IncarnationMax is the maximum incarnation ID. It is small enough for every JSON parser to represent it exactly.
const IncarnationMax = 1 << 52

// New returns a link. incarnation distinguishes this run of the node from earlier ones, and must be a random number
// from 1 to [IncarnationMax].
func New(incarnation int64, config Config) *Link {
	return &Link{config: config, peer: incarnations{local: incarnation}, epoch: 1, lastGapAck: -1}
}

// Push queues an encoded item for the peer. mark is a caller-defined progress value; [Link.Reached] returns the highest
// mark that the peer has acknowledged.
func (l *Link) Push(data []byte, mark int64) {
	if !l.overflowed && l.full() {
		l.startEpoch()
		l.overflowed = true
		l.helloPending = true // the peer's reply will show that it is reachable again
	}
	// After an overflow, the item can be dropped: [Received].Lost will make the caller push all that the peer needs.
	if !l.overflowed {
		l.enqueue(item{data: data, mark: mark})
	}
}

// full reports whether the queue has reached one of its limits. The longest item does not count, so that an item of any
// length can be delivered.
func (l *Link) full() bool {
	limit := l.config.QueueBytes
	if !l.probing {
		limit *= burstFactor
	}

	tooLarge := limit > 0 && l.QueuedBytes()-l.longest >= limit
	return len(l.queue) >= l.config.QueueMax || tooLarge
}

func (l *Link) enqueue(it item) {
	if len(l.queue) > 0 {
		it.offset = l.queue[len(l.queue)-1].end()
	} else {
		l.longest = 0
	}
	l.longest = max(l.longest, len(it.data))
	l.queue = append(l.queue, it)
}

// Queued returns the number of unacknowledged items.
func (l *Link) Queued() int { return len(l.queue) }

// QueuedBytes returns the total size of the unacknowledged items.
func (l *Link) QueuedBytes() int {
	if len(l.queue) == 0 {
		return 0
	}
	return int(l.queue[len(l.queue)-1].end() - l.queue[0].offset)
}

// InFlight implements [FlightCounter].
func (l *Link) InFlight() int { return int(l.sent - l.acked) }

// Describe returns a human-readable description of the link's state. waiting is the number of items that the caller has
// yet to push.
func (l *Link) Describe(waiting int) string {
	inFlight := l.InFlight()
	return fmt.Sprintf("acknowledged up to %d, %d in flight, %d queued; received up to %d",
		l.acked, inFlight, len(l.queue)-inFlight+waiting, l.receivedUpTo)
}

// Unsent returns the items that are queued but not in flight.
func (l *Link) Unsent() (items [][]byte) {
	for _, it := range l.queue[min(l.InFlight(), len(l.queue)):] {
		items = append(items, it.data)
	}
	return items
}

// Reached returns the highest mark passed to [Link.Push] whose item the peer has acknowledged.
func (l *Link) Reached() int64 { return l.reached }

// StartHandshake makes the link announce this node's incarnation to the peer until the peer confirms it.
func (l *Link) StartHandshake() { l.helloPending = true }

// Announce makes the link send a message within AckDelay, so that the peer receives a new [Frame.Note]. The message is
// not retransmitted.
func (l *Link) Announce(now time.Duration) { l.scheduleAck(now, ackAfterDelay) }

// Hurry requests an immediate acknowledgement of the last item in the queue, for a caller whose window is full.
func (l *Link) Hurry() { l.awaited = l.acked + int64(len(l.queue)) }

// Received is the result of handling a frame.
type Received struct {
	Items []wire.Raw // the new items, in order
	// Present reports whether the frame came from the peer's current incarnation. Callers must ignore other frames.
	Present bool
	// Known reports whether the frame was addressed to this node's current incarnation, which proves that it was sent
	// after this node started.
	Known bool
	// Lost reports whether earlier items will not reach the peer, because the peer has restarted or the send queue
	// overflowed.
	Lost bool
}

// Receive handles a message from the peer.
func (l *Link) Receive(now time.Duration, m *Frame) (r Received) {
	if m.From == 0 {
		return r // 0 stands for no incarnation, so the frame is malformed
	}

	status, buffered := l.peer.classify(m)
	l.exchangeChallenges(m, status)
	if status == senderUnproven {
		return r // the frame may be a late one from a predecessor, so it counts only after the sender has echoed
	}

	if status == senderSuccessor {
		// The queued items continue a sequence whose beginning the successor has never seen. Lost also covers an
		// overflow that has not been reported yet.
		l.startEpoch()
		l.overflowed = false
		r.Lost = true
		l.scheduleAck(now, ackImmediately) // Acknowledge the peer's response to the challenge.
	}

	peerIsStarting := m.Hello != 0 && m.To == 0
	if peerIsStarting && status == senderFirst {
		// The items that were sent earlier are lost, so they are retransmitted without waiting for the timeout.
		l.sent = l.acked
		l.probing = false
		l.tries = 0
	}
	if peerIsStarting && l.probing {
		l.retryAt = now // The peer is running, but no message has reached it yet.
	}

	if status != senderCurrent {
		l.startPeerEpoch(0) // each incarnation counts its epochs from 1
	}
	// The frames that waited for the echo arrived before m. Handling them saves their retransmission.
	for i := range buffered {
		l.receive(now, &buffered[i], &r)
	}
	l.receive(now, m, &r)
	return r
}

// exchangeChallenges queues a reply that challenges the sender of m if it is unproven, and that echoes the sender's own
// challenge if there is one.
func (l *Link) exchangeChallenges(m *Frame, status senderStatus) {
	var challenge, echo int64
	if status == senderUnproven {
		challenge = l.peer.challenge(m)
	}
	// An echo proves that the challenged incarnation is alive, so a challenge to a predecessor gets none.
	if m.To == l.peer.local {
		echo = m.Challenge
	}

	// A reply beyond the limit is dropped like a lost message, and the peer's next attempt causes another.
	if (challenge != 0 || echo != 0) && len(l.replies) < maxReplies {
		reply := Outgoing{from: l.peer.local, epoch: l.epoch, to: m.From, challenge: challenge, echo: echo}
		l.replies = append(l.replies, reply)
	}
}

// receive handles a message from the current incarnation.
func (l *Link) receive(now time.Duration, m *Frame, r *Received) {
	r.Present = true
	addressed := m.To == l.peer.local
	// A challenge names this incarnation before the peer has accepted it, so it does not complete the handshake.
	if addressed && m.Challenge == 0 {
		l.helloPending = false
		r.Known = true
	}
	if m.Hello != 0 {
		l.replyToHello(now, m)
	}

	switch {
	case m.To != 0 && !addressed:
		l.scheduleAck(now, ackAfterDelay) // The frame is for an earlier incarnation, so announce this one.
		return
	case m.Epoch < l.peerEpoch:
		return // the frame was delayed, and its sequence numbers do not apply to the current epoch
	case m.Epoch > l.peerEpoch:
		l.startPeerEpoch(m.Epoch) // the peer numbers its items from 1 in each epoch
	}

	if addressed && m.Echo < 0 { // pings are negative, unlike the challenges to new incarnations
		l.receiveEcho(now, m.Echo)
	}
	if addressed && l.overflowed {
		// The peer is reachable again, so now is the time for the caller to push what it is missing.
		l.overflowed = false
		r.Lost = true
	}
	if addressed && m.Of == l.epoch { // an acknowledgement for another epoch counts other items
		l.handleAck(now, m.Ack)
		l.handleGap(now, m)
	}

	if len(m.Items) > 0 {
		// Duplicates are acknowledged too, because the earlier acknowledgement may have been lost.
		l.scheduleAck(now, ackAfterDelay)
		r.Items = append(r.Items, l.reassemble(m)...)

		// A gap is reported only if it outlasts reordering. Further frames do not postpone the report.
		if len(l.outOfOrder) == 0 {
			l.gapPending = false
		} else if !l.gapPending {
			l.gapPending = true
			l.gapAt = now + gapTimeout
		}
	}
}

// handleGap schedules the retransmission of the items that m reports as missing. Each gap is retransmitted only once.
func (l *Link) handleGap(now time.Duration, m *Frame) {
	// A report is outdated if a later acknowledgement has arrived, or if a timeout has set sent back. The peer may also
	// repeat it before the retransmission reaches it.
	reportsCurrentGap := m.Ack == l.acked && m.Gap > l.acked+1 && m.Gap <= l.sent
	if !reportsCurrentGap || l.lastGapAck == l.acked {
		return
	}

	// An unresponsive peer gets only one message of items at a time. And retransmitting items that are merely queued
	// would make a slow link slower.
	probesWithItems := l.probing && l.acked >= l.pings.upTo // rather than with pings
	if probesWithItems || !l.mayRetransmit() || l.gapMayBeQueued() {
		return
	}

	l.gapEnd = m.Gap - 1

	// The peer reports only its first gap, and the repair of each one postpones the retransmission timeout. Many gaps
	// would thus take a round trip each. So items that are overdue are retransmitted too, although some have arrived.
	isRepairing := l.acked < l.repair.upTo
	isOverdue := isRepairing && now >= l.repair.deadline
	if isOverdue {
		l.gapEnd = max(l.gapEnd, l.blindEnd(l.repair.upTo))
	}
	if isOverdue || !isRepairing { // only these restart the deadline; see [repair]
		l.repair = repair{upTo: l.sent, deadline: now + l.retryDelay()}
	}

	l.pings.forget()
	l.tries++
}

// blindEnd returns the last item, up to the given number, that a retransmission may include without evidence of its
// loss.
func (l *Link) blindEnd(upTo int64) int64 {
	limit := l.queue[0].offset + int64(limits.BlindBytes.Get())
	end := l.acked
	for end < upTo && l.queue[end-l.acked].end() <= limit {
		end++
	}
	return end
}

// startPeerEpoch starts receiving the items of a new epoch of the peer.
func (l *Link) startPeerEpoch(epoch int64) { l.receiving = receiving{peerEpoch: epoch} }

// startEpoch starts a new epoch with an empty queue.
func (l *Link) startEpoch() {
	l.epoch++
	l.sending = sending{lastGapAck: -1}
	l.timed = 0
	l.pings = pings{}
}

// reassemble returns the new items of a frame, followed by the items of any buffered out-of-order frames that are now
// contiguous.
func (l *Link) reassemble(m *Frame) (fresh []wire.Raw) {
	if m.First > l.receivedUpTo+1 && l.config.Bug != AcksOverGaps {
		// The frame follows a gap, and waits until that is filled. A duplicate is dropped, and so is a frame that
		// exceeds the limit. Its items stay unacknowledged, so the peer retransmits them.
		at, found := slices.BinarySearchFunc(l.outOfOrder, m.First,
			func(e Frame, first int64) int { return cmp.Compare(e.First, first) })
		if !found && l.outOfOrderItems+len(m.Items) <= l.config.QueueMax {
			l.outOfOrder = slices.Insert(l.outOfOrder, at, *m)
			l.outOfOrderItems += len(m.Items)
		}
		return nil
	}

	fresh = l.appendFresh(fresh, m)
	// A retransmission may divide the items differently, so a buffered frame can overlap those that have arrived.
	for len(l.outOfOrder) > 0 && l.outOfOrder[0].First <= l.receivedUpTo+1 {
		fresh = l.appendFresh(fresh, &l.outOfOrder[0])
		l.outOfOrderItems -= len(l.outOfOrder[0].Items)
		l.outOfOrder = slices.Delete(l.outOfOrder, 0, 1)
	}
	return fresh
}

// appendFresh appends the items of m that have not arrived before, and advances receivedUpTo.
func (l *Link) appendFresh(fresh []wire.Raw, m *Frame) []wire.Raw {
	if last := m.First + int64(len(m.Items)) - 1; last > l.receivedUpTo {
		fresh = append(fresh, m.Items[max(l.receivedUpTo+1-m.First, 0):]...)
		l.receivedUpTo = last
	}
	return fresh
}

// The values of the last argument of [Link.scheduleAck].
const (
	ackImmediately = true
	ackAfterDelay  = false
)

// scheduleAck schedules an acknowledgement, immediately or after AckDelay.
func (l *Link) scheduleAck(now time.Duration, immediately bool) {
	if !l.ackPending {
		l.ackPending = true
		l.ackAt = now + l.config.AckDelay
	}
	if immediately {
		l.ackAt = min(l.ackAt, now)
	}
}

// replyToHello schedules the reply to a frame that requests one. A node that was paused reads hundreds of identical
// probes in a burst. The first maxRepeats get an immediate reply, and the others share one at the end of repeatPeriod.
func (l *Link) replyToHello(now time.Duration, m *Frame) {
	if m.First+int64(len(m.Items))-1 > l.receivedUpTo {
		// A frame with new items is not a repeated probe, and its sender may be waiting with a full window.
		l.scheduleAck(now, ackImmediately)
		return
	}

	if now >= l.repeatsUntil {
		l.repeats = 0
		l.repeatsUntil = now + repeatPeriod
	}
	l.repeats++
	l.scheduleAck(now, l.repeats <= maxRepeats)
	l.ackAt = min(l.ackAt, l.repeatsUntil) // AckDelay may be much longer than the period
}

// handleAck removes the items up to the given number from the queue. It ignores a stale or impossible acknowledgement.
func (l *Link) handleAck(now time.Duration, upTo int64) {
	n := int(upTo - l.acked)
	if n <= 0 || n > len(l.queue) {
		return
	}

	for _, i := range l.queue[:n] {
		l.reached = max(l.reached, i.mark)
	}
	l.measure(now, upTo) // before tries is reset, which shows whether there was a retransmission

	l.queue = l.queue[n:]
	if len(l.queue) == 0 {
		l.queue = nil // an empty slice would keep the acknowledged items in memory
	}

	// Progress shows that the peer responds, so the backoff ends, and the remaining items get a new timeout.
	l.acked = upTo
	l.probing = false
	l.tries = 0
	l.sent = max(l.sent, upTo) // a timeout may have set sent back while the acknowledgement was in flight
	l.retryAt = now + l.retryDelay()
}

// Due returns the messages to send now.
func (l *Link) Due(now time.Duration) []Outgoing {
	// The timeout comes first, because it may set sent back, and the loops below then retransmit.
	if l.sent > l.acked && now >= l.retryAt && l.mayRetransmit() {
		l.expire(now)
	}

	// A reported gap goes before new items, because the peer can deliver nothing that follows it.
	var out []Outgoing
	bytes := 0
	for from := l.acked; from < l.gapEnd && bytes < limits.BurstBytes.Get(); {
		o := l.newOutgoing(from, l.gapEnd)
		out = append(out, o)
		from += int64(len(o.items))
		bytes += o.itemBytes()
		l.retryAt = now + l.retryDelay()
		l.lastGapAck = l.acked
	}
	l.gapEnd = 0

	for l.canSend() && bytes < limits.BurstBytes.Get() {
		if l.sent == l.acked {
			l.retryAt = now + l.retryDelay() // the timeout runs for the oldest item, so later ones do not restart it
		}
		o := l.newOutgoing(l.sent, l.acked+int64(len(l.queue)))
		l.sent += int64(len(o.items))
		// The acknowledgement of a retransmitted item could be for either copy, so it gives no round trip.
		if l.timed == 0 && !o.retransmission {
			l.timed = l.sent
			l.timedAt = now
		}
		if l.flightBytes() >= int64(limits.FlightBytes.Get())/2 || l.sent == l.awaited {
			o.hello = 1 // a delayed acknowledgement would let the window fill
		}
		out = append(out, o)
		bytes += o.itemBytes()
	}

	if l.config.Bug == TrustsTheNetwork {
		l.handleAck(now, l.sent)
	}

	// Every message carries the acknowledgement and a pending hello. They need a message of their own only if no items
	// are being sent.
	ackDue := l.ackPending && now >= l.ackAt
	helloDue := l.helloPending && now >= l.helloAt
	gapDue := l.gapPending && now >= l.gapAt // A gap is reported again only if more frames arrive.
	if len(out) == 0 && (ackDue || helloDue || gapDue) {
		out = append(out, l.newOutgoing(0, 0))
	}
	if len(out) > 0 {
		l.ackPending = false
		l.helloAt = now + max(l.config.Retry, l.RoundTrip()) // the reply cannot come before a round trip
	}
	if gapDue {
		l.gapPending = false
		out[0].gap = l.outOfOrder[0].First // gapPending implies that a frame is buffered
	}

	// Challenges and echoes carry no acknowledgement, so they do not count above. They go last, because an echo must
	// follow the acknowledgement that its ping has requested, and a ping must follow the items.
	out = append(out, l.replies...)
	l.replies = nil
	return out
}

// retryDelay returns the time until unacknowledged items are retransmitted.
func (l *Link) retryDelay() time.Duration {
	least := l.config.Retry
	if l.probing {
		least = l.config.RetryMax
	}
	return l.roundTrips.Retry(least, l.config.RetryMax, l.config.AckDelay, l.tries)
}

// RoundTrip returns how long a reply that is sent immediately usually takes at most, or 0 if that is not known.
func (l *Link) RoundTrip() time.Duration { return l.roundTrips.Floor() }

// flightBytes returns the size of the items in flight.
func (l *Link) flightBytes() int64 {
	if l.sent == l.acked {
		return 0
	}
	return l.queue[l.sent-l.acked-1].end() - l.queue[0].offset
}

// canSend reports whether there are items to send. While probing, only one message is in flight.
func (l *Link) canSend() bool {
	hasUnsent := l.sent-l.acked < int64(len(l.queue))
	return hasUnsent && !l.Stalled() && l.flightBytes() < int64(limits.FlightBytes.Get())
}

// newOutgoing returns a message with the items whose sequence numbers are in the range (from, to], or as many of them
// as fit.
func (l *Link) newOutgoing(from, to int64) Outgoing {
	o := Outgoing{from: l.peer.local, epoch: l.epoch, to: l.peer.current, of: l.peerEpoch, ack: l.receivedUpTo}
	isProbe := l.probing && from < to
	if l.helloPending || isProbe {
		o.hello = 1 // a probe needs an immediate reply, because the rest of the queue waits for it
	}
	if from == to {
		return o // only an acknowledgement, a hello or a gap report
	}

	o.first = from + 1
	o.items = l.queue[from-l.acked : to-l.acked]
	bytes := 0
	limit := l.config.Bytes
	if l.probing && l.config.ProbeBytes > 0 {
		limit = min(limit, l.config.ProbeBytes) // a probe is repeated for as long as the peer is silent
	}
	for i, it := range o.items {
		bytes += len(it.data) + 1 // with its comma
		// The first item is taken whatever its size, or a long one would block the link forever.
		if bytes > limit && i > 0 {
			o.items = o.items[:i]
			break
		}
	}

	_, last := o.Numbers()
	o.retransmission = o.first <= l.highestSent
	l.highestSent = max(l.highestSent, last)
	if o.retransmission {
		// The next acknowledgement may be for either copy, so the measurement is abandoned (Karn's rule).
		l.timed = 0
		l.pings.resentUpTo = last
	}
	return o
}

// Next returns when to call [Link.Due]. If wanted is false, there is nothing to send or to wait for.
func (l *Link) Next(now time.Duration) (at time.Duration, wanted bool) {
	consider := func(t time.Duration) {
		if !wanted || t < at {
			at = t
			wanted = true
		}
	}

	// Each condition matches one on which Due sends. If one were missing, its message would wait for an unrelated
	// event. Items can remain after a call of Due, because it limits the size of a burst.
	if l.canSend() || l.gapEnd > 0 || len(l.replies) > 0 {
		consider(now)
	}
	if l.gapPending {
		consider(l.gapAt)
	}
	if l.sent > l.acked && l.mayRetransmit() {
		consider(l.retryAt)
	}
	if l.ackPending {
		consider(l.ackAt)
	}
	if l.helloPending {
		consider(l.helloAt)
	}
	return at, wanted
}

// Stalled reports whether the peer has failed to acknowledge items although they were retransmitted Tries times.
func (l *Link) Stalled() bool { return l.sent > l.acked && l.probing }
