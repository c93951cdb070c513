// Package slowest finds the slowest client requests of a run, and splits the latency of each into its parts.
//
// The latency of a request lasts from the moment its client sent it until the client received the reply, according to
// the network's journal. Under Maelstrom, it also has the time inside the client, as the run's report does. If the
// reply came after the client had given up, the request is marked as late, and its latency lasts until the node
// replied.
//
// The parts come from the critical path; see package [critical]. network includes the time inside Maelstrom's client.
// If one type of message caused most of a wait in a mailbox, the output names it. --json lists every step, and --node,
// --type and --between select requests.
package slowest

import (
	"cmp"
	"errors"
	"slices"
	"time"

	"eddy/internal/stored/model"
	"eddy/internal/traceview/critical"
	"eddy/internal/traceview/timeline"
	"eddy/internal/workloadkit/faults"
	"eddy/trace"
)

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
	ID      string        `json:"id"` // for eddy trace --follow
	Type    string        `json:"type"`
	Node    string        `json:"node"`
	At      time.Duration `json:"at_ns"`
	Latency time.Duration `json:"latency_ns"`

	Parts map[critical.Part]time.Duration `json:"parts_ns"`
	Path  []critical.Segment              `json:"path"` // in the order of time

	Outcome  model.Outcome `json:"outcome"`            // what the client saw
	Late     bool          `json:"late,omitempty"`     // the client had given up before the reply
	Rejected bool          `json:"rejected,omitempty"` // the node was overloaded, and replied with error 11
	Faults   faults.List   `json:"faults,omitempty"`   // the faults at the node while the request was open

	Holds    []critical.Hold    `json:"holds,omitempty"`
	Attempts []critical.Attempt `json:"attempts,omitempty"` // see [critical.Path]
	Waits    []string           `json:"-"`                  // the lines that describe Holds and Attempts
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

	report, requests, err := findRequests(m, n, f)
	if err != nil {
		return nil, err
	}
	paths, isTraced, err := critical.Find(m, requests)
	if err != nil {
		return nil, err
	}
	report.Omissions, err = m.Omissions()
	if err != nil {
		return nil, err
	}

	report.Traced = isTraced
	report.howToTrace = m.HowToTrace()
	for _, path := range paths {
		report.Requests = append(report.Requests, newRequest(m, path))
	}
	return report, nil
}

// findRequests counts the selected requests, and returns the n slowest that have a reply.
func findRequests(m *model.Run, n int, f trace.Filter) (*Report, []*model.Request, error) {
	all, err := m.Requests()
	if err != nil {
		return nil, nil, err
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

	slices.SortStableFunc(replied, func(a, b *model.Request) int {
		return cmp.Compare(critical.Latency(b), critical.Latency(a))
	})
	return report, replied[:min(len(replied), n)], nil
}

func newRequest(m *model.Run, p *critical.Path) *Request {
	q := p.Request
	latency := critical.Latency(q)
	return &Request{
		ID:       q.ID,
		Type:     q.Type,
		Node:     q.Node,
		At:       q.Began,
		Latency:  latency,
		Parts:    p.Parts,
		Path:     p.Segments,
		Outcome:  q.Outcome,
		Late:     q.Late(),
		Rejected: q.Rejected,
		Faults:   m.Affecting(q.Node, q.Began, q.Began+latency),
		Holds:    p.Holds,
		Attempts: p.Attempts,
		Waits:    timeline.DescribeWaits(p, false),
	}
}
