package kernel

import (
	"fmt"
	"math/bits"

	"eddy/actor/internal/method"
)

// This file reports the messages that an actor will never handle.

// RejectFull counts a message that a full mailbox leaves with its sender, and returns the result of the send.
func (a *Actor) RejectFull(e Envelope) Delivery {
	if e.Signal.IsTick() { // Its sender delivers it as a signal instead.
		return Rejected
	}
	a.countRejected(e, "the mailbox is full", a.warnFull())
	if a.box.overflow == Reject || a.box.overflow == Grow {
		return Rejected
	}
	return Dropped
}

// Discard disposes of an entry that the actor will never handle. The cause is [ErrFull] if the entry was evicted, and
// otherwise [ErrStopped].
func (a *Actor) Discard(e Envelope, cause error) {
	switch {
	case !e.Signal.IsMessage():
		if action, ok := e.Signal.action.(undeliverable); ok {
			action.undelivered(a)
		}
		return
	case cause == ErrFull:
		a.countRejected(e, "the mailbox is full, and this was the oldest message", "")
	case a.box.isTicker:
		// A ticker terminates with its receivers, which whoever sets its pace need not know.
		return
	default:
		a.countRejected(e, "the actor has stopped", a.explainDiscard(e))
		if !e.Signal.IsTick() {
			a.NoteUnfinished()
		}
	}
	notifySender(e, cause)
}

// explainDiscard returns the warning for a message that the actor's stop discards, or "" if none is due. It also reports
// the loss of a farewell.
func (a *Actor) explainDiscard(e Envelope) (warning string) {
	switch f := e.Signal.farewell(); {
	case f != nil && !isReportedToSender(e):
		return a.warnStopped(e, a.reportLostFarewell(f, e))
	case a.id.sys.wasCutShort.isSet():
		return a.warnStopped(e, "a timeout has ended its stop while actors were still busy")
	}
	return a.warnStopped(e, "it has stopped")
}

// isReportedToSender reports whether [notifySender] does anything for an entry.
func isReportedToSender(e Envelope) bool {
	for range method.Implementing[refusable](e.Message) {
		return true
	}
	return e.Signal.Request() != nil
}

// rejectInput disposes of a message that a stopping system has turned away.
func (a *Actor) rejectInput(e Envelope) {
	const warning = "its system is stopping, so SendWait has returned Stopped"
	a.countRejected(e, "the system is stopping", a.warnStopped(e, warning))
	notifySender(e, ErrStopped)
}

// DiscardAll discards entries of an actor that has terminated.
func (a *Actor) DiscardAll(all []Envelope) {
	for _, e := range all {
		a.id.sys.exec.Discard(a, e, ErrStopped)
	}
}

// notifySender reports that a message will never be handled, if it is a request or an actor.Refusable.
func notifySender(e Envelope, cause error) {
	if request := e.Signal.Request(); request != nil {
		request.fail(cause)
		return
	}
	for m := range method.Implementing[refusable](e.Message) {
		refuse(m, cause)
	}
}

func refuse(m refusable, cause error) {
	defer func() { _ = recover() }() // A panic in Refuse must not affect other messages.
	m.Refuse(cause)
}

// countRejected counts a rejected message. It reports the 1st, 2nd, 4th, 8th rejection and so on, so that an overloaded
// mailbox does not flood the log, and any that comes with a warning. When senders are rejected concurrently, a report
// may be skipped or repeated; the count itself is exact.
func (a *Actor) countRejected(e Envelope, reason, warning string) {
	rejections := a.box.ensureLazyPart().rejections
	rejections.increment()

	if n := len(rejections); bits.OnesCount(uint(n)) == 1 || warning != "" {
		kind := EventRejected
		if a.HasEnded() {
			kind = EventDeadLetter
		}
		name := a.SafeMessageName(e.Message)
		a.id.sys.Report(&Event{Kind: kind, Path: a.id.path, Type: name, Count: n, Text: warning})
	}
	a.hooks.dropped(e, reason)
}

// Rejections returns the number of messages that were rejected or dropped. Any goroutine may call it.
func (a *Actor) Rejections() int {
	if !a.box.hasLazyPart() {
		return 0
	}
	return len(a.box.ensureLazyPart().rejections)
}

// warnFull returns a warning for the first rejection by a mailbox with the policy [Grow], and otherwise "". With any
// other policy, the program has asked for rejections.
func (a *Actor) warnFull() string {
	if a.box.overflow != Grow || !a.box.ensureLazyPart().warned.set() {
		return ""
	}
	return fmt.Sprintf("its mailbox has grown to the limit of %d messages, and rejects further ones. "+
		"Look for a loop that keeps sending. A producer that is faster than this actor should wait for its "+
		"replies, or use SendWait from outside the actors", a.box.limit)
}

// maxStopWarnings is the number of actors for which a system warns of discarded messages while it runs, and again while
// it stops.
const maxStopWarnings = 8

// warnStopped returns warning for the first message that a stop discards without notifying anyone, and otherwise "".
func (a *Actor) warnStopped(e Envelope, warning string) string {
	if isReportedToSender(e) || e.Signal.IsTick() { // A ticker may skip ticks anyway.
		return ""
	}
	isFirst := a.box.ensureLazyPart().warnedOfStop.set()
	if !isFirst {
		return ""
	}

	select {
	case a.id.sys.stopWarnings <- struct{}{}:
		return warning
	default:
		return ""
	}
}

func (s *System) renewStopWarnings() {
	for range maxStopWarnings {
		select {
		case <-s.stopWarnings:
		default:
		}
	}
}

// refusable is implemented by messages that are notified if they will never be handled.
type refusable interface{ Refuse(cause error) }
