package kafkalogs

import (
	"fmt"
	"slices"
	"strconv"

	"eddy/internal/explain/claim"
	"eddy/internal/explain/stores"
	"eddy/workload/report"
)

// accessesShown is the number of accesses that are listed for each send.
const accessesShown = 4

// wrongOffset describes a send whose offset is not higher than an earlier
// send's.
func (t *traffic) wrongOffset(first, second *request) *finding {
	f := &finding{kind: "wrong offset", reply: second}
	f.text = fmt.Sprintf("offset %d of key %s was given to two messages:"+
		" %s acknowledged message %s at %s, and %s acknowledged message %s at %s.",
		first.offset, first.key,
		first.node, first.message, report.Seconds(first.replied, second.replied),
		second.node, second.message, report.Seconds(second.replied, first.replied))
	if first.offset != second.offset {
		f.text = fmt.Sprintf("%s. %s gave the later message %s the lower offset %d at %s.", first.acknowledged(),
			second.node, second.message, second.offset, report.Seconds(second.replied))
	}

	if first.node == second.node {
		f.causes = t.KillBetween(first.node, first.replied, second.Sent)
	}
	if t.alone(first) && t.alone(second) {
		f.causes = append(f.causes, chosenAlone(first, second))
		return f
	}

	accesses := t.accessesOf(first, second)
	if shown := lastOfEach(accesses, first, second); len(shown) > 0 {
		f.text += " While these sends were open, " + describeAccesses(shown) + "."
	}

	used := keysWritten(first, accesses)
	f.causes = slices.Concat(
		f.causes,
		t.changedBetween(first, second, used),
		staleRead(second, accesses, used),
		t.rejected(second, accesses),
		t.rejected(first, accesses),
		rejectedOffset(first, second, accesses),
		unconditionalWrite(first, second, accesses),
		t.removedFromLog(first, second),
	)
	return f
}

// lowers reports whether an access replaced a number with a smaller one.
func lowers(a *stores.Access) bool {
	before, err1 := strconv.Atoi(a.Replaced())
	after, err2 := strconv.Atoi(a.Value)
	return err1 == nil && err2 == nil && after < before
}

// chosenAlone describes two offsets that were chosen without any communication. That is a cause only if two nodes chose
// them. On one node, an overlap of the sends makes a race possible, but does not prove it.
func chosenAlone(first, second *request) claim.Claim {
	if first.node != second.node {
		return claim.Claim{Mechanism: claim.Isolation, Text: neitherCommunicated}
	}

	c := claim.Claim{Detail: "sends in sequence", Text: " The two sends did not overlap on " + first.node}
	if first.stay.overlaps(second.stay) {
		c.Detail = "concurrent sends"
		c.Text = " Both sends were open on " + first.node + " at the same time"
	}
	c.Text += ", and it sent no message to another node or to a store during either."
	return c
}

// changedBetween proposes the last write between two sends to a key that the first wrote and the second used, if it
// lowered a number or stored other data. It prefers a write that lowered a number.
func (t *traffic) changedBetween(first, second *request, used keySet) []claim.Claim {
	var between *stores.Access
	writes := make(map[string]*stores.Access) // for each key, the last write that changed its value
	t.replay(min(first.Sent, second.Sent), second.replied, func(a *stores.Access) {
		if role := roleOf(a.Key, second); role == unrelated || role == ofEntry || !used.mayHave(a) {
			return
		}

		last := writes[describeKey(a)]
		takesOffset := a.Type == "cas" && a.Wrote && counts(a.Key, a.Value, second)
		consults := a.Type == "read" || takesOffset
		if consults && second.made(a) && last != nil {
			if between == nil || (lowers(last) && !lowers(between)) {
				between = last
			}
		}

		changesValue := a.Wrote && a.Held != nil && a.Value != a.Held.Value
		if changesValue && a.At > first.Sent && (last == nil || lowers(a) || !lowers(last)) {
			writes[describeKey(a)] = a
		}
	})

	if between == nil {
		return nil
	}
	if c := t.overwrite(between, second); c.Mechanism == claim.KeyCollision || lowers(between) {
		return []claim.Claim{c}
	}
	return nil
}

// accessesOf returns the accesses that may belong to two sends.
func (t *traffic) accessesOf(first, second *request) (all []*stores.Access) {
	t.replay(min(first.Sent, second.Sent), second.replied, func(a *stores.Access) {
		if roleOf(a.Key, second) != unrelated && (first.open(a.At) || second.open(a.At)) {
			all = append(all, a)
		}
	})

	// If a node made no access itself, it may have forwarded its send.
	for _, send := range []*request{first, second} {
		if !slices.ContainsFunc(all, send.made) {
			return all
		}
	}
	return slices.DeleteFunc(all, func(a *stores.Access) bool { return !first.made(a) && !second.made(a) })
}

// made reports whether the access was made by the request's node while the
// request was open.
func (r *request) made(a *stores.Access) bool { return a.Node == r.node && r.open(a.At) }

