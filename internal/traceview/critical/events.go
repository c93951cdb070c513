package critical

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"eddy/actor/node/wire"
	"eddy/internal/stored/model"
	"eddy/trace"
)

// event is a record of a message that an actor handled, or that entered or left a node.
type event struct {
	at, waited, took time.Duration
	pausedWaiting    time.Duration // see [trace.Record]
	paused           time.Duration
	clock            uint64
	kind, typ        string
	node, actor      string
	id, cause, from  string
	peer             string // at the edge of a node: the sender or the receiver
	call             *call  // the call that the message belongs to, if the actor rpc has handled or sent it
}

func (e *event) end() time.Duration { return e.at + e.took + e.paused }

// sent returns the time at which the message began to wait.
func (e *event) sent() time.Duration { return e.at - e.pausedWaiting - e.waited }

// nodeKey identifies something within one node: an actor or a message.
type nodeKey struct{ node, name string }

// flight is the time of a message in the network.
type flight struct{ sent, received time.Duration }

// events holds everything that happened while one of the requests was open.
type events struct {
	open spans

	handlers map[nodeKey][]*event // by actor, and with an empty name for the whole node; sorted by their end
	byID     map[nodeKey]*event   // handlers, by the ID of the message
	read     map[nodeKey][]*event // records of stdin, by ID; a duplicated message has several
	written  map[string]*event    // records of stdout, by the name in the network's journal
	effects  map[nodeKey][]*event // handlers and records of stdout, by the ID of their cause
	flights  map[string][]flight
	// requests maps the ID of a service's reply to the record of the request.
	requests map[string]*event
	// hasPauses is set if the simulator has paused the nodes. Their input and output then take no other time.
	hasPauses bool
	// sampledFrom is the time from which the journal has only a sample of the messages, or 0.
	sampledFrom time.Duration
	// isPartial is set if records are missing from the trace.
	isPartial bool

	calls    map[callKey]*call
	failures map[nodeKey][]*Attempt // by actor
	// lostRequests holds the IDs of all copies of each request to a service of which one was lost. Such a request may
	// have been sent before the open spans.
	lostRequests map[callKey][]string
}

func newEvents(open spans) *events {
	return &events{
		open:         open,
		handlers:     make(map[nodeKey][]*event),
		byID:         make(map[nodeKey]*event),
		read:         make(map[nodeKey][]*event),
		written:      make(map[string]*event),
		flights:      make(map[string][]flight),
		requests:     make(map[string]*event),
		effects:      make(map[nodeKey][]*event),
		calls:        make(map[callKey]*call),
		failures:     make(map[nodeKey][]*Attempt),
		lostRequests: make(map[callKey][]string),
	}
}

// readNodes reads the records of the open spans, and then what the network did with their messages.
func (all *events) readNodes(m *model.Run) error {
	if m.Files().Untraced() {
		return nil
	}

	if _, err := m.Visit(trace.Visitor{Record: all.addRecord}); err != nil {
		return err
	}
	for _, handlers := range all.handlers {
		slices.SortStableFunc(handlers, func(a, b *event) int {
			return cmp.Or(cmp.Compare(a.end(), b.end()), cmp.Compare(a.clock, b.clock))
		})
	}

	err := m.Messages(func(message *model.Message) error {
		if message.Delivered && wire.IsNode(message.Dest) && all.open.overlap(message.At, message.Ended) {
			name := message.Name()
			all.flights[name] = append(all.flights[name], flight{message.At, message.Ended})
		}
		all.addMessage(message)
		return nil
	})
	if err != nil {
		return err
	}

	causes, err := m.Causes()
	if err != nil {
		return err
	}
	all.findCallers(causes)

	gaps, err := m.Gaps()
	all.isPartial = gaps != ""
	all.sampledFrom = m.Files().Sampled
	return err
}

