package actor

import (
	"time"

	"eddy/actor/internal/kernel"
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
	RecordBlockingCall RecordKind = "blocking-call" // a handler has used [Call], or waits; see [WithWatchdog]
	RecordBacklog      RecordKind = "backlog"       // a mailbox keeps growing; see [WithWatchdog]

	// These occur only in traces.

	RecordReceive RecordKind = "receive" // a message was handled
	RecordSignal  RecordKind = "signal"  // a signal of the runtime was handled; only in [Simulator.Trace]
	RecordTick    RecordKind = "tick"    // a timer message was handled
	RecordSend    RecordKind = "send"    // a message left the system
	RecordDrop    RecordKind = "drop"    // a message will never be handled
	RecordTimeout RecordKind = "timeout" // a reply did not arrive in time
	RecordRetry   RecordKind = "retry"   // the actor retried an operation
	RecordState   RecordKind = "state"   // the actor's state changed
)

// RecordKinds lists the kinds that can appear in a log.
var RecordKinds = []RecordKind{
	RecordReceive, RecordSend, RecordTick, RecordTimeout, RecordRetry, RecordDrop, RecordState,
	RecordSpawn, RecordRestart, RecordStop, RecordPanic, RecordEscalate, RecordHung,
	RecordRejected, RecordDeadLetter, RecordLate,
	RecordBlocked, RecordUnblocked, RecordBlockingCall, RecordBacklog, RecordOverrideRejected,
}

// Observer receives records about actors. It may observe a system ([WithObserver]), one actor and its messages
// ([Trail]), or a whole [Simulator].
type Observer interface {
	// Record receives one record, which it must not keep.
	Record(r *Record)
}

// Record is one line of a trace: something that happened to an actor. Fields that do not apply are empty.
type Record struct {
	At     time.Duration // start of the event, relative to the start of the executor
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
	Count  int    // running count of restarts, rejections or late replies, or the length of a backlog
	Text   string // the reason for the event
	Err    error  // the error that caused the event, if any
	Fact
}

// Fact is a statement that an actor adds to a trace about its state. Fields that do not apply are empty.
//
// If Value is a JSON number, a log also has it in the field number, which jq can compare, except for
// [FactLearned]. If About is "+entry" or "committed", and Value is a key, a space and an integer, the log also has the
// fields key and offset.
type Fact struct {
	About string // topic: a Fact constant such as [FactSent], or any other word
	Peer  string // ID of the peer node that the fact concerns
	First int64  // first sequence number of a range
	Last  int64  // last sequence number of the range, or the only one
	Value string // the value that the fact concerns, as JSON or plain text
}

// These are the values of Fact.About that the "eddy trace" command interprets. Fact.First and Fact.Last are sequence
// numbers of the items sent over a link, which is the reliable connection to a peer.
const (
	FactLearned = "learned" // the node has a new value
	FactSent    = "sent"    // the link sent these items to the peer; with [RecordRetry], it retransmitted them
	FactAcked   = "acked"   // the peer acknowledged all items up to Last
	FactHas     = "has"     // all of the peer's items up to Last have arrived
	FactForgot  = "forgot"  // the peer lost its state, and the numbering restarts
)

// recordOf returns the record of an event, without its time and its system.
func recordOf(e kernel.Event) Record {
	return Record{Kind: RecordKind(e.Kind), Path: e.Path, Type: e.Type, Count: e.Count, Text: e.Text, Err: e.Err}
}
