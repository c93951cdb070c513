package explain

import (
	"cmp"
	"fmt"
	"slices"

	"eddy/internal/lazy"
	"eddy/internal/text/jsontext"
	"eddy/testbench/explain/internal/claim"
	"eddy/testbench/explain/internal/payload"
	"eddy/testbench/explain/stores"
	"eddy/trace"
	"eddy/workload/checker"
	"eddy/workload/report"
)

// This file explains requests by what a store replied while they were open: an error, or an uncommitted value.

// passedOnError proposes that a request failed with the error that a store had just sent to its node.
func (d *diagnosis) passedOnError() []claim.Claim {
	if len(d.requests) == 0 || d.requests[0].errorCode == "" || d.witness != nil && d.witness.Kind != checker.Unreadable {
		return nil
	}
	x := &d.requests[0]
	rejected := d.rejectionBehind(x)
	if rejected == nil {
		return nil
	}
	written := false
	err := stores.Replay(d.Run, func(a *stores.Access) {
		written = written || a.Wrote && a.Store == rejected.Store && a.Key == rejected.Key
	})
	text := fmt.Sprintf("%s While that request was open, %s rejected a %s of key %s by %s with the same error, at %s.",
		d.facts(""), rejected.Store, rejected.Type, report.Clip(rejected.Key), x.node, report.Seconds(rejected.At))
	if err == nil && !written && d.Run.Sampled == 0 {
		text += " No node wrote that key in the whole run."
	}
	return []claim.Claim{{Mechanism: claim.WrongReply, Text: text}}
}

// rejectionBehind returns the node's last access that a store rejected while a request was open, with the error code of
// the reply to that request. It returns nil if there is none.
func (d *diagnosis) rejectionBehind(x *request) (rejected *stores.Access) {
	same := make(map[string]bool) // names of the messages that delivered the same error to the node
	err := d.Run.EachMessage(func(m *trace.Message) error {
		if m.Kind == trace.MessageSent && m.Dest == x.node && x.sent <= m.At && m.At <= x.replied && errorCode(m.Body) == x.errorCode {
			same[m.Name()] = true
		}
		return nil
	})
	if err != nil || len(same) == 0 {
		return nil
	}
	err = stores.ReplayUntil(d.Run, x.replied, func(a *stores.Access) {
		if a.Failed && same[a.Reply] {
			rejected = a
		}
	})
	if err != nil {
		return nil
	}
	return rejected
}

// stuckCAS proposes that a request failed while its node retried a cas of a key which never changed again, as happens
// with a lock that is not released.
func (d *diagnosis) stuckCAS() []claim.Claim {
	if len(d.requests) == 0 || d.Run.Sampled > 0 || d.witness != nil && d.witness.Kind != checker.Unreadable {
		return nil
	}
	x := &d.requests[0]
	var rejected []*stores.Access // while the request was open, since the last change of their key
	err := stores.Replay(d.Run, func(a *stores.Access) {
		switch {
		case a.Wrote:
			rejected = slices.DeleteFunc(rejected, func(r *stores.Access) bool { return r.Store == a.Store && r.Key == a.Key })
		case a.Type == "cas" && a.Failed && a.Held != nil && a.Node == x.node && x.sent <= a.At &&
			a.At <= x.ended && (x.reply == "" || a.At <= x.replied) && len(rejected) < rejectionsMax:
			rejected = append(rejected, a)
		}
	})
	if err != nil {
		d.warn(err)
		return nil
	}
	for i, a := range rejected {
		retries := func(b *stores.Access) bool { return b.Store == a.Store && b.Key == a.Key && b.From == a.From }
		if slices.ContainsFunc(rejected[i+1:], retries) {
			return []claim.Claim{{Mechanism: claim.RejectedCAS, Text: fmt.Sprintf(
				"%s While that request was open, %s repeatedly rejected a cas of key %s from %s by %s. %s had set that key to %s at %s, and no node changed it again.",
				d.facts(""), a.Store, report.Clip(a.Key), report.Clip(a.From), x.node, a.Held.Node, report.Clip(a.Held.Value),
				report.Seconds(a.Held.Since))}}
		}
	}
	return nil
}

