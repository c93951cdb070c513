package kafkalogs

import (
	"fmt"
	"slices"

	"eddy/internal/explain/claim"
	"eddy/internal/explain/stores"
	"eddy/workload/report"
)

// rejected proposes that a send was acknowledged with an offset for which a store had rejected its entry. The node must
// have made no successful write from then until its reply, because any write may store the message in another form.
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

	retried := false
	t.replay(last.At, send.replied, func(a *stores.Access) {
		if a.Wrote && a.Node == last.Node {
			retried = true
		}
	})
	if retried {
		return nil
	}

	text := fmt.Sprintf(" %s acknowledged message %s although %s had rejected the %s"+
		" that would have stored it in key %s, at %s.",
		send.node, send.message, last.Store, last.Type, clip(last.Key), report.Seconds(last.At))
	return []claim.Claim{{Mechanism: claim.RejectedCAS, Events: []claim.Event{last.Event()}, Text: text}}
}

// rejectedOffset proposes that two sends got one offset although a cas of the counter to that offset was rejected. A
// retry must be ruled out: the counter changed only once during both sends, or the node did not change it during its
// own send.
func rejectedOffset(first, second *request, accesses []*stores.Access) []claim.Claim {
	for _, a := range slices.Backward(accesses) {
		if !a.Failed || a.Type != "cas" || first.offset != second.offset || !counts(a.Key, a.Value, second) {
			continue
		}

		writes := slices.DeleteFunc(slices.Clone(accesses), func(b *stores.Access) bool {
			return !b.Wrote || describeKey(b) != describeKey(a)
		})
		ignored := func(send *request) bool {
			return send.made(a) && (len(writes) == 1 || !slices.ContainsFunc(writes, send.made))
		}
		if len(writes) > 0 && (ignored(first) || ignored(second)) {
			text := fmt.Sprintf(" %s rejected a cas of %s to %s at %s,"+
				" and both sends were still acknowledged with offset %d.",
				a.Store, a.Node, clip(a.Value), report.Seconds(a.At), second.offset)
			return []claim.Claim{{Mechanism: claim.RejectedCAS, Events: []claim.Event{a.Event()}, Text: text}}
		}
	}
	return nil
}
