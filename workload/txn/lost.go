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

// lost finds keys whose final value is one that an acknowledged transaction had read and overwritten, which means that
// its write was lost. Values are unique per key, so no later write can have restored the old value, unless the
// transaction had read a value that it went on to write itself.
func (t *Results) lost(h, finals history.History) (witnesses []checker.Witness) {
	type final struct {
		value string
		read  history.Op
	}
	found := map[string][]final{} // by key
	for _, op := range finals {
		if op.Type != history.OK {
			continue
		}
		eachMop(op.Value, func(_, key, value json.RawMessage) {
			name, text := history.Canonical(key), history.Canonical(value)
			if !slices.ContainsFunc(found[name], func(f final) bool { return f.value == text }) {
				found[name] = append(found[name], final{text, op})
			}
		})
	}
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
			name, text := history.Canonical(key), history.Canonical(value)
			before, known := holds[name]
			holds[name] = text
			if string(f) != `"w"` || !known || before == last[name] {
				return
			}
			i := slices.IndexFunc(found[name], func(f final) bool { return f.value == before })
			if i < 0 {
				return
			}
			read := found[name][i].read
			found[name] = slices.Delete(found[name], i, i+1)
			if t.LostWrites++; len(witnesses) < checker.WitnessesMax {
				witnesses = append(witnesses, checker.Witness{
					Kind: lostWrite, Value: key, Events: []checker.Event{*checker.EventOf(op), *checker.EventOf(read)},
					Note: fmt.Sprintf("key %s is %s after recovery, although a transaction had replaced that value by %s", name, before, text),
				})
			}
		})
	}
	return witnesses
}
