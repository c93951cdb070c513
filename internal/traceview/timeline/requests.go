package timeline

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"time"

	"eddy/actor/node/wire"
	"eddy/internal/actorkit/describe"
	"eddy/internal/base/jsontext"
	"eddy/internal/stored/model"
	"eddy/internal/workloadkit/faults"
	"eddy/trace"
	"eddy/workload/report"
)

// concludeMessage states what became of the message that is followed.
func (s *Timeline) concludeMessage(m *model.Run) error {
	var request *model.Exchange
	if wire.IsClient(s.Of) {
		isFollowed := func(q *model.Request, _ []byte) bool { return q.ID == s.Of }
		err := m.Exchanges(isFollowed, func(x *model.Exchange) error {
			x.Reply = bytes.Clone(x.Reply)
			request = x
			return nil
		})
		if err != nil {
			return err
		}
	}
	if request != nil {
		return s.concludeRequest(m, request)
	}

	own := slices.DeleteFunc(slices.Clone(s.Steps), func(step Step) bool { return step.ID != s.Of })
	if len(own) == 0 {
		return nil
	}

	first := own[0]
	last := own[len(own)-1]
	name := strings.TrimSpace(s.Of + " " + report.Clip(first.Type))
	switch {
	case first.Actor == trace.Stdout && last.Node != first.Node && last.Fate == "":
		s.conclude("%s left %s at %s, and reached %s at %s.",
			name, first.Node, report.Seconds(first.At), last.Node, report.Seconds(last.At))
	case first.Actor == trace.Stdout:
		reason := strings.TrimSuffix(": "+first.Fate, ": ")
		s.conclude("%s left %s for %s at %s%s.", name, first.Node, first.Peer, report.Seconds(first.At), reason)
	default:
		s.conclude("%s reached %s %s at %s.", name, last.Node, last.Actor, report.Seconds(last.At))
	}

	if first.isDelivery() && wire.IsService(first.Peer) && first.Fate == "" {
		return s.concludeLostCopies(m, first.Peer)
	}
	return nil
}

// concludeLostCopies names the lost replies of a service that have the same ID as the followed one, which has arrived.
// They answer other copies of the same request.
func (s *Timeline) concludeLostCopies(m *model.Run, service string) error {
	return m.Messages(func(message *model.Message) error {
		if message.Lost != "" && message.Src == service && message.Label() == s.Of {
			s.conclude("Another reply with this ID left %s for %s at %s: %s.",
				service, message.Dest, report.Seconds(message.At), trace.LossWords(message.Lost))
		}
		return nil
	})
}

// concludeRequest states the outcome of a client's request, and the faults that affected its node meanwhile.
func (s *Timeline) concludeRequest(m *model.Run, x *model.Exchange) error {
	s.conclude("%s %s, sent to %s at %s, %s",
		x.ID, report.Clip(x.Type), x.Node, report.Seconds(x.Began), outcomeWords(m, x))
	if x.Late() {
		s.conclude("  Its reply, %s, was sent at %s, too late for the client.",
			report.Clip(replyWords(x)), report.Seconds(x.Replied))
	}

	for _, line := range s.waits {
		s.conclude("  %s", line)
	}

	if during := m.Affecting(x.Node, x.Began, x.Ended); during != nil {
		// A fault of the node itself is more relevant than one that has only hit its messages.
		slices.SortStableFunc(during, func(a, b faults.Fault) int {
			return remoteness(&a, x.Node) - remoteness(&b, x.Node)
		})
		s.conclude("  during %s", during.Brief())
	}

	if x.Outcome != model.OK {
		if err := s.addDecisions(m.Files(), x.Node, x.Ended); err != nil {
			return err
		}
	} else if !slices.Contains([]string{"read", "poll", "list_committed_offsets"}, x.Type) {
		// An acknowledged update is often lost with the memory of its node.
		later := func(f *faults.Fault) bool { return f.Kind == faults.Kill && f.From > x.Ended && f.Touches(x.Node) }
		if kills := m.Faults().Where(later); kills != nil {
			s.conclude("  before %s", kills[:1].Brief())
		}
	}

	for _, field := range m.Files().Values {
		if value := jsontext.Field(x.Body, field); value != nil {
			s.conclude("  To see how its value spread, follow %s.", report.Clip(string(value)))
		}
	}
	if x.Type == "send" {
		return s.followEntry(m, x)
	}
	return nil
}

// outcomeWords describes what the client of a request saw, as the predicate of a sentence.
func outcomeWords(m *model.Run, x *model.Exchange) string {
	after := "after " + Short(x.Ended-x.Began)
	if x.Ended == x.Began {
		after = "immediately"
	}

	result := "its outcome is unknown"
	if x.Outcome == model.Failed {
		result = "it counts as failed" // Such a request has no effect even if it is executed.
	}

	text, _ := jsontext.Text(jsontext.Field(x.Reply, "text"))
	text = strings.TrimSuffix(": "+report.ClipRunes(text, loggedBytesMax), ": ")

	switch {
	case x.Outcome == model.OK:
		return "succeeded " + after + "."
	case x.HasReply() && x.Error == model.Malformed:
		return fmt.Sprintf("got a reply %s that the client did not accept, so %s.", after, result)
	case x.HasReply() && x.Outcome == model.Failed:
		return fmt.Sprintf("failed %s with %s%s", after, replyWords(x), text)
	case x.HasReply():
		return fmt.Sprintf("has an unknown outcome. It ended %s with %s%s", after, replyWords(x), text)
	case m.MayOmitReply(x.Request):
		return "did not succeed. The sample of the messages does not show whether it got a reply."
	case x.Error == model.Unfinished && m.Manifest().Prefix:
		return "was still open when the trace ended."
	case x.Error == model.Unfinished:
		return "got no reply before the run ended, so " + result + "."
	case x.Error == model.Reset:
		return fmt.Sprintf("got no reply. Its connection was reset %s, so %s.", after, result)
	case x.Ended == model.Forever: // The history does not have the request.
		return "got no reply in time, so " + result + "."
	}
	return fmt.Sprintf("got no reply in time. Its client timed out %s, so %s.", after, result)
}

// replyWords returns the type of a request's reply, or the code and the name of its error.
func replyWords(x *model.Exchange) string {
	kind, _ := jsontext.Text(jsontext.Field(x.Reply, "type"))
	if kind != "error" {
		return kind
	}

	if x.Code == "" {
		return "an error without a code"
	}
	return fmt.Sprintf("error %s (%s)", report.Clip(x.Code), x.CodeName())
}

// remoteness is 0 for a kill or a pause of a node, 1 for another fault that names it, and 2 for any other fault.
func remoteness(f *faults.Fault, node string) int {
	switch {
	case !slices.Contains(f.Nodes, node):
		return 2
	case f.Kind != faults.Kill && f.Kind != faults.Pause:
		return 1
	}
	return 0
}

// decisionsShown is the number of a node's latest decisions that are given for a request that did not succeed.
const decisionsShown = 3

// addDecisions adds the last decisions of a node up to some time.
func (s *Timeline) addDecisions(r *trace.Run, node string, until time.Duration) error {
	var decisions []string
	_, err := r.Records(func(e *trace.Record) error {
		if e.Type == describe.DecisionType && e.Node == node && e.At <= until {
			text := report.Seconds(e.At) + " " + report.Clip(e.Words())
			decisions = append(decisions[max(0, len(decisions)+1-decisionsShown):], text)
		}
		return nil
	})

	if decisions != nil {
		s.conclude("  after these decisions of %s: %s", node, strings.Join(decisions, "; "))
	}
	return err
}
