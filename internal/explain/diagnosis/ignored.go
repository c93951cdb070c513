package diagnosis

import (
	"fmt"
	"slices"
	"strings"

	"eddy/internal/explain/claim"
	"eddy/internal/explain/stores"
	"eddy/workload/checker"
	"eddy/workload/history"
	"eddy/workload/report"
)

// update is an operation that asks a node to change its state. A transaction that only reads counts too, because many
// nodes write their state back after every transaction.
type update struct {
	*operation
	writes bool // false for a transaction that only reads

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
	var updates []*update
	for _, op := range d.ops {
		if writes := op.changesState(); writes || op.f == "txn" {
			updates = append(updates, &update{operation: op, writes: writes})
		}
	}
	if len(updates) == 0 {
		return nil
	}

	unprompted, err := d.attributeAccesses(updates)
	if err != nil {
		d.warn(err)
		return nil
	}

	updates = slices.DeleteFunc(updates, func(u *update) bool {
		wasAcknowledged := u.outcome == history.OK && u.writes
		return !wasAcknowledged || u.rejected == nil || unprompted[u.node] || !d.Covers(u.end)
	})
	for _, u := range updates {
		c := claim.Claim{Mechanism: claim.RejectedCAS, Events: []claim.Event{u.rejected.Event()}}
		if delta, ok := integer(u.value); ok && d.Symptom.Sum != nil {
			// A later write may have included the add, so the size is unknown.
			c.Effect = claim.Effect{Sign: -delta.Sign()}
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

// attributeAccesses passes each access to a store to the updates that were open on its node at the time. It returns the
// nodes that changed a stored value while they had no open update.
func (d *diagnosis) attributeAccesses(waiting []*update) (unprompted map[string]bool, err error) {
	unprompted = make(map[string]bool)
	byNode := make(map[string][]*update) // the open updates
	err = stores.Replay(d.Run, func(a *stores.Access) {
		for ; len(waiting) > 0 && waiting[0].began <= a.At; waiting = waiting[1:] {
			byNode[waiting[0].node] = append(byNode[waiting[0].node], waiting[0])
		}
		open := slices.DeleteFunc(byNode[a.Node], func(u *update) bool { return u.end < a.At })
		byNode[a.Node] = open

		changesValue := a.Wrote && a.Held != nil && a.Held.Value != a.Value
		if changesValue && len(open) == 0 {
			unprompted[a.Node] = true
		}

		writers := 0
		for _, u := range open {
			if u.writes {
				writers++
			}
		}
		for _, u := range open {
			own := len(open) == 1 || (writers == 1 && a.Failed && u.isAddedBy(a))
			u.observe(a, own)
		}
	})
	return unprompted, err
}

// observe records an access of the update's node. own reports whether a cas can only belong to this update.
func (u *update) observe(a *stores.Access, own bool) {
	switch key := a.Store + " " + a.Key; {
	case a.Type == "read":
	case !a.Failed:
		if u.written == nil {
			u.written = make(map[string]bool)
		}
		u.written[key] = true
		u.rejected = nil
	case a.Type == "cas" && a.From != a.Value && own && !u.written[key]:
		u.rejected = a
	}
}

// isAddedBy reports whether the new value of a cas mentions a value that the update writes more often than the old one.
func (u *update) isAddedBy(a *stores.Access) bool {
	return slices.ContainsFunc(u.steps(u.value), func(s step) bool {
		return s.isWrite() && strings.Count(a.Value, string(s.value)) > strings.Count(a.From, string(s.value))
	})
}

func (u *update) describe() string {
	a := u.rejected
	return fmt.Sprintf("%s was sent the %s %s at %s."+
		" While that was its only open update, %s rejected its cas of key %s from %s to %s, at %s."+
		" %s still acknowledged the %s, and had made no successful write in its place"+
		" when the client got that reply at %s",
		u.node, u.f, report.Clip(string(u.value)), report.Seconds(u.began, a.At),
		a.Store, report.Clip(a.Key), report.Clip(a.From), report.Clip(a.Value), report.Seconds(a.At, u.began, u.end),
		u.node, u.f, report.Seconds(u.end, a.At))
}

// involves reports whether an update is one of the operations that show the symptom, or wrote a value that the symptom
// mentions to the symptom's key.
func (d *diagnosis) involves(u *update) bool {
	w := d.witness
	if d.isLoss() {
		return history.Canonical(u.value) == history.Canonical(w.Value)
	}

	shows := func(e checker.Event) bool { return e.Index == u.first || e.Index == u.last }
	return slices.ContainsFunc(w.Events, shows) || slices.ContainsFunc(u.steps(u.value), func(s step) bool {
		return s.isWrite() && s.key == keyOf(w) && slices.Contains(d.Symptom.Elements, string(s.value))
	})
}

// changesState reports whether an operation asks for a change of state.
func (w *operation) changesState() bool {
	return slices.Contains([]string{"add", "broadcast", "write", "cas"}, w.f) ||
		slices.ContainsFunc(w.steps(w.value), step.isWrite)
}
