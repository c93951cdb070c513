package trace

import (
	"time"

	"eddy/actor/node/wire"
	"eddy/internal/base/jsontext"
	"eddy/internal/logformat/logline"
	"eddy/internal/workloadkit/faults"
)

// activity holds the evidence about when the nodes were running.
type activity struct {
	end        time.Duration            // the time of the last line of the journal
	lastSent   map[string]time.Duration // by sender
	lastLogged map[string]time.Duration // by node, for those whose logs have been read; 0 if no line has a time
	unanswered []delivery               // the requests that nodes never replied to; nil until it is needed
}

// delivery is the arrival of a request at a node.
type delivery struct {
	node, typ  string
	at         time.Duration
	fromClient bool
}

// LastActive returns the time of the last message that a node has sent, or of the last line in its log that can be
// placed, whichever is later. It returns 0 if there is neither. It is intended for Eddy's own analyses. The first call
// reads the network's journal, and the first for each node reads its log. It is not safe for concurrent use.
func (r *Run) LastActive(node string) time.Duration {
	return max(r.readActivity().lastSent[node], r.lastLogged(node))
}

// readActivity reads the network's journal, unless it has done so before. A damaged file gives earlier times, which are
// still lower bounds.
func (r *Run) readActivity() *activity {
	if r.activity != nil {
		return r.activity
	}

	a := &activity{lastSent: make(map[string]time.Duration), lastLogged: make(map[string]time.Duration)}
	_ = r.EachMessage(func(m *Message) error {
		a.end = max(a.end, m.At)
		if m.Kind == MessageSent {
			a.lastSent[m.Src] = max(a.lastSent[m.Src], m.At)
		}
		return nil
	})
	r.activity = a
	return a
}

// lastLogged returns the time of the last line in a node's log that can be placed, or 0 if there is none.
func (r *Run) lastLogged(node string) time.Duration {
	a := r.readActivity()
	last, known := a.lastLogged[node]
	if known {
		return last
	}

	for _, path := range r.Logs {
		if nodeOfLog(path) == node {
			last = max(last, r.lastLine(path, a.end))
		}
	}
	a.lastLogged[node] = last
	return last
}

// lastLine returns the latest time of a line in a log. It ignores times after end, which may be from a wrong clock.
func (r *Run) lastLine(path string, end time.Duration) (last time.Duration) {
	add := func(e *Record) error {
		if e.Log.Timing != logline.Untimed && e.At <= end {
			last = max(last, e.At)
		}
		return nil
	}
	reader := r.newLogReader(path, newParser(), r.newCrossings())
	_ = r.readLog(reader, &Tally{}, Visitor{Record: add, Line: add}, nil)

	// A line that only repeats a message gets no time of its own.
	if bounds, found := reader.assigner.bounds(&Record{}); found {
		last = max(last, bounds.After.At)
	}
	return last
}

// dyingMax is how long a node may still be active after the arrival of the message that kills it.
const dyingMax = time.Second

// goneBy estimates when a node had certainly exited, given its last sign of life. A node that has logged until then
// would also have logged later input. Any other node may have run on silently, until the first request that it did not
// answer. The result is [faults.Forever] if there is no such request.
func (r *Run) goneBy(node string, lastActive time.Duration) time.Duration {
	if logged := r.lastLogged(node); logged > 0 && logged >= lastActive-dyingMax {
		return lastActive
	}

	first := faults.Forever
	for _, request := range r.unansweredRequests() {
		if request.node == node && request.at >= lastActive-dyingMax {
			first = min(first, request.at)
		}
	}
	return max(first, lastActive)
}

// unansweredRequests returns the requests that were delivered to nodes and got no reply, in any order. Some programs
// give every message a msg_id, so a message of a peer counts only if another one of its type has got a reply.
func (r *Run) unansweredRequests() []delivery {
	a := r.readActivity()
	if a.unanswered != nil {
		return a.unanswered
	}

	inFlight := make(map[int64]requestKey)
	open := make(map[requestKey]delivery)
	repliedTypes := make(map[string]bool)
	_ = r.EachMessage(func(m *Message) error { // The views report a damaged journal.
		key, isRequest := inFlight[m.ID]
		delete(inFlight, m.ID)

		if m.Kind != MessageSent {
			if request, isOpen := open[key]; isRequest && isOpen && m.Kind == MessageReceived {
				request.at = m.At
				open[key] = request
			}
		} else if replyTo := jsontext.NonNull(m.Body, "in_reply_to"); replyTo != nil {
			key = newRequestKey(m.Dest, m.Src, string(replyTo))
			repliedTypes[open[key].typ] = true
			delete(open, key)
		} else if id := jsontext.NonNull(m.Body, "msg_id"); id != nil {
			key = newRequestKey(m.Src, m.Dest, string(id))
			inFlight[m.ID] = key
			open[key] = delivery{m.Dest, string(jsontext.Field(m.Body, "type")), faults.Forever, wire.IsClient(m.Src)}
		}
		return nil
	})

	a.unanswered = []delivery{}
	for _, request := range open {
		if request.fromClient || repliedTypes[request.typ] {
			a.unanswered = append(a.unanswered, request)
		}
	}
	return a.unanswered
}
