package kafkalogs

import (
	"fmt"
	"slices"
	"time"

	"eddy/actor/node/wire"
	"eddy/internal/base/jsontext"
	"eddy/internal/explain/claim"
	"eddy/internal/explain/payload"
	"eddy/internal/explain/stores"
	"eddy/trace"
	"eddy/workload/report"
)

// storage summarises the store accesses for one message, from its send until
// the reply to a later request.
type storage struct {
	during  []*stores.Access // the sender's writes, successful or not, while it handled the send
	stored  *stores.Access   // the first write that added the message
	removed *stores.Access   // the write that removed it, unless a later one added it again
	reads   []*stores.Access // the polled node's reads during the poll
	// readsBefore is the number of reads that preceded stored. Timestamps
	// cannot establish this, because they may be equal.
	readsBefore int
	// consulted is set if any node has read the key of stored since that write, or has had a cas of it rejected.
	consulted bool
}

// storageOf follows the message of a send through the stores, until the reply to the later request p.
func (t *traffic) storageOf(send, p *request) (s storage) {
	t.replay(send.Sent, max(send.replied, p.replied), func(a *stores.Access) {
		if !s.consulted && s.stored != nil && (a.Type == "read" || a.Failed) {
			s.consulted = describeKey(a) == describeKey(s.stored)
		}

		if a.Type == "read" {
			if p.made(a) && roleOf(a.Key, send) != unrelated {
				s.reads = append(s.reads, a)
			}
			return
		}

		if send.made(a) {
			s.during = append(s.during, a)
		}
		if !a.Wrote {
			return
		}

		switch {
		case s.stored == nil:
			if holds(a.Key, a.Value, send) && (roleOf(a.Key, send) == ofEntry || !holds(a.Key, a.Replaced(), send)) {
				s.stored = a
				s.readsBefore = len(s.reads)
			}
		case describeKey(a) != describeKey(s.stored) || a.At > p.replied:
		case holds(a.Key, a.Value, send):
			s.removed = nil
		case s.removed == nil:
			s.removed = a
		}
	})
	return s
}

// whyMissing proposes the reasons why a poll did not return the message of a send.
func (t *traffic) whyMissing(send *request, p *poll) []claim.Claim {
	s := t.storageOf(send, p.request)
	if s.stored != nil {
		return t.missingFromStore(&s, send, p)
	}
	return t.notStored(&s, send, p)
}

// neitherCommunicated is a sentence about two nodes that each replied to a request on their own.
const neitherCommunicated = " Neither node sent a message to another node or to a store" +
	" between its request and its reply."

// notStored explains why a poll missed a message that no store had received by then. The first claim that passes
// the check becomes the cause, so the order matters. What had already happened by the poll's reply comes first: a
// rejected write, a lost message or a kill. A write or a message that merely came late follows, and then the claims
// that rest on what the nodes did not do.
func (t *traffic) notStored(s *storage, send *request, p *poll) []claim.Claim {
	remote := send.node != p.node
	all := t.rejected(send, s.during)
	if remote {
		all = append(all, t.lostOnTheWay(send, p, p.replied)...)
	}

	all = append(all, t.KillBetween(send.node, send.replied, p.Sent)...)
	if remote {
		all = append(all, t.KillBetween(p.node, send.replied, p.Sent)...)
	}
	all = append(all, t.storedAfterPoll(s, send, p)...)
	if remote {
		// The first search stopped at the poll's reply. This one also finds a message that arrived after it.
		all = append(all, t.lostOnTheWay(send, p, max(p.replied, send.replied)+DelayMax)...)
	}
	all = append(all, t.unshared(send, p)...)

	switch {
	case len(s.during) > 0:
		shown := s.during[max(0, len(s.during)-accessesShown):]
		all = append(all, claim.Claim{Text: " While that send was open, " + describeAccesses(shown) + "."})
	case remote && t.alone(send) && t.alone(p.request):
		c := claim.Claim{Text: neitherCommunicated}
		if len(t.contacts[send.node]) == 0 {
			c.Mechanism = claim.Isolation
			c.Text = fmt.Sprintf(" Until the poll's reply, %s had sent no message to another node or to a store.",
				send.node)
		}
		all = append(all, c)
	}
	return all
}

