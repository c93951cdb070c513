package slowest

import (
	"cmp"
	"slices"
	"time"

	"eddy/actor/node/wire"
	"eddy/internal/base/jsontext"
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
}

func (e *event) end() time.Duration { return e.at + e.took + e.paused }

// sent returns the time at which the message began to wait.
func (e *event) sent() time.Duration { return e.at - e.pausedWaiting - e.waited }

// nodeKey identifies something within one node: an actor or a message.
type nodeKey struct{ node, name string }

// flight is the time of a message in the network.
type flight struct{ sent, received time.Duration }

// events holds everything that happened while one of the slow requests was open.
type events struct {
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
}

func readEvents(m *model.Run, requests []*Request) (*events, error) {
	all := &events{
		handlers: make(map[nodeKey][]*event),
		byID:     make(map[nodeKey]*event),
		read:     make(map[nodeKey][]*event),
		written:  make(map[string]*event),
		flights:  make(map[string][]flight),
		requests: make(map[string]*event),
		effects:  make(map[nodeKey][]*event),
	}
	if m.Files().Untraced() {
		return all, nil
	}

	open := spansOf(requests)
	_, err := m.Files().Records(func(e *trace.Record) error {
		all.hasPauses = all.hasPauses || e.Paused > 0
		if (e.Handled() || e.Crossing()) && open.overlap(e.At-e.PausedWaiting-e.Waited, e.At+e.Took+e.Paused) {
			all.add(e)
		}
		return nil
	})
	if err != nil {
		return nil, err
	}

	for _, handlers := range all.handlers {
		slices.SortStableFunc(handlers, func(a, b *event) int {
			return cmp.Or(cmp.Compare(a.end(), b.end()), cmp.Compare(a.clock, b.clock))
		})
	}
	return all, all.readFlights(m, open)
}

// readFlights records the time in the network of each message to a node that overlaps one of the open spans.
func (all *events) readFlights(m *model.Run, open spans) error {
	return m.Messages(func(message *model.Message) error {
		if message.Delivered && wire.IsNode(message.Dest) && open.overlap(message.At, message.Ended) {
			name := message.Name()
			all.flights[name] = append(all.flights[name], flight{message.At, message.Ended})
		}
		return nil
	})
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
		msgID := jsontext.Field(r.BodyText(), "msg_id")
		all.requests[e.peer+"/"+e.node+"-"+string(msgID)] = e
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
func spansOf(requests []*Request) (merged spans) {
	byStart := slices.SortedFunc(slices.Values(requests), func(a, b *Request) int { return cmp.Compare(a.At, b.At) })
	for _, r := range byStart {
		from := r.At - slack
		to := r.At + r.Latency + slack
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
