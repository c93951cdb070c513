package logs

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"

	"eddy/internal/text/jsontext"
	"eddy/testbench/explain/internal/claim"
	"eddy/testbench/explain/stores"
	"eddy/trace"
	"eddy/workload/report"
)

// accessesShown is the number of accesses that are listed for each send.
const accessesShown = 4

// wrongOffset describes a send whose offset is not higher than an earlier
// send's.
func (t *traffic) wrongOffset(first, second *request) *finding {
	f := &finding{reply: second, text: fmt.Sprintf(
		"offset %d of key %s was given to two messages: %s acknowledged message %s at %s, and %s acknowledged message %s at %s.",
		first.offset, first.key, first.node, first.message, report.Seconds(first.replied, second.replied),
		second.node, second.message, report.Seconds(second.replied, first.replied))}
	if first.offset != second.offset {
		f.text = fmt.Sprintf("%s. %s gave the later message %s the lower offset %d at %s.", first.acknowledged(),
			second.node, second.message, second.offset, report.Seconds(second.replied))
	}
	if first.node == second.node {
		f.causes = t.killOf(first.node, first.replied, second.sent)
	}
	constant := t.constantOffset(second)
	f.text, f.evident = f.text+constant, constant != ""
	if again := first.answeredAgain + second.answeredAgain; again != "" {
		f.text, f.evident = f.text+again, true
		return f
	}
	if t.alone(first) && t.alone(second) {
		if constant == "" { // Neither a race nor a lack of messages explains an offset that never changes.
			f.causes = append(f.causes, t.chosenAlone(first, second)...)
		}
		return f
	}
	if replaced := t.replacedOffset(first) + t.replacedOffset(second); replaced != "" {
		f.text, f.evident = f.text+replaced, true
		return f
	}
	accesses := t.accessesOf(first, second)
	if shown := lastOfEach(t.leadingTo(accesses, first, second), first, second); len(shown) > 0 {
		f.text += " While these sends were open, " + describeAccesses(shown) + "."
	}
	if len(accesses) > 0 {
		used := t.keysWritten(first, accesses)
		appended, unwritten := appendedAfter(first, second, accesses), t.neverWritten(first, second, accesses)
		if len(appended) > 0 && len(unwritten) > 0 { // The log is intact, so the offset may come from the other key.
			appended[0].Text += unwritten[0].Text
		}
		f.causes = slices.Concat(f.causes, t.changedBetween(first, second, used), staleRead(second, accesses, used),
			t.rejected(second, accesses), t.rejected(first, accesses), t.unusedStep(first, second, accesses),
			t.rejectedOffset(first, second, accesses), appended, unconditionalWrite(first, second, accesses),
			t.removedFromLog(first, second), t.notWritten(first, second, accesses), unwritten)
	}
	// If a store has a counter, the messages between the nodes say nothing about the offsets.
	if !slices.ContainsFunc(accesses, func(a *stores.Access) bool { return a.Type != "read" && counts(a.Key, a.Value, second) }) &&
		(constant == "" || t.notAwaited(second) != "") {
		f.causes = append(f.causes, t.uncoordinated(first, second)...)
	}
	return f
}

// constantSendsMin is the number of sends that one node must acknowledge with the same offset before that offset is
// called constant.
const constantSendsMin = 4

// constantOffset returns a sentence if all sends to the key of a send got the same offset. Otherwise it returns "".
func (t *traffic) constantOffset(send *request) string {
	var ofKey, ofNode, ofRun int
	everywhere := true
	for _, r := range t.requests {
		if r.typ != "send" || !r.ok {
			continue
		}
		ofRun, everywhere = ofRun+1, everywhere && r.offset == send.offset
		if r.key == send.key {
			if ofKey++; r.node == send.node {
				ofNode++
			}
		}
	}
	switch {
	case len(t.log(send.key).acked) > 1 || ofNode < constantSendsMin || t.Run.Sampled > 0:
		return ""
	case everywhere && t.probed == claim.Forever:
		return fmt.Sprintf(" All %s acknowledged sends of the run got that offset.", report.Grouped(ofRun))
	}
	return fmt.Sprintf(" The first %s acknowledged sends to that key all got that offset.", report.Grouped(ofKey))
}

