package timeline

import (
	"bytes"
	"encoding/json"
	"time"

	"eddy/actor/node/wire"
	"eddy/internal/explain/stores"
	"eddy/internal/logformat/logline"
	"eddy/trace"
	"eddy/workload/report"
)

// Step is one record of a [Timeline].
type Step struct {
	At     time.Duration `json:"at_ns"`
	Node   string        `json:"node"`
	Actor  string        `json:"actor"`
	Event  string        `json:"event"`
	Type   string        `json:"type,omitempty"`
	ID     string        `json:"id,omitempty"`
	Cause  string        `json:"cause,omitempty"`
	From   string        `json:"from,omitempty"`
	Peer   string        `json:"peer,omitempty"` // the other endpoint, if the message enters or leaves the node
	Depth  int           `json:"depth,omitempty"`
	Waited time.Duration `json:"waited_ns,omitempty"`
	Took   time.Duration `json:"took_ns,omitempty"`
	Paused time.Duration `json:"paused_ns,omitempty"` // the simulator's pauses before and in the handler
	Flight time.Duration `json:"flight_ns,omitempty"` // time in flight, if the message came from another node
	Fate   string        `json:"fate,omitempty"`      // why the message did not arrive, or that it came too late
	Clock  uint64        `json:"clock"`
	Text   string        `json:"text,omitempty"`
	Body   string        `json:"body,omitempty"`  // fields of the message, as JSON
	Reply  string        `json:"reply,omitempty"` // fields of the reply, if the step stands for a request and its reply

	fact string // the kind of state change
	name string // the message's name in the network's journal, if it leaves the node

	isWork   bool // an actor of the program took this step as a cause or an effect of the followed message
	isShared bool // the step is on the critical path of the followed request, but is not among its effects
	isPinned bool // the step sends a lost message of a call on that path, or a copy of the followed request

	isPlain  bool           // the step is a plain line of the log
	timing   logline.Timing // how the time of a log line is known
	level    logline.Level  // the level of a log line
	logOrder int            // the position of a log line among those of its timeline, from 1
}

func stepOf(e *trace.Record) Step {
	s := Step{
		At:     e.At,
		Node:   e.Node,
		Actor:  e.Actor,
		Event:  e.Kind,
		Type:   e.Type,
		ID:     string(e.ID),
		Cause:  string(e.Cause),
		From:   e.From,
		Peer:   e.Src,
		Depth:  e.Depth,
		Waited: e.Waited,
		Took:   e.Took,
		Paused: e.PausedWaiting + e.Paused,
		Clock:  e.Clock,
		Text:   e.Words(),
		fact:   e.About,
	}

	if e.Crossing() || isInternal(e) {
		s.Body = bodyOf(e)
	}
	if e.Actor == trace.Stdout {
		s.Peer = e.Dest
		s.name = e.Name()
	}
	if e.Crossing() && wire.IsService(s.Peer) && s.Text == "" {
		s.Text = stores.Words(e.BodyText())
	}
	return s
}

// bodyOf returns the body of a record as it is listed.
func bodyOf(e *trace.Record) string {
	body := string(trace.WithoutMark(e.BodyText()))
	if e.Raw == nil { // The record comes from the network's journal, which has untruncated bodies.
		return report.ClipRunes(body, loggedBytesMax)
	}
	return body
}

// isInternal reports whether a record's message was created inside its node.
// The body of any other message also appears in the stdin actor's record.
func isInternal(e *trace.Record) bool { return !bytes.Contains(e.ID, []byte("/")) }

// MarshalJSON encodes the step with its time in seconds, as a listing does.
func (s Step) MarshalJSON() ([]byte, error) {
	type plain Step
	text, err := json.Marshal(plain(s))
	return []byte(withSeconds(text, s.At)), err
}

// isDelivery reports whether a message enters a node in the step.
func (s *Step) isDelivery() bool { return s.Actor == trace.Stdin && s.Event == trace.Receive }
