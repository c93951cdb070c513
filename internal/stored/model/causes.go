package model

import (
	"bytes"
	"cmp"
	"iter"
	"slices"
	"strconv"
	"strings"

	"eddy/internal/base/jsontext"
	"eddy/trace"
)

// RPC is the path of the actor that sends requests on behalf of a node's other actors, and passes the replies to them.
const RPC = "rpc"

// Causes links each message between a node's actors to the message whose handler sent it. In a live node, each actor
// writes its records in batches, so a cause may follow its effect in the log. Queries therefore need all records.
type Causes struct {
	series   map[string]*series // keyed by prefix
	callers  map[id]string      // for each message that began a call, the actor that sent it to the actor rpc
	requests map[id]request     // the request that each message made the actor rpc send
	replies  map[request]id     // the first reply to each request; the zero value after a timeout
}

// id is a message ID. It is split before its last number, so that it needs no string of its own.
type id struct {
	series *series
	number int64 // -1 if the prefix is the whole ID
}

// series holds the messages whose IDs share a prefix. Within a node, those are the messages of one actor.
type series struct {
	prefix, actor string
	steps         []step
	unsorted      bool
}

// step is a message between actors.
type step struct {
	number  int64
	cause   id   // the zero value if there is none, or if the message is a timer
	isReply bool // the actor rpc has sent it
}

// request identifies a request of a node by its msg_id.
type request struct {
	node  string
	msgID int64
}

func newCauses() *Causes {
	return &Causes{
		series:   make(map[string]*series),
		callers:  make(map[id]string),
		requests: make(map[id]request),
		replies:  make(map[request]id),
	}
}

func (c *Causes) idOf(text []byte) id {
	if len(text) == 0 {
		return id{}
	}

	prefix := text[:bytes.LastIndexAny(text, "./:-")+1]
	number, err := strconv.ParseInt(string(text[len(prefix):]), 10, 64)
	if err != nil {
		prefix = text
		number = -1
	}

	s := c.series[string(prefix)]
	if s == nil {
		s = &series{prefix: string(prefix)}
		c.series[s.prefix] = s
	}
	return id{s, number}
}

func (i id) String() string {
	if i.number < 0 {
		return i.series.prefix
	}
	return i.series.prefix + strconv.FormatInt(i.number, 10)
}

func (c *Causes) add(e *trace.Record) {
	numberIn := func(field string) request {
		n, _ := strconv.ParseInt(string(jsontext.Field(e.Body, field)), 10, 64)
		return request{e.Node, n}
	}
	ended := func(q request, reply id) {
		if _, known := c.replies[q]; !known && q.msgID != 0 {
			c.replies[q] = reply
		}
	}

	isInput := bytes.IndexByte(e.ID, '/') >= 0
	switch {
	case e.Actor == trace.Stdout && e.From == RPC:
		c.requests[c.idOf(e.Cause)] = numberIn("msg_id")
	case e.Actor == RPC && e.Kind == trace.Timeout && len(e.ID) == 0:
		ended(request{e.Node, e.Last}, id{})
	case e.Actor == RPC && isInput:
		ended(numberIn("in_reply_to"), c.idOf(e.ID))
	case e.Handled() && len(e.ID) > 0 && !isInput:
		c.addStep(e)
	}
}

// addStep records a message between actors, given the record of its handler.
func (c *Causes) addStep(e *trace.Record) {
	own := c.idOf(e.ID)
	next := step{number: own.number, isReply: e.From == RPC}
	// Each tick of a periodic timer causes the next one. The timers of rpc belong to a single call.
	if e.Kind != trace.Tick || e.Actor == RPC {
		next.cause = c.idOf(e.Cause)
	}
	if e.Actor == RPC && e.Kind == trace.Receive && e.From != "" {
		c.callers[own] = e.From
	}

	s := own.series
	if n := len(s.steps); n > 0 && s.steps[n-1].number > own.number {
		s.unsorted = true
	}
	s.actor = e.Actor
	s.steps = append(s.steps, next)
}

