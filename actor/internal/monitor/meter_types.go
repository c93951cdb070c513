package monitor

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"eddy/actor/internal/kernel"
)

// TypeMetrics has the fields of actor.TypeMetrics.
type TypeMetrics struct {
	Type    string
	Handled int64
	Busy    time.Duration
}

const (
	// exactTimings is the number of handlers per interval that are all timed. After that, a random sample is timed,
	// which becomes sparser as the number grows.
	exactTimings = 4096
	// maxTypes limits the number of types of an actor in one interval, because an actor.MessageTyper may return any
	// text. Further types are counted as otherTypes.
	maxTypes   = 32
	otherTypes = "(other)"
	// If a stretch of handlers takes this much longer than its sample explains, a slow one has not been timed. The
	// difference is counted as notTimed, so that it is not blamed on the types in the sample.
	unexplainedMin = 10 * time.Millisecond
	notTimed       = "(not timed)"
)

// typeTimer times the handlers of one actor by the type of their message. It belongs to the actor.
type typeTimer struct {
	meter      *meter
	last       uint64        // the value of Actor.Received at the last timed handler
	next       uint64        // the value of Actor.Received at which a handler is timed again
	inInterval uint64        // messages handled since the collector last requested a sample
	current    *TypeMetrics  // the totals for the handler that is being timed, or nil
	weight     int64         // the number of messages that this handler stands for
	explained  time.Duration // the time that has been added to types since the last call of reconcile
	startedAt  time.Duration // when the handler that is being timed was called

	signal       string // the name of the current signal, if it is for a handler
	beforeSignal uint64 // the value of Actor.Received when the actor took that signal
}

// beginSignal is called before the actor takes a signal that is for a handler.
func (t *typeTimer) beginSignal(sig *kernel.Signal) {
	t.signal = sig.Name()
	t.beforeSignal = t.meter.actor.Received()
}

// endSignal counts the current signal if it has not reached a handler, as a late reply does not. A trace lists it too.
func (t *typeTimer) endSignal() {
	if t.meter.actor.Received() == t.beforeSignal {
		t.meter.sample.byType.of(t.signal).Handled++
		t.meter.sample.lateSignals++
	}
	t.signal = ""
}

// IsDue reports whether the next handler is to be timed.
func (t *typeTimer) IsDue() bool { return t.meter.actor.Received() >= t.next }

// Start is called before a handler that is to be timed.
func (t *typeTimer) Start(message any) {
	skipped := t.meter.actor.Received() - t.last
	t.last = t.meter.actor.Received()
	t.inInterval += skipped

	t.next = t.last + 1
	if t.inInterval >= exactTimings {
		stride := min(8*t.inInterval/exactTimings, maxStride)
		t.next += rand.Uint64N(2*stride - 1) // A fixed stride could always hit the same type.
	}

	t.current = t.meter.sample.byType.of(kernel.HandlerName(t.meter.actor, t.signal, message))
	t.weight = int64(skipped)
	t.startedAt = t.meter.now()
}

// Stop is called after each handler.
func (t *typeTimer) Stop() {
	if t.current != nil {
		t.current.Handled += t.weight
		busy := (t.meter.now() - t.startedAt) * time.Duration(t.weight)
		t.current.Busy += busy
		t.explained += busy
		t.current = nil
	}
	if t.signal != "" {
		t.endSignal()
	}
}

// reconcile is called between handlers, with the busy time since its previous call. If the sample has missed a slow
// handler, it times all handlers again, in order to catch the next one.
func (t *typeTimer) reconcile(busy time.Duration) {
	if missed := busy - t.explained; t.inInterval >= exactTimings && missed >= unexplainedMin {
		t.meter.sample.byType.of(notTimed).Busy += missed
		t.inInterval = 0
		t.next = 0
	}
	t.explained = 0
}

// typeTotals holds one entry for each type of message.
type typeTotals []TypeMetrics

// of returns the entry for a type, which it adds if necessary. The pointer is valid until the next call.
func (all *typeTotals) of(name string) *TypeMetrics {
	for i := range *all {
		if (*all)[i].Type == name {
			return &(*all)[i]
		}
	}
	if len(*all) >= maxTypes && name != otherTypes {
		return all.of(otherTypes)
	}
	*all = append(*all, TypeMetrics{Type: name})
	return &(*all)[len(*all)-1]
}

func (all *typeTotals) merge(other typeTotals) {
	for _, m := range other {
		total := all.of(m.Type)
		total.Handled += m.Handled
		total.Busy += m.Busy
	}
}

// sorted returns the entries with the busiest first.
func (all typeTotals) sorted() []TypeMetrics {
	list := []TypeMetrics(all)
	slices.SortFunc(list, func(a, b TypeMetrics) int {
		return cmp.Or(cmp.Compare(b.Busy, a.Busy), strings.Compare(a.Type, b.Type))
	})
	return list
}
