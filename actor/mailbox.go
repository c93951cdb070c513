package actor

import (
	"math"
	"math/bits"
)

// identity is the part of an actor that never changes. Any goroutine may read it.
type identity struct {
	sys  *System
	path string
}

// mailbox is the part of an actor that its senders share, together with the queue in its [Context]. Its fields never
// change; only the contents of its channels do. (A [Simulator], which has one goroutine, replaces a full queue by a
// larger one.)
//
// When an actor terminates, no message may be lost silently, and no handled message may be reported as lost. So the
// owner first closes rest and then fills the queue with tombstones (see seal). From then on every send finds a full
// queue, and only then checks rest. The owner rejects the messages that entered the queue before the last tombstone.
//
// The channels signals and rejections hold one empty token for each thing that they count, so their length is the exact
// count. Tokens take no memory, and the capacity is never reached.
type mailbox struct {
	rest       chan *loop    // closed when the owner has terminated; also holds a parked [OnDemand] actor
	signals    chan struct{} // a token for each signal that uses the reserve, from its delivery until it is taken
	rejections chan struct{} // a token for each message that was rejected or dropped
	sim        *simulated    // nil when live
	taped      *taped        // nil unless the actor is recorded or replayed
	probe      *probe        // nil without metrics and profile labels
	capacity   int32         // in messages
	overflow   Overflow
	slow       bool // sends cannot take the fast path, because the actor is simulated, traced or recorded
	onDemand   bool
}

// reserve is the number of extra slots in a queue. They are for signals, which should not displace messages.
const reserve = 4

func newMailbox(sys *System, o options) mailbox {
	parked := 0
	if o.onDemand {
		parked = 1
	}
	return mailbox{
		rest:       make(chan *loop, parked),
		signals:    make(chan struct{}, math.MaxInt),
		rejections: make(chan struct{}, math.MaxInt),
		capacity:   int32(o.capacity),
		overflow:   o.overflow,
		slow:       sys.tracing != nil || sys.tape != nil,
		onDemand:   o.onDemand,
	}
}

// isMessage reports whether the envelope with this signal holds a message for the actor.
func (l *loop) isMessage(sig *signal) bool {
	sig = sig.bare()
	return sig == nil || sig.request != nil && !sig.request.isAnswerFor(l)
}

// waiting returns the number of messages and signals in the queue. Any goroutine may call it.
func (l *loop) waiting() int {
	waiting, _ := l.typed.size()
	return waiting
}

// hasEnded reports whether the actor has terminated. If the actor is parked, hasEnded wakes it.
func (l *loop) hasEnded() bool {
	select {
	case idle, parked := <-l.box.rest:
		if parked {
			go idle.run()
		}
		return !parked
	default:
		return false
	}
}

// die marks the actor as terminated and rejects the queued messages.
func (l *loop) die() {
	close(l.box.rest)
	for l.waiting() > 0 { // Polling an empty queue would need a larger stack than a short-lived actor has.
		if p, found := l.typed.poll(); found {
			l.rejectDead(p)
		}
	}
	if _, slots := l.typed.size(); l.box.sim == nil {
		l.seal(slots)
	}
}

// seal puts n tombstones into the queue of a terminated actor, and rejects the messages that are in their way.
func (l *loop) seal(n int) {
	for n > 0 {
		if l.typed.offer(parcel{sig: tombstoneSignal}) {
			n--
			continue
		}
		if p, found := l.typed.poll(); found && p.sig == tombstoneSignal {
			n++
		} else if found {
			l.rejectDead(p)
		}
	}
}

// send is the slow path of [Context.send]: the mailbox is full, or box.slow is set.
func (l *loop) send(p parcel, by *trail) Delivery {
	p.sig = l.tagged(p.sig, by.source())
	if l.box.sim != nil {
		return l.sendSim(p)
	}
	if l.box.taped != nil {
		return l.id.sys.tape.send(l, p, false)
	}
	return l.sendLive(p)
}

func (l *loop) sendLive(p parcel) Delivery {
	delivery := Accepted
	if !l.hasSpace() || !l.typed.offer(p) {
		delivery = l.sendFull(p)
	}
	if l.box.onDemand && delivery == Accepted {
		l.wake()
	}
	return delivery
}

// hasSpace reports whether the queue holds fewer messages than its capacity. Senders that check concurrently may all
// find the same free slot, and then use the reserve.
//
// A signal has its token before it enters the queue, and loses it after it has left. Taking the larger of the counts
// before and after the queue's length is read therefore covers a signal that enters or leaves in between.
func (l *loop) hasSpace() bool {
	before := len(l.box.signals)
	waiting := l.waiting()
	return waiting-min(max(before, len(l.box.signals)), reserve) < int(l.box.capacity)
}

func (l *loop) sendDead(p parcel) Delivery {
	l.rejectDead(p)
	return Stopped
}

// sendFull applies the overflow policy of a full mailbox.
func (l *loop) sendFull(p parcel) Delivery {
	if l.hasEnded() {
		return l.sendDead(p)
	}
	switch l.box.overflow {
	case Wait:
		return l.sendWaitLive(p)
	case DropOldest:
		for l.dropOldest() {
			if l.typed.offer(p) { // Otherwise another sender took the slot, and one more message must go.
				return Accepted
			}
		}
		if l.hasEnded() {
			return l.sendDead(p)
		}
	}
	return l.rejectFull(p)
}

