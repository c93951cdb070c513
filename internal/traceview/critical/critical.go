// Package critical finds the critical path of a client's request. --slowest, --follow and the page all use it.
//
// Starting at the reply, the walk goes back to the handler that sent it, then to the message that this handler
// received, and so on, across nodes, until it reaches the time at which the request arrived. Each moment belongs to
// exactly one [Part], so the parts add up to the latency. The path enters an actor only if recorded causes lead to it,
// so the time in a handler of Maelstrom's library is unexplained. A handler that reaches its deadline shows its calls
// instead of a timer.
//
// # Holds
//
// The record of a reply names its request as the cause, even if a later handler has sent it. If the walk from that
// handler does not lead back to the request, or only through an actor's own timer, the actor has held the request. The
// walk passes each timer of an actor only once, so a ticker accounts for at most one period. It also ends at another
// client's request. The time that is left is [Held].
//
// No record says what a batch contains. A [Hold] therefore comes with the failed calls and the lost messages of the
// actors on its path, which have only happened meanwhile. For each node, they end at the last message that the path
// has from that node, because later ones belong to later batches. A call counts if it was open during the hold, and
// another message only if it was lost during the hold.
//
// If records are missing from the trace, a hold is reported only if the walk ends at a record that shows it.
package critical

import (
	"time"

	"eddy/actor/node/wire"
	"eddy/internal/stored/model"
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
	Held        Part = "held"  // stored by an actor, before the recorded causes of the reply began
	Disk        Part = "disk"  // in the actors of the journal
	Pause       Part = "pause" // added by the simulator to a program of --bin
	Unexplained Part = "unexplained"
)

// Parts lists all parts, in the order of a table's columns.
var Parts = []Part{Network, HeadOfLine, Pipe, Admission, Mailbox, Handler, Timer, Held, Disk, Pause, Unexplained}

// Segment is one step of a critical path.
type Segment struct {
	Part  Part          `json:"part"`
	Where string        `json:"where"`
	At    time.Duration `json:"at_ns"`
	Took  time.Duration `json:"took_ns"`
	// Behind describes the messages that the actor spent most of a wait in its mailbox on.
	Behind string `json:"behind,omitempty"`
}

// Path is the critical path of a request.
type Path struct {
	Request  *model.Request
	Segments []Segment // in the order of time
	Parts    map[Part]time.Duration
	Holds    []Hold    // in the order of time
	Attempts []Attempt // the calls on the path, and the failures during the holds, in the order of time

	steps map[nodeKey]bool // the IDs of the path's records

	reply   string // the reply's name in the network's journal
	replier string // the sender of the reply, which differs from the request's node if that has forwarded it
	wait    model.HeadOfLineWait
}

// Includes reports whether a record is about a message on the path.
func (p *Path) Includes(e *trace.Record) bool { return p.steps[nodeKey{e.Node, string(e.ID)}] }

// Latency returns the time that a client waited for a reply. If the reply came after the client had given up, the
// latency lasts until the node replied.
func Latency(q *model.Request) time.Duration {
	if q.Late() {
		return q.Replied - q.Began
	}
	return q.Ended - q.Began
}

// end returns the time in the network's journal at which the latency of a request ends.
func end(q *model.Request) time.Duration { return min(q.Received, q.Began+Latency(q)) }

// Find returns the path of each request, and reports whether the nodes have recorded their actors during that time. A
// node must have replied to each request. The memory grows with the records of the time in which they were open.
func Find(m *model.Run, requests []*model.Request) (paths []*Path, isTraced bool, err error) {
	for _, q := range requests {
		paths = append(paths, &Path{Request: q})
	}

	all := newEvents(spansOf(requests))
	if err := all.readClients(m, paths); err != nil {
		return nil, false, err
	}
	if err := all.readNodes(m); err != nil {
		return nil, false, err
	}

	for _, p := range paths {
		all.explain(m, p)
	}
	return paths, len(all.byID) > 0, nil
}

// readClients completes the paths from the messages of their clients. The same pass finds the lost requests to
// services, which [events.readNodes] needs.
func (all *events) readClients(m *model.Run, paths []*Path) error {
	byNumber := make(map[int64]*Path) // by the network's numbers for the request and the reply
	for _, p := range paths {
		byNumber[p.Request.Number] = p
		byNumber[p.Request.ReplyNumber] = p
	}

	var waits model.HeadOfLineTracker
	return m.Files().EachMessage(func(line *trace.Message) error {
		if line.Kind == trace.MessageSent && wire.IsService(line.Dest) && m.DeliveryOf(line.ID).Lost != "" {
			all.lostRequests[callKey{line.Src, numberIn(line.Body, "msg_id")}] = nil
		}

		wait := waits.Add(networkEvent(line))
		p := byNumber[line.ID]
		switch {
		case p == nil:
		case line.Kind == trace.MessageReceived && line.ID == p.Request.Number:
			p.wait = wait
		case line.Kind == trace.MessageSent && line.ID == p.Request.ReplyNumber:
			p.reply = line.Name()
			p.replier = line.Src
		}
		return nil
	})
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
