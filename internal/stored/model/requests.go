package model

import (
	"bytes"
	"cmp"
	"slices"
	"strconv"
	"time"

	"eddy/actor/node/wire"
	"eddy/internal/base/jsontext"
	"eddy/internal/logformat/overload"
	"eddy/trace"
	"eddy/workload"
)

// Request is a message from a client, with what became of it.
type Request struct {
	// ID is the name of the message, such as c7/4. It is empty if the journal does not have the message, so that the
	// request stands for a whole operation of the history.
	ID                 string
	Client, Node, Type string
	Op                 *Operation // nil if the history has no operation for the request

	// Began and Ended are the times that the client saw. Under Maelstrom they include the time inside the client, as
	// the history does. Ended is [Forever] if it is unknown when the client gave up.
	Began, Ended time.Duration
	Outcome      Outcome
	Error        string // the name of the error; empty if the outcome is OK

	// These are the times in the network's journal. Each is [Forever] if the event did not happen.
	Sent     time.Duration // the client sent the request
	Replied  time.Duration // a node sent the reply
	Received time.Duration // the client received the reply while it was waiting for it

	Code     string // the code in the reply, if that is an error
	Rejected bool   // the reply reports that the node was overloaded

	AfterTest bool // see [Run.AfterTest]; such a request has no operation, and counts nowhere

	Number, ReplyNumber int64 // the network's numbers for the request and its reply

	isError bool // whether the reply is an error
}

// HasReply reports whether the client received a reply in time.
func (q *Request) HasReply() bool { return q.Received != Forever }

// Late reports whether there is a reply that the client did not see.
func (q *Request) Late() bool { return q.Replied != Forever && !q.HasReply() }

// Overlaps reports whether two requests were open at the same time.
func (q *Request) Overlaps(other *Request) bool { return !q.precedes(other) && !other.precedes(q) }

// precedes uses the order of the network's messages if it can, because simulated requests may take no time.
func (q *Request) precedes(other *Request) bool {
	if q.Replied != Forever {
		return q.ReplyNumber < other.Number
	}
	return q.Ended <= other.Sent
}

// CodeName returns Maelstrom's name for the code in the reply.
func (q *Request) CodeName() string { return workload.RPCError{Code: []byte(q.Code)}.Name() }

// clients pairs the requests in the journal with their replies.
type clients struct {
	all      []*Request
	joined   bool // whether the requests have their operations and outcomes
	byID     map[string]*Request
	byNumber map[int64]*Request  // by the network's numbers of the request and of its reply
	last     map[string]*Request // by client
	unseen   map[int64]*Request  // the requests whose replies the client has not accepted, by the number of the reply
	types    map[string]string   // holds one string for each type

	fields []string            // the fields that hold values
	adds   map[string]*Request // by value, the last request that added it
}

func newClients(fields []string) clients {
	return clients{
		byID:     make(map[string]*Request),
		byNumber: make(map[int64]*Request),
		last:     make(map[string]*Request),
		unseen:   make(map[int64]*Request),
		types:    make(map[string]string),
		fields:   fields,
		adds:     make(map[string]*Request),
	}
}

func (c *clients) add(m *trace.Message) {
	switch {
	case m.Kind == trace.MessageSent && wire.IsClient(m.Src):
		c.addRequest(m)
	case m.Kind == trace.MessageSent && wire.IsClient(m.Dest):
		c.addReply(m)
	case m.Kind == trace.MessageReceived && wire.IsClient(m.Dest):
		// A client takes messages only while it waits. So it receives a late reply after its next request, or never.
		if q := c.unseen[m.ID]; q != nil && c.last[q.Client] == q {
			q.Received = m.At
			delete(c.unseen, m.ID)
		}
	}
}

func (c *clients) addRequest(m *trace.Message) {
	kind := typeOf(m.Body)
	id := m.Name()
	// A request that is already known has been forwarded by a node, in the name of its client.
	if kind == "init" || kind == "topology" || id == "" || c.byID[id] != nil {
		return
	}
	if c.types[kind] == "" {
		c.types[kind] = kind
	}

	q := &Request{
		ID:       id,
		Client:   m.Src,
		Node:     m.Dest,
		Type:     c.types[kind],
		Sent:     m.At,
		Replied:  Forever,
		Received: Forever,
		Number:   m.ID,
	}
	c.all = append(c.all, q)
	c.byID[id] = q
	c.byNumber[m.ID] = q
	c.last[m.Src] = q

	for _, field := range c.fields {
		if value := jsontext.Field(m.Body, field); value != nil {
			c.adds[string(value)] = q
		}
	}
}

func (c *clients) addReply(m *trace.Message) {
	reply := workload.ParseReply(m.Body)
	q := c.byID[m.Dest+"/"+strconv.FormatInt(reply.InReplyTo, 10)]
	if q == nil || q.Replied != Forever || !reply.Answers {
		return
	}

	q.Replied = m.At
	q.ReplyNumber = m.ID
	c.unseen[m.ID] = q
	c.byNumber[m.ID] = q

	q.isError = reply.Type == "error"
	if q.isError {
		q.Code = string(workload.ParseError(reply).Code)
		_, q.Rejected = overload.FindRejection(m.Body)
	}
}

