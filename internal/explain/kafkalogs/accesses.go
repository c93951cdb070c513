package kafkalogs

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"eddy/internal/base/jsontext"
	"eddy/internal/explain/claim"
	"eddy/internal/explain/stores"
	"eddy/workload/report"
)

// window holds the store accesses of a period.
type window struct {
	from, until time.Duration
	accesses    []*stores.Access
}

// windowMax is the largest number of accesses that is kept in memory.
const windowMax = 100_000

// replay calls each for every store access between from and until, inclusive. Each replay reads the journal from its
// start, and most callers ask for the same short period, so the accesses of the last such period are kept.
func (t *traffic) replay(from, until time.Duration, each func(a *stores.Access)) {
	if !t.usesStore {
		return
	}

	if w := t.recent; w != nil && w.from <= from && until <= w.until {
		for _, a := range w.accesses {
			if from <= a.At && a.At <= until {
				each(a)
			}
		}
		return
	}

	kept := &window{from: from, until: until}
	err := stores.ReplayUntil(t.Run, until, func(a *stores.Access) {
		if a.At < from {
			return
		}

		each(a)
		if len(kept.accesses) <= windowMax {
			kept.accesses = append(kept.accesses, a)
		}
	})
	if err == nil && len(kept.accesses) <= windowMax {
		t.recent = kept
	}
	t.Err = cmp.Or(t.Err, err)
}

// clip shortens a value. It keeps the end, where two versions of a log differ.
func clip(value string) string {
	const head, tail = 8, 56
	if value == "" {
		return "nothing"
	}
	if len(value) <= head+tail+len("…") {
		return value
	}
	return strings.ToValidUTF8(value[:head]+"…"+value[len(value)-tail:], "")
}

// describeKey names the store and the key of an access. Its result also serves to compare the keys of two accesses.
func describeKey(a *stores.Access) string { return fmt.Sprintf("key %s of %s", clip(a.Key), a.Store) }

// describeAccesses lists accesses in chronological order.
func describeAccesses(all []*stores.Access) string {
	var times []time.Duration
	for _, a := range all {
		times = append(times, a.At)
	}

	var parts []string
	for i, a := range all {
		where := describeKey(a)
		if i > 0 && describeKey(all[i-1]) == where {
			where = "it"
		}

		var did string
		switch {
		case a.Type == "read" && a.Value == "":
			did = fmt.Sprintf("%s read %s and got no value", a.Node, where)
		case a.Type == "read":
			did = fmt.Sprintf("%s read %s from %s", a.Node, clip(a.Value), where)
		case a.Failed && a.Type == "cas":
			did = fmt.Sprintf("%s failed to cas %s from %s to %s", a.Node, where, clip(a.From), clip(a.Value))
		case a.Failed:
			did = fmt.Sprintf("%s failed to %s %s to %s", a.Node, a.Type, where, clip(a.Value))
		case a.Type == "cas":
			did = fmt.Sprintf("%s set %s to %s with a cas from %s", a.Node, where, clip(a.Value), clip(a.From))
		default:
			did = fmt.Sprintf("%s wrote %s to %s", a.Node, clip(a.Value), where)
		}
		parts = append(parts, did+" at "+report.Seconds(a.At, slices.Clone(times)...))
	}
	return strings.Join(parts, "; ")
}

// overwrite proposes as the cause a write that replaced a value stored by a
// send. If it stores an offset that the node was asked to commit, the claim is
// that two kinds of data share the key.
func (t *traffic) overwrite(a *stores.Access, send *request) claim.Claim {
	whose := a.Held.Node + "'s"
	if a.Held.Node == a.Node {
		whose = "its own"
	}

	c := claim.Claim{
		Mechanism: claim.LostUpdate,
		Detail:    "overwrite",
		Events:    []claim.Event{a.Event()},
		Text: fmt.Sprintf(" %s overwrote %s %s with %s in %s at %s",
			a.Node, whose, clip(a.Held.Value), clip(a.Value), describeKey(a), report.Seconds(a.At)),
	}
	if a.Uncertain() {
		c.Text = " " + describeAccesses([]*stores.Access{a})
	}

	if commit := t.commitOf(a, send.key); commit != nil {
		c.Mechanism = claim.KeyCollision
		c.Text += fmt.Sprintf(". That is the offset which a client had asked it to commit for key %s at %s", send.key,
			report.Seconds(commit.Sent))
	}
	c.Text += "."
	return c
}

// commitOf returns the commit request whose offset for key is the value that w
// stores, or nil. It also returns nil if the node was handling a send to that
// key that could account for the value.
func (t *traffic) commitOf(w *stores.Access, key string) (last *request) {
	for _, r := range t.requests {
		switch {
		case r.node != w.Node || r.Sent > w.At:
		case r.Type == "send" && r.key == key && r.open(w.At) && (!r.ok || counts(w.Key, w.Value, r)):
			return nil
		case r.Type == "commit_offsets" && string(jsontext.Field([]byte(r.offsets), key)) == w.Value:
			last = r
		}
	}
	return last
}
