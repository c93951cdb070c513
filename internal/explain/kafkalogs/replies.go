package kafkalogs

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"eddy/internal/base/jsontext"
	"eddy/internal/explain/claim"
	"eddy/internal/workloadkit/kafka/analysis"
	"eddy/trace"
	"eddy/workload/history"
	"eddy/workload/report"
)

// poll holds the part of a poll request and its reply that concerns one key.
type poll struct {
	*request
	key     string
	from    int64
	entries []entry
}

type entry struct {
	offset  int64
	message string
}

// firstWrongReply returns the earliest wrong reply, or nil. A message that no
// poll returns becomes evident only at the end of the run, so that case is
// considered last.
func (t *traffic) firstWrongReply() *finding {
	first := t.collision[0]
	second := t.collision[1]
	if second == nil || !t.found(analysis.InconsistentOffsets) {
		first, second = t.firstDecrease()
	}

	readers := make(readers)
	for m := range t.Messages(0, t.probed) {
		if second != nil && m.ID == second.ReplyNumber {
			return t.wrongOffset(first, second)
		}

		r := t.polls[m.ID]
		if r == nil || m.Kind != trace.MessageSent {
			continue
		}
		for _, p := range pollsOf(r, m.Body) {
			if f := t.check(p); f != nil {
				return f
			}
			if rejected := readers.advance(p); rejected != nil && t.found(analysis.PollSkip) {
				return skippedByClient(rejected, p)
			}
		}
	}

	if t.found(analysis.Unseen, analysis.LostWrite) && t.Covers(claim.Forever) {
		return t.neverPolled()
	}
	return nil
}

// firstDecrease returns the first pair of sends in which the later send got a
// lower offset, although it began after the earlier one was acknowledged.
func (t *traffic) firstDecrease() (earlier, later *request) {
	if !t.found(analysis.NonmonotonicSend) {
		return nil, nil
	}

	for _, l := range t.logs {
		var first *request // the send that was acknowledged first among those with a higher offset
		for _, r := range slices.Backward(l.acked) {
			if first != nil && first.replied < r.Sent && (later == nil || r.ReplyNumber < later.ReplyNumber) {
				earlier = first
				later = r
			}
			if first == nil || r.ReplyNumber < first.ReplyNumber {
				first = r
			}
		}
	}
	return earlier, later
}

// pollsOf returns a poll for each key that a request names.
func pollsOf(r *request, reply []byte) (all []*poll) {
	lists := make(map[string][]byte)
	jsontext.EachField(jsontext.Field(reply, "msgs"), func(key string, list []byte) { lists[key] = list })

	jsontext.EachField([]byte(r.offsets), func(key string, from []byte) {
		p := &poll{request: r, key: key}
		p.from, _ = strconv.ParseInt(string(from), 10, 64)
		for pair := jsontext.In(lists[key]); pair.Next(); {
			parts := jsontext.In(pair.Value)
			if !parts.Next() {
				return
			}
			offset, err := strconv.ParseInt(string(parts.Value), 10, 64)
			if err != nil || !parts.Next() {
				return // The client rejects such a reply.
			}
			p.entries = append(p.entries, entry{offset, history.Canonical(parts.Value)})
		}
		all = append(all, p)
	})
	return all
}

// check describes what is wrong with a poll. It returns nil if the poll is correct.
func (t *traffic) check(p *poll) *finding {
	if f := t.checkEntries(p); f != nil {
		return f
	}
	return t.checkGaps(p)
}

