package analysis

import (
	"slices"

	"eddy/workload/history"
)

// This file finds the anomalies that do not depend on the order of polls.

// offsets finds offsets with several messages, and messages at several offsets.
func (a *analyzer) offsets(l *log) {
	for i := range l.slots {
		s := &l.slots[i]
		if len(s.others) > 0 {
			a.add(InconsistentOffsets, Case{
				Key:    l.key,
				Offset: s.offset,
				Index:  i,
				Values: l.list(s.values()),
				Ops:    a.showing(l, s.offset, s.values()),
			})
		}
	}

	for _, v := range l.repeated() {
		c := Case{Key: l.key, Value: l.messages.Value(v), Index: int(l.facts[v].first)}
		for i := l.facts[v].first; i <= l.facts[v].last; i++ {
			if s := &l.slots[i]; s.value == v || slices.Contains(s.others, v) {
				c.Offsets = append(c.Offsets, s.offset)
				c.Ops = append(c.Ops, a.showing(l, s.offset, []int32{v})...)
			}
		}
		a.add(Duplicate, c)
	}
}

// casesShownMax limits the number of cases that list their operations, because finding those takes a pass over the
// history.
const casesShownMax = 32

// showing returns, for each message, the first operation that has it at the given offset.
func (a *analyzer) showing(l *log, offset int64, values []int32) []int {
	if len(a.found.Cases[InconsistentOffsets])+len(a.found.Cases[Duplicate]) >= casesShownMax {
		return nil
	}

	var all []int
	for _, v := range values {
		i := slices.IndexFunc(a.ops, func(o operation) bool {
			return (o.f == "poll" || o.hasOffset) && slices.Contains(o.messages, message{offset, l.number, v})
		})
		if i >= 0 && !slices.Contains(all, int(a.ops[i].at)) {
			all = append(all, int(a.ops[i].at))
		}
	}
	return all
}

// lost finds lost writes. If a message has several offsets, its last offset determines whether it should have been
// polled, and its first offset determines how far the log was polled.
func (a *analyzer) lost(l *log) {
	bound := int32(none) // the furthest slot that was polled
	for _, f := range l.facts {
		if f.reader != none {
			bound = max(bound, f.first)
		}
	}
	if bound == none {
		return
	}

	furthest := int32(none) // the poll that returned a message in that slot
	for _, v := range l.slots[bound].values() {
		if r := l.facts[v].reader; r != none {
			furthest = r
			break
		}
	}

	for i := range l.slots[:bound+1] {
		for _, v := range l.slots[i].values() {
			f := l.facts[v]
			if f.last != int32(i) || f.reader != none || f.sent != history.OK {
				continue
			}
			a.add(LostWrite, Case{
				Key:          l.key,
				Value:        l.messages.Value(v),
				Index:        int(f.first),
				MaxReadIndex: int(bound),
				Ops:          a.at(f.writer, furthest),
			})
		}
	}
}

// unsent finds polled messages that were never sent, or were sent only after the poll.
func (a *analyzer) unsent(l *log) {
	for v, f := range l.facts {
		if f.reader == none {
			continue
		}

		c := Case{Key: l.key, Value: l.messages.Value(int32(v)), Ops: a.at(f.reader)}
		if f.writer == none {
			a.add(Unsent, c)
			continue
		}
		if begun := a.begin(f.writer); begun > int(a.ops[f.reader].at) {
			c.Ops = []int{int(a.ops[f.reader].at), begun}
			a.add(FutureRead, c)
		}
	}
}

// begin returns the position of an operation's invocation.
func (a *analyzer) begin(op int32) int {
	at := int(a.ops[op].at)
	if invoked, ok := a.pairs.Of(at); ok {
		return invoked
	}
	return at
}

// unseenOpsMax limits the number of operations in an [UnseenMessages].
const unseenOpsMax = 2

// unseen finds acknowledged messages that were never polled, and counts the others.
func (a *analyzer) unseen(l *log) {
	var all []int32
	for v, f := range l.facts {
		if f.sent != history.OK {
			continue
		}
		a.found.Sent++
		if f.reader != none {
			a.found.Polled++
			continue
		}
		all = append(all, int32(v))
	}
	if len(all) == 0 {
		return
	}

	l.messages.Sort(all)
	u := UnseenMessages{Key: l.key, Messages: l.list(all)}
	for _, v := range all[:min(unseenOpsMax, len(all))] {
		u.Ops = append(u.Ops, a.at(l.facts[v].writer)...)
	}
	a.found.Unseen = append(a.found.Unseen, u)
}
