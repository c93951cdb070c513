package diagnosis

import (
	"fmt"
	"strconv"
	"time"

	"eddy/actor/node/wire"
	"eddy/internal/base/jsontext"
	"eddy/internal/explain/claim"
	"eddy/trace"
	"eddy/workload/checker"
	"eddy/workload/report"
)

// lateReply returns sentences about what happened while a request was open, if the problem is that its reply came after
// the client had closed. If the request had been answered before, the sentences state that instead. Otherwise it
// returns "".
func (d *diagnosis) lateReply(p *checker.Problem) string {
	if p.Kind != "unknown address" {
		return ""
	}

	line := []byte(p.Line)
	client, _ := jsontext.Text(jsontext.Field(line, "dest"))
	if !wire.IsClient(client) || string(jsontext.Field(line, "src")) != strconv.Quote(p.Node) {
		return ""
	}

	id := string(jsontext.Field(jsontext.Field(line, "body"), "in_reply_to"))
	var text string
	var sent time.Duration
	for m := range d.Messages(0, p.First) {
		switch {
		case m.Kind != trace.MessageSent:
		case m.Src == client && string(jsontext.Field(m.Body, "msg_id")) == id:
			text = fmt.Sprintf(" That request, %s, was sent at %s.", quoted(m.Body), report.Seconds(m.At))
			sent = m.At
		case text != "" && m.Dest == client && m.At < p.First && string(jsontext.Field(m.Body, "in_reply_to")) == id:
			return text + fmt.Sprintf(" %s had already answered it at %s, so this was a second reply.",
				m.Src, report.Seconds(m.At, sent))
		}
	}

	if text == "" {
		return ""
	}
	return text + d.calls(claim.Span{Node: p.Node, From: sent, Until: p.First})
}
