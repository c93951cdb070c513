package timeline

import (
	"bytes"
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"eddy/actor/node/wire"
	"eddy/internal/actorkit/describe"
	"eddy/internal/faults"
	"eddy/internal/text/jsontext"
	"eddy/trace"
	"eddy/workload"
	"eddy/workload/report"
)

// request is a client's request with its reply. Both come from the network's journal, which has whole bodies for nodes
// in any language.
type request struct {
	id, client, node, kind string
	sent, replied          time.Duration
	body, reply            []byte // reply is nil if there was none
}

// eachRequest calls each for the requests that match, in the order of their replies, and then for those without one.
// The reply is valid only during the call.
func eachRequest(r *trace.Run, match func(m *trace.Message) bool, each func(q *request)) error {
	open := make(map[string]*request)
	err := r.EachMessage(func(m *trace.Message) error {
		switch {
		case m.Kind != trace.MessageSent:
		case wire.IsClient(m.Src) && match(m):
			kind, _ := jsontext.Text(jsontext.Field(m.Body, "type"))
			open[m.Name()] = &request{id: m.Name(), client: m.Src, node: m.Dest, kind: kind, sent: m.At, body: bytes.Clone(m.Body)}
		case wire.IsClient(m.Dest) && len(open) > 0:
			if q := open[m.Dest+"/"+string(jsontext.Field(m.Body, "in_reply_to"))]; q != nil {
				delete(open, q.id)
				q.replied, q.reply = m.At, m.Body
				each(q)
			}
		}
		return nil
	})
	for _, q := range slices.SortedFunc(maps.Values(open), func(a, b *request) int { return cmp.Or(cmp.Compare(a.sent, b.sent), cmp.Compare(a.id, b.id)) }) {
		each(q)
	}
	return err
}

// failure returns the code and the name of a request's error, "no reply", or "" if it has succeeded.
func (q *request) failure() string {
	if q.reply == nil {
		return "no reply"
	}
	if reply := workload.ParseReply(q.reply); reply.Type == "error" {
		e := workload.ParseError(reply)
		return fmt.Sprintf("error %s (%s)", report.Clip(string(e.Code)), e.Name())
	}
	return ""
}

// concludeMessage states what became of the message that is followed.
func (s *Timeline) concludeMessage(r *trace.Run) error {
	var q *request
	if wire.IsClient(s.Of) {
		err := eachRequest(r, func(m *trace.Message) bool { return m.Name() == s.Of }, func(found *request) {
			q, found.reply = found, bytes.Clone(found.reply)
		})
		if err != nil {
			return err
		}
	}
	if q != nil {
		return s.concludeRequest(r, q)
	}
	own := slices.DeleteFunc(slices.Clone(s.Steps), func(step Step) bool { return step.ID != s.Of })
	if len(own) == 0 {
		return nil
	}
	first, last := own[0], own[len(own)-1]
	switch name := strings.TrimSpace(s.Of + " " + report.Clip(first.Type)); {
	case first.Actor == trace.Stdout && last.Node != first.Node:
		s.conclude("%s left %s at %s, and reached %s at %s.", name, first.Node, report.Seconds(first.At), last.Node, report.Seconds(last.At))
	case first.Actor == trace.Stdout:
		s.conclude("%s left %s for %s at %s%s.", name, first.Node, first.Peer, report.Seconds(first.At), strings.TrimSuffix(": "+first.Fate, ": "))
	default:
		s.conclude("%s reached %s %s at %s.", name, last.Node, last.Actor, report.Seconds(last.At))
	}
	return nil
}

// relevance ranks a fault by how directly it affects a node.
func relevance(f *faults.Fault, node string) (rank int) {
	for _, holds := range []bool{f.Touches(node), len(f.Nodes) > 0, f.Kind != faults.Partition, f.Kind == faults.Kill || f.Kind == faults.Pause} {
		if !holds {
			break
		}
		rank++
	}
	return rank
}

// decisionsShown is the number of a node's latest decisions that are given for a failed request.
const decisionsShown = 3

// concludeRequest states the outcome of a client's request. For a failure, it adds what the node had last decided.
func (s *Timeline) concludeRequest(r *trace.Run, q *request) error {
	head, failure := fmt.Sprintf("%s %s, sent to %s at %s,", q.id, report.Clip(q.kind), q.node, report.Seconds(q.sent)), q.failure()
	until, after := max(q.sent, q.replied), "after "+Short(q.replied-q.sent)
	if q.replied == q.sent {
		after = "immediately"
	}
	switch text, _ := jsontext.Text(jsontext.Field(q.reply, "text")); {
	case q.reply == nil:
		s.conclude("%s got no reply.", head)
	case failure != "":
		s.conclude("%s failed %s with %s%s", head, after, failure, strings.TrimSuffix(": "+report.ClipRunes(text, loggedBytesMax), ": "))
	default:
		s.conclude("%s succeeded %s.", head, after)
	}
	if q.reply == nil && len(s.Steps) > 0 {
		until = max(until, s.Steps[len(s.Steps)-1].At)
	}
	if during := s.Faults.During(q.sent, until).Where(func(f *faults.Fault) bool { return !f.Idle }); during != nil {
		slices.SortStableFunc(during, func(a, b faults.Fault) int { return relevance(&b, q.node) - relevance(&a, q.node) })
		s.conclude("  during %s", during.Brief())
	}
	if kills := s.Faults.Where(func(f *faults.Fault) bool { return f.Kind == faults.Kill && f.From > until && f.Touches(q.node) }); kills != nil {
		s.conclude("  before %s", kills[:1].Brief())
	}
	if failure != "" {
		var decisions []string
		if _, err := r.Records(func(e *trace.Record) error {
			if e.Type == describe.DecisionType && e.Node == q.node && e.At <= until {
				decisions = append(decisions[max(0, len(decisions)+1-decisionsShown):], report.Seconds(e.At)+" "+report.Clip(e.Words()))
			}
			return nil
		}); err != nil {
			return err
		}
		if decisions != nil {
			s.conclude("  after these decisions of %s: %s", q.node, strings.Join(decisions, "; "))
		}
	}
	for _, field := range r.Values {
		if value := jsontext.Field(q.body, field); value != nil {
			s.conclude("  To see how its value spread, follow %s.", report.Clip(string(value)))
		}
	}
	if q.kind == "send" {
		return s.followEntry(r, q)
	}
	return nil
}
