package overview

import (
	"cmp"
	"fmt"
	"slices"

	"eddy/actor/node/wire"
	"eddy/internal/base/jsontext"
	"eddy/internal/logformat/overload"
	"eddy/internal/traceview/timeline"
	"eddy/workload/report"
)

// rejections holds the requests of clients that overloaded nodes rejected.
type rejections struct {
	requests map[string]bool // keyed by the request's name
	byCause  map[overload.Cause]int
	cause    overload.Cause // the most frequent one
}

// addReply adds a message that a node has sent, if it is a rejection. The trace and the network's journal may both have
// it, and either may be sampled.
func (c *counting) addReply(node, dest string, body []byte) {
	if !wire.IsClient(dest) || typeOf(body) != "error" {
		return
	}

	r := &c.rejections
	request := dest + "/" + string(jsontext.Field(body, "in_reply_to"))
	cause, rejected := overload.FindRejection(body)
	if !rejected || r.requests[request] {
		return
	}

	if r.requests == nil {
		r.requests = make(map[string]bool)
		r.byCause = make(map[overload.Cause]int)
	}
	r.requests[request] = true
	c.node(node).Rejected++

	r.byCause[cause]++
	if r.byCause[cause] > r.byCause[r.cause] {
		r.cause = cause
	}
}

// overloadLines describes the rejections, if there are any. The tables cannot show them, because rejected requests
// reach no actor.
func (s *Summary) overloadLines() []string {
	var total int64
	for _, n := range s.Nodes {
		total += n.Rejected
	}
	if total == 0 {
		return nil
	}

	most := slices.MaxFunc(s.Nodes, func(a, b NodeSummary) int { return cmp.Compare(a.Rejected, b.Rejected) })
	lines := []string{fmt.Sprintf("Overloaded nodes rejected %s before any actor received them; %s rejected %s.",
		report.Plural(int(total), "request", "requests"), most.Node, grouped(most.Rejected))}
	if s.overloadCause != (overload.Cause{}) {
		lines = append(lines, "  The most frequent reason: "+report.ClipRunes(s.overloadCause.String(), 160)+".")
	}
	return lines
}

// longestInputWait returns a clause about the node whose input waited longest, or "" if none waited long. Mailboxes
// stay short while input waits, so their waits do not show this time.
func (s *Summary) longestInputWait() string {
	n := slices.MaxFunc(s.Nodes, func(a, b NodeSummary) int { return cmp.Compare(a.InputWaitMax, b.InputWaitMax) })
	if n.InputWaitMax < waitMin {
		return ""
	}
	return fmt.Sprintf("%s stdin: messages waited up to %s for admission", n.Node, timeline.Short(n.InputWaitMax))
}
