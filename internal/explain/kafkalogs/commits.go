package kafkalogs

import (
	"fmt"
	"slices"

	"eddy/internal/base/jsontext"
	"eddy/internal/explain/claim"
	"eddy/trace"
	"eddy/workload/report"
)

// This file explains messages that the checker misses because of the handling of committed offsets.

// FailedCommit is the detail of the claim that a poll does not count because of its commit.
const FailedCommit = "failed commit"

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

// uncountedPoll describes the first message that was returned only by polls whose commit did not succeed. It returns
// nil if there is none, or if a node stopped, which explains a missing reply better.
func (t *traffic) uncountedPoll() *finding {
	i := slices.IndexFunc(t.requests, func(r *request) bool {
		return r.ok && r.polledBy != nil && r.polledBy.commit.failure() != ""
	})
	if i < 0 || t.StopOf("", 0, claim.Forever) != nil {
		return nil
	}

	send := t.requests[i]
	p := send.polledBy
	text := fmt.Sprintf("%s, and %s returned it in a poll at %s. But the commit_offsets that the client then sent %s."+
		" A poll counts only if its commit succeeds, and none of those with that message did,"+
		" so the checker treats it as never polled.",
		send.acknowledged(), p.node, report.Seconds(p.replied), p.commit.failure())
	return &finding{kind: FailedCommit, reply: p, evident: true, text: text}
}

// readers has an entry for each client that has polled a key successfully since it was assigned. The value is the first
// poll since the last success whose commit was rejected, or nil.
type readers map[reader]*poll

type reader struct{ client, key string }

// advance records a poll. If it continues past the messages of a poll whose commit was rejected, as Maelstrom's client
// does, advance returns that earlier poll.
func (all readers) advance(p *poll) *poll {
	id := reader{p.Client, p.key}
	if p.from == 0 { // The key is newly assigned.
		delete(all, id)
	}

	rejected, hasPolled := all[id]
	switch {
	case len(p.entries) == 0 || p.commit == nil:
	case p.commit.failed && hasPolled && rejected == nil:
		all[id] = p
	case p.commit.failure() == "":
		all[id] = nil
		if rejected != nil && p.from > rejected.entries[0].offset {
			return rejected
		}
	}
	return nil
}

// skippedByClient describes a poll whose commit was rejected, and the later poll that continued past its messages.
func skippedByClient(rejected, later *poll) *finding {
	text := fmt.Sprintf("%s, and returned %s. But the commit_offsets that the client then sent %s."+
		" A poll counts only if its commit succeeds, yet the client moves on, so the checker sees a skip: %s.",
		rejected.requested(), rejected.returned(rejected.from), rejected.commit.failure(), later.requested())
	return &finding{kind: FailedCommit, reply: rejected.request, evident: true, text: text}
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
