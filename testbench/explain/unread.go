package explain

import (
	"encoding/json"
	"fmt"
	"time"

	"eddy/internal/text/jsontext"
	"eddy/testbench/explain/internal/claim"
	"eddy/testbench/explain/internal/payload"
	"eddy/workload/history"
	"eddy/workload/report"
)

// withUnreadWrite prefixes the explanation of a transactional anomaly with a
// simpler fact about the same key, if there is one: an acknowledged write that
// no later read returns. It skips causes that trace a write between nodes,
// because their text already starts that way.
func (d *diagnosis) withUnreadWrite(cause *claim.Claim, text string) string {
	if d.witness == nil || d.NodeOf == nil || cause != nil && cause.Holder {
		return text
	}
	if fact := unreadWrite(d.History, keyOf(d.witness), d.NodeOf); fact != "" {
		return fact + " " + capitalized(text)
	}
	return text
}

// access is a read or a write of one key by an acknowledged transaction.
type access struct {
	f            string
	value        json.RawMessage
	process      int
	began, ended time.Duration
}

// unreadWrite describes the first acknowledged write to a key that no later
// read returns. A register may have been overwritten, so for a register all
// later reads must have returned null.
func unreadWrite(h history.History, key string, nodeOf func(int) string) string {
	pairs, err := h.Pair()
	if err != nil || key == "" {
		return ""
	}
	var reads, writes []access
	for i, op := range h {
		begin, paired := pairs.Of(i)
		if op.F != "txn" || op.Type != history.OK || !paired {
			continue
		}
		history.EachElement(op.Value, func(mop json.RawMessage) bool {
			f, k, value, _ := history.Mop(mop)
			a := access{value: value, process: op.Process, began: h[begin].Time, ended: op.Time}
			switch a.f, _ = jsontext.Text(f); {
			case string(k) != key:
			case a.f == "r":
				reads = append(reads, a)
			default:
				writes = append(writes, a)
			}
			return true
		})
	}
	for _, w := range writes {
		later, shown := 0, false
		for i := 0; i < len(reads) && !shown; i++ {
			if r := &reads[i]; r.began > w.ended {
				later++
				shown = string(r.value) != "null" && (w.f != "append" || payload.Lists(r.value, w.value))
			}
		}
		if later > 0 && !shown {
			write := map[bool]string{true: "append", false: "write"}[w.f == "append"]
			return fmt.Sprintf("the %s of %s to key %s, which %s acknowledged at %s, is in no later read of that key (%s).",
				write, w.value, key, nodeOf(w.process), report.Seconds(w.ended), report.Plural(later, "read", "reads"))
		}
	}
	return ""
}

// emptyReadsMin is the number of reads that must be empty before that is remarkable.
const emptyReadsMin = 20

// emptyReads returns a sentence if no read of any transaction returned a value. Otherwise it returns "".
func emptyReads(h history.History) string {
	reads, empty := 0, true
	for i := 0; i < len(h) && empty; i++ {
		if h[i].F != "txn" || h[i].Type != history.OK {
			continue
		}
		history.EachElement(h[i].Value, func(mop json.RawMessage) bool {
			if f, _, value, _ := history.Mop(mop); string(f) == `"r"` {
				reads, empty = reads+1, string(value) == "null" || string(value) == "[]"
			}
			return empty
		})
	}
	if !empty || reads < emptyReadsMin {
		return ""
	}
	return fmt.Sprintf(" All %s reads of the successful transactions of the run were empty.", report.Grouped(reads))
}

// ownWritesMax bounds the transactions that ownWriteUnread compares with the whole history.
const ownWritesMax = 100

// ownWriteUnread returns sentences about the first transaction that did not read its own write, although no other
// transaction wrote that key at the same time. It returns "" if there is none, or if the anomaly is not one that a
// dropped write produces.
func (d *diagnosis) ownWriteUnread() string {
	pairs, err := d.History.Pair()
	if kind := d.witness.Kind; err != nil || d.NodeOf == nil || kind != "G1b" && kind != "internal" {
		return ""
	}
	for i, tried := 0, 0; i < len(d.History) && tried < ownWritesMax; i++ {
		op := &d.History[i]
		if op.F != "txn" || op.Type != history.OK {
			continue
		}
		key, written, read, found := readAfterWrite(op.Value)
		if !found {
			continue
		}
		if tried++; !d.overlapsWrite(pairs, i, key) {
			return fmt.Sprintf(" A transaction that %s acknowledged at %s did not read its own write: it wrote %s to key %s, and "+
				"then read %s. No other transaction that writes this key was open at that time.",
				d.NodeOf(op.Process), report.Seconds(op.Time), written, key, report.Clip(read))
		}
	}
	return ""
}

// readAfterWrite returns the first read of a transaction that lacks the transaction's latest write to that key.
func readAfterWrite(txn json.RawMessage) (key, written, read string, found bool) {
	latest := make(map[string]access)
	history.EachElement(txn, func(mop json.RawMessage) bool {
		f, k, value, _ := history.Mop(mop)
		name, _ := jsontext.Text(f)
		w, wrote := latest[string(k)]
		switch {
		case name != "r":
			latest[string(k)] = access{f: name, value: value}
		case wrote && string(value) != string(w.value) && (w.f != "append" || !payload.Lists(value, w.value)):
			key, written, read, found = string(k), string(w.value), string(value), true
		}
		return !found
	})
	return key, written, read, found
}

// overlapsWrite reports whether another transaction that writes key was open during the one that completed at index end.
// A transaction with an unknown outcome stays open for ever.
func (d *diagnosis) overlapsWrite(pairs history.Pairing, end int, key string) (overlaps bool) {
	begin, _ := pairs.Of(end)
	for i := 0; i < end && !overlaps; i++ {
		op := &d.History[i]
		if op.Type != history.Invoke || op.F != "txn" || i == begin {
			continue
		}
		if other, ended := pairs.Of(i); ended && other < begin && d.History[other].Type != history.Info {
			continue
		}
		history.EachElement(op.Value, func(mop json.RawMessage) bool {
			f, k, _, _ := history.Mop(mop)
			overlaps = string(k) == key && string(f) != `"r"`
			return !overlaps
		})
	}
	return overlaps
}
