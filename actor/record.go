package actor

import (
	"errors"
	"fmt"
	"io"
	"os"
	"time"
)

// RecordKind identifies what happened to an actor.
type RecordKind string

// The kinds of records in logs and traces.
const (
	RecordSpawn      RecordKind = "spawn"
	RecordRestart    RecordKind = "restart"
	RecordStop       RecordKind = "stop"
	RecordPanic      RecordKind = "panic"
	RecordEscalate   RecordKind = "escalate"
	RecordHung       RecordKind = "hung"
	RecordRejected   RecordKind = "rejected"    // a full mailbox rejected a message
	RecordDeadLetter RecordKind = "dead-letter" // a message was sent to a terminated actor
	RecordLate       RecordKind = "late-answer" // a reply arrived after its deadline, or was a duplicate

	RecordOverrideRejected RecordKind = "override-rejected" // [WithOverride] has tried to change a [Fixed] option

	RecordBlocked      RecordKind = "blocked"       // an actor does not respond; see [WithWatchdog]
	RecordUnblocked    RecordKind = "unblocked"     // the actor responds again
	RecordBlockingCall RecordKind = "blocking-call" // a handler has used [Call]; Path is the receiver

	// These occur only in traces.

	RecordReceive RecordKind = "receive" // a message was handled
	RecordSignal  RecordKind = "signal"  // a signal of the runtime was handled; only in [Simulator.Trace]
	RecordTick    RecordKind = "tick"    // a timer message was handled
	RecordSend    RecordKind = "send"    // a message left the system
	RecordDrop    RecordKind = "drop"    // a message will never be handled
	RecordTimeout RecordKind = "timeout" // a reply did not arrive in time
	RecordRetry   RecordKind = "retry"   // the actor retries something
	RecordState   RecordKind = "state"   // the actor's state changed
)

// RecordKinds lists the kinds that can appear in a log.
var RecordKinds = []RecordKind{
	RecordReceive, RecordSend, RecordTick, RecordTimeout, RecordRetry, RecordDrop, RecordState,
	RecordSpawn, RecordRestart, RecordStop, RecordPanic, RecordEscalate, RecordHung, RecordRejected, RecordDeadLetter, RecordLate,
	RecordBlocked, RecordUnblocked, RecordBlockingCall, RecordOverrideRejected,
}

// isFailure reports whether a system without an observer writes records of this kind to standard error.
func (k RecordKind) isFailure() bool {
	return k == RecordPanic || k == RecordRestart || k == RecordEscalate || k == RecordOverrideRejected || k == RecordBlocked || k == RecordBlockingCall
}

// Observer receives records about actors. It may observe a system ([WithObserver]), one actor and its messages
// ([Trail]), or a whole [Simulator].
type Observer interface {
	// Record receives one record, which it must not keep.
	Record(r *Record)
}

// Record is one line of a trace: something that happened to an actor. Fields that do not apply are empty.
type Record struct {
	At     time.Duration // start time, since the executor started
	System string        // name of the system; set only for [WithObserver]
	Kind   RecordKind
	Path   string    // path of the actor
	Type   string    // type of the message
	ID     MessageID // ID of the message
	Cause  MessageID // the message whose handler sent this message or caused this event
	From   string    // path of the sender, if known
	Depth  int       // number of messages in the mailbox, including this one
	// Waited is the time that the message spent in the mailbox, and Took is the time that its handler ran.
	Waited time.Duration
	Took   time.Duration
	Clock  uint64 // Lamport clock
	Count  int    // number of such events so far
	Text   string // the reason for the event
	Err    error  // the reason as an error
	Fact
}

// Fact is a statement that an actor adds to a trace about its state. Fields that do not apply are empty.
type Fact struct {
	About string // one of the constants below, which eddy trace understands, or any other word
	Peer  string // the other node
	First int64  // first number of a range
	Last  int64  // last number of the range, or a single number
	Value string // as JSON or text
}

// These are the facts that eddy trace understands. First and Last are sequence numbers of the items that a link sends.
const (
	FactLearned = "learned" // the node has a new value
	FactSent    = "sent"    // the link sent these items to the peer; with [RecordRetry], it retransmitted them
	FactAcked   = "acked"   // the peer acknowledged all items up to Last
	FactHas     = "has"     // all of the peer's items up to Last have arrived
	FactForgot  = "forgot"  // the peer lost its state, and the numbering restarts
)

// failureReporter writes failures to standard error. It is the default observer of a [System].
type failureReporter struct{ w io.Writer }

func newFailureReporter() Observer { return failureReporter{os.Stderr} }

func (o failureReporter) Record(r *Record) {
	name := r.System
	if r.Path != "" {
		name += "/" + r.Path
	}
	line := ""
	switch r.Kind {
	case RecordPanic:
		var failure *PanicError
		if errors.As(r.Err, &failure) {
			line = fmt.Sprintf("actor %s panicked at %s: %v", name, failure.Place, failure.Value)
		}
	case RecordBlocked, RecordBlockingCall, RecordOverrideRejected:
		line = r.Err.Error()
	case RecordRestart:
		line = fmt.Sprintf("actor %s restarts (%s)", name, r.Text)
	case RecordEscalate:
		line = fmt.Sprintf("actor %s stops: %v", name, r.Err)
		if r.Path == "" {
			line = fmt.Sprintf("system %s stops, with all its actors", name)
		}
	default:
		return
	}
	_, _ = fmt.Fprintln(o.w, line)
}
