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
// simpler fact about one of its keys, if there is one: an acknowledged write that
// no later read returns. It skips causes that trace a write between nodes,
// because their text already starts that way.
func (d *diagnosis) withUnreadWrite(cause *claim.Claim, text string) string {
	if d.witness == nil || d.NodeOf == nil || cause != nil && cause.Holder {
		return text
	}
	for _, key := range keysOf(d.witness) {
		if fact := unreadWrite(d.History, key, d.NodeOf); fact != "" {
			return fact + " " + capitalized(text)
		}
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
		var last *access
		for i := 0; i < len(reads) && !shown; i++ {
			if r := &reads[i]; r.began > w.ended {
				later++
				last = r
				shown = string(r.value) != "null" && (w.f != "append" || payload.Lists(r.value, w.value))
			}
		}
		if later > 0 && !shown {
			write := map[bool]string{true: "append", false: "write"}[w.f == "append"]
			return fmt.Sprintf("the %s of %s to key %s, which %s acknowledged at %s, is in no later read of that key (%s),"+
				" such as %s at %s.",
				write, w.value, key, nodeOf(w.process), report.Seconds(w.ended), report.Plural(later, "read", "reads"),
				jsontext.Abbreviate(last.value, bodyBytesMax), report.Seconds(last.ended, w.ended))
		}
	}
	return ""
}
