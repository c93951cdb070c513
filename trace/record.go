package trace

import (
	"bytes"
	"encoding/json"
	"slices"
	"strconv"
	"time"

	"eddy/actor"
	"eddy/internal/actorkit/describe"
	"eddy/internal/logformat/logline"
)

// Record is a parsed line of a node's log. Its byte slices are valid only until the callback that received the record
// returns.
type Record struct {
	Time int64         // timestamp in the log, in ns since 1970
	At   time.Duration // time since the start of the run; see [Run.Start]

	Kind  string // the record's "event" field
	Node  string
	Actor string
	Type  string
	From  string
	Src   string
	Dest  string

	ID    []byte
	Cause []byte
	Body  []byte // raw JSON: an object; in older logs also a string that holds the start of a truncated one
	Text  []byte // a message's description, or the reason for the event; JSON-escaped, without the quotes

	About string // the kind of state change; see [actor.Fact]
	Peer  string
	First int64 // first sequence number in the range that the record refers to
	Last  int64
	Value []byte // the value that the record refers to, escaped like Text

	Depth  int
	Count  int
	Waited time.Duration
	Took   time.Duration
	Clock  uint64

	// PausedWaiting and Paused are the simulator's pauses before and in the handler, in a program of --bin. They are
	// not part of Waited and Took, so the message was sent at At-PausedWaiting-Waited, and its handler returned at
	// At+Took+Paused.
	PausedWaiting, Paused time.Duration

	Level string // set for an ordinary log line, which otherwise has only Time, Kind, Node and Actor
	Raw   []byte // the whole line

	// Log describes a line that is not a trace record. It is intended for Eddy's own analyses.
	Log logline.Line

	untraced bool // made from the network's journal, not by a node
}

// Values of [Record.Kind] that trace analysis uses.
const (
	Receive  = string(actor.RecordReceive)
	Send     = string(actor.RecordSend)
	Tick     = string(actor.RecordTick)
	Timeout  = string(actor.RecordTimeout)
	Retry    = string(actor.RecordRetry)
	Drop     = string(actor.RecordDrop)
	State    = string(actor.RecordState)
	Spawn    = string(actor.RecordSpawn)
	Restart  = string(actor.RecordRestart)
	Panic    = string(actor.RecordPanic)
	Escalate = string(actor.RecordEscalate)
)

// These pseudo-actors stand for a node's input and output.
const (
	Stdin  = "stdin"
	Stdout = "stdout"
)

// BodyText returns the body as JSON. In older logs, it is only the beginning of a body that was too long to record.
func (e *Record) BodyText() []byte {
	if len(e.Body) == 0 || e.Body[0] != '"' {
		return e.Body
	}
	var text string
	if json.Unmarshal(e.Body, &text) != nil {
		return nil
	}
	return []byte(text)
}

// Words returns a human-readable description of a state record.
func (e *Record) Words() string {
	switch e.About {
	case "":
		return unescaped(e.Text)
	case actor.FactLearned:
		return "+value " + unescaped(e.Value)
	case actor.FactAcked, actor.FactHas:
		return e.About + " " + e.Peer + " up to " + strconv.FormatInt(e.Last, 10)
	case describe.AboutInFlight:
		return strconv.Itoa(e.Count) + " in flight to " + e.Peer
	}

	words := e.About
	if e.Peer != "" {
		words += " " + e.Peer
	}
	if e.First != 0 {
		words += " " + strconv.FormatInt(e.First, 10) + ".."
	} else if e.Last != 0 {
		words += " "
	}
	if e.Last != 0 {
		words += strconv.FormatInt(e.Last, 10)
	}

	if e.Type == describe.DecisionType {
		words += ":"
	}
	if len(e.Value) > 0 {
		words += " " + unescaped(e.Value)
	}
	return words
}

// unescaped resolves the escapes in the inside of a JSON string.
func unescaped(inside []byte) string {
	if bytes.IndexByte(inside, '\\') < 0 {
		return string(inside)
	}
	var text string
	if json.Unmarshal(slices.Concat([]byte{'"'}, inside, []byte{'"'}), &text) != nil {
		return string(inside)
	}
	return text
}

// Learned reports whether the record says that the node received a new client value, and returns that value as JSON.
func (e *Record) Learned() (value string, learned bool) {
	if e.About != actor.FactLearned {
		return "", false
	}
	return unescaped(e.Value), true
}

// Handled reports whether the record describes an actor handling a message. Only such records have Waited and Took.
func (e *Record) Handled() bool {
	switch e.Kind {
	case Receive, Tick:
		return e.Actor != Stdin
	case Timeout:
		return e.Actor != Stdin && len(e.ID) > 0
	}
	return false
}

// Crossing reports whether the record describes a message that the node read from stdin or wrote to stdout.
func (e *Record) Crossing() bool { return e.Actor == Stdin || e.Actor == Stdout }
