// Package slowest finds the slowest client requests of a run, and splits the latency of each into its parts.
//
// The latency of a request lasts from the moment its client sent it until the client received the reply, according to
// the network's journal. Under Maelstrom, it also has the time inside the client, as the run's report does. If the
// reply came after the client had given up, the request is marked as late, and its latency lasts until the node
// replied.
//
// The parts come from the critical path: starting at the reply, the analysis goes back to the handler that sent it,
// then to the message that this handler received, and so on, across nodes, until it reaches the time at which the
// request arrived. Each moment belongs to exactly one part, so the parts add up to the latency. The path enters
// an actor only if recorded causes lead to it, so the time in a handler of Maelstrom's library is unexplained.
//
// network includes the time inside Maelstrom's client. If one type of message caused most of a wait in a mailbox, the
// output names it. A handler that reaches its deadline shows its calls instead of a timer. A wait that only another
// client's request ended is unexplained. --json lists every step, and --node, --type and --between select requests.
package slowest

import (
	"cmp"
	"errors"
	"slices"
	"time"

	"eddy/actor/node/wire"
	"eddy/internal/stored/model"
	"eddy/internal/workloadkit/faults"
	"eddy/trace"
)

// Part is a reason for which a request takes time.
type Part string

// The parts of a latency.
const (
	Network     Part = "network"      // in flight between clients, nodes and services
	HeadOfLine  Part = "head-of-line" // see [model.HeadOfLineWait]
	Pipe        Part = "pipe"         // between the network and a node's process, in either direction
	Admission   Part = "admission"    // queued at the input of a busy node, until it was admitted or rejected
	Mailbox     Part = "mailbox"      // queued for an actor
	Handler     Part = "handler"
	Timer       Part = "timer" // waiting for a timer or a timeout
	Disk        Part = "disk"  // in the actors of the journal
	Pause       Part = "pause" // added by the simulator to a program of --bin
	Unexplained Part = "unexplained"
)

var parts = []Part{Network, HeadOfLine, Pipe, Admission, Mailbox, Handler, Timer, Disk, Pause, Unexplained}

// Report lists the slowest requests of a run.
type Report struct {
	Answered   int        `json:"answered"`
	Unanswered int        `json:"unanswered"`     // the requests whose clients got no reply in time
	Late       int        `json:"late,omitempty"` // those of them that got one later
	Traced     bool       `json:"traced"`         // the nodes recorded what their actors did
	Requests   []*Request `json:"requests"`
	// Omissions says why requests or the parts of their latencies may be missing; see [model.Run.Omissions].
	Omissions string `json:"omissions,omitempty"`

	howToTrace string // see [model.Run.HowToTrace]
}

// Request is a client request with the parts of its latency.
type Request struct {
	ID       string                 `json:"id"` // for eddy trace --follow
	Type     string                 `json:"type"`
	Node     string                 `json:"node"`
	At       time.Duration          `json:"at_ns"`
	Latency  time.Duration          `json:"latency_ns"`
	Parts    map[Part]time.Duration `json:"parts_ns"`
	Path     []Segment              `json:"path"`               // in the order of time
	Outcome  model.Outcome          `json:"outcome"`            // what the client saw
	Late     bool                   `json:"late,omitempty"`     // the client had given up before the reply
	Rejected bool                   `json:"rejected,omitempty"` // the node was overloaded, and replied with error 11
	Faults   faults.List            `json:"faults,omitempty"`   // the faults at the node while the request was open

	reply     string // the reply's name in the network's journal
	replier   string // the sender of the reply, which differs from Node if that has forwarded the request
	wait      model.HeadOfLineWait
	delivered time.Duration // when the network passed the request to the node
	replied   time.Duration // when the network took the reply from the node

	of *model.Request
}

// Segment is one step of a critical path.
type Segment struct {
	Part  Part          `json:"part"`
	Where string        `json:"where"`
	At    time.Duration `json:"at_ns"`
	Took  time.Duration `json:"took_ns"`
	// Behind describes the messages that the actor spent most of a wait in its mailbox on.
	Behind string `json:"behind,omitempty"`
}

// Max is the largest number of requests that can be analysed together.
const Max = 1000

