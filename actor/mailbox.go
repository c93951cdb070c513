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
// owner first closes done and then fills the queue with tombstones (see seal). From then on every send finds a full
// queue, and only then checks done. The owner rejects the messages that entered the queue before the last tombstone.
//
// The channels signals and rejections hold one empty token for each item that they count, so their length is the exact
// count. Tokens take no memory, and the capacity is never reached.
type mailbox struct {
	done       chan *loop    // closed when the actor has terminated; also holds a parked [OnDemand] actor
	signals    chan struct{} // counts the pending signals that use a reserved slot, one token each
	rejections chan struct{} // counts the messages that were rejected or dropped, one token each
	sim        *simState     // simulator state; nil unless the actor runs on a Simulator
	tapeState  *tapeState    // nil unless the actor is recorded or replayed
	probe      *probe        // nil without metrics and profile labels
	capacity   int32         // maximum number of queued messages
	overflow   Overflow      // the policy for a full queue
	slowPath   bool          // sends cannot take the fast path, because the actor is simulated, traced or recorded
	onDemand   bool          // the actor has the option [OnDemand]
}

// reservedSlots is the number of extra slots in a queue. They are for signals, which should not displace messages.
const reservedSlots = 4

func newMailbox(sys *System, o options) mailbox {
	parkingSlots := 0
	if o.onDemand {
		parkingSlots = 1
	}
	return mailbox{
		done:       make(chan *loop, parkingSlots),
		signals:    make(chan struct{}, math.MaxInt),
		rejections: make(chan struct{}, math.MaxInt),
		capacity:   int32(o.capacity),
		overflow:   o.overflow,
		slowPath:   sys.tracing != nil || sys.tape != nil,
		onDemand:   o.onDemand,
	}
}

// isMessage reports whether an envelope that carries sig holds a message for the actor, rather than only a runtime
// signal.
func (l *loop) isMessage(sig *signal) bool {
	sig = sig.unwrap()
	return sig == nil || sig.request != nil && !sig.request.isReplyFor(l)
}

// queueLen returns the number of messages and signals in the queue. Any goroutine may call it.
func (l *loop) queueLen() int {
	waiting, _ := l.typed.size()
	return waiting
}

// hasEnded reports whether the actor has terminated. If the actor is parked, hasEnded wakes it.
func (l *loop) hasEnded() bool {
	select {
	case idle, parked := <-l.box.done:
		if parked {
			go idle.run()
		}
		return !parked
	default:
		return false
	}
}

// closeMailbox marks the actor as terminated and rejects the queued messages.
func (l *loop) closeMailbox() {
	close(l.box.done)
	for l.queueLen() > 0 { // Check the length first: polling an empty queue would needlessly grow the stack.
		if p, found := l.typed.poll(); found {
			l.rejectDead(p)
		}
	}
	if _, slots := l.typed.size(); l.box.sim == nil {
		l.seal(slots)
	}
}

// seal puts n tombstones into the queue of a terminated actor, and rejects the messages that it must remove to make
// space.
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

// send is the slow path of [Context.send]: the mailbox is full, or box.slowPath is set.
func (l *loop) send(p parcel, sender *trail) Delivery {
	p.sig = l.withTag(p.sig, sender.source())
	if l.box.sim != nil {
		return l.sendSim(p)
	}
	if l.box.tapeState != nil {
		return l.id.sys.tape.send(l, p, false)
	}
	return l.sendLive(p)
}

// sendLive queues a parcel for a live actor, and applies the overflow policy if the mailbox is full.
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
// find the same free slot, and then use the reserved slots.
//
// A signal has its token before it enters the queue, and loses it after it has left. Taking the larger of the counts
// before and after the queue's length is read therefore covers a signal that enters or leaves in between.
func (l *loop) hasSpace() bool {
	before := len(l.box.signals)
	waiting := l.queueLen()
	return waiting-min(max(before, len(l.box.signals)), reservedSlots) < int(l.box.capacity)
}

// sendDead rejects a parcel for an actor that has terminated, and returns [Stopped].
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
			if l.typed.offer(p) { // This fails if another sender took the slot; then drop another message.
				return Accepted
			}
		}
		if l.hasEnded() {
			return l.sendDead(p)
		}
	}
	return l.rejectFull(p)
}

// rejectFull counts a message that a full mailbox does not accept, and returns the result for its sender.
func (l *loop) rejectFull(p parcel) Delivery {
	l.countRejected()
	l.traceDrop(p, "the mailbox is full")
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
	if l.box.tapeState != nil {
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
		case !found: // The actor has emptied the queue in the meantime.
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
	l.traceDrop(p, "the mailbox is full, and this was the oldest message")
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
	} else if sig := p.sig.unwrap(); sig != nil && sig != tombstoneSignal {
		l.releaseToken(sig)
	}
	return p, true
}

// releaseToken removes the token of a signal that has left the queue.
func (l *loop) releaseToken(sig *signal) {
	if sig.usesReserve() {
		select {
		case <-l.box.signals: // A live actor always finds a token, because enqueue added it before the signal.
		default:
		}
	}
}

// deliver implements [inbox].
func (l *loop) deliver(sig *signal) {
	if l.box.slowPath {
		sig = l.withTag(sig, sig.source())
		if l.box.tapeState != nil {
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
	if sig.unwrap().usesReserve() {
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
	if l.box.tapeState != nil && l.discardStamped(p, false) {
		return
	}
	if l.isMessage(p.sig) {
		l.countRejected()
		l.traceDrop(p, "the actor has stopped")
		reject(p, ErrStopped)
	} else if action, ok := p.sig.unwrap().action.(undeliverable); ok {
		action.undelivered(l)
	}
}

// reject notifies the sender that a message will never be handled, if the message is a request or [Refusable].
func reject(p parcel, cause error) {
	if sig := p.sig.unwrap(); sig != nil && sig.request != nil {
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
