package timeline

import (
	"math"
	"slices"
	"time"

	"eddy/actor/node/wire"
	"eddy/trace"
)

// ordering finds the clocks by which a listing sorts the records and log lines of one instant. In virtual time, a whole
// exchange of messages can happen in an instant. A log line has no clock, so it gets the preceding record's.
type ordering struct {
	inferred bool   // the records of the nodes' input and output are made from the network's journal
	maxClock uint64 // the highest clock of all records so far
	current  uint64 // the clock of the last record

	instants map[string]*instant // by node
}

// instant holds the records of one node that have the time of its last record.
type instant struct {
	at        time.Duration
	crossings []uint64 // the clocks of the messages that entered or left the node
	handled   []handling
	ids       []byte // holds the IDs of handled
}

// handling is the record of a message that an actor has handled.
type handling struct {
	actor string
	id    []byte
	clock uint64
}

// observe takes the next record, and ignores a log line.
func (o *ordering) observe(e *trace.Record) {
	if e.Level != "" {
		return
	}

	o.maxClock = max(o.maxClock, e.Clock)
	o.current = e.Clock
	if wire.IsClient(e.Dest) && !o.inferred {
		// In the logs of earlier releases, the clock of a reply follows only its request.
		o.current = o.maxClock + 1
	}

	now := o.instants[e.Node]
	if now == nil {
		now = new(instant)
		o.instants[e.Node] = now
	}
	if now.at != e.At || len(now.crossings)+len(now.handled) > foldWindow {
		*now = instant{at: e.At, crossings: now.crossings[:0], handled: now.handled[:0], ids: now.ids[:0]}
	}

	switch {
	case e.Crossing() && (e.Kind == trace.Receive || e.Kind == trace.Send):
		i, _ := slices.BinarySearch(now.crossings, o.current) // The input and the output write separate batches.
		now.crossings = slices.Insert(now.crossings, i, o.current)
	case e.Handled():
		start := len(now.ids)
		now.ids = append(now.ids, e.ID...)
		now.handled = append(now.handled, handling{actor: e.Actor, id: now.ids[start:], clock: o.current})
	}
}

// causesSearched is the number of recent records among which the cause of a log line is looked for.
const causesSearched = 1024

// clockOf returns the clock that orders e among the records of the same instant. e is a log line, or the record that
// was last observed. A line takes the clock of its cause, or else the clock of the last message that its node sent
// or received before it. A line that cannot be placed gets the highest clock, so it comes last.
func (o *ordering) clockOf(e *trace.Record) uint64 {
	isLogLine := e.Level != ""
	if !isLogLine {
		return o.current
	}

	now := o.instants[e.Node]
	if now == nil || now.at != e.At {
		return math.MaxUint64
	}

	if len(e.Cause) > 0 {
		for _, h := range slices.Backward(now.handled[max(len(now.handled)-causesSearched, 0):]) {
			if h.actor == e.Actor && string(h.id) == string(e.Cause) {
				return h.clock
			}
		}
	}

	switch before := e.Log.Rank - 1; {
	case before < 0 || len(now.crossings) == 0:
		return math.MaxUint64
	case before == 0:
		return max(now.crossings[0], 1) - 1
	default:
		return now.crossings[min(before, len(now.crossings))-1]
	}
}