// commitBetween proposes a commit that the node handled between two of its sends, if the second send got the committed
// offset or the next one.
func (t *traffic) commitBetween(first, second *request) []claim.Claim {
	for _, r := range slices.Backward(t.requests) {
		if r.typ != "commit_offsets" || r.node != second.node || r.sent > second.replied || r.replied < first.sent {
			continue
		}
		offset, err := strconv.ParseInt(string(jsontext.Field([]byte(r.offsets), second.key)), 10, 64)
		if err == nil && (offset == second.offset || offset+1 == second.offset) {
			return []claim.Claim{{Mechanism: claim.WrongReply, Text: fmt.Sprintf(
				" At %s, %s was asked to commit offset %d of that key.", report.Seconds(r.sent, first.replied, second.replied), r.node, offset)}}
		}
	}
	return nil
}

// lowers reports whether an access replaced a number with a smaller one.
func lowers(a *stores.Access) bool {
	before, err1 := strconv.Atoi(held(a))
	after, err2 := strconv.Atoi(a.Value)
	return err1 == nil && err2 == nil && after < before
}

// chosenAlone describes two offsets that were chosen without any communication.
func (t *traffic) chosenAlone(first, second *request) []claim.Claim {
	switch {
	case first.node != second.node:
		return []claim.Claim{{Mechanism: claim.Isolation,
			Text: " Neither node sent a message to another node or to a store between its request and its reply." +
				t.notAwaited(first) + t.notAwaited(second)}}
	case first.stay.overlaps(second.stay):
		return []claim.Claim{{Mechanism: claim.WrongReply, Text: fmt.Sprintf(
			" Both sends were open on %s at the same time, and it sent no message to another node or to a store meanwhile.", first.node)}}
	}
	return append(t.commitBetween(first, second), t.inSequence(first, second))
}

// inSequence describes two sends that one node handled one after the other, without any communication. That rules out a
// race between them, but it is a cause only if a poll shows that the first was acknowledged with the wrong offset.
func (t *traffic) inSequence(first, second *request) claim.Claim {
	c := claim.Claim{Text: fmt.Sprintf(" The two sends did not overlap: %s had replied to the first before it received the second."+
		" It sent no message to another node or to a store during either.", first.node)}
	if p, offset := t.firstPollOf(first); p != nil && offset != first.offset {
		c.Mechanism = claim.WrongReply
		c.Text += fmt.Sprintf(" The first poll that returned message %s, on %s at %s, had it at offset %d instead of %d.",
			first.message, p.node, report.Seconds(p.replied), offset, first.offset)
	}
	return c
}

// firstPollOf returns the first poll that returned the message of a send, or nil, and the offset at which it did. If the
// reply has the message more than once, it prefers the acknowledged offset.
func (t *traffic) firstPollOf(send *request) (found *poll, offset int64) {
	err := t.each(func(m *trace.Message) bool {
		r := t.polls[m.ID]
		if r == nil || m.Kind != trace.MessageSent {
			return true
		}
		for _, p := range pollsOf(r, m.Body) {
			for _, e := range p.entries {
				if p.key == send.key && e.message == send.message && (found == nil || e.offset == send.offset) {
					found, offset = p, e.offset
				}
			}
		}
		return found == nil
	})
	t.err = cmp.Or(t.err, err)
	return found, offset
}