// causeOf returns the cause of a message between actors. The record of the result of a call names the call as its
// cause, but causeOf returns the reply instead, if there was one.
func (c *Causes) causeOf(i id) (cause id, isInternal bool) {
	s := i.series
	if s.unsorted {
		slices.SortStableFunc(s.steps, func(a, b step) int { return cmp.Compare(a.number, b.number) })
		s.unsorted = false
	}

	at, found := slices.BinarySearchFunc(s.steps, i.number, func(s step, n int64) int {
		return cmp.Compare(s.number, n)
	})
	if !found {
		return id{}, false
	}

	cause = s.steps[at].cause
	for n := 0; s.steps[at].isReply && n < chainMax; n++ { // A call may consist of several requests.
		reply := c.replies[c.requests[cause]]
		if reply.series == nil {
			break
		}
		cause = reply
	}
	return cause, true
}

// chainMax limits the length of a chain. An actor that keeps sending messages to itself has an endless one.
const chainMax = 256

// Chain returns a message and its causes within its node, from the latest to the earliest, each with the actor that
// handled it. The actor is empty for a message that came from the network, which ends the chain. So does a timer.
func (c *Causes) Chain(message string) iter.Seq2[string, string] {
	return func(yield func(message, actor string) bool) {
		i := c.idOf([]byte(message))
		for n := 0; i.series != nil && n < chainMax; n++ {
			cause, isInternal := c.causeOf(i)
			actor := ""
			if isInternal {
				actor = i.series.actor
			}
			if !yield(i.String(), actor) {
				return
			}
			i = cause
		}
	}
}

// Calls returns the messages with which actors have asked the actor rpc to send a request.
func (c *Causes) Calls() iter.Seq[string] {
	return func(yield func(string) bool) {
		for call := range c.callers {
			if !yield(call.String()) {
				return
			}
		}
	}
}

// EachRequest calls each for the wanted requests that the actor rpc has sent, with the message that began the call and
// the actor that sent it. It omits the later requests of a call that consists of several, and repeats a request that
// was retransmitted. The order is random.
func (c *Causes) EachRequest(wanted func(node string, msgID int64) bool,
	each func(node string, msgID int64, call, caller string),
) {
	for cause, q := range c.requests {
		if !wanted(q.node, q.msgID) {
			continue
		}

		// The cause of a retransmission is a timer, which the call or the previous retransmission has set.
		for n := 0; cause.series != nil && c.callers[cause] == "" && n < chainMax; n++ {
			cause, _ = c.causeOf(cause)
		}
		if caller := c.callers[cause]; caller != "" {
			each(q.node, q.msgID, cause.String(), caller)
		}
	}
}

// Caller returns the actor on whose behalf the actor rpc has handled a message, or "" if that is unknown.
func (c *Causes) Caller(message string) string {
	for cause := range c.Chain(message) {
		if caller := c.callers[c.idOf([]byte(cause))]; caller != "" {
			return caller
		}
	}
	return ""
}

// Origin returns the message from the network with which the chain of a message began, or "" if there is none.
func (c *Causes) Origin(message []byte) string { return c.originOf(c.idOf(message)) }

func (c *Causes) originOf(i id) string {
	for n := 0; i.series != nil && n < chainMax; n++ {
		cause, isInternal := c.causeOf(i)
		// An ID such as n1:2.1.88 belongs to a message between actors, even if the trace is missing its record.
		if _, receiver, _ := strings.Cut(i.series.prefix, ":"); !isInternal && receiver == "" {
			return i.String()
		}
		i = cause
	}
	return ""
}

// OriginOf returns the origin of the message that a record or a log line belongs to.
func (c *Causes) OriginOf(e *trace.Record) string {
	isInput := e.Actor == trace.Stdin && len(e.ID) > 0
	if e.Level == "" && (e.Handled() || isInput) {
		return c.Origin(e.ID)
	}
	return c.Origin(e.Cause)
}
