package critical

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"eddy/actor/node/wire"
	"eddy/internal/base/jsontext"
	"eddy/internal/stored/model"
	"eddy/trace"
	"eddy/workload"
)

// Attempt is a call of an actor with its outcome, or another message of an actor that was lost.
type Attempt struct {
	Node  string        `json:"node"`
	Actor string        `json:"actor,omitempty"` // empty if the trace does not have the caller
	Type  string        `json:"type,omitempty"`  // empty if the journal does not have the request
	Dest  string        `json:"dest"`
	At    time.Duration `json:"at_ns"`
	Until time.Duration `json:"until_ns"` // the time of its outcome, or else of its last known event

	TimedOut bool   `json:"timed_out,omitempty"`
	Reply    string `json:"reply,omitempty"` // the type of the reply that ended the call
	Error    string `json:"error,omitempty"` // the code and the name, if that reply is an error
	Lost     []Loss `json:"lost,omitempty"`

	// OnPath is set if recorded causes lead from the call to the reply. Otherwise it has only happened meanwhile.
	OnPath bool `json:"on_path,omitempty"`
}

// Loss is a message that the network has lost.
type Loss struct {
	ID      string `json:"id"`
	Why     string `json:"why"`
	IsReply bool   `json:"is_reply,omitempty"`
}

// Failed reports whether a call has timed out or got an error, or a message was lost.
func (a *Attempt) Failed() bool { return a.TimedOut || a.Error != "" || len(a.Lost) > 0 }

// callKey identifies a request of a node by its msg_id.
type callKey struct {
	node  string
	msgID int64
}

// call is a request that the actor rpc has sent, with its retransmissions.
type call struct {
	Attempt
	id       string // the message with which the actor began the call
	previous string // if the call consists of several requests, the reply to the one before this
	deadline string // the tick at which it timed out
	reply    string // the reply that ended it
	sends    int    // the number of its requests that have been read from the journal
}

func numberIn(body []byte, field string) int64 {
	n, _ := strconv.ParseInt(string(jsontext.Field(body, field)), 10, 64)
	return n
}

// callAt returns the call with a msg_id, and extends it to the time of one of its records.
func (all *events) callAt(r *trace.Record, msgID int64) *call {
	key := callKey{r.Node, msgID}
	c := all.calls[key]
	if c == nil {
		c = &call{Node: r.Node, At: r.At}
		all.calls[key] = c
	}

	c.At = min(c.At, r.At)
	c.Until = max(c.Until, r.At)
	return c
}

// addToCall links an event of the actor rpc, or a request that it has sent, to its call.
func (all *events) addToCall(e *event, r *trace.Record) {
	isReply := e.actor == model.RPC && e.kind == trace.Receive
	field := "msg_id"
	if isReply {
		field = "in_reply_to"
	}
	msgID := numberIn(r.BodyText(), field)
	if msgID == 0 { // The message begins a call, which has no number yet.
		return
	}

	// The actor rpc drops a reply that comes after the call has ended.
	c := all.calls[callKey{r.Node, msgID}]
	if isReply && c != nil && (c.TimedOut || c.reply != "") {
		return
	}

	e.call = all.callAt(r, msgID)
	switch {
	case isReply:
		e.call.reply = e.id
	case strings.Contains(e.cause, "/"):
		e.call.previous = e.cause
	}
}

// addTimeout takes the fact with which the actor rpc abandons a call.
func (all *events) addTimeout(r *trace.Record) {
	c := all.callAt(r, r.Last)
	c.TimedOut = true
	c.Dest = r.Peer
	c.deadline = string(r.Cause)
}

// addMessage adds a message of the journal to its call, or else to the failures of its sender if it was lost.
func (all *events) addMessage(m *model.Message) {
	if !m.BetweenNodes() || (len(all.calls) == 0 && m.Lost == "") {
		return
	}

	if c := all.calls[callKey{m.Dest, numberIn(m.Body, "in_reply_to")}]; c != nil {
		c.addReply(m)
		return
	}

	key := callKey{m.Src, numberIn(m.Body, "msg_id")}
	if c := all.calls[key]; c != nil {
		c.addRequest(m, all.lostRequests[key])
		return
	}
	if m.Lost == "" {
		return
	}

	e := all.written[m.Name()]
	if wire.IsService(m.Dest) {
		e = all.requests[replyID(m.Dest, m.Src, key.msgID)]
	}
	if e != nil {
		all.addFailure(&Attempt{
			Node:  e.node,
			Actor: e.from,
			Type:  e.typ,
			Dest:  e.peer,
			At:    e.sent(),
			Until: m.Ended,
			Lost:  []Loss{{ID: e.id, Why: m.Lost}},
		})
	}
}

// addRequest takes the next request of a call. ids holds the IDs of all of them if they went to a service, because the
// journal then has none.
func (c *call) addRequest(m *model.Message, ids []string) {
	if c.sends == 0 {
		c.At = min(c.At, m.At)
		c.Type = m.Type()
		c.Dest = m.Dest
	}

	if m.Lost != "" {
		id := m.Label()
		if c.sends < len(ids) {
			id = ids[c.sends]
		}
		c.Lost = append(c.Lost, Loss{ID: id, Why: m.Lost})
	}
	c.sends++
}

func (c *call) addReply(m *model.Message) {
	switch {
	case m.Lost != "" && m.At <= c.Until:
		c.Lost = append(c.Lost, Loss{ID: m.Label(), Why: m.Lost, IsReply: true})
	case m.Delivered && c.Reply == "" && m.Name() == c.reply:
		c.Reply = m.Type()
		if c.Reply == "error" {
			e := workload.ParseError(workload.ParseReply(m.Body))
			c.Error = strings.TrimSpace(string(e.Code) + " (" + e.Name() + ")")
		}
	}
}

func (all *events) addFailure(a *Attempt) {
	key := nodeKey{a.Node, a.Actor}
	all.failures[key] = append(all.failures[key], a)
}

// findCallers names the actor that began each call, and adds the calls that have failed to the failures of that actor.
func (all *events) findCallers(causes *model.Causes) {
	isWanted := func(node string, msgID int64) bool { return all.calls[callKey{node, msgID}] != nil }
	causes.EachRequest(isWanted, func(node string, msgID int64, id, caller string) {
		c := all.calls[callKey{node, msgID}]
		c.id = id
		c.Actor = caller
	})

	// In this order, each request of a call follows the previous one.
	byNumber := func(a, b callKey) int { return cmp.Or(cmp.Compare(a.msgID, b.msgID), cmp.Compare(a.node, b.node)) }
	for _, key := range slices.SortedFunc(maps.Keys(all.calls), byNumber) {
		c := all.calls[key]
		if previous := all.byID[nodeKey{c.Node, c.previous}]; c.id == "" && previous != nil && previous.call != nil {
			c.id = previous.call.id
			c.Actor = previous.call.Actor
		}
		if c.Failed() {
			all.addFailure(&c.Attempt)
		}
	}
}

// timerWords describes a timer of the actor rpc by the call that it belongs to.
func (c *call) timerWords(tick *event) string {
	what := "retransmission"
	if tick.id == c.deadline {
		what = "timeout"
	}
	caller := strings.TrimSpace(c.Node + " " + c.Actor)
	return caller + ", " + what + " of its " + cmp.Or(c.Type, "call") + " to " + cmp.Or(c.Dest, "another node")
}