// checkEntries describes the first wrong entry of a poll, or returns nil. It marks the sends before that entry as
// polled.
func (t *traffic) checkEntries(p *poll) *finding {
	l := t.log(p.key)
	for i, e := range p.entries {
		send := l.byMessage[e.message]
		isUnsorted := i > 0 && e.offset <= p.entries[i-1].offset
		hasMoved := send != nil && send.polled && send.polledAt != e.offset

		switch {
		case send != nil && send.failed && t.found(analysis.AbortedRead):
			return t.abortedEntry(p, e, send)
		case isUnsorted && t.found(analysis.InternalNonmonotonicPoll, analysis.InconsistentOffsets):
			text := fmt.Sprintf("%s, and returned offset %d after offset %d. The offsets in a reply must increase.",
				p.requested(), e.offset, p.entries[i-1].offset)
			return &finding{kind: "unsorted", text: text, reply: p.request, evident: true}
		case contradicts(l, p, e) &&
			t.found(analysis.InconsistentOffsets, analysis.Duplicate, analysis.Unsent, analysis.FutureRead):
			return t.wrongEntry(p, e)
		case hasMoved && t.found(analysis.Duplicate):
			return t.wrongEntry(p, e)
		case e.offset < p.from && t.found(analysis.NonmonotonicPoll):
			text := fmt.Sprintf("%s, but returned the earlier offset %d.", p.requested(), e.offset)
			return &finding{kind: "too early", text: text, reply: p.request, evident: true}
		case send != nil:
			send.polled = true
			send.polledAt = e.offset
			if send.polledBy == nil || p.commit.failure() == "" {
				send.polledBy = p.request
			}
		}
	}
	return nil
}

// checkGaps describes the first acknowledged send that a poll has skipped, or returns nil. It marks the other sends
// that the poll should have returned as missed.
func (t *traffic) checkGaps(p *poll) *finding {
	l := t.log(p.key)
	sorted := slices.IsSortedFunc(p.entries, func(a, b entry) int { return cmp.Compare(a.offset, b.offset) })
	start, _ := slices.BinarySearchFunc(l.acked, p.from, func(r *request, from int64) int {
		return cmp.Compare(r.offset, from)
	})

	rest := p.entries
	for _, send := range l.acked[start:] {
		for len(rest) > 0 && rest[0].offset < send.offset {
			rest = rest[1:]
		}
		if len(rest) > 0 && rest[0].offset == send.offset {
			continue
		}

		if len(rest) > 0 && sorted && t.found(analysis.PollSkip, analysis.InternalPollSkip, analysis.LostWrite) {
			return t.skipped(p, send)
		}
		if send.replied < p.Sent {
			send.missedBy = p
			t.missed[p.request] = true
		}

		// A poll may end anywhere, so it is evidence only about the next
		// message. If the poll is empty although an earlier poll returned that
		// message, the log has lost its tail.
		if len(rest) == 0 && (len(p.entries) > 0 || !send.polled) {
			break
		}
	}
	return nil
}

// contradicts reports whether an entry in a poll's reply is inconsistent with
// the sends.
func contradicts(l *log, p *poll, e entry) bool {
	send := l.byMessage[e.message]
	if send != nil && send.ok && send.Sent <= p.replied {
		return send.offset != e.offset
	}
	return send == nil || send.Sent > p.replied || l.byOffset[e.offset] != nil
}

// requested returns a clause that describes the request of a poll.
func (p *poll) requested() string {
	return fmt.Sprintf("%s was polled for key %s from offset %d at %s", p.node, p.key, p.from, report.Seconds(p.Sent))
}

// returned describes the offsets that the poll returned near the given offset.
func (p *poll) returned(around int64) string {
	const before, after = 2, 2
	if len(p.entries) == 0 {
		return "no message"
	}

	at := slices.IndexFunc(p.entries, func(e entry) bool { return e.offset > around })
	if at < 0 {
		at = len(p.entries)
	}

	var shown []string
	if at > before {
		shown = append(shown, "…")
	}
	for _, e := range p.entries[max(0, at-before):min(len(p.entries), at+after)] {
		shown = append(shown, strconv.FormatInt(e.offset, 10))
	}
	if at+after < len(p.entries) {
		shown = append(shown, "…")
	}

	if len(p.entries) == 1 {
		return "offset " + shown[0]
	}
	return "the offsets " + strings.Join(shown, ", ")
}

// acknowledged returns a clause that describes the reply to a send.
func (r *request) acknowledged() string {
	return fmt.Sprintf("%s acknowledged message %s of key %s with offset %d at %s", r.node, r.message, r.key, r.offset,
		report.Seconds(r.replied))
}

// skipped describes a poll that omitted the entry of a send, although it returned a later one.
func (t *traffic) skipped(p *poll, send *request) *finding {
	text := fmt.Sprintf("%s, and returned %s, but not %d. %s.", p.requested(), p.returned(send.offset), send.offset,
		send.acknowledged())
	return &finding{
		kind:    "skipped",
		text:    text,
		reply:   p.request,
		send:    send,
		causes:  t.whyMissing(send, p),
		evident: true,
	}
}