// Find analyses the n slowest requests among those that the filter's Node, Type and time span select.
func Find(m *model.Run, n int, f trace.Filter) (*Report, error) {
	if m.Files().Messages == "" {
		return nil, errors.New("client latencies are read from " + trace.MessagesFile +
			", which this run does not have: specify the directory of a run that has finished. " +
			"Maelstrom stores its messages only if it is not interrupted")
	}

	report, err := findRequests(m, n, f)
	if err != nil {
		return nil, err
	}
	events, err := readEvents(m, report.Requests)
	if err != nil {
		return nil, err
	}
	report.Omissions, err = m.Omissions()
	if err != nil {
		return nil, err
	}
	events.sampledFrom = m.Files().Sampled

	report.Traced = len(events.byID) > 0
	report.howToTrace = m.HowToTrace()
	for _, request := range report.Requests {
		events.explain(request, m.Faults())
		request.includeClient()
		request.Faults = m.Affecting(request.Node, request.At, request.At+request.Latency)
	}
	return report, nil
}

// latency returns the time by which requests are ranked.
func latency(q *model.Request) time.Duration {
	if q.Late() {
		return q.Replied - q.Began
	}
	return q.Ended - q.Began
}

// findRequests returns the n slowest requests that have a reply, with their times in the network's journal.
func findRequests(m *model.Run, n int, f trace.Filter) (*Report, error) {
	all, err := m.Requests()
	if err != nil {
		return nil, err
	}

	report := &Report{Requests: []*Request{}}
	var replied []*model.Request
	for _, q := range all {
		switch {
		case q.ID == "" || q.AfterTest || !f.Lets(&trace.Record{At: q.Sent, Node: q.Node, Type: q.Type}):
		case q.HasReply():
			report.Answered++
			replied = append(replied, q)
		case q.Late():
			report.Unanswered++
			report.Late++
			replied = append(replied, q)
		case q.Error == model.Unfinished && m.Manifest().Prefix: // Its reply may have come after the trace.
		case m.MayOmitReply(q):
		default:
			report.Unanswered++
		}
	}

	slices.SortStableFunc(replied, func(a, b *model.Request) int { return cmp.Compare(latency(b), latency(a)) })
	byNumber := make(map[int64]*Request) // by the network's numbers for the request and the reply
	for _, q := range replied[:min(len(replied), n)] {
		request := newRequest(m, q)
		report.Requests = append(report.Requests, request)
		byNumber[q.Number] = request
		byNumber[q.ReplyNumber] = request
	}

	var waits model.HeadOfLineTracker
	return report, m.Files().EachMessage(func(line *trace.Message) error {
		wait := waits.Add(networkEvent(line))
		request := byNumber[line.ID]
		switch {
		case request == nil:
		case line.Kind == trace.MessageReceived && line.ID == request.of.Number:
			request.wait = wait
		case line.Kind == trace.MessageSent && line.ID == request.of.ReplyNumber:
			request.reply = line.Name()
			request.replier = line.Src
		}
		return nil
	})
}

// newRequest converts a request of the model. Its times are those of the network's journal.
func newRequest(m *model.Run, q *model.Request) *Request {
	return &Request{
		ID:        q.ID,
		Type:      q.Type,
		Node:      q.Node,
		At:        q.Sent,
		Latency:   min(q.Received, q.Began+latency(q)) - q.Sent,
		Outcome:   q.Outcome,
		Late:      q.Late(),
		Rejected:  q.Rejected,
		delivered: m.DeliveryOf(q.Number).Ended,
		replied:   q.Replied,
		of:        q,
	}
}

// includeClient extends an explained request by the time that its client took to send it and to report the reply.
func (r *Request) includeClient() {
	const where = "inside the client"
	before := r.At - r.of.Began
	after := latency(r.of) - r.Latency - before

	if after > 0 {
		r.Path = append(r.Path, Segment{Part: Network, Where: where, At: r.At + r.Latency, Took: after})
	}
	if before > 0 {
		r.Path = slices.Insert(r.Path, 0, Segment{Part: Network, Where: where, At: r.of.Began, Took: before})
	}

	r.Parts[Network] += before + after
	r.At = r.of.Began
	r.Latency = latency(r.of)
}

// networkEvent converts a line of the journal for a [model.HeadOfLineTracker].
func networkEvent(m *trace.Message) model.HeadOfLineEvent {
	e := model.HeadOfLineEvent{
		ID:       m.ID,
		At:       m.At,
		Src:      m.Src,
		Dest:     m.Dest,
		Sent:     m.Kind == trace.MessageSent,
		Received: m.Kind == trace.MessageReceived,
	}
	if e.Sent && wire.IsNode(m.Dest) { // Finding the name means parsing the body.
		e.Name = m.Name()
	}
	return e
}
