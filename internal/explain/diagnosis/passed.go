package diagnosis

import (
	"fmt"

	"eddy/internal/base/jsontext"
	"eddy/internal/explain/claim"
	"eddy/internal/explain/stores"
	"eddy/trace"
	"eddy/workload/checker"
	"eddy/workload/report"
)

// passedOnError proposes that a request failed with the error that a store had just sent to its node.
//
// The error must have been sent while the request was open, and have the code of the reply to the client.
func (d *diagnosis) passedOnError() []claim.Claim {
	hasWrongResult := d.witness != nil && d.witness.Kind != checker.Unreadable
	if len(d.requests) == 0 || hasWrongResult {
		return nil
	}
	x := &d.requests[0]
	if x.errorCode == "" || x.overloaded {
		return nil
	}

	same := make(map[string]bool) // names of the messages that delivered the same error to the node
	for m := range d.Messages(x.sent, x.replied) {
		isToNode := m.Dest == x.node || m.Dest == x.repliedBy
		if m.Kind == trace.MessageSent && isToNode && errorCode(m.Body) == x.errorCode {
			same[m.Name()] = true
		}
	}

	var rejected *stores.Access
	written := make(map[string]bool)
	err := stores.Replay(d.Run, func(a *stores.Access) {
		if a.Wrote {
			written[a.Store+a.Key] = true
		} else if a.Failed && a.At <= x.replied && same[a.Reply] {
			rejected = a
		}
	})
	if rejected == nil {
		return nil
	}

	text := fmt.Sprintf("%s While that request was open, %s rejected a %s of key %s by %s with the same error, at %s.",
		d.facts(""), rejected.Store, rejected.Type, report.Clip(rejected.Key), rejected.Node,
		report.Seconds(rejected.At))
	c := wrongReply(text)
	if err == nil && !written[rejected.Store+rejected.Key] && d.Covers(claim.Forever) {
		c.Detail = "never written"
		c.Text += " No node wrote that key in the whole run."
	}
	return []claim.Claim{c}
}

// errorCode returns the code of an error message, or "" for other messages.
func errorCode(body []byte) string {
	if string(jsontext.Field(body, "type")) != `"error"` {
		return ""
	}
	return string(jsontext.Field(body, "code"))
}