// neverPolled describes the first acknowledged message that no poll returned,
// although a poll should have.
func (t *traffic) neverPolled() *finding {
	if f := t.uncountedPoll(); f != nil {
		return f
	}
	i := slices.IndexFunc(t.requests, func(r *request) bool { return r.missedBy != nil && !r.polled })
	if i < 0 {
		return nil
	}

	send := t.requests[i]
	p := send.missedBy
	text := fmt.Sprintf("%s, but no poll returned it. %s, and returned %s.", send.acknowledged(), p.requested(),
		p.returned(send.offset))
	f := &finding{kind: "never polled", text: text, reply: p.request, send: send}
	if !t.anyPolled && t.probed == claim.Forever {
		f.kind = "all polls empty"
		f.evident = true
		f.send = nil
		f.text += fmt.Sprintf(" Every poll_ok of the run was empty,"+
			" although %s asked for messages that had already been acknowledged.",
			report.Plural(len(t.missed), "poll", "polls"))
	}

	// A poll may return only a first part of a log. It is then not to blame if no poll for the rest was answered.
	if len(p.entries) == 0 || p.entries[len(p.entries)-1].offset > send.offset {
		f.causes = t.whyMissing(send, p)
	}
	return f
}

// abortedEntry describes an entry of a poll whose send has failed.
func (t *traffic) abortedEntry(p *poll, e entry, send *request) *finding {
	text := fmt.Sprintf("%s, and returned message %s at offset %d,"+
		" although %s answered its send with a definite error at %s.",
		p.requested(), e.message, e.offset, send.node, report.Seconds(send.replied))

	atOffset := *send
	atOffset.offset = e.offset
	if w := t.storageOf(&atOffset, p.request).stored; w != nil && send.open(w.At) {
		text += fmt.Sprintf(" While that send was open, %s had stored the message in %s at %s.",
			w.Node, describeKey(w), report.Seconds(w.At))
	}
	return &finding{kind: "aborted", text: text, reply: p.request, evident: true}
}

// wrongEntry describes an entry of a poll that contradicts the sends.
func (t *traffic) wrongEntry(p *poll, e entry) *finding {
	l := t.log(p.key)
	send := l.byMessage[e.message]
	holder := l.byOffset[e.offset] // the send that was acknowledged with the entry's offset

	// Two acknowledgements with one offset are simpler to check, even if the second came after the poll.
	pair := t.collision
	hasCollision := pair[1] != nil && pair[1].Sent <= p.replied && t.found(analysis.InconsistentOffsets)
	if hasCollision && (slices.Contains(pair[:], send) || slices.Contains(pair[:], holder)) {
		return t.wrongOffset(pair[0], pair[1])
	}

	f := &finding{kind: "wrong entry", reply: p.request, send: send, evident: true}
	f.text = fmt.Sprintf("%s, and returned message %s at offset %d", p.requested(), report.Clip(e.message), e.offset)
	switch {
	case send == nil || send.Sent > p.replied:
		f.send = nil
		f.text += ", although no client had sent that message to this key."
	case send.ok:
		f.text += fmt.Sprintf(", although %s acknowledged it with offset %d at %s.", send.node, send.offset,
			report.Seconds(send.replied))
	case send.polled && send.polledAt != e.offset && slices.Contains(p.entries, entry{send.polledAt, e.message}):
		f.text += fmt.Sprintf(", although the same reply also had it at offset %d.", send.polledAt)
	case send.polled && send.polledAt != e.offset:
		f.text += fmt.Sprintf(", although a poll had already returned it at offset %d.", send.polledAt)
	default:
		f.text += "."
	}

	if holder != nil && holder.Sent <= p.replied {
		f.text += " " + holder.acknowledged() + "."
		f.send = holder

		// The other causes explain a missing entry, but not a wrong one.
		f.causes = slices.DeleteFunc(t.whyMissing(holder, p), func(c claim.Claim) bool {
			return c.Mechanism != claim.LostUpdate && c.Mechanism != claim.KeyCollision && c.Mechanism != claim.Kill
		})
	}
	return f
}
