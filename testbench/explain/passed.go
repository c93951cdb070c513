package explain

import (
	"fmt"

	"eddy/internal/text/jsontext"
	"eddy/testbench/explain/internal/claim"
	"eddy/testbench/explain/stores"
	"eddy/trace"
	"eddy/workload/checker"
	"eddy/workload/report"
)

// passedOnError proposes that a request failed with the error that a store had just sent to its node.
//
// The error must have been sent while the request was open, and have the code of the reply to the client.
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

// errorCode returns the code of an error message, or "" for other messages.
func errorCode(body []byte) string {
	if string(jsontext.Field(body, "type")) != `"error"` {
		return ""
	}
	return string(jsontext.Field(body, "code"))
}