// RequestOf returns the request that a message in the network is, or that it is the first reply to, or else nil. It
// reads only the journal, so the request may not have its operation and its outcome yet.
func (m *Run) RequestOf(number int64) *Request { return m.readJournal().clients.byNumber[number] }

// RequestNamed is like [Run.RequestOf] for the ID of a request.
func (m *Run) RequestNamed(id string) *Request { return m.readJournal().clients.byID[id] }

// Requests returns the requests of the clients, in the order in which they began.
func (m *Run) Requests() ([]*Request, error) {
	j := m.readJournal()
	c := &j.clients
	if c.joined {
		return c.all, j.err
	}
	c.joined = true

	operations := m.Operations()
	join(c.all, operations, m.underMaelstrom())
	for _, q := range c.all {
		q.AfterTest = q.Op == nil && m.AfterTest(q.Number)
		q.conclude()
	}

	for i := range operations {
		op := &operations[i]
		isSampled := m.Files().Sampled > 0 && op.Began >= m.Files().Sampled
		unrecorded := m.Files().Messages == "" || isSampled
		if unrecorded && op.FirstRequest == nil && mayHaveRequest(op) {
			q := standIn(op)
			op.FirstRequest = q
			op.LastRequest = q
			c.all = append(c.all, q)
			if isSampled && len(c.fields) > 0 && q.Type != "read" && op.Invocation.Value != nil {
				c.adds[string(op.Invocation.Value)] = q
			}
		}
	}

	slices.SortStableFunc(c.all, func(a, b *Request) int { return cmp.Compare(a.Began, b.Began) })
	return c.all, j.err
}

// standIn returns a request that stands for a whole operation whose messages are not in the journal.
func standIn(op *Operation) *Request {
	return &Request{
		Node:     op.Node,
		Type:     op.Invocation.F,
		Op:       op,
		Began:    op.Began,
		Ended:    op.Ended,
		Outcome:  op.Outcome,
		Error:    op.Error,
		Sent:     Forever,
		Replied:  Forever,
		Received: Forever,
	}
}

// conclude sets the outcome of a request, and the times that its client saw.
func (q *Request) conclude() {
	q.Began = q.Sent
	q.Ended = q.Received
	q.Outcome, q.Error = q.outcomeInJournal()

	op := q.Op
	if op == nil || op.LastRequest != q {
		return
	}

	// The history has more information than the messages. For example, a read has no effect even if it times out.
	q.Outcome = op.Outcome
	if !q.isError || !q.HasReply() || op.Outcome == OK {
		q.Error = op.Error
	}
	op.Error = q.Error

	if op.FirstRequest == q {
		q.Began = min(q.Sent, op.Began)
	}
	switch {
	case !q.HasReply():
		q.Ended = op.Ended
	case op.FirstRequest == q && op.Completion != nil:
		q.Ended = max(q.Ended, op.Ended) // The clocks of Maelstrom's history and journal differ slightly.
	}
}

// outcomeInJournal returns the outcome of a request and the name of its error, as far as its messages show them.
func (q *Request) outcomeInJournal() (outcome Outcome, errorName string) {
	e := workload.RPCError{Code: []byte(q.Code)}
	switch {
	case !q.HasReply() && q.AfterTest:
		return Unknown, Unfinished
	case !q.HasReply():
		return Unknown, Timeout
	case q.isError && e.Definite():
		return Failed, e.Name()
	case q.isError:
		return Unknown, e.Name()
	}
	return OK, ""
}

// Exchange is a request with the bodies of its messages.
type Exchange struct {
	*Request
	Body  []byte
	Reply []byte // nil if no node replied; it may be late
	// Shortened is set if the journal has only a part of one of the bodies.
	Shortened bool
}

// Exchanges calls each for the requests that match accepts, as soon as their bodies have been read, so not in the order
// in which they began. The reply is valid only during the call.
func (m *Run) Exchanges(match func(q *Request, body []byte) bool, each func(*Exchange) error) error {
	all, err := m.Requests()
	if err != nil {
		return err
	}

	unanswered := make(map[int64]*Exchange)
	err = m.Files().EachMessage(func(line *trace.Message) error {
		if line.Kind != trace.MessageSent {
			return nil
		}

		if q := m.RequestOf(line.ID); q != nil && q.Number == line.ID && match(q, line.Body) {
			x := &Exchange{Request: q, Body: bytes.Clone(line.Body), Shortened: line.Bytes > 0}
			if q.Replied == Forever {
				return each(x)
			}
			unanswered[q.ReplyNumber] = x
			return nil
		}

		x := unanswered[line.ID]
		if x == nil {
			return nil
		}
		delete(unanswered, line.ID)
		x.Reply = line.Body
		x.Shortened = x.Shortened || line.Bytes > 0
		return each(x)
	})

	for _, q := range all {
		if err == nil && q.ID == "" && match(q, nil) {
			err = each(&Exchange{Request: q})
		}
	}
	return err
}
