package explain

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"eddy/internal/text/jsontext"
	"eddy/testbench/explain/internal/claim"
	"eddy/testbench/explain/stores"
	"eddy/workload/history"
	"eddy/workload/report"
)

// update is an operation that asks a node to change its state. A transaction that only reads counts too, because many
// nodes write their state back after every transaction.
type update struct {
	operation
	invoked, completed *history.Op // completed is nil unless the operation succeeded
	writes             bool        // false for a transaction that only reads

	rejected *stores.Access  // the node's last write while the operation was open, if that was a rejected cas
	written  map[string]bool // the store keys that the node wrote while the operation was open
}

// ignoredRejection proposes that a node acknowledged an update although a store had rejected the cas for it. It needs
// no knowledge of how a workload's data is stored. Messages do not show which request a cas belongs to, so it considers
// only a cas that was rejected while the node had no other open update, and no node that writes in the background.
//
// An update is open until its client has the reply. If a transaction that only reads was open too, the cas must add a
// written value. No write of that key by the node may have succeeded during the request, and no write at all after the
// rejection.
func (d *diagnosis) ignoredRejection() (all []claim.Claim) {
	pairs, err := d.History.Pair()
	if d.Run == nil || d.NodeOf == nil || err != nil {
		return nil
	}
	var updates []*update
	for i := range d.History {
		if op := &d.History[i]; op.Type == history.Invoke && (changesState(op) || op.F == "txn") {
			u := &update{invoked: op, writes: changesState(op)}
			u.operation, _ = operationAt(d.History, pairs, i, d.NodeOf)
			if end, ended := pairs.Of(i); ended && d.History[end].Type == history.OK {
				u.completed = &d.History[end]
			}
			updates = append(updates, u)
		}
	}
	if len(updates) == 0 {
		return nil
	}
	waiting, open := updates, make(map[string][]*update)
	unprompted := make(map[string]bool) // the nodes that changed a stored value while they had no open update
	err = stores.Replay(d.Run, func(a *stores.Access) {
		for ; len(waiting) > 0 && waiting[0].began <= a.At; waiting = waiting[1:] {
			open[waiting[0].node] = append(open[waiting[0].node], waiting[0])
		}
		open[a.Node] = slices.DeleteFunc(open[a.Node], func(u *update) bool { return u.end < a.At })
		if len(open[a.Node]) == 0 && a.Wrote && a.Held != nil && a.Held.Value != a.Value {
			unprompted[a.Node] = true
		}
		writers := 0
		for _, u := range open[a.Node] {
			if u.writes {
				writers++
			}
		}
		for _, u := range open[a.Node] {
			u.observe(a, len(open[a.Node]) == 1 || writers == 1 && a.Failed && u.isAddedBy(a))
		}
	})
	if err != nil {
		d.warn(err)
		return nil
	}
	updates = slices.DeleteFunc(updates, func(u *update) bool {
		return u.completed == nil || u.rejected == nil || !u.writes || unprompted[u.node] || d.Run.Sampled > 0 && u.end >= d.Run.Sampled
	})
	for _, u := range updates {
		c := claim.Claim{Mechanism: claim.RejectedCAS, Events: []claim.Event{storeReply(u.rejected)}}
		if delta, ok := integer(u.invoked.Value); ok && d.Symptom.Sum != nil {
			c.Effect = claim.Effect{Sign: -delta.Sign()} // A later write may have included the add, so the size is unknown.
		} else if !d.involves(u) {
			continue
		}
		c.Text = u.describe()
		if len(updates) > 1 {
			c.Text += ". At least " + report.Plural(len(updates)-1, "other request was", "other requests were") +
				" also acknowledged by a node whose last write had been rejected"
		}
		all = append(all, c)
	}
	return d.leadingToSymptom(all...)
}

// observe records an access of the update's node. own reports whether a cas can only belong to this update.
func (u *update) observe(a *stores.Access, own bool) {
	switch key := a.Store + " " + a.Key; {
	case a.Type == "read":
	case !a.Failed:
		if u.written == nil {
			u.written = make(map[string]bool)
		}
		u.rejected, u.written[key] = nil, true
	case a.Type == "cas" && a.From != a.Value && own && !u.written[key]:
		u.rejected = a
	}
}

// isAddedBy reports whether the new value of a cas mentions a value that the update writes more often than the old one.
func (u *update) isAddedBy(a *stores.Access) (added bool) {
	eachWrite(u.invoked, func(_, value json.RawMessage) {
		added = added || strings.Count(a.Value, string(value)) > strings.Count(a.From, string(value))
	})
	return added
}

func (u *update) describe() string {
	a := u.rejected
	return fmt.Sprintf("%s was sent the %s %s at %s. While that was its only open update, %s rejected its cas of key %s from %s to %s, at %s."+
		" %s still acknowledged the %s, and had made no successful write in its place when the client got that reply at %s",
		u.node, u.f, report.Clip(string(u.invoked.Value)), report.Seconds(u.began, a.At), a.Store, report.Clip(a.Key),
		report.Clip(a.From), report.Clip(a.Value), report.Seconds(a.At, u.began, u.end), u.node, u.f, report.Seconds(u.end, a.At))
}

// involves reports whether an update is one of the operations that show the symptom, or wrote a value that the symptom
// mentions to the symptom's key.
func (d *diagnosis) involves(u *update) (involved bool) {
	w := d.witness
	if d.isLoss() {
		return history.Canonical(u.invoked.Value) == history.Canonical(w.Value)
	}
	for _, e := range w.Events {
		involved = involved || e.Index == u.invoked.Index || e.Index == u.completed.Index
	}
	key := keyOf(w)
	eachWrite(u.invoked, func(k, value json.RawMessage) {
		involved = involved || string(k) == key && slices.Contains(d.Symptom.Elements, string(value))
	})
	return involved
}

// changesState reports whether an invocation asks for a change of state.
func changesState(op *history.Op) (changes bool) {
	eachWrite(op, func(_, _ json.RawMessage) { changes = true })
	return changes || op.Process >= 0 && slices.Contains([]string{"add", "broadcast", "write", "cas"}, op.F)
}

// eachWrite calls f for each write or append of a transaction. It does nothing for other operations.
func eachWrite(op *history.Op, f func(key, value json.RawMessage)) {
	if op.F != "txn" {
		return
	}
	history.EachElement(op.Value, func(mop json.RawMessage) bool {
		kind, key, value, _ := history.Mop(mop)
		if name, _ := jsontext.Text(kind); name != "r" {
			f(key, value)
		}
		return true
	})
}