// addRecord takes the next record of any time.
func (all *events) addRecord(r *trace.Record) error {
	all.hasPauses = all.hasPauses || r.Paused > 0
	if len(all.lostRequests) > 0 && r.Actor == trace.Stdout && wire.IsService(r.Dest) {
		key := callKey{r.Node, numberIn(r.BodyText(), "msg_id")}
		if ids, isLost := all.lostRequests[key]; isLost {
			all.lostRequests[key] = append(ids, string(r.ID))
		}
	}

	switch {
	case !all.open.overlap(r.At-r.PausedWaiting-r.Waited, r.At+r.Took+r.Paused):
	case r.Handled() || r.Crossing():
		all.add(r)
	case r.Actor == model.RPC && r.Kind == trace.Timeout:
		all.addTimeout(r)
	}
	return nil
}

// replyID returns the ID of a service's reply to a node's request.
func replyID(service, node string, msgID int64) string {
	return service + "/" + node + "-" + strconv.FormatInt(msgID, 10)
}

// departure returns the record of stdout that led to a record of stdin: the same message, or the request to which a
// service replies. It returns nil for a client's message.
func (all *events) departure(arrival *event) *event {
	if wire.IsClient(arrival.peer) {
		return nil
	}
	return cmp.Or(all.written[arrival.id], all.requests[arrival.id])
}

func (all *events) add(r *trace.Record) {
	e := &event{
		at:            r.At,
		waited:        r.Waited,
		took:          r.Took,
		clock:         r.Clock,
		kind:          r.Kind,
		typ:           r.Type,
		node:          r.Node,
		actor:         r.Actor,
		pausedWaiting: r.PausedWaiting,
		paused:        r.Paused,
		id:            string(r.ID),
		cause:         string(r.Cause),
		from:          r.From,
		peer:          cmp.Or(r.Src, r.Dest),
	}

	if e.actor == model.RPC || (e.actor == trace.Stdout && e.from == model.RPC) {
		all.addToCall(e, r)
	}
	if e.cause != "" && e.actor != trace.Stdin {
		cause := nodeKey{e.node, e.cause}
		all.effects[cause] = append(all.effects[cause], e)
	}

	id := nodeKey{e.node, e.id}
	switch {
	case e.actor == trace.Stdin:
		all.read[id] = append(all.read[id], e)
	case e.actor != trace.Stdout:
		all.byID[id] = e
		for _, key := range []nodeKey{{e.node, e.actor}, {e.node, ""}} {
			all.handlers[key] = append(all.handlers[key], e)
		}
	case wire.IsService(e.peer):
		all.requests[replyID(e.peer, e.node, numberIn(r.BodyText(), "msg_id"))] = e
	case wire.IsClient(e.peer):
		all.written[r.Name()] = e
		all.written[e.cause] = e // --trace-body may have cut off the field that the name is made from
	default:
		all.written[e.id] = e
	}
}

// effectsUntil returns the direct and indirect effects of a message in the node of last, without last and its own
// effects. It omits the messages that were sent after the given time.
func (all *events) effectsUntil(id string, last *event, until time.Duration) (found []*event) {
	seen := map[*event]bool{last: true}
	for open := []string{id}; len(open) > 0; open = open[1:] {
		for _, e := range all.effects[nodeKey{last.node, open[0]}] {
			if !seen[e] && e.sent() <= until {
				seen[e] = true
				found = append(found, e)
				open = append(open, e.id)
			}
		}
	}
	return found
}

// spans are disjoint intervals in the order of time.
type spans []flight

// slack covers the difference between the clocks of the network's journal and of the nodes.
const slack = 10 * time.Millisecond

// spansOf returns the times at which at least one of the requests was open.
func spansOf(requests []*model.Request) (merged spans) {
	bySending := func(a, b *model.Request) int { return cmp.Compare(a.Sent, b.Sent) }
	for _, q := range slices.SortedFunc(slices.Values(requests), bySending) {
		from := q.Sent - slack
		to := end(q) + slack
		if last := len(merged) - 1; last >= 0 && from <= merged[last].received {
			merged[last].received = max(merged[last].received, to)
		} else {
			merged = append(merged, flight{from, to})
		}
	}
	return merged
}

func (s spans) overlap(from, to time.Duration) bool {
	i, _ := slices.BinarySearchFunc(s, from, func(span flight, t time.Duration) int {
		return cmp.Compare(span.received, t)
	})
	return i < len(s) && s[i].sent <= to
}
