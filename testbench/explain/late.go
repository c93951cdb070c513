package explain

import (
	"errors"
	"fmt"
	"strconv"
	"time"

	"eddy/actor/node/wire"
	"eddy/internal/text/jsontext"
	"eddy/testbench/explain/internal/claim"
	"eddy/trace"
	"eddy/workload/checker"
	"eddy/workload/report"
)

// backlogMin is the number of messages to a node that are worth mentioning as a possible reason for a late reply.
const backlogMin = 1000

// lateReply returns sentences about what happened while a request was open, if the problem is that its reply came after
// the client had closed. If the request had been answered before, it says so instead. Otherwise it returns "".
func (d *diagnosis) lateReply(p *checker.Problem) string {
	if d.Run == nil || p.Kind != "unknown address" {
		return ""
	}
	line := []byte(p.Line)
	client, _ := jsontext.Text(jsontext.Field(line, "dest"))
	if !wire.IsClient(client) || string(jsontext.Field(line, "src")) != strconv.Quote(p.Node) {
		return ""
	}
	id := string(jsontext.Field(jsontext.Field(line, "body"), "in_reply_to"))
	var body, answered string
	var sent time.Duration
	lost, received := 0, 0
	err := d.Run.EachMessage(func(m *trace.Message) error {
		if m.At > p.First {
			return errEnough
		}
		switch {
		case m.Kind == trace.MessageSent && m.Src == client && string(jsontext.Field(m.Body, "msg_id")) == id:
			body, sent = jsontext.Abbreviate(m.Body, bodyBytesMax), m.At
		case body == "", answered != "":
		case m.Kind == trace.MessageSent && m.Dest == client && m.At < p.First && string(jsontext.Field(m.Body, "in_reply_to")) == id:
			answered = fmt.Sprintf(" %s had already answered it at %s, so this was a second reply.", m.Src, report.Seconds(m.At, sent))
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
	if received >= backlogMin {
		text += fmt.Sprintf(" While it was open, nodes delivered at least %s messages to %s.", report.Grouped(received), p.Node)
	} else if lost > 0 {
		text += fmt.Sprintf(" While it was open, the network lost at least %s of %s.", report.Plural(lost, "message", "messages"), p.Node)
	}
	return text + d.calls(claim.Span{Node: p.Node, From: sent, Until: p.First})
}
