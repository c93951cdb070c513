package txn

import (
	"bytes"
	"encoding/json"
	"slices"

	"eddy/internal/base/jsontext"
	"eddy/internal/logformat/overload"
	"eddy/workload/checker"
	"eddy/workload/history"
)

// Divergence is a key with different values on different nodes after the recovery.
type Divergence struct {
	Key    json.RawMessage   `json:"key"`
	Values []json.RawMessage `json:"values"` // the distinct values, in the order in which they were read
	Events []checker.Event   `json:"events"` // the first read of each value
}

// divergedMax limits the number of diverged keys that are listed.
const divergedMax = checker.WitnessesMax

// withoutRedundantRejections removes the final reads that an overloaded node rejected although it served other final
// reads of the same keys. All clients read at the same moment, which can overload a healthy node. nodeOf may be nil.
func withoutRedundantRejections(finals history.History, nodeOf func(process int) string) history.History {
	rejected := func(op history.Op) bool {
		_, found := overload.FindRejection(op.Error)
		return found
	}
	if nodeOf == nil || !slices.ContainsFunc(finals, rejected) {
		return finals
	}

	served := make(map[[2]string]bool) // keyed by node and key
	for _, op := range finals {
		if op.Type == history.OK {
			eachMop(op.Value, func(_, key, _ json.RawMessage) {
				served[[2]string{nodeOf(op.Process), history.Canonical(key)}] = true
			})
		}
	}

	return slices.DeleteFunc(slices.Clone(finals), func(op history.Op) bool {
		redundant := rejected(op)
		if redundant {
			eachMop(op.Value, func(_, key, _ json.RawMessage) {
				redundant = redundant && served[[2]string{nodeOf(op.Process), history.Canonical(key)}]
			})
		}
		return redundant
	})
}

// converge compares the final reads of every key. A failed read does not count as convergence.
func (t *Results) converge(finals history.History) []checker.Witness {
	if len(finals) == 0 {
		return nil
	}

	shown := map[string]*Divergence{} // the values that were read for each key
	var unanswered *history.Op
	for i, op := range finals {
		switch {
		case op.Type == history.OK:
			eachMop(op.Value, func(_, key, value json.RawMessage) { show(shown, key, value, op) })
		case op.Type != history.Invoke:
			t.Unreadable++
			unanswered = &finals[i]
		}
	}
	t.setDiverged(shown)

	var witnesses []checker.Witness
	if unanswered != nil {
		witnesses = append(witnesses, checker.Witness{
			Kind:  checker.Unreadable,
			Known: checker.EventOf(*unanswered),
			Count: t.Unreadable,
			Got:   unanswered.Error,
		})
	}
	for i := range t.Diverged {
		d := &t.Diverged[i]
		w := checker.Witness{Kind: checker.Diverged, Value: d.Key, Events: d.Events, Missed: d.missed()}
		witnesses = append(witnesses, w)
	}
	return witnesses
}

// setDiverged counts the keys with one final value and the keys with several, and lists the first few of the latter.
func (t *Results) setDiverged(shown map[string]*Divergence) {
	converged := 0
	var diverged []string
	for key, d := range shown {
		if len(d.Values) > 1 {
			diverged = append(diverged, key)
		} else {
			converged++
		}
	}
	t.DivergedCount = len(diverged)
	t.ConvergedKeys = &converged

	slices.SortFunc(diverged, history.Compare)
	for _, key := range diverged[:min(len(diverged), divergedMax)] {
		t.Diverged = append(t.Diverged, *shown[key])
	}
}

// missed compares the first two distinct values that were read. For each one, it returns the last write that the value
// includes and the other value is missing.
func (d *Divergence) missed() (all []checker.Missed) {
	for i, value := range d.Values[:2] {
		other := d.Values[1-i]
		last := value
		if value[0] == '[' {
			last = nil
			history.EachElement(value, func(element json.RawMessage) bool {
				if !bytes.Contains(other, element) {
					last = element
				}
				return true
			})
		}

		if len(last) > 0 && string(last) != "null" {
			all = append(all, checker.Missed{Key: d.Key, Value: last, Reader: &d.Events[1-i]})
		}
	}
	return all
}

// show records that the final read op returned a value for a key, unless an earlier read returned the same value.
func show(shown map[string]*Divergence, key, value json.RawMessage, op history.Op) {
	name := history.Canonical(key)
	d := shown[name]
	if d == nil {
		d = &Divergence{Key: key}
		shown[name] = d
	}

	text := json.RawMessage(history.Canonical(value))
	if !slices.ContainsFunc(d.Values, func(v json.RawMessage) bool { return string(v) == string(text) }) {
		d.Values = append(d.Values, text)
		e := checker.EventOf(op)
		e.Did = string(text)
		d.Events = append(d.Events, *e)
	}
}

// eachMop calls do for each micro-operation (a read or a write) of a transaction.
func eachMop(txn json.RawMessage, do func(f, key, value json.RawMessage)) {
	for mops := jsontext.In(txn); mops.Next(); {
		if f, key, value, ok := history.Mop(mops.Value); ok {
			do(f, key, value)
		}
	}
}
