package diagnosis

import (
	"encoding/json"
	"fmt"
	"slices"

	"eddy/internal/base/jsontext"
	"eddy/internal/explain/payload"
	"eddy/workload/history"
	"eddy/workload/report"
)

// addUnreadWrite prefixes the explanation of a transactional anomaly with a
// simpler fact about one of its keys, if there is one: an acknowledged write that
// no later read returns. It skips causes that trace a write between nodes,
// because their text already starts that way.
func (e *Explanation) addUnreadWrite() {
	if e.d.witness == nil || e.Cause.Holder {
		return
	}

	for _, key := range keysOf(e.d.witness) {
		if fact, write := e.d.unreadWrite(key); write != nil {
			e.Text = fact + " " + capitalized(e.Text)
			e.unread = write
			return
		}
	}
}

// step is a read, a write or an append of a transaction.
type step struct {
	txn    *operation
	f, key string
	value  json.RawMessage
}

func (s step) isWrite() bool { return s.f != "r" }

// steps parses the value or the result of a transaction. It returns nil for other operations.
func (w *operation) steps(list json.RawMessage) (all []step) {
	for mop := jsontext.In(list); w.f == "txn" && mop.Next(); {
		kind, key, value, _ := history.Mop(mop.Value)
		f, _ := jsontext.Text(kind)
		all = append(all, step{w, f, string(key), value})
	}
	return all
}

// unreadWrite describes the first acknowledged write to a key that no later
// read returns. A register may have been overwritten, so for a register all
// later reads must have returned null.
func (d *diagnosis) unreadWrite(key string) (text string, txn *operation) {
	var reads, writes []step
	for _, op := range slices.SortedFunc(slices.Values(d.ops), func(a, b *operation) int { return a.last - b.last }) {
		for _, s := range op.steps(op.result) {
			switch {
			case op.outcome != history.OK || s.key != key:
			case s.isWrite():
				writes = append(writes, s)
			default:
				reads = append(reads, s)
			}
		}
	}

	for _, w := range writes {
		var last *step // the last read that began after the write
		later := 0
		shown := false
		for i := 0; i < len(reads) && !shown; i++ {
			if r := &reads[i]; r.txn.began > w.txn.end {
				later++
				last = r
				shown = string(r.value) != "null" && (w.f != "append" || payload.Lists(r.value, w.value))
			}
		}
		if later == 0 || shown {
			continue
		}

		write := "write"
		if w.f == "append" {
			write = "append"
		}
		text = fmt.Sprintf("the %s of %s to key %s, which %s acknowledged at %s, is in no later read of that key (%s),"+
			" such as %s at %s.",
			write, w.value, key, w.txn.node, report.Seconds(w.txn.end), report.Plural(later, "read", "reads"),
			jsontext.Abbreviate(last.value, bodyBytesMax), report.Seconds(last.txn.end, w.txn.end))
		return text, w.txn
	}
	return "", nil
}
