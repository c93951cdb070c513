package actor

import (
	"math"
	"math/bits"
)

// This file holds the rules of delivery, which are the same on every executor. An executor provides only the queue in
// which a mailbox keeps its entries.

// mailbox is the part of an actor that its senders share. Its fields never change; only the contents of its channels
// and of its queue do.
type mailbox struct {
	queue      queue
	done       chan *loop // closed when the actor has terminated; also holds a parked [OnDemand] actor
	rejections counter    // number of messages that were rejected or dropped
	signals    counter    // number of signals in a [liveQueue]
	held       counter    // number of entries of a [liveQueue] that are not in its channel
	capacity   int32      // maximum number of queued messages
	overflow   Overflow   // the policy for a full queue
	onDemand   bool       // the actor is live, and has the option [OnDemand]
}

// counter is a number that any goroutine may change and read. It is the length of a channel of empty tokens, which take
// no memory. It stops at the largest int.
type counter chan struct{}

func newCounter() counter { return make(counter, math.MaxInt) }

func (c counter) increment() {
	select {
	case c <- struct{}{}:
	default:
	}
}

func (c counter) decrement() { <-c }

// queue holds the messages and signals of one actor, in the order in which they were put. Senders call its methods, so
// on a live executor they are safe for concurrent use.
type queue interface {
	// len returns the number of messages and signals, and messages the number of messages alone.
	len() int
	messages() int
	// put appends p, whatever the capacity. It returns false if the actor has terminated.
	put(p parcel) bool
	// evict removes the oldest message.
	evict() (p parcel, found bool)
	// wait blocks until the queue may have space, the actor has terminated, or the sender gives up. It may put p into
	// the queue itself, and reports whether it did.
	wait(p parcel, s sender) (queued bool)
	// close discards all entries. The actor calls it when it terminates, and it closes mailbox.done.
	close()
}

// parcel is an entry of a mailbox, for code that does not depend on the message type.
type parcel struct {
	message any // nil for a signal from the runtime
	sig     *signal
}

// sender describes how the sender of a message reacts to a full mailbox.
type sender struct {
	blocks bool    // the sender waits for space, whatever the mailbox's policy
	caller *caller // for a [Call], which gives up waiting at its deadline; otherwise nil
}

// admit puts p into the mailbox, or applies the overflow policy. Signals are always admitted, and take no capacity.
func (l *loop) admit(p parcel, s sender) Delivery {
	q := l.box.queue
	for p.sig.isMessage() && q.messages() >= int(l.box.capacity) && !l.hasEnded() {
		switch {
		case !s.blocks && l.box.overflow == DropOldest:
			if oldest, found := q.evict(); found {
				l.id.sys.exec.discard(l, oldest, ErrFull)
			}
		case !s.blocks && l.box.overflow != Wait || s.caller.hasGivenUp():
			return l.rejectFull(p)
		case q.wait(p, s):
			return Accepted
		}
	}
	if !q.put(p) {
		l.id.sys.exec.discard(l, p, ErrStopped)
		return Stopped
	}
	return Accepted
}

// deliver implements [inbox].
func (l *loop) deliver(sig *signal) {
	l.id.sys.exec.send(l, parcel{sig: l.hooks.sending(sig, nil)}, sender{})
}

// rejectFull counts a message that a full mailbox leaves with its sender, and returns the result of the send.
func (l *loop) rejectFull(p parcel) Delivery {
	l.countRejected(p, "the mailbox is full")
	if l.box.overflow == Reject {
		return Rejected
	}
	return Dropped
}

// discard disposes of an entry that the actor will never handle. The cause is [ErrFull] if the entry was evicted, and
// otherwise [ErrStopped].
func (l *loop) discard(p parcel, cause error) {
	switch {
	case !p.sig.isMessage():
		if action, ok := p.sig.action.(undeliverable); ok {
			action.undelivered(l)
		}
		return
	case cause == ErrFull:
		l.countRejected(p, "the mailbox is full, and this was the oldest message")
	default:
		l.countRejected(p, "the actor has stopped")
	}
	refuse(p, cause)
}

// refuse notifies the sender that a message will never be handled, if the message is a request or [Refusable].
func refuse(p parcel, cause error) {
	if p.sig != nil && p.sig.request != nil {
		p.sig.request.fail(cause)
	} else if m, ok := p.message.(Refusable); ok {
		defer func() { _ = recover() }() // A panic in Refuse must not affect other messages.
		m.Refuse(cause)
	}
}

// countRejected counts a rejected message. It records the 1st, 2nd, 4th, 8th rejection and so on, so that an overloaded
// mailbox does not flood the log. When senders are rejected concurrently, such a record may be skipped or repeated; the
// count itself is exact.
func (l *loop) countRejected(p parcel, reason string) {
	l.box.rejections.increment()
	if n := len(l.box.rejections); bits.OnesCount(uint(n)) == 1 {
		kind := RecordRejected
		if l.hasEnded() {
			kind = RecordDeadLetter
		}
		l.id.sys.record(&Record{Kind: kind, Path: l.id.path, Type: l.safeMessageName(p.message), Count: n})
	}
	l.hooks.dropped(p, reason)
}

// safeMessageName is messageName for callers that must not fail if the message's MessageType method panics.
func (l *loop) safeMessageName(message any) (name string) {
	defer func() {
		_ = recover()
		if name == "" {
			name = l.typeName()
		}
	}()
	return l.messageName(message)
}

// hasEnded reports whether the actor has terminated. If the actor is parked, hasEnded wakes it.
func (l *loop) hasEnded() bool {
	select {
	case idle, parked := <-l.box.done:
		if parked {
			go idle.runFunc()
		}
		return !parked
	default:
		return false
	}
}

// isAlive is the negation of hasEnded, for callers whose behaviour depends on the result.
func (l *loop) isAlive() bool {
	if q, simulated := l.box.queue.(*simQueue); simulated {
		q.simulator.ordering.operate()
		q.read(aspectLife)
	}
	return !decide(l.id.sys.exec, l.hasEnded)
}

// backlog returns the number of queued messages and signals, for callers whose behaviour depends on the result.
func (l *loop) backlog() int { return l.id.sys.exec.backlog(l) }
