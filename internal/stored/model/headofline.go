package model

import (
	"time"

	"eddy/actor/node/wire"
)

// This file measures the head-of-line wait of client requests.
//
// Maelstrom's network, like Eddy's model of it, takes a node's next message from its queue and delivers nothing else
// to that node until the message is due. A client's request has no latency, but it can wait behind a message from a
// peer or a service that is still in flight. That wait is caused neither by load nor by the protocol.

// HeadOfLineWait is the head-of-line wait of one request. It begins when the request is sent. The zero value is no
// wait.
type HeadOfLineWait struct {
	Took   time.Duration
	Behind string // ID of the message that held up the request; empty if it has none
	From   string // sender of that message
}

// HeadOfLineEvent is a line of the network's journal. If neither Sent nor Received is set, the message was lost.
type HeadOfLineEvent struct {
	ID             int64 // the network's number for the message
	At             time.Duration
	Src, Dest      string
	Sent, Received bool
	Name           string // becomes [HeadOfLineWait.Behind]; needed only when the message is sent, and may be empty
}

// HeadOfLineTracker follows the network's journal. The zero value is ready to use.
type HeadOfLineTracker struct {
	inFlight map[int64]flight  // messages to nodes, by the network's number
	last     map[string]flight // by node, the last message that it received from a peer or a service
}

type flight struct {
	name, src      string
	sent, received time.Duration
}

// Add takes the next line of the journal. If the line is the delivery of a client's request, Add returns the request's
// head-of-line wait.
//
// The wait lasts until the message ahead is delivered. If that message is late, the delay belongs to that message and
// is not counted again for each request behind it.
func (t *HeadOfLineTracker) Add(m HeadOfLineEvent) HeadOfLineWait {
	if !wire.IsNode(m.Dest) {
		return HeadOfLineWait{}
	}
	if t.inFlight == nil {
		t.inFlight = make(map[int64]flight)
		t.last = make(map[string]flight)
	}

	if m.Sent {
		t.inFlight[m.ID] = flight{name: m.Name, src: m.Src, sent: m.At}
		return HeadOfLineWait{}
	}

	f, known := t.inFlight[m.ID]
	delete(t.inFlight, m.ID)
	ahead, found := t.last[m.Dest]
	switch {
	case !known || !m.Received:
	case !wire.IsClient(m.Src):
		f.received = m.At
		t.last[m.Dest] = f
	case found && ahead.sent <= f.sent && f.sent < ahead.received:
		return HeadOfLineWait{Took: min(ahead.received, m.At) - f.sent, Behind: ahead.name, From: ahead.src}
	}
	return HeadOfLineWait{}
}