// rejectionsMax bounds the rejections that stuckCAS compares.
const rejectionsMax = 100

// errorCode returns the code of an error message, or "" for other messages.
func errorCode(body []byte) string {
	if string(jsontext.Field(body, "type")) != `"error"` {
		return ""
	}
	return string(jsontext.Field(body, "code"))
}

// dirtyValue matches the value and the key in the checker's description of an aborted or intermediate read.
var dirtyValue = lazy.Regexp(`^T1 read (\S+) from key ([^\s,]+),`)

// dirtyRead proposes that the value of an aborted or intermediate read (G1a, G1b) passed through a store while the
// transaction that wrote it was open.
func (d *diagnosis) dirtyRead() []claim.Claim {
	w := d.witness
	if d.Run == nil || d.NodeOf == nil || w.Kind != "G1a" && w.Kind != "G1b" || len(w.Events) != 2 || len(w.Because) == 0 {
		return nil
	}
	match := dirtyValue().FindStringSubmatch(w.Because[0])
	if match == nil {
		return nil
	}
	reader, writer, value, key := w.Events[0], w.Events[1], match[1], match[2]
	during := func(a *stores.Access, txn checker.Event) bool {
		return a.Node == d.NodeOf(txn.Process) && txn.Time <= a.At && a.At <= txn.Answered
	}
	var write, read *stores.Access
	err := stores.ReplayUntil(d.Run, reader.Answered, func(a *stores.Access) {
		switch {
		case read != nil || !hasToken(a.Key, key) || !slices.Contains(payload.Scalars([]byte(a.Value)), value):
		case a.Wrote && during(a, writer):
			write = a
		case a.Type == "read" && write != nil && during(a, reader) && a.Store == write.Store && a.Key == write.Key && a.Value == write.Value:
			read = a
		}
	})
	if err != nil {
		d.warn(err)
	}
	if read == nil {
		return nil
	}
	stored := report.Clip(write.Value)
	if stored != write.Value {
		stored = "a value that contains " + value
	}
	text := fmt.Sprintf("%s %s stored %s in key %s of %s at %s, while T2 was open, and %s read it from there at %s, during T1.",
		d.failure, write.Node, stored, report.Clip(write.Key), write.Store, report.Seconds(write.At, read.At), read.Node,
		report.Seconds(read.At, write.At, writer.Answered))
	text += cmp.Or(d.errorAfter(write), fmt.Sprintf(" T2 ended at %s.", report.Seconds(writer.Answered, read.At)))
	return []claim.Claim{{Mechanism: claim.WrongReply, Text: text, Events: []claim.Event{storeReply(write), storeReply(read)}}}
}

// errorAfter returns sentences about the error with which a node answered the failed transaction of an aborted read,
// after it had made the given write. It returns "" if there is no such reply.
func (d *diagnosis) errorAfter(write *stores.Access) string {
	i := slices.IndexFunc(d.requests, func(x request) bool { return x.errorCode != "" && x.node == write.Node && x.replied >= write.At })
	if i < 0 || d.witness.Kind != "G1a" {
		return ""
	}
	x := &d.requests[i]
	text := fmt.Sprintf(" Despite that write, %s answered T2 with error %s at %s, a definite failure, which tells the client that T2 had no effect.",
		x.node, x.errorCode, report.Seconds(x.replied, write.At))
	if a := d.rejectionBehind(x); a != nil {
		text += fmt.Sprintf(" While T2 was open, %s had rejected a %s of key %s by %s with the same error, at %s.", a.Store, a.Type,
			report.Clip(a.Key), a.Node, report.Seconds(a.At, write.At))
	}
	return text
}
