package linkv

import (
	"encoding/json"
	"slices"

	"eddy/workload/checker"
	"eddy/workload/history"
)

// vanished detects a key that disappeared. It returns as missed the first operation that found no key although the key
// had existed, and as seen the last earlier operation that proves that it existed. No request removes a key, so this
// is always a bug. Knossos ignores failed operations, however, so Maelstrom accepts a store that forgets everything.
func (r *register) vanished() (seen, missed *action) {
	exists := endless
	for i := range r.actions {
		if d := &r.actions[i]; d.showsKey() {
			exists = min(exists, d.returned)
		}
	}
	after := slices.IndexFunc(r.missed, func(d action) bool { return d.called > exists })
	if after < 0 {
		return nil, nil
	}

	missed = &r.missed[after]
	for i := range r.actions {
		d := &r.actions[i]
		if !d.showsKey() || d.returned >= missed.called {
			continue
		}
		if seen == nil || d.returned > seen.returned {
			seen = d
		}
	}
	return seen, missed
}

// showsKey reports whether the operation proves that its key exists.
func (d *action) showsKey() bool { return !d.unknown && d.to != absent }

func vanishedWitness(key string, seen, missed *action) checker.Witness {
	left := seen.outcome
	if pair, ok := pairOf(left); ok && seen.f == "cas" {
		left = pair[1]
	}

	w := checker.Witness{
		Kind:   checker.NotLinearizable,
		Value:  json.RawMessage(key),
		Events: []checker.Event{eventOfAction(seen, history.Canonical(left)), eventOfAction(missed, "")},
	}
	w.Events[1].Did = missed.f + " that found no such key"
	return w
}
