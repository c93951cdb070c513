package explain

import (
	"bytes"
	"encoding/json"
	"fmt"
	"strings"
	"time"

	"eddy/actor/node/wire"
	"eddy/internal/text/jsontext"
	"eddy/trace"
	"eddy/workload"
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
	answeredBy string // the node that replied, if it is not the one that received the request
	ambiguous  bool   // whether the reply has a later in_reply_to with another value
	unlinked   string // the next message to the client, if it has no in_reply_to
}

// bodyBytesMax is the length to which quoted message bodies are truncated.
const bodyBytesMax = 160

func (x *request) String() string {
	text := fmt.Sprintf("%s was sent %s at %s", x.node, x.body, report.Seconds(x.sent, x.replied))
	if x.txn != "" {
		text = "For " + x.txn + ", " + text
	}
	if x.lost != "" {
		return text + ", but the request was " + trace.LossWords(x.lost) + "."
	}
	if x.reply == "" && x.unlinked != "" {
		return fmt.Sprintf("%s. The next message to that client, %s, has no in_reply_to, so it is not a reply.", text, x.unlinked)
	}
	if x.reply == "" {
		return text + ", and the client got no reply." // The node may have written one after its output was ignored.
	}
	who := " and"
	if x.answeredBy != "" {
		who = ", and " + x.answeredBy
	}
	text += fmt.Sprintf("%s replied %s at %s", who, x.reply, report.Seconds(x.replied, x.sent))
	if x.alone && x.answeredBy == "" {
		text += ", without contacting another node"
	}
	if x.ambiguous {
		return text + ". That reply has several fields named in_reply_to, and only the last one counts."
	}
	if x.id != "" {
		return text + fmt.Sprintf(". The client ignored that reply, because in_reply_to is not the integer %s.", x.id)
	}
	return text + "."
}

// operation holds the details needed to find the request for an operation in
// the history. That request is one that a client sent to the node when the
// operation began. If there are several, it is the one that has the operation's
// type and values and whose reply completed the operation.
type operation struct {
	node       string
	f          string
	values     []string // scalars of the invocation's value
	began, end time.Duration
	txn        string // see [request]
}

// requestSlack is the maximum delay between the start of an operation and the
// record of its request.
const requestSlack = 2 * time.Millisecond

// candidate is a request that may belong to an operation.
type candidate struct {
	request
	client, msgID string
	number        int64 // ID of the message in the network
	addressed     bool  // whether any node has sent the client a message since the request
	fits          int   // how well it matches the operation; higher is better
}

const candidatesMax = 1000

