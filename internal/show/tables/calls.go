package tables

import (
	"bytes"
	"slices"
	"strconv"

	"eddy/actor/node/wire"
	"eddy/internal/stored/model"
	"eddy/trace"
)

// calls holds how the calls to peers and stores have ended. It uses only the records of the actor rpc, stdin and
// stdout, which are the same for every form of caller. The message that brings the result to the caller is not read,
// because its type is the user's, and may hold the error anywhere or nowhere.
type calls struct {
	begun    map[string]call        // keyed by the ID of the message with which the caller began the call
	sent     map[string]requestID   // the request that each message made the actor rpc send
	replies  map[requestID][]string // the IDs of the replies that the actor rpc has handled, in order
	timedOut map[requestID]bool
	errors   map[string]errorReply // keyed by the ID of the reply
}

// call describes a call. One of several steps, such as node.ReadFresh, has the type of its last step.
type call struct{ callee, typ string }

// requestID identifies a request of a node by its msg_id.
type requestID struct {
	node  string
	msgID int64
}

// errorReply describes a reply of the type error.
type errorReply struct {
	name   string
	exited bool // the reply is from a node that was exiting, so it does not end a call that is retried
}

// callEnd is the outcome of a call.
type callEnd struct {
	error    string
	timedOut bool
}

// callColumnNames lists the columns of records that need [readCalls].
var callColumnNames = []string{"call", "callee", "timed_out", "error"}

// readCalls reads the calls of a run. It takes a pass of its own, because each actor of a live node writes its records
// in batches, so that a result may precede its call in the log.
func readCalls(run *trace.Run) (*calls, error) {
	c := &calls{
		begun:    make(map[string]call),
		sent:     make(map[string]requestID),
		replies:  make(map[requestID][]string),
		timedOut: make(map[requestID]bool),
		errors:   make(map[string]errorReply),
	}
	return c, recordsOf(run)(c.add)
}

func (c *calls) add(e *trace.Record) error {
	if e.Level != "" {
		return nil
	}

	switch {
	case e.Actor == trace.Stdout && e.From == model.RPC:
		c.sent[string(e.Cause)] = requestIn(e, "msg_id")
	case e.Actor == trace.Stdin && e.Type == "error":
		c.errors[string(e.ID)] = errorIn(e.BodyText())
	case e.Actor == model.RPC:
		c.addOfRPC(e)
	}
	return nil
}

// addOfRPC adds a record of the actor rpc.
func (c *calls) addOfRPC(e *trace.Record) {
	isInput := bytes.IndexByte(e.ID, '/') >= 0
	switch {
	case e.Kind == trace.Timeout && len(e.ID) == 0:
		c.timedOut[requestID{e.Node, e.Last}] = true
	case e.Kind == trace.Receive && isInput:
		request := requestIn(e, "in_reply_to")
		if request.msgID != 0 {
			c.replies[request] = append(c.replies[request], string(e.ID))
		}
	case e.Kind == trace.Receive:
		c.begun[string(e.ID)] = call{callee: field(e.Body, "dest"), typ: field(e.Body, "type")}
	}
}

// errorIn describes the error reply that has the given body.
func errorIn(body []byte) errorReply {
	code, err := strconv.Atoi(field(body, "code"))
	if err != nil {
		code = -1 // Its name is unknown, whereas 0 would be a timeout.
	}
	name, _ := wire.ErrorCode(code)
	return errorReply{name: name, exited: field(body, "exited") == "true"}
}

// requestIn returns the request whose msg_id is in a field of a record's body.
func requestIn(e *trace.Record, name string) requestID {
	msgID, _ := strconv.ParseInt(field(e.Body, name), 10, 64) // A missing field gives 0, which no request has.
	return requestID{e.Node, msgID}
}

// resultIn returns the call whose result an actor has handled in a record, and how that call ended.
func (c *calls) resultIn(e *trace.Record) (begun call, end callEnd, isResult bool) {
	if e.Level != "" || !e.Handled() || e.Actor == model.RPC {
		return call{}, callEnd{}, false
	}

	// The record of a result names the call as its cause.
	begun, isCall := c.begun[string(e.Cause)]
	if e.Kind == trace.Timeout { // The caller's own deadline has expired, as for a request to another actor.
		return begun, callEnd{error: model.Timeout, timedOut: true}, true
	}
	if !isCall || e.From != model.RPC {
		return call{}, callEnd{}, false
	}

	// The outcome is unknown if --trace-body has cut off the msg_id.
	request, isSent := c.sent[string(e.Cause)]
	return begun, c.endOf(string(e.Cause)), !isSent || request.msgID != 0
}

// endOf returns the outcome of the call that a message began.
func (c *calls) endOf(message string) (end callEnd) {
	// The reply to each step but the last one makes rpc send the next step. The bound guards against a damaged trace.
	for range len(c.sent) {
		request, isSent := c.sent[message]
		if c.timedOut[request] {
			return callEnd{error: model.Timeout, timedOut: true}
		}
		replies := c.replies[request]
		if !isSent || len(replies) == 0 {
			break
		}

		// Any later replies are duplicates, or belong to retransmissions.
		first := slices.IndexFunc(replies, func(id string) bool { return !c.errors[id].exited })
		message = replies[max(first, 0)]
		end.error = c.errors[message].name
	}
	return end
}

// columns returns the columns of records that [callColumnNames] lists.
func (c *calls) columns() []column[*trace.Record] {
	ofResult := func(value func(call, callEnd) any) func(*trace.Record) any {
		return func(e *trace.Record) any {
			begun, end, isResult := c.resultIn(e)
			return when(isResult, value(begun, end))
		}
	}
	return []column[*trace.Record]{
		{"call", ofResult(func(begun call, _ callEnd) any { return begun.typ })},
		{"callee", ofResult(func(begun call, _ callEnd) any { return begun.callee })},
		{"timed_out", ofResult(func(_ call, end callEnd) any { return end.timedOut })},
		{"error", ofResult(func(_ call, end callEnd) any { return end.error })},
	}
}

// repliedRequest returns the ID of the client's request that a record at stdout replies to, or "" for other records.
func repliedRequest(e *trace.Record) string {
	if e.Level != "" || e.Actor != trace.Stdout || !wire.IsClient(e.Dest) {
		return ""
	}
	msgID := field(e.BodyText(), "in_reply_to")
	if msgID == "" {
		return ""
	}
	return name(e.Dest) + "/" + msgID
}
