package logs

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"eddy/internal/text/jsontext"
	"eddy/testbench/explain/internal/claim"
	"eddy/testbench/explain/internal/payload"
	"eddy/testbench/explain/stores"
	"eddy/workload/report"
)

// This file explains an entry in a poll's reply that belongs to another log.

// foreignEntry proposes that a poll read an entry that a send to a different
// log had stored under the same store key.
func (t *traffic) foreignEntry(p *poll, e entry) (all []claim.Claim) {
	wanted := &request{key: p.key, offset: e.offset, message: e.message}
	owners := make(map[string]*request) // keyed by store and key
	t.replay(0, p.replied, func(a *stores.Access) {
		if roleOf(a.Key, wanted) != ofEntry {
			return
		}
		if a.Wrote {
			owners[place(a)] = t.entryOwner(a, p.key)
		}
		if owner := owners[place(a)]; owner != nil && a.Type == "read" && p.made(a) && holds(a.Key, a.Value, wanted) {
			all = []claim.Claim{{Mechanism: claim.KeyCollision, Events: eventOf(a), Text: fmt.Sprintf(
				" During the poll, %s read %s from %s. %s.", a.Node, clip(a.Value), place(a), owner.sameName())}}
		}
	})
	return all
}

// source is a store key from which a node read a message during a poll.
type source struct {
	write, read *stores.Access // the last write before the first such read, and that read
	reads       int
}

// sourcesOf returns the store keys from which the polled node read a message during the poll.
func (t *traffic) sourcesOf(p *poll, message string) (all []*source) {
	writes, byWrite := make(map[string]*stores.Access), make(map[*stores.Access]*source)
	t.replay(0, p.replied, func(a *stores.Access) {
		if a.Wrote {
			writes[place(a)] = a
		}
		if a.Type != "read" || !p.made(a) || !slices.Contains(payload.Scalars([]byte(a.Value)), message) {
			return
		}
		if w := writes[place(a)]; w != nil && w.Value == a.Value {
			if byWrite[w] == nil {
				byWrite[w] = &source{write: w, read: a}
				all = append(all, byWrite[w])
			}
			byWrite[w].reads++
		}
	})
	return all
}

// foreignMessage is like foreignEntry, but does not need to parse the names of store keys. It proposes that the node
// read the message of an entry from a key that was written during a send of that message to another log.
//
// All logs have the same small numbers as messages, so such a read is usually a coincidence. It counts only if the
// log's own entry does not account for the reply, and the polls of the other log do not account for the read.
func (t *traffic) foreignMessage(p *poll, e entry) (all []claim.Claim) {
	returned, readOwn := 0, false
	for _, other := range p.entries {
		if other.message == e.message {
			returned++
		}
	}
	own := t.log(p.key).byMessage[e.message]
	for _, s := range t.sourcesOf(p, e.message) {
		if own != nil && (own.made(s.write) && isRecord([]byte(s.write.Value), own) || holds(s.write.Key, s.write.Value, own)) {
			readOwn = true
			continue
		}
		send := t.onlySendOf(s.write, e.message)
		if send == nil || send.key == p.key || s.write.Uncertain() || s.reads <= t.mayRead(send, p) {
			continue
		}
		if name := s.write.Key; strings.Contains(name, send.key) && !strings.Contains(name, p.key) {
			continue // The store key may be shared with a third log, for which the node read it.
		}
		all = append(all, claim.Claim{Mechanism: claim.KeyCollision, Events: slices.Concat(eventOf(s.write), eventOf(s.read)),
			Text: fmt.Sprintf(" During the poll, %s. %s had written that value at %s, while its only open send of message %s"+
				" was to key %s, not to key %s: %s.", describeAccesses([]*stores.Access{s.read}), s.write.Node,
				report.Seconds(s.write.At), e.message, send.key, p.key, send.acknowledged())})
	}
	if readOwn && returned == 1 || len(all) != 1 {
		return nil
	}
	return all
}

// onlySendOf returns the writer's only open send of a message, provided that it was acknowledged and the write stores
// its entry. It returns nil if the write may update a counter, or fits another open request.
func (t *traffic) onlySendOf(w *stores.Access, message string) (send *request) {
	for _, r := range t.handling(w.Node, w.At) {
		switch same := r.typ == "send" && r.message == message; {
		case same && send == nil:
			send = r
		case same, t.fits(w, r):
			return nil
		}
	}
	if send == nil || !send.ok || !isRecord([]byte(w.Value), send) || counts(w.Key, w.Value, send) {
		return nil
	}
	return send
}

// mayRead returns the number of polls that asked for the entry of a send, and were open on the node of p during p. It
// includes p itself.
func (t *traffic) mayRead(send *request, p *poll) (n int) {
	for _, r := range t.requests {
		if r.typ != "poll" || r.node != p.node || r.sent > p.replied || r.replied < p.sent {
			continue
		}
		from, err := strconv.ParseInt(string(jsontext.Field([]byte(r.offsets), send.key)), 10, 64)
		if err == nil && from <= send.offset {
			n++
		}
	}
	return n
}
