package logs

import (
	"bytes"
	"fmt"
	"slices"
	"strconv"
	"time"

	"eddy/internal/text/jsontext"
	"eddy/testbench/explain/internal/claim"
	"eddy/trace"
	"eddy/workload/report"
)

// This file explains messages that the checker misses because of the handling of committed offsets.

// commitFault returns a clause about a reply to commit_offsets that the client does not accept, or "" if it does.
func commitFault(r *request, reply []byte) string {
	valid := r.ok
	jsontext.EachField(reply, func(name string, _ []byte) { valid = valid && trace.IsProtocolField([]byte(name)) })
	if valid {
		return ""
	}
	const bytesMax = 160
	return "was answered with " + jsontext.Abbreviate(reply, bytesMax)
}

// uncountedPoll describes the first message that was returned only by polls whose commit did not succeed. It returns nil
// if there is none, or if a node stopped, which explains a missing reply better.
func (t *traffic) uncountedPoll() *finding {
	i := slices.IndexFunc(t.requests, func(r *request) bool { return r.ok && r.polledBy != nil && r.polledBy.commit.failure() != "" })
	if i < 0 || t.StopOf("", 0, claim.Forever) != nil {
		return nil
	}
	send := t.requests[i]
	p := send.polledBy
	return &finding{reply: p, evident: true, text: fmt.Sprintf(
		"%s, and %s returned it in a poll at %s. But the commit_offsets that the client then sent %s. A poll counts only if"+
			" its commit succeeds, and none of those with that message did, so the checker treats it as never polled.",
		send.acknowledged(), p.node, report.Seconds(p.replied), p.commit.failure())}
}

// failure returns a clause about a commit that did not succeed. It returns "" if it did, or if r is nil.
func (r *request) failure() string {
	switch {
	case r == nil:
		return ""
	case r.replied == claim.Forever:
		return "got no reply"
	}
	return r.fault
}

// uncommittedOffset describes the first offset that a node listed as committed although it is higher than every commit
// of its key, provided that a client began to poll there, and that no poll returned a message in between. It returns
// nil if there is none.
func (t *traffic) uncommittedOffset() (f *finding) {
	for i, list := range t.requests {
		if list.typ != "list_committed_offsets" || !list.ok {
			continue
		}
		jsontext.EachField([]byte(list.offsets), func(key string, value []byte) {
			offset, err := strconv.ParseInt(string(value), 10, 64)
			acked := t.log(key).acked
			skipped := slices.IndexFunc(acked, func(r *request) bool { return !r.polled && r.offset < offset })
			if f != nil || err != nil || skipped < 0 {
				return
			}
			highest, committed := t.highestCommit(key, list.replied)
			next := slices.IndexFunc(t.requests[i:], func(r *request) bool {
				return r.typ == "poll" && r.sent >= list.replied && bytes.Equal(jsontext.Field([]byte(r.offsets), key), value)
			})
			if committed && highest >= acked[skipped].offset || next < 0 {
				return
			}
			asked := "any offset of it"
			if committed {
				asked = fmt.Sprintf("more than offset %d", highest)
			}
			f = &finding{reply: list, evident: true, text: fmt.Sprintf(
				"%s, but no poll returned it. %s answered list_committed_offsets with offset %d for that key at %s, although no"+
					" client had asked to commit %s. A client then polled from offset %[3]d at %[6]s.", acked[skipped].acknowledged(),
				list.node, offset, report.Seconds(list.replied), asked, report.Seconds(t.requests[i+next].sent))}
		})
		if f != nil {
			break
		}
	}
	return f
}

// highestCommit returns the highest offset of a key that a client had asked any node to commit by the given time.
func (t *traffic) highestCommit(key string, until time.Duration) (highest int64, found bool) {
	for _, r := range t.requests {
		if r.sent > until {
			break
		}
		if r.typ != "commit_offsets" {
			continue
		}
		if offset, err := strconv.ParseInt(string(jsontext.Field([]byte(r.offsets), key)), 10, 64); err == nil && (!found || offset > highest) {
			highest, found = offset, true
		}
	}
	return highest, found
}
