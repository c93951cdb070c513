package explain

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"eddy/actor/node/wire"
	"eddy/internal/text/jsontext"
	"eddy/trace"
	"eddy/workload/checker"
	"eddy/workload/report"
)

// backlogMin is the number of messages to a node that are worth mentioning as a possible reason for a late reply.
const backlogMin = 1000

// rejectionsShown is the number of rejections whose times are listed. Their intervals show whether a node waits to retry.
const rejectionsShown = 5

// lateReply returns sentences about what happened while a request was open, if the problem is that its reply came after
// the client had closed. If the request had been answered before, it says so instead. Otherwise it returns "".
func (d *diagnosis) lateReply(p *checker.Problem) string {
	if d.Run == nil || !strings.Contains(p.Text, "had already closed") {
		return ""
	}
	line := []byte(p.Line)
	client, _ := jsontext.Text(jsontext.Field(line, "dest"))
	id := string(jsontext.Field(jsontext.Field(line, "body"), "in_reply_to"))
	var body, answered string
	var sent time.Duration
	var rejections []string // their times
	var lastError string
	lost, received := 0, 0
	var calls *slowCalls
	err := d.Run.EachMessage(func(m *trace.Message) error {
		if m.At > p.First {
			return errEnough
		}
		if calls != nil {
			calls.add(m)
		}
		switch {
		case m.Kind == trace.MessageSent && m.Src == client && string(jsontext.Field(m.Body, "msg_id")) == id:
			body, sent = jsontext.Abbreviate(m.Body, bodyBytesMax), m.At
			calls = newSlowCalls(p.Node, sent, p.First)
		case body == "", answered != "":
		case m.Kind == trace.MessageSent && m.Dest == client && m.At < p.First && string(jsontext.Field(m.Body, "in_reply_to")) == id:
			answered = fmt.Sprintf(" %s had already answered it at %s, so this was a second reply.", m.Src, report.Seconds(m.At, sent))
		case m.Kind == trace.MessageSent && wire.IsService(m.Src) && m.Dest == p.Node && errorCode(m.Body) != "":
			rejections = append(rejections, report.Seconds(m.At))
			lastError = fmt.Sprintf("%s from %s", jsontext.Abbreviate(m.Body, bodyBytesMax), m.Src)
		case m.Kind == trace.MessageReceived && m.Dest == p.Node && wire.IsNode(m.Src):
			received++
		case m.Kind == trace.MessageLost && m.Src == p.Node:
			lost++
		}
		return nil
	})
	if err != nil && !errors.Is(err, errEnough) || body == "" {
		return ""
	}
	text := fmt.Sprintf(" That request, %s, was sent at %s.", body, report.Seconds(sent))
	if answered != "" {
		return text + answered
	}
	if n := len(rejections); n > 0 {
		when := "at"
		if n > rejectionsShown {
			when = "the last ones at"
		}
		text += fmt.Sprintf(" While it was open, stores rejected at least %s of %s, %s %s. The last error was %s.",
			report.Plural(n, "request", "requests"), p.Node, when, listed(rejections[max(0, n-rejectionsShown):]), lastError)
	}
	if received >= backlogMin {
		text += fmt.Sprintf(" While it was open, nodes delivered at least %s messages to %s.", report.Grouped(received), p.Node)
	} else if lost > 0 {
		text += fmt.Sprintf(" While it was open, the network lost at least %s of %s.", report.Plural(lost, "message", "messages"), p.Node)
	}
	return text + calls.describe()
}

// slowCalls finds the requests that a node sent in the first tenth of a client's wait, and whose first reply arrived in
// the last tenth. Requests that differ only in their msg_id count as copies of one.
type slowCalls struct {
	node        string
	early, late time.Duration // the end of the first tenth, and the start of the last
	all         []*call       // in the order of their first copies
	byContent   map[string]*call
	byID        map[requestID]*call
	replies     map[int64]*call // by the network's number of the reply
}

// A call is a request that a node sent to another node or a service.
type call struct {
	dest, body     string
	copies         int           // how often it was sent before the first reply arrived
	sent, answered time.Duration // answered is 0 until then
}

func newSlowCalls(node string, from, until time.Duration) *slowCalls {
	tenth := (until - from) / 10
	return &slowCalls{node: node, early: from + tenth, late: until - tenth,
		byContent: make(map[string]*call), byID: make(map[requestID]*call), replies: make(map[int64]*call)}
}

func (s *slowCalls) add(m *trace.Message) {
	switch {
	case m.Kind == trace.MessageReceived:
		if c := s.replies[m.ID]; c != nil && c.answered == 0 {
			c.answered = m.At
		}
	case m.Kind != trace.MessageSent:
	case m.Dest == s.node:
		if c := s.byID[requestID{m.Dest, m.Src, string(jsontext.NonNull(m.Body, "in_reply_to"))}]; c != nil {
			s.replies[m.ID] = c
		}
	case m.Src == s.node && !wire.IsClient(m.Dest) && jsontext.NonNull(m.Body, "msg_id") != nil:
		content := m.Dest + withoutID(m.Body)
		c := s.byContent[content]
		if c == nil && m.At <= s.early {
			c = &call{dest: m.Dest, body: jsontext.Abbreviate(trace.WithoutMark(m.Body), bodyBytesMax), sent: m.At}
			s.all, s.byContent[content] = append(s.all, c), c
		}
		// If the node reuses a msg_id, a reply counts for the latest request with that ID.
		id := requestID{m.Src, m.Dest, string(jsontext.NonNull(m.Body, "msg_id"))}
		if delete(s.byID, id); c != nil && c.answered == 0 {
			c.copies++
			s.byID[id] = c
		}
	}
}

// describe returns a sentence, preceded by a space, about the first slow call, or "" if there is none.
func (s *slowCalls) describe() string {
	i := slices.IndexFunc(s.all, func(c *call) bool { return c.answered >= s.late })
	if i < 0 {
		return ""
	}
	c, repeated := s.all[i], ""
	if c.copies > 1 {
		repeated = " repeated it " + report.Plural(c.copies-1, "time", "times") + ","
	}
	return fmt.Sprintf(" %s sent %s to %s at %s,%s and received the first reply only at %s.",
		s.node, c.body, c.dest, report.Seconds(c.sent), repeated, report.Seconds(c.answered))
}
