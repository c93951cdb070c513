// Package claim represents an explanation as a claim about a run, and checks it.
//
// The packages under explain propose a [Claim] for each cause that they
// suspect, the most specific one first. None of them prints a cause itself.
// Every claim must pass [Checker.Check], which requires that:
//
//   - the events of the claim are in the recording, in the stated order, and begin before the symptom;
//   - the effect of the claim accounts for the symptom, in direction and size;
//   - a node is blamed for an omission only if the recording would have shown the action, and no kill, crash or
//     protocol violation prevented it;
//   - the symptom disappears in a second run without the blamed fault, if the run can be repeated.
//
// If no claim passes, the report states the facts and names no cause.
package claim

import (
	"math"
	"math/big"
	"slices"
	"time"
)

// Forever is a time after the end of every run.
const Forever = time.Duration(math.MaxInt64)

// Mechanism is a class of causes. Shrinking preserves it.
type Mechanism string

// These are the mechanisms that a claim can name.
const (
	LostMessage  Mechanism = "lost message"
	Kill         Mechanism = "kill"
	NodeStopped  Mechanism = "node stopped" // see [Stop]
	NotSent      Mechanism = "not sent"
	NotKept      Mechanism = "not kept"
	Late         Mechanism = "late"
	Isolation    Mechanism = "isolation"
	LostUpdate   Mechanism = "lost update"
	KeyCollision Mechanism = "key collision" // a key in a store is used for two purposes
	RejectedCAS  Mechanism = "rejected cas"
	StaleRead    Mechanism = "stale read"
	Miscounted   Mechanism = "miscounted"
	WrongReply   Mechanism = "wrong reply"
)

// Claim is a proposed explanation of a symptom.
type Claim struct {
	Rule      string    // name of the rule of package diagnosis that proposed the claim
	Mechanism Mechanism // empty if the text gives facts, but no cause
	Text      string
	Events    []Event // in the order in which they are claimed to have happened
	Effect    Effect

	// Fault is the injected fault that is blamed, if any: a kill or a lost message.
	Fault *Event
	// Unproven is set if nothing in the recording connects Fault with the symptom. Only a second run can then confirm
	// the claim.
	Unproven bool

	// Holder is set if the claim depends on which nodes held a value. That is
	// known only if the values are visible in messages.
	Holder bool
	// Omission is the action that a node is blamed for not taking, if any.
	Omission *Action
	// Prevented is the action, if any, that a node could not take because of
	// the last event in Events.
	Prevented *Action
	// Forgot is the node, if any, that lost the value when it was killed. The
	// kill is in Fault.
	Forgot string

	// Detail classifies the claims of a rule that has several. For a lost value, it is a kind of package timeline, and
	// Src and Dest identify the link that failed.
	Detail, Src, Dest string

	// Reason explains why an add is missing from a sum, if that is known. Its events belong to the run with marked
	// adds.
	Reason *Claim

	// MayHaveArrived is set if the node that misses a value received an equal one in a collection of unknown meaning.
	MayHaveArrived bool

	// Request is the name of the client's request that Text is about, if that may differ from the checker's witness.
	Request string
	// Send is the name of the kafka send whose entry was lost or contradicted, if its timeline shows more than the
	// timeline of Request.
	Send string
	// Open is the time during which Request was open. It is set if the calls of its node should follow the facts.
	Open Span
}

// Action is something that a node should have done with a value during a
// period: keep it, send it, or retransmit it.
type Action struct {
	Node        string // empty for all nodes
	Peer        string // the node to send the value to; empty if the action is to keep it
	Retransmit  bool
	Origin      string // the node that received the value from a client
	From, Until time.Duration
}

// EventKind is the kind of an [Event].
type EventKind uint8

// These are the kinds of events. The first three concern a message from Src to
// Dest. The others concern the node Src.
const (
	Sent EventKind = iota
	Delivered
	Lost
	Killed
	Stopped
	Operation // an entry of the history
)

// Event is something that the recording must contain. An empty Src or Dest matches every endpoint.
type Event struct {
	Kind      EventKind
	At        time.Duration
	Src, Dest string

	Name       string // the name of the message, if a user should follow it
	Key, Value string // for the reply of a store, what was read or written, as JSON
}

// Effect describes how a cause produces the symptom. It is zero for a claim that was derived from the symptom's own
// value or operations, unless the symptom is a wrong sum.
type Effect struct {
	// Sign is the direction in which the cause changes a sum, and Change is the
	// amount. Total is the combined amount of this and the other events of the
	// same kind. Change and Total are nil if they are unknown.
	Sign          int
	Change, Total *big.Int

	// Dropped lists the elements that a write removed from a list. The symptom must involve one of them.
	Dropped []string
	// During lists the writes that the claim names. Each must be part of an
	// operation that shows the symptom.
	During []Event
}

// OnSum returns the effect of a cause that changes a sum by a known amount.
func OnSum(change *big.Int) Effect { return Effect{Sign: change.Sign(), Change: change} }

// Began returns the time of the claim's first event, or [Forever] if it has none.
func (c *Claim) Began() time.Duration {
	if len(c.Events) == 0 {
		return Forever
	}
	return c.Events[0].At
}

// Message returns the name of the last message on which the claim or its reason depends, or "" if it names none.
func (c *Claim) Message() string {
	for _, event := range slices.Backward(c.Events) {
		if event.Name != "" {
			return event.Name
		}
	}
	if c.Reason != nil {
		return c.Reason.Message()
	}
	return ""
}