// DelayMax limits how far past the replies the search for a late write or
// message goes. It avoids reading the rest of a long run.
const DelayMax = 2 * time.Second

// storedAfterPoll proposes that the message of a send was written to a store
// only after the poll's reply.
func (t *traffic) storedAfterPoll(s *storage, send *request, p *poll) (all []claim.Claim) {
	t.replay(p.replied, max(p.replied, send.replied)+DelayMax, func(w *stores.Access) {
		if all != nil || !w.Wrote || !holds(w.Key, w.Value, send) || holds(w.Key, w.Replaced(), send) {
			return
		}

		if len(s.reads) == 0 {
			text := fmt.Sprintf(" %s stored it in %s only at %s, after the poll's reply.",
				w.Node, describeKey(w), report.Seconds(w.At, p.replied))
			all = []claim.Claim{{Mechanism: claim.Late, Detail: "stored late", Text: text}}
		}
		for _, read := range s.reads {
			if describeKey(read) == describeKey(w) {
				all = []claim.Claim{readTooEarly(read, w, send)}
			}
		}
	})
	return all
}

// readTooEarly describes a read of a key that came before the write of a send's message to it.
func readTooEarly(read, w *stores.Access, send *request) claim.Claim {
	text := fmt.Sprintf(" %s stored it in %s only at %s, after %s had read that key at %s.", w.Node, describeKey(w),
		report.Seconds(w.At, read.At), read.Node, report.Seconds(read.At, w.At))
	if send.replied < w.At && send.replied <= read.At { // Otherwise the poll was free to miss the message.
		text += " The send was acknowledged before that write."
	}
	return claim.Claim{Mechanism: claim.Late, Detail: "stored late", Events: []claim.Event{read.Event()}, Text: text}
}

// missingFromStore explains why a poll missed a message that had been written
// to a store.
//
// An overwrite counts only if a node read the key, or had a cas of it rejected, before the poll's reply; otherwise it
// was harmless. The other causes compare the write with the polled node's reads of that key during the poll.
func (t *traffic) missingFromStore(s *storage, send *request, p *poll) []claim.Claim {
	w := s.stored
	stored := fmt.Sprintf(" %s stored it in %s at %s", w.Node, describeKey(w), report.Seconds(w.At))
	read := readOfPoll(s.reads, w, send, p)

	switch {
	case s.removed != nil && s.consulted && (read == nil || read.At >= s.removed.At):
		c := t.overwrite(s.removed, send)
		c.Text = stored + "." + c.Text
		return []claim.Claim{c}
	case read != nil && read.Stale() && !holds(w.Key, read.Value, send) && holds(w.Key, read.Replaced(), send):
		text := stored + ". " + read.StaleText() + "."
		return []claim.Claim{{Mechanism: claim.StaleRead, Events: []claim.Event{read.Event()}, Text: text}}
	case read != nil && slices.Contains(s.reads[:s.readsBefore], read):
		return []claim.Claim{readTooEarly(read, w, send)}
	case read != nil && holds(w.Key, read.Value, send):
		return []claim.Claim{{
			Mechanism: claim.WrongReply,
			Detail:    "left out",
			Events:    []claim.Event{read.Event()},
			Text: fmt.Sprintf("%s, and %s read %s from there during the poll, but left the entry out of the reply.",
				stored, p.node, clip(read.Value)),
		}}
	case read != nil, t.betweenNodes: // Another node may have read the key for the poll.
		return nil
	}

	text := fmt.Sprintf("%s, but %s did not read that key during the poll.", stored, p.node)
	c := claim.Claim{Mechanism: claim.WrongReply, Detail: "not read", Text: text}
	if w.At > p.Sent {
		text = fmt.Sprintf(" %s stored it in %s only at %s, after the poll had begun.",
			w.Node, describeKey(w), report.Seconds(w.At, p.Sent))
		c = claim.Claim{Mechanism: claim.Late, Detail: "stored late", Text: text}
	}
	return append(t.KillBetween(p.node, send.replied, p.Sent), c)
}

