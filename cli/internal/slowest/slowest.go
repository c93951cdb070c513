// Package slowest finds the slowest client requests of a run, and splits the latency of each into its parts.
//
// The latency of a request lasts from the moment its client sent it until the client received the reply, according to
// the network's journal. Under Maelstrom, it also has the time inside the client, as the run's report does.
//
// The parts come from the critical path: starting at the reply, the analysis goes back to the handler that sent it,
// then to the message that this handler received, and so on, across nodes, until it reaches the time at which the
// request arrived. Each moment belongs to exactly one part, so the parts add up to the latency.
package slowest

import (
	"cmp"
	"errors"
	"slices"
	"time"

	"eddy/actor/node/wire"
	"eddy/internal/faults"
	"eddy/internal/headofline"
	"eddy/internal/text/jsontext"
	"eddy/internal/text/overload"
	"eddy/trace"
)

// Part is a reason for which a request takes time.
type Part string

// The parts of a latency.
const (
	Network     Part = "network"      // in flight between clients, nodes and services
	HeadOfLine  Part = "head-of-line" // see package headofline
	Pipe        Part = "pipe"         // between the network and a node's process, in either direction
	Admission   Part = "admission"    // queued at the edge of a busy node, until it was admitted or rejected
	Mailbox     Part = "mailbox"      // queued for an actor
	Handler     Part = "handler"
	Timer       Part = "timer" // waiting for a timer or a timeout
	Disk        Part = "disk"  // in the actors of the journal
	Unexplained Part = "unexplained"
)

var parts = []Part{Network, HeadOfLine, Pipe, Admission, Mailbox, Handler, Timer, Disk, Unexplained}

// Report lists the slowest requests of a run.
type Report struct {
	Answered   int        `json:"answered"`
	Unanswered int        `json:"unanswered"`
	Traced     bool       `json:"traced"` // the nodes recorded what their actors did
	Requests   []*Request `json:"requests"`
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
	Rejected bool                   `json:"rejected,omitempty"` // the node was overloaded, and replied with error 11
	Faults   faults.List            `json:"faults,omitempty"`   // the faults that affected the node while the request was open

	reply     string // the reply's name in the network's journal
	wait      headofline.Wait
	delivered time.Duration // when the network passed the request to the node
	replied   time.Duration // when the network took the reply from the node

	beforeSend, afterReply time.Duration // the time inside the client; see [addClientTimes]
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
func Find(r *trace.Run, n int, f trace.Filter) (*Report, error) {
	if r.Messages == "" {
		return nil, errors.New("client latencies are read from " + trace.MessagesFile + ", which this run does not have: specify the directory of a run that " +
			"has finished. Maelstrom stores its messages only if it is not interrupted")
	}
	report, err := findRequests(r, n, f)
	if err != nil {
		return nil, err
	}
	events, err := readEvents(r, report.Requests)
	if err != nil {
		return nil, err
	}
	report.Traced = len(events.byID) > 0
	ops, _ := r.Faults() // A damaged history must not hide the requests.
	injected := ops.Faults()
	for _, request := range report.Requests {
		events.explain(request)
		request.includeClient()
		request.Faults = injected.During(request.At, request.At+request.Latency).Where(func(f *faults.Fault) bool { return f.Touches(request.Node) })
	}
	return report, nil
}

// findRequests pairs the requests of clients with their replies, and keeps the n slowest.
func findRequests(r *trace.Run, n int, f trace.Filter) (*Report, error) {
	report := &Report{Requests: []*Request{}}
	inFlight := make(map[int64]*Request) // requests and replies, by the network's number
	open := make(map[string]*Request)    // by ID
	trim := func() {
		slices.SortStableFunc(report.Requests, func(a, b *Request) int { return cmp.Compare(b.total(), a.total()) })
		report.Requests = report.Requests[:min(len(report.Requests), n)]
	}
	threads, err := threadsOf(r)
	if err != nil {
		return nil, err
	}
	var all []*Request // kept only to be matched with the operations of the threads
	selected := func(request *Request) bool {
		return f.Lets(&trace.Record{At: request.At, Node: request.Node, Type: request.Type})
	}
	var waits headofline.Tracker
	err = r.EachMessage(func(m *trace.Message) error {
		wait := waits.Add(networkEvent(m))
		switch request := inFlight[m.ID]; {
		case m.Kind == trace.MessageSent && wire.IsClient(m.Src):
			typ := string(jsontext.Field(m.Body, "type"))
			typ = typ[min(len(typ), 1):max(len(typ)-1, min(len(typ), 1))]
			if typ != "init" && typ != "topology" {
				request = &Request{ID: m.Name(), Type: typ, Node: m.Dest, At: m.At}
				if inFlight[m.ID], open[request.ID] = request, request; threads != nil {
					all = append(all, request)
				}
			}
		case m.Kind == trace.MessageSent && wire.IsClient(m.Dest):
			if request = open[m.Dest+"/"+string(jsontext.Field(m.Body, "in_reply_to"))]; request != nil &&
				request.reply == "" {
				request.reply, request.replied, inFlight[m.ID] = m.Name(), m.At, request
				if string(jsontext.Field(m.Body, "type")) == `"error"` {
					_, request.Rejected = overload.FindRejection(m.Body)
				}
			}
		case request == nil:
		case m.Kind == trace.MessageReceived && wire.IsClient(m.Dest):
			request.Latency = m.At - request.At
			delete(open, request.ID)
			delete(inFlight, m.ID)
			if !selected(request) {
				break
			}
			report.Answered++
			if report.Requests = append(report.Requests, request); threads == nil && len(report.Requests) > 2*n+64 {
				trim()
			}
		default:
			request.delivered, request.wait = m.At, wait
			delete(inFlight, m.ID)
		}
		return nil
	})
	addClientTimes(threads, all)
	trim()
	for _, request := range open {
		if selected(request) {
			report.Unanswered++
		}
	}
	return report, err
}

// networkEvent converts a line of the journal for a [headofline.Tracker].
func networkEvent(m *trace.Message) headofline.Event {
	e := headofline.Event{
		ID: m.ID, At: m.At, Src: m.Src, Dest: m.Dest, Sent: m.Kind == trace.MessageSent, Received: m.Kind == trace.MessageReceived,
	}
	if e.Sent && wire.IsNode(m.Dest) { // Finding the name means parsing the body.
		e.Name = m.Name()
	}
	return e
}