// changedBetween proposes the last write between two sends to a key that the first wrote and the second used, if it
// lowered a number or stored other data. It prefers a write that lowered a number.
func (t *traffic) changedBetween(first, second *request, used keySet) []claim.Claim {
	var between *stores.Access
	writes := make(map[string]*stores.Access) // for each key, the last write that changed its value
	t.replay(min(first.sent, second.sent), second.replied, func(a *stores.Access) {
		if role := roleOf(a.Key, second); role == unrelated || role == ofEntry || !used.mayHave(a) {
			return
		}
		last := writes[place(a)]
		consults := a.Type == "read" || a.Type == "cas" && a.Wrote && t.yields(a, second)
		if consults && second.made(a) && last != nil && (between == nil || lowers(last) && !lowers(between)) {
			between = last
		}
		if a.Wrote && a.Held != nil && a.Value != a.Held.Value && a.At > first.sent && (last == nil || lowers(a) || !lowers(last)) {
			writes[place(a)] = a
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
	t.replay(min(first.sent, second.sent), second.replied, func(a *stores.Access) {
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
		return a.Type != "read" && roleOf(a.Key, send) != ofEntry && holds(a.Key, a.Value, send) && !holds(a.Key, held(a), send)
	}
	if slices.ContainsFunc(all, func(a *stores.Access) bool { return adds(a, first) }) {
		all = slices.DeleteFunc(slices.Clone(all), func(a *stores.Access) bool {
			return !adds(a, first) && !adds(a, second) && (holds(a.Key, a.Value, first) || holds(a.Key, a.Value, second))
		})
	}
	written := slices.DeleteFunc(slices.Clone(all), func(a *stores.Access) bool {
		return !slices.ContainsFunc(all, func(b *stores.Access) bool { return b.Type != "read" && place(b) == place(a) })
	})
	if len(written) > 0 {
		all = written
	}
	shown := make(map[*stores.Access]bool)
	for _, send := range []*request{first, second} {
		own, n := slices.ContainsFunc(all, send.made), 0
		for _, a := range slices.Backward(all) {
			if n < accessesShown && send.open(a.At) && (!own || send.made(a)) {
				shown[a], n = true, n+1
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
		if !send.made(a) || checked[place(a)] || a.Type == "write" {
			continue
		}
		if checked[place(a)] = true; a.Stale() && roleOf(a.Key, send) >= ofKey && used.mayHave(a) {
			return []claim.Claim{{Mechanism: claim.StaleRead, Events: eventOf(a), Text: " " + a.StaleText() + "."}}
		}
	}
	return nil
}

// unconditionalWrite proposes that the write for one send overwrote the write for the other, or a later one, which had
// happened after the node last read that key.
func unconditionalWrite(first, second *request, accesses []*stores.Access) []claim.Claim {
	for i, w := range accesses {
		for _, pair := range [][2]*request{{second, first}, {first, second}} {
			send, other := pair[0], pair[1]
			if w.Type != "write" || !w.Wrote || w.Held == nil || w.Uncertain() || !send.made(w) || !reflects(w.Key, w.Value, send) ||
				roleOf(w.Key, send) == ofEntry {
				continue
			}
			overwrote := w.Held.Node == other.node && other.open(w.Held.Since) && reflects(w.Key, w.Held.Value, other)
			for _, r := range slices.Backward(accesses[:i]) {
				if place(r) != place(w) {
					continue
				}
				if r.Type != "read" || !send.made(r) {
					overwrote = overwrote || r.Wrote && other.made(r) && reflects(r.Key, r.Value, other)
					continue
				}
				if !overwrote || held(r) == w.Held.Value {
					break
				}
				return []claim.Claim{{Mechanism: claim.LostUpdate, Events: eventOf(w), Text: fmt.Sprintf(
					" Key %s changed between a read of %s and its write at %s, which replaced %s with %s. Unlike a cas, a write succeeds even then.",
					clip(w.Key), w.Node, report.Seconds(w.At), clip(w.Held.Value), clip(w.Value))}}
			}
		}
	}
	return nil
}

// reflects reports whether a stored value has the entry of a send, or is a counter that yields its offset.
func reflects(storeKey, value string, send *request) bool {
	return holds(storeKey, value, send) || counts(storeKey, value, send)
}

// rejectedOffset proposes that a node assigned an offset although its cas on
// the counter had been rejected.
func (t *traffic) rejectedOffset(first, second *request, accesses []*stores.Access) []claim.Claim {
	for _, a := range slices.Backward(accesses) {
		if !a.Failed || a.Type != "cas" || !t.yields(a, second) || !first.made(a) && !second.made(a) {
			continue
		}
		successes, most := make(map[string]int), 0 // number of successful writes of each value
		for _, b := range accesses {
			if b.Type != "read" && !b.Failed && place(b) == place(a) {
				successes[b.Value]++
				most = max(most, successes[b.Value])
			}
		}
		if successes[a.Value] == 1 && most == 1 && first.offset == second.offset {
			return []claim.Claim{{Mechanism: claim.RejectedCAS, Events: eventOf(a), Text: fmt.Sprintf(
				" %s rejected a cas of %s to %s at %s, and both sends were still acknowledged with offset %d.",
				a.Store, a.Node, clip(a.Value), report.Seconds(a.At), second.offset)}}
		}
	}
	return nil
}

// unusedStep proposes that a send did not get the offset that its own cas of a counter had reserved. Only one write yields
// the offset of the two sends, and another one during them yields an offset that no send got.
func (t *traffic) unusedStep(first, second *request, accesses []*stores.Access) []claim.Claim {
	steps := slices.DeleteFunc(slices.Clone(accesses), func(a *stores.Access) bool { return !a.Wrote || a.Type != "cas" })
	yields := func(a *stores.Access) bool { return t.yields(a, second) }
	i := slices.IndexFunc(steps, yields)
	if i < 0 || slices.ContainsFunc(steps[i+1:], yields) || first.offset != second.offset || t.Run.Sampled > 0 {
		return nil
	}
	for _, a := range steps {
		value, err := strconv.ParseInt(part(a.Key, a.Value, second), 10, 64)
		if err != nil || place(a) != place(steps[i]) || !first.made(a) && !second.made(a) ||
			slices.ContainsFunc(t.counterLeads(second), func(lead int64) bool { return t.log(second.key).byOffset[value-lead] != nil }) ||
			slices.ContainsFunc(t.handling(a.Node, a.At), func(r *request) bool { return r.typ == "send" && r.key == second.key && !r.ok }) {
			continue
		}
		return []claim.Claim{{Mechanism: claim.WrongReply, Events: eventOf(a), Text: fmt.Sprintf(
			" Also in that time, %s, but no send to key %s was acknowledged with the offset that this cas yields.",
			describeAccesses([]*stores.Access{a}), second.key)}}
	}
	return nil
}

// removedFromLog proposes as the cause the write that removed the first send's
// message from a log before the second send completed.
func (t *traffic) removedFromLog(first, second *request) []claim.Claim {
	s := t.storageOf(first, second)
	if s.removed == nil || s.removed.Uncertain() || roleOf(s.removed.Key, first) == ofEntry {
		return nil
	}
	c := t.overwrite(s.removed, first)
	c.Text += fmt.Sprintf(" That removed message %s.", first.message)
	return []claim.Claim{c}
}

// notWritten proposes that no store was changed between the first send and the
// second. Nodes that exchange messages need no store.
func (t *traffic) notWritten(first, second *request, accesses []*stores.Access) []claim.Claim {
	if t.betweenNodes || second.sent <= first.replied || !slices.ContainsFunc(accesses, second.made) {
		return nil
	}
	changed := false
	t.replay(first.sent, second.sent, func(a *stores.Access) { changed = changed || a.Wrote && a.Value != held(a) })
	if changed {
		return nil
	}
	return []claim.Claim{{Mechanism: claim.NotKept, Text: " No node changed a store from the first request until the second."}}
}

// neverWritten proposes as the cause a key that is named after the log and was
// read during both sends, but that no node ever wrote.
func (t *traffic) neverWritten(first, second *request, accesses []*stores.Access) []claim.Claim {
	var reads []*stores.Access
	for _, a := range accesses {
		if a.Type == "read" && a.Held == nil && second.made(a) && roleOf(a.Key, second) == ofKey &&
			slices.ContainsFunc(accesses, func(b *stores.Access) bool { return b != a && first.made(b) && place(b) == place(a) }) {
			reads = append(reads, a)
		}
	}
	if len(reads) == 0 || t.Run.Sampled > 0 {
		return nil
	}
	t.replay(0, claim.Forever, func(w *stores.Access) {
		if w.Wrote {
			reads = slices.DeleteFunc(reads, func(r *stores.Access) bool { return r.Store == w.Store && r.Key == w.Key })
		}
	})
	if len(reads) == 0 {
		return nil
	}
	return []claim.Claim{{Mechanism: claim.NotKept, Events: eventOf(reads[0]),
		Text: fmt.Sprintf(" During both sends, %s was read and did not exist. No node wrote that key in the whole run.", place(reads[0]))}}
}

// appendedAfter proposes that the second message was appended to a stored log which already had the first, and that no
// counter in a store was involved.
func appendedAfter(first, second *request, accesses []*stores.Access) []claim.Claim {
	if slices.ContainsFunc(accesses, func(a *stores.Access) bool { return counts(a.Key, a.Value, second) }) {
		return nil
	}
	for _, w := range accesses {
		if w.Wrote && second.made(w) && holds(w.Key, w.Value, second) && !holds(w.Key, held(w), second) &&
			holds(w.Key, w.Value, first) && holds(w.Key, held(w), first) {
			return []claim.Claim{{Mechanism: claim.WrongReply, Events: eventOf(w), Text: fmt.Sprintf(
				" %s added message %s to a log that already had message %s, and kept both, but the send still got offset %d.",
				w.Node, second.message, first.message, second.offset)}}
		}
	}
	return nil
}
