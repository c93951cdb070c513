package actor

import (
	"errors"
	"fmt"
	"io"
	"os"
	"time"
)

// RecordKind says what happened to an actor.
type RecordKind string

// The kinds of records in logs and traces.
const (
	RecordSpawn      RecordKind = "spawn"
	RecordRestart    RecordKind = "restart"
	RecordStop       RecordKind = "stop"
	RecordPanic      RecordKind = "panic"
	RecordEscalate   RecordKind = "escalate"
	RecordHung       RecordKind = "hung"
	RecordRejected   RecordKind = "rejected"    // a full mailbox refused a message
	RecordDeadLetter RecordKind = "dead-letter" // a message to an actor that has ended
	RecordLate       RecordKind = "late-answer" // an answer after its deadline, or a second one

	RecordOverrideRejected RecordKind = "override-rejected" // [WithOverride] has tried to change a [Fixed] option

	RecordBlocked      RecordKind = "blocked"       // an actor does not respond; see [WithWatchdog]
	RecordUnblocked    RecordKind = "unblocked"     // it responds again
	RecordBlockingCall RecordKind = "blocking-call" // a handler has used [Call]; the path is that of the receiver

	// These occur only in traces.

	RecordReceive RecordKind = "receive" // a message was handled
	RecordSignal  RecordKind = "signal"  // a signal of the runtime was handled; only in [Simulator.Trace]
	RecordTick    RecordKind = "tick"    // a timer message was handled
	RecordSend    RecordKind = "send"    // a message left the system
	RecordDrop    RecordKind = "drop"    // a message will never be handled
	RecordTimeout RecordKind = "timeout" // a reply did not arrive in time
	RecordRetry   RecordKind = "retry"   // the actor tries something again
	RecordState   RecordKind = "state"   // the actor's state changed
)

// RecordKinds lists all kinds.
var RecordKinds = []RecordKind{
	RecordReceive, RecordSend, RecordTick, RecordTimeout, RecordRetry, RecordDrop, RecordState,
	RecordSpawn, RecordRestart, RecordStop, RecordPanic, RecordEscalate, RecordHung, RecordRejected, RecordDeadLetter, RecordLate,
}

// isFailure reports whether a system without an observer writes records of this kind to standard error.
func (k RecordKind) isFailure() bool {
	return k == RecordPanic || k == RecordRestart || k == RecordEscalate || k == RecordOverrideRejected || k == RecordBlocked || k == RecordBlockingCall
}

// Observer receives records about actors: of a system ([WithObserver]), of one actor and its messages ([Trail]), or of
// a whole [Simulator].
type Observer interface {
	// Record receives one record, which it must not keep.
	Record(r *Record)
}

// Record is one line of a trace: something that happened to an actor. Fields that do not apply are empty.
type Record struct {
	At     time.Duration // start, since the executor started
	System string        // only for [WithObserver]
	Kind   RecordKind
	Path   string    // of the actor
	Type   string    // of the message
	ID     MessageID // of the message
	Cause  MessageID // the message during whose handling this one was sent, or this event happened
	From   string    // path of the sender, if known
	Depth  int       // messages in the mailbox, including this one
	Waited time.Duration
	Took   time.Duration
	Clock  uint64 // Lamport clock
	Count  int    // number of such events so far
	Text   string // why it happened
	Err    error  // the same as an error
	Fact
}

// Fact is what an actor reports of its state. Fields that do not apply are empty.
type Fact struct {
	About string // one of the constants below, which eddy trace understands, or any other word
	Peer  string // the other node
	First int64  // first of a range of numbers
	Last  int64  // last of the range, or a single number
	Value string // as JSON or text
}

// Facts that eddy trace understands. The numbers are those of the items that a link sends.
const (
	FactLearned = "learned" // the node has a new value
	FactSent    = "sent"    // the link sent these items to the peer; with [RecordRetry], again
	FactAcked   = "acked"   // the peer acknowledged all items up to Last
	FactHas     = "has"     // all items of the peer up to Last have arrived
	FactForgot  = "forgot"  // the peer lost its state: numbers start again
)

// report writes failures to standard error. It is the observer of a [System] without another one.
type report struct{ to io.Writer }

func newReport() Observer { return report{os.Stderr} }

func (o report) Record(r *Record) {
	who := r.System
	if r.Path != "" {
		who += "/" + r.Path
	}
	line := ""
	switch r.Kind {
	case RecordPanic:
		var failure *PanicError
		if errors.As(r.Err, &failure) {
			line = fmt.Sprintf("actor %s panicked at %s: %v", who, failure.Place, failure.Value)
		}
	case RecordBlocked, RecordBlockingCall, RecordOverrideRejected:
		line = r.Err.Error()
	case RecordRestart:
		line = fmt.Sprintf("actor %s restarts (%s)", who, r.Text)
	case RecordEscalate:
		line = fmt.Sprintf("actor %s ends: %v", who, r.Err)
		if r.Path == "" {
			line = fmt.Sprintf("system %s ends, with all its actors", who)
		}
	default:
		return
	}
	_, _ = fmt.Fprintln(o.to, line)
}