// requestsOf finds the requests for the given operations, in the same order. It
// finds none if the run has no message journal.
func requestsOf(run *trace.Run, all []operation) ([]request, error) {
	candidates := make([][]candidate, len(all))
	err := run.EachMessage(func(m *trace.Message) error {
		if m.Kind == trace.MessageLost && wire.IsClient(m.Src) {
			for i := range candidates {
				for j := range candidates[i] {
					if c := &candidates[i][j]; c.number == m.ID {
						c.lost = m.Why
					}
				}
			}
		}
		if m.Kind != trace.MessageSent {
			return nil
		}
		for i, w := range all {
			switch {
			case m.Dest == w.node && wire.IsClient(m.Src) && m.At >= w.began && m.At <= w.began+requestSlack && workload.ParseReply(m.Body).Type != "init" && len(candidates[i]) < candidatesMax:
				candidates[i] = append(candidates[i], candidate{
					request: request{name: m.Name(), node: w.node, body: jsontext.Abbreviate(m.Body, bodyBytesMax), sent: m.At, ended: w.end, txn: w.txn, alone: true},
					client:  m.Src, msgID: string(jsontext.NonNull(m.Body, "msg_id")), number: m.ID, fits: w.fits(m.Body),
				})
			case m.Src == w.node && !wire.IsClient(m.Dest):
				for j := range candidates[i] {
					candidates[i][j].alone = candidates[i][j].alone && candidates[i][j].reply != ""
				}
			case wire.IsClient(m.Dest):
				for j := range candidates[i] {
					candidates[i][j].answer(m)
				}
			}
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	var found []request
	for i, w := range all {
		if best := w.best(candidates[i]); best != nil {
			found = append(found, best.request)
		}
	}
	return found, nil
}

// answer records m as the reply to the request, if it is one.
func (c *candidate) answer(m *trace.Message) {
	if c.reply != "" || m.Dest != c.client {
		return
	}
	if !c.addressed && jsontext.NonNull(m.Body, "in_reply_to") == nil {
		c.unlinked = jsontext.Abbreviate(trace.WithoutMark(m.Body), bodyBytesMax)
		if m.Src != c.node {
			c.unlinked += " from " + m.Src
		}
	}
	if c.addressed = true; !answers(m.Body, c.msgID) {
		return
	}
	if string(jsontext.NonNull(m.Body, "in_reply_to")) != c.msgID {
		c.id = c.msgID
	}
	for field := jsontext.In(m.Body); field.Next(); {
		if string(field.Name) == "in_reply_to" {
			c.ambiguous = c.id == "" && string(field.Value) != c.msgID
		}
	}
	if m.Src != c.node {
		c.answeredBy = m.Src
	}
	c.errorCode = errorCode(m.Body)
	c.reply, c.replied = jsontext.Abbreviate(trace.WithoutMark(m.Body), bodyBytesMax), m.At
}

// fits returns a score for how well a request body matches the operation.
func (w *operation) fits(body []byte) int {
	fits := 0
	if workload.ParseReply(body).Type == w.f {
		fits += 1 + len(w.values)
	}
	for _, value := range w.values {
		if contains(body, value) {
			fits++
		}
	}
	return fits
}

// best returns the candidate that matches best. It breaks ties in favour of the
// candidate whose reply is closest to the end of the operation.
func (w *operation) best(candidates []candidate) *candidate {
	var best *candidate
	for i := range candidates {
		c := &candidates[i]
		if best == nil || c.fits > best.fits || c.fits == best.fits && w.untilEnd(c) < w.untilEnd(best) {
			best = c
		}
	}
	return best
}

func (w *operation) untilEnd(c *candidate) time.Duration {
	if c.reply == "" {
		return w.end - w.began // The operation may have ended without a reply.
	}
	return (w.end - c.replied).Abs()
}

// answers reports whether body is a reply to the request with the given msg_id,
// even if its in_reply_to is a string or a float.
func answers(body []byte, id string) bool {
	to := strings.Trim(string(jsontext.NonNull(body, "in_reply_to")), `"`)
	whole, _, _ := strings.Cut(to, ".")
	return whole == id
}

// operationAt returns the operation that was invoked or completed at an index of the history.
func operationAt(h history.History, pairs history.Pairing, index int, nodeOf func(int) string) (w operation, ok bool) {
	if index < 0 || index >= len(h) || h[index].Process == history.Nemesis || nodeOf == nil {
		return operation{}, false
	}
	begin, end := index, index
	if other, paired := pairs.Of(index); paired {
		begin, end = min(index, other), max(index, other)
	}
	w = operation{node: nodeOf(h[begin].Process), f: h[begin].F, values: scalars(h[begin].Value), began: h[begin].Time, end: h[end].Time}
	if begin == end {
		w.end = h[len(h)-1].Time
	}
	return w, true
}

// scalars returns the elements of a JSON value in canonical form, flattening
// nested lists and omitting nulls.
func scalars(raw json.RawMessage) []string {
	var parts []json.RawMessage
	if len(raw) == 0 || string(raw) == "null" {
		return nil
	}
	if json.Unmarshal(raw, &parts) != nil {
		return []string{history.Canonical(raw)}
	}
	var all []string
	for _, part := range parts {
		all = append(all, scalars(part)...)
	}
	return all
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

// contains reports whether raw is a list or an object that contains the value
// at any depth, or is a string whose text is the value.
func contains(raw json.RawMessage, value string) bool {
	raw = bytes.TrimSpace(raw)
	if len(raw) == 0 {
		return false
	}
	var inner []json.RawMessage
	switch raw[0] {
	case '"':
		var text string
		return json.Unmarshal(raw, &text) == nil && text == value
	case '[':
		if json.Unmarshal(raw, &inner) != nil {
			return false
		}
	case '{':
		var fields map[string]json.RawMessage
		if json.Unmarshal(raw, &fields) != nil {
			return false
		}
		for _, field := range fields {
			inner = append(inner, field)
		}
	}
	for _, each := range inner {
		if history.Canonical(each) == value || contains(each, value) {
			return true
		}
	}
	return false
}
