package logs

import (
	"fmt"
	"slices"
	"strconv"

	"eddy/testbench/explain/internal/claim"
	"eddy/testbench/explain/stores"
	"eddy/workload/report"
)

// rejected proposes that a send was acknowledged with an offset for which a store had rejected its entry. The node
// either ignored the rejection, or stored the message at another offset.
func (t *traffic) rejected(send *request, accesses []*stores.Access) []claim.Claim {
	var last *stores.Access
	for _, a := range accesses {
		if a.Type == "read" || !holds(a.Key, a.Value, send) {
			continue
		}
		if !a.Failed {
			return nil
		}
		if !holds(a.Key, a.From, send) { // Otherwise the cas is for a later send.
			last = a
		}
	}
	if last == nil {
		return nil
	}
	retries := t.writesAfter(last, send)
	for _, w := range retries {
		if offset, ok := addedAt(w, send); ok {
			return []claim.Claim{{Mechanism: claim.WrongReply, Events: eventOf(w), Text: fmt.Sprintf(
				" After %s had rejected the %s for offset %d, %s stored message %s at offset %d instead, in key %s at %s."+
					" The send was still acknowledged with offset %[3]d.", last.Store, last.Type, send.offset, w.Node, send.message,
				offset, clip(w.Key), report.Seconds(w.At, last.At))}}
		}
	}
	// Another write to that key may have stored the message in a form that is not recognised.
	if slices.ContainsFunc(retries, func(w *stores.Access) bool { return place(w) == place(last) }) {
		return nil
	}
	return []claim.Claim{{Mechanism: claim.RejectedCAS, Events: eventOf(last), Text: fmt.Sprintf(
		" %s acknowledged message %s although %s had rejected the %s that would have stored it in key %s, at %s.",
		send.node, send.message, last.Store, last.Type, clip(last.Key), report.Seconds(last.At))}}
}

// writesAfter returns the successful writes that a node made from a rejected access until the reply to a send, except
// those that fit only another of its requests.
func (t *traffic) writesAfter(rejected *stores.Access, send *request) (all []*stores.Access) {
	t.replay(rejected.At, send.replied, func(a *stores.Access) {
		if a.Wrote && a.Node == rejected.Node {
			all = append(all, a)
		}
	})
	return t.withoutForeign(all, send)
}

// addedAt returns the offset at which a write adds the message of a send, if its key or its value names that offset.
func addedAt(w *stores.Access, send *request) (offset int64, ok bool) {
	const candidatesMax = 8 // A new entry is at the end of a log.
	candidates := number().FindAllString(w.Value, -1)
	placed := *send
	for _, text := range append(candidates[max(0, len(candidates)-candidatesMax):], numbersIn(w.Key)...) {
		placed.offset, _ = strconv.ParseInt(text, 10, 64)
		if holds(w.Key, w.Value, &placed) && !holds(w.Key, held(w), &placed) && !holds(w.Key, w.Value, send) {
			return placed.offset, true
		}
	}
	return 0, false
}