func (l *loop) rejectFull(p parcel) Delivery {
	l.countRejected()
	l.noteDrop(p, "the mailbox is full")
	if l.box.overflow == Reject {
		return Rejected
	}
	return Dropped
}

// sendWait is the slow path of [Context.sendWait].
func (l *loop) sendWait(p parcel) Delivery {
	if l.box.sim != nil {
		return l.sendWaitSim(p)
	}
	if l.box.taped != nil {
		return l.id.sys.tape.send(l, p, true)
	}
	return l.sendWaitLive(p)
}

// sendWaitLive blocks until the parcel is in the queue or the actor has terminated.
func (l *loop) sendWaitLive(p parcel) Delivery {
	for !l.typed.offer(p) && !l.typed.wait(p) {
		if l.hasEnded() {
			return l.sendDead(p)
		}
	}
	if l.box.onDemand {
		l.wake()
	}
	return Accepted
}

// dropOldest drops the oldest message and reports whether a slot became free. It never drops signals, so a queue that
// holds only signals stays full.
func (l *loop) dropOldest() (freed bool) {
	var signals []*signal
	_, slots := l.typed.size()
	for range slots {
		p, found := l.take()
		switch {
		case !found: // The owner has emptied the queue.
		case p.sig == tombstoneSignal:
			l.seal(1)
			return false
		case !l.isMessage(p.sig):
			signals = append(signals, p.sig)
			continue
		default:
			l.evict(p)
		}
		freed = true
		break
	}
	for _, s := range signals {
		l.enqueue(s)
	}
	return freed
}

// evict discards a message that [DropOldest] has removed from the queue.
func (l *loop) evict(p parcel) {
	if l.discardStamped(p, true) {
		return
	}
	l.countRejected()
	l.noteDrop(p, "the mailbox is full, and this was the oldest message")
	reject(p, ErrFull)
}

// take removes the first parcel from the queue without blocking.
func (l *loop) take() (p parcel, found bool) {
	if p, found = l.typed.poll(); !found {
		return p, false
	}
	if l.box.sim != nil {
		if l.isMessage(p.sig) {
			l.box.sim.messages--
		}
		if holder := l.box.sim.holder; holder != nil {
			holder.Took()
		}
	} else if sig := p.sig.bare(); sig != nil && sig != tombstoneSignal {
		l.release(sig)
	}
	return p, true
}

// release removes the token of a signal that has left the queue.
func (l *loop) release(sig *signal) {
	if sig.usesReserve() {
		select {
		case <-l.box.signals: // A live actor always finds a token, because enqueue added it before the signal.
		default:
		}
	}
}

func (l *loop) deliver(sig *signal) {
	if l.box.slow {
		sig = l.tagged(sig, sig.source())
		if l.box.taped != nil {
			l.id.sys.tape.deliver(l, sig)
			return
		}
	}
	l.enqueue(sig)
}

// enqueue puts a signal into the queue without blocking.
func (l *loop) enqueue(sig *signal) {
	p := parcel{sig: sig}
	if l.box.sim != nil {
		l.deliverSim(p)
		return
	}
	if sig.bare().usesReserve() {
		l.box.signals <- struct{}{}
	}
	switch {
	case !l.typed.offer(p):
		if l.hasEnded() {
			l.rejectDead(p)
			return
		}
		go l.sendWaitLive(p) // The number of signals in flight is bounded, and so is the number of these goroutines.
	case l.box.onDemand:
		l.wake()
	}
}

// rejectDead discards a parcel for an actor that is terminating or has terminated.
func (l *loop) rejectDead(p parcel) {
	if l.box.taped != nil && l.discardStamped(p, false) {
		return
	}
	if l.isMessage(p.sig) {
		l.countRejected()
		l.noteDrop(p, "the actor has stopped")
		reject(p, ErrStopped)
	} else if awaited, ok := p.sig.bare().action.(undeliverable); ok {
		awaited.undelivered(l)
	}
}

// reject notifies the sender that a message will never be handled, if the message is a request or [Refusable].
func reject(p parcel, cause error) {
	if sig := p.sig.bare(); sig != nil && sig.request != nil {
		sig.request.fail(cause)
		return
	}
	if m, ok := p.message.(Refusable); ok {
		defer func() { _ = recover() }() // A panic in Refuse must not affect other messages.
		m.Refuse(cause)
	}
}

// countRejected counts a rejected message. It records the 1st, 2nd, 4th, 8th rejection and so on, so that an overloaded
// mailbox does not flood the log. When senders are rejected concurrently, such a record may be skipped or repeated; the
// count itself is exact.
func (l *loop) countRejected() {
	l.box.rejections <- struct{}{}
	if n := len(l.box.rejections); bits.OnesCount(uint(n)) == 1 {
		kind := RecordRejected
		if l.hasEnded() {
			kind = RecordDeadLetter
		}
		l.id.sys.record(Record{Kind: kind, Path: l.id.path, Type: l.typeName(), Count: n})
	}
}