// lastOfEach returns the last few accesses during each of two sends, preferring
// accesses to keys that were written. If the sends were appended to a list, it
// leaves out the accesses that came after the append.
func lastOfEach(all []*stores.Access, first, second *request) []*stores.Access {
	adds := func(a *stores.Access, send *request) bool {
		if a.Type == "read" || roleOf(a.Key, send) == ofEntry {
			return false
		}
		return holds(a.Key, a.Value, send) && !holds(a.Key, a.Replaced(), send)
	}
	if slices.ContainsFunc(all, func(a *stores.Access) bool { return adds(a, first) }) {
		all = slices.DeleteFunc(slices.Clone(all), func(a *stores.Access) bool {
			if adds(a, first) || adds(a, second) {
				return false
			}
			return holds(a.Key, a.Value, first) || holds(a.Key, a.Value, second)
		})
	}

	written := slices.DeleteFunc(slices.Clone(all), func(a *stores.Access) bool {
		writesSameKey := func(b *stores.Access) bool { return b.Type != "read" && describeKey(b) == describeKey(a) }
		return !slices.ContainsFunc(all, writesSameKey)
	})
	if len(written) > 0 {
		all = written
	}

	shown := make(map[*stores.Access]bool)
	for _, send := range []*request{first, second} {
		own := slices.ContainsFunc(all, send.made) // If not, the node may have forwarded the send.
		n := 0
		for _, a := range slices.Backward(all) {
			if n < accessesShown && send.open(a.At) && (!own || send.made(a)) {
				shown[a] = true
				n++
			}
		}
	}
	return slices.DeleteFunc(slices.Clone(all), func(a *stores.Access) bool { return !shown[a] })
}

// staleRead proposes as the cause the last read of a key during a send, if it
// returned a stale value and the node did not then confirm that value with a
// cas.
func staleRead(send *request, accesses []*stores.Access, used keySet) []claim.Claim {
	checked := make(map[string]bool)
	for _, a := range slices.Backward(accesses) {
		if !send.made(a) || checked[describeKey(a)] || a.Type == "write" {
			continue
		}
		checked[describeKey(a)] = true

		if a.Stale() && roleOf(a.Key, send) >= ofKey && used.mayHave(a) {
			text := " " + a.StaleText() + "."
			return []claim.Claim{{Mechanism: claim.StaleRead, Events: []claim.Event{a.Event()}, Text: text}}
		}
	}
	return nil
}

// unconditionalWrite proposes that the write for one send overwrote the write for the other, or a later one, which had
// happened after the node last read that key.
func unconditionalWrite(first, second *request, accesses []*stores.Access) []claim.Claim {
	for i, w := range accesses {
		if w.Type != "write" || !w.Wrote || w.Held == nil || w.Uncertain() {
			continue
		}
		if !overwrites(w, second, first, accesses[:i]) && !overwrites(w, first, second, accesses[:i]) {
			continue
		}

		text := fmt.Sprintf(" Key %s changed between a read of %s and its write at %s, which replaced %s with %s."+
			" Unlike a cas, a write succeeds even then.",
			clip(w.Key), w.Node, report.Seconds(w.At), clip(w.Held.Value), clip(w.Value))
		events := []claim.Event{w.Event()}
		return []claim.Claim{{Mechanism: claim.LostUpdate, Detail: "no cas", Events: events, Text: text}}
	}
	return nil
}

// overwrites reports whether w is the write for send, and the key was written for the other send after the node had
// last read it. earlier holds the accesses before w.
func overwrites(w *stores.Access, send, other *request, earlier []*stores.Access) bool {
	if !send.made(w) || !reflects(w.Key, w.Value, send) || roleOf(w.Key, send) == ofEntry {
		return false
	}

	overwrote := w.Held.Node == other.node && other.open(w.Held.Since) && reflects(w.Key, w.Held.Value, other)
	for _, a := range slices.Backward(earlier) {
		switch {
		case describeKey(a) != describeKey(w):
		case a.Type == "read" && send.made(a):
			return overwrote && a.Replaced() != w.Held.Value
		case !overwrote:
			overwrote = a.Wrote && other.made(a) && reflects(a.Key, a.Value, other)
		}
	}
	return false
}

// reflects reports whether a stored value has the entry of a send, or is a counter that yields its offset.
func reflects(storeKey, value string, send *request) bool {
	return holds(storeKey, value, send) || counts(storeKey, value, send)
}

// removedFromLog proposes as the cause the write that removed the first send's
// message from a log before the second send completed.
func (t *traffic) removedFromLog(first, second *request) []claim.Claim {
	s := t.storageOf(first, second)
	if s.removed == nil || s.removed.Uncertain() || roleOf(s.removed.Key, first) == ofEntry {
		return nil
	}
	if s.removed.Type == "cas" && !holds(s.removed.Key, s.removed.Value, second) {
		return nil // The node knew the old log, and may have kept the message in a form that is not recognised.
	}

	c := t.overwrite(s.removed, first)
	c.Text += fmt.Sprintf(" That removed message %s.", first.message)
	return []claim.Claim{c}
}

// keySet holds store keys, as [describeKey] names them. If it is empty, the keys are not known.
type keySet map[string]bool

func (s keySet) mayHave(a *stores.Access) bool { return len(s) == 0 || s[describeKey(a)] }

// keysWritten returns the keys that were written for a send.
func keysWritten(send *request, accesses []*stores.Access) keySet {
	keys := make(keySet)
	for _, a := range accesses {
		if a.Type != "read" && send.open(a.At) && reflects(a.Key, a.Value, send) {
			keys[describeKey(a)] = true
		}
	}
	return keys
}
