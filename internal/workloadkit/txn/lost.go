package txn

import (
	"encoding/json"
	"fmt"
	"slices"

	"eddy/workload/checker"
	"eddy/workload/history"
)

// lostWrite is the kind of witness for the keys that [Results.LostWrites] counts.
const lostWrite = "lost-write"

// lost finds lost writes. A write is lost if an acknowledged transaction read a value and overwrote it, but a final
// read returned the old value. Values are unique per key, so no later write can have restored the old value. The only
// exception is a transaction that read a value and then wrote that same value itself.
func (t *Results) lost(h, finals history.History) (witnesses []checker.Witness) {
	found := finalValues(finals)
	for _, op := range h {
		if len(found) == 0 || op.Type != history.OK || op.Process == history.Nemesis {
			continue
		}

		last := map[string]string{} // the value that the transaction wrote last, by key
		eachMop(op.Value, func(f, key, value json.RawMessage) {
			if string(f) == `"w"` {
				last[history.Canonical(key)] = history.Canonical(value)
			}
		})

		holds := map[string]string{} // the value that the transaction last read or wrote, by key
		eachMop(op.Value, func(f, key, value json.RawMessage) {
			name := history.Canonical(key)
			text := history.Canonical(value)
			before, known := holds[name]
			holds[name] = text
			if string(f) != `"w"` || !known || before == last[name] {
				return
			}

			i := slices.IndexFunc(found[name], func(f finalValue) bool { return f.value == before })
			if i < 0 {
				return
			}
			read := found[name][i].read
			found[name] = slices.Delete(found[name], i, i+1)

			t.LostWrites++
			if len(witnesses) < checker.WitnessesMax {
				witnesses = append(witnesses, checker.Witness{
					Kind:     lostWrite,
					Value:    key,
					Events:   []checker.Event{*checker.EventOf(op), *checker.EventOf(read)},
					Keys:     []string{name},
					Elements: []string{before, text},
					Note: fmt.Sprintf("key %s is %s after recovery, "+
						"although a transaction had overwritten that value with %s", name, before, text),
				})
			}
		})
	}
	return witnesses
}

// finalValue is a value of a key in canonical form, with the first final read that returned it.
type finalValue struct {
	value string
	read  history.Op
}

// finalValues returns the distinct values that the final reads returned for each key.
func finalValues(finals history.History) map[string][]finalValue {
	found := map[string][]finalValue{}
	for _, op := range finals {
		if op.Type != history.OK {
			continue
		}
		eachMop(op.Value, func(_, key, value json.RawMessage) {
			name := history.Canonical(key)
			text := history.Canonical(value)
			if !slices.ContainsFunc(found[name], func(f finalValue) bool { return f.value == text }) {
				found[name] = append(found[name], finalValue{text, op})
			}
		})
	}
	return found
}
