package diagnosis

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"eddy/actor/node/wire"
	"eddy/internal/base/jsontext"
	"eddy/internal/logformat/overload"
	"eddy/internal/stored/model"
	"eddy/trace"
	"eddy/workload/checker"
	"eddy/workload/history"
	"eddy/workload/report"
)

// request is a client's request and the node's reply.
type request struct {
	name    string // name of the request message
	node    string
	body    string
	sent    time.Duration
	reply   string // empty if there was none
	id      string // the msg_id, if the reply's in_reply_to gives it as a string or a float
	replied time.Duration
	ended   time.Duration // when its operation ended
	txn     string        // the name of its transaction in the checker's description, if any
	lost    string        // why the request was lost; empty if it arrived
	alone   bool          // whether the node replied without contacting another node or service

	errorCode  string // empty unless the reply is an error
	overloaded bool   // the reply rejects the request because the node is overloaded, so no actor has seen it
	repliedBy  string // the node that replied, if it is not the one that received the request
	unlinked   string // the next message to the client, if it has no in_reply_to
}

// hangs reports whether the request reached its node, which then sent the client nothing for it.
func (x request) hangs() bool { return x.reply == "" && x.lost == "" && x.unlinked == "" }

// replier returns the sender of the reply.
func (x request) replier() string { return cmp.Or(x.repliedBy, x.node) }

// bodyBytesMax is the length to which quoted message bodies are truncated.
const bodyBytesMax = 160

// quoted returns a message body as an explanation quotes it.
func quoted(body []byte) string { return jsontext.Abbreviate(trace.WithoutMark(body), bodyBytesMax) }

// String describes the request and its outcome in complete sentences.
func (x request) String() string {
	text := fmt.Sprintf("%s was sent %s at %s", x.node, x.body, report.Seconds(x.sent, x.replied))
	if x.txn != "" {
		text = "For " + x.txn + ", " + text
	}

	if x.lost != "" {
		return text + ", but the request was " + trace.LossWords(x.lost) + "."
	}
	if x.reply == "" && x.unlinked != "" {
		return fmt.Sprintf("%s. The next message to that client, %s, has no in_reply_to, so it is not a reply.",
			text, x.unlinked)
	}
	if x.reply == "" {
		return text + ", and the client got no reply." // The node may have written one after its output was ignored.
	}

	who := " and"
	if x.repliedBy != "" {
		who = ", and " + x.repliedBy
	}
	text += fmt.Sprintf("%s replied %s at %s", who, x.reply, report.Seconds(x.replied, x.sent))
	if x.alone {
		text += ", without contacting another node"
	}

	if x.id != "" {
		return text + fmt.Sprintf(". The client ignored that reply, because in_reply_to is not the integer %s.", x.id)
	}
	return text + "."
}

// operation is a client's operation in the history.
type operation struct {
	node, f       string
	value, result json.RawMessage // the values of its invocation and its completion
	outcome       history.Type    // [history.Invoke] if it never completed
	first, last   int             // the indices of its invocation and its completion; equal if it never completed
	began, end    time.Duration
	txn           string // see [request]
	joined        *model.Operation
	byLast        bool // whether its last request represents it, rather than its first
}

// operationsOf returns the operations of a run in the order in which they began.
func operationsOf(m *model.Run, nodeOf func(process int) string) (all []*operation) {
	for i := range m.Operations() {
		op := &m.Operations()[i]
		w := &operation{
			node:    nodeOf(op.Invocation.Process),
			f:       op.Invocation.F,
			value:   op.Invocation.Value,
			outcome: history.Invoke,
			first:   op.First,
			last:    op.Last,
			began:   op.Began,
			end:     min(op.Ended, m.End()),
			joined:  op,
		}
		if op.Completion != nil {
			w.result = op.Completion.Value
			w.outcome = op.Completion.Type
		}
		all = append(all, w)
	}
	return all
}

// candidate is a request whose reply is being looked for.
type candidate struct {
	request
	client, msgID string
	addressed     bool // whether any node has sent the client a message since the request
}