// readOfPoll returns the read of a send's key that a poll most likely used, or nil. Some of the reads may belong to
// concurrent requests. It prefers one that has the last entry of the reply, and then one that misses the send's entry.
func readOfPoll(reads []*stores.Access, w *stores.Access, send *request, p *poll) (read *stores.Access) {
	rank := func(a *stores.Access) (n int) {
		if len(p.entries) > 0 {
			last := p.entries[len(p.entries)-1]
			if holds(a.Key, a.Value, &request{key: p.key, offset: last.offset, message: last.message}) {
				n += 2
			}
		}
		if !holds(a.Key, a.Value, send) {
			n++
		}
		return n
	}

	for _, a := range reads {
		if describeKey(a) == describeKey(w) && (read == nil || rank(a) >= rank(read)) {
			read = a
		}
	}
	return read
}

// delivery describes the messages that carried an entry to a polled node, up to the first that arrived.
type delivery struct {
	first, lost, received trace.Message // the first that was sent, the last that was lost, and the one that arrived
	sent, losses          int
}

// deliveryOf follows the messages with the entry of a send that were sent to the polled node until the given time.
func (t *traffic) deliveryOf(send *request, p *poll, until time.Duration) (d delivery) {
	carriers := make(map[int64]bool)
	for m := range t.Messages(send.Sent, t.probed) {
		switch {
		case m.At > until && d.losses == d.sent:
			return d
		case m.Dest != p.node || !wire.IsNode(m.Src):
		case m.Kind == trace.MessageSent && m.At <= until && carries(m.Body, send):
			carriers[m.ID] = true
			d.sent++
			if d.sent == 1 {
				d.first = *m
			}
		case m.Kind == trace.MessageLost && carriers[m.ID]:
			d.lost = *m
			d.losses++
		case m.Kind == trace.MessageReceived && carriers[m.ID]:
			d.received = *m
			return d
		}
	}
	return d
}

// lostOnTheWay proposes that the messages that carried an entry to the polled
// node were lost or arrived after the poll. It considers the messages that were
// sent until the given time.
func (t *traffic) lostOnTheWay(send *request, p *poll, until time.Duration) []claim.Claim {
	d := t.deliveryOf(send, p, until)
	if d.sent == 0 {
		return nil
	}

	if d.received.At > p.Sent {
		text := fmt.Sprintf(" The first message with that entry reached %s only at %s, after the poll had begun.",
			p.node, report.Seconds(d.received.At, p.Sent, p.replied))
		return []claim.Claim{{Mechanism: claim.Late, Text: text}}
	}
	if d.losses < d.sent || d.lost.At > p.replied {
		return nil
	}

	text := fmt.Sprintf(" The only message with that entry, from %s to %s at %s, was %s.",
		d.first.Src, p.node, report.Seconds(d.first.At), trace.LossWords(d.lost.Why))
	if d.losses > 1 {
		text = fmt.Sprintf(" All %d messages with that entry to %s before the poll's reply were lost."+
			" The last was %s at %s.", d.losses, p.node, trace.LossWords(d.lost.Why), report.Seconds(d.lost.At))
	}

	loss := claim.Event{Kind: claim.Lost, At: d.lost.At, Src: d.lost.Src, Dest: d.lost.Dest}
	return []claim.Claim{{Mechanism: claim.LostMessage, Text: text, Events: []claim.Event{loss}, Fault: &loss}}
}

// carries reports whether a message contains the key, the offset and the message
// of a send, each as a separate scalar, and does not name another offset.
func carries(body []byte, send *request) bool {
	if offset := jsontext.Field(body, "offset"); jsontext.IsWhole(offset) && string(offset) != send.offsetText() {
		return false
	}

	missing := []string{send.key, send.offsetText(), send.message}
	payload.EachScalar(body, func(value []byte) {
		for i, w := range missing {
			if string(value) == w || string(value) == `"`+w+`"` {
				missing = slices.Delete(missing, i, i+1)
				return
			}
		}
	})
	return len(missing) == 0
}