// newCandidate returns the candidate for the request q of an operation. m is the message of that request.
func newCandidate(op *operation, q *model.Request, m *model.Message) *candidate {
	return &candidate{
		name:   q.ID,
		node:   q.Node,
		body:   jsontext.Abbreviate(m.Body, bodyBytesMax),
		sent:   m.At,
		ended:  op.end,
		txn:    op.txn,
		lost:   m.Lost,
		alone:  true,
		client: m.Src,
		msgID:  string(jsontext.NonNull(m.Body, "msg_id")),
	}
}

// requestsOf returns one request for each of the given operations, in the same order. It finds none if the run has
// no message journal. Unlike the model, it also accepts a reply that the client has ignored because of its form.
func (d *diagnosis) requestsOf(all ...operation) (found []request) {
	if len(all) == 0 {
		return nil
	}

	candidates := make([]*candidate, len(all))
	_, err := d.model.Requests()
	err = cmp.Or(err, d.model.Messages(func(m *model.Message) error {
		for i, w := range all {
			q := w.joined.FirstRequest
			if w.byLast {
				q = w.joined.LastRequest
			}

			switch c := candidates[i]; {
			case q != nil && q.ID != "" && q.Number == m.ID:
				candidates[i] = newCandidate(&all[i], q, m)
			case c == nil:
			case m.Src == c.node && !wire.IsClient(m.Dest):
				c.alone = c.alone && c.reply != ""
			case wire.IsClient(m.Dest):
				c.recordReply(m.Message)
			}
		}
		return nil
	}))
	if err != nil {
		d.Err = err
		return nil
	}

	for _, c := range candidates {
		if c != nil {
			found = append(found, c.request)
		}
	}
	return found
}

// recordReply records m as the reply to the request, if it is one.
func (c *candidate) recordReply(m *trace.Message) {
	if c.reply != "" || m.Dest != c.client {
		return
	}

	if !c.addressed && jsontext.NonNull(m.Body, "in_reply_to") == nil {
		c.unlinked = quoted(m.Body)
		if m.Src != c.node {
			c.unlinked += " from " + m.Src
		}
	}
	c.addressed = true
	if !isReplyTo(m.Body, c.msgID) {
		return
	}

	if string(jsontext.NonNull(m.Body, "in_reply_to")) != c.msgID {
		c.id = c.msgID
	}
	if m.Src != c.node {
		c.repliedBy = m.Src
		c.alone = false
	}
	c.errorCode = errorCode(m.Body)
	_, c.overloaded = overload.FindRejection(m.Body)
	c.reply = quoted(m.Body)
	c.replied = m.At
}

// isReplyTo reports whether body is a reply to the request with the given msg_id,
// even if its in_reply_to is a string or a float.
func isReplyTo(body []byte, id string) bool {
	to := strings.Trim(string(jsontext.NonNull(body, "in_reply_to")), `"`)
	whole, _, _ := strings.Cut(to, ".")
	return whole == id
}

// operationAt returns the operation that was invoked or completed at an index of the history, or nil.
func (d *diagnosis) operationAt(index int) *operation {
	if i := slices.IndexFunc(d.ops, func(op *operation) bool { return op.first == index || op.last == index }); i >= 0 {
		return d.ops[i]
	}
	return nil
}

// requestName returns the name of the request for an operation, or "" if the journal does not have it.
func (d *diagnosis) requestName(op *operation) string {
	if requests := d.requestsOf(*op); len(requests) > 0 {
		return requests[0].name
	}
	return ""
}

// decisiveEvents returns up to requestsMax events that prove a witness. The
// most significant event usually comes last.
func decisiveEvents(w *checker.Witness) []checker.Event {
	var all []checker.Event
	for _, e := range []*checker.Event{w.Invoked, w.Known} {
		if e != nil {
			all = append(all, *e)
		}
	}
	if len(w.Events) > 0 {
		all = w.Events
	}

	if w.Note != "" && len(w.Keys) > 0 { // Kafka witnesses list the wrong operation before the evidence.
		return all[:min(requestsMax, len(all))]
	}
	return all[max(0, len(all)-requestsMax):]
}

const requestsMax = 2
