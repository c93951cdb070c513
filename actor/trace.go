package actor

import (
	"strconv"

	"eddy/actor/internal/active"
)

// MessageID identifies a message in a trace. Of is the prefix of the actor or node that assigned the ID, and N is a
// sequence number that is unique for that prefix. The zero MessageID means no message.
type MessageID struct {
	Of string
	N  int64
}

// AppendText appends the ID as text, such as n1:17, or nothing for the zero MessageID.
func (id MessageID) AppendText(to []byte) []byte {
	if id.Of == "" {
		return to
	}
	return strconv.AppendInt(append(to, id.Of...), id.N, 10)
}

// String returns the ID as text.
func (id MessageID) String() string { return string(id.AppendText(nil)) }

// Tracer receives the records of a [Tracing].
type Tracer interface {
	// Trail returns a receiver for the records of one actor. Each Trail is used by only one goroutine: either the
	// actor's, or that of a sender whose message is dropped.
	Trail(path string) Trail
}

// Trail receives the records of one goroutine. It gets the record of a message when the handler has returned, and then
// the records that the handler has added.
type Trail interface {
	Observer
	// Flush is called before the actor waits for messages.
	Flush()
}

// BodyTrail is a [Trail] that also records the contents of messages.
type BodyTrail interface {
	Trail
	// Body is called with a message before its handler runs, since the handler may modify or forward it. Body must not
	// retain the message. The message belongs to the next record that has an ID or is of kind [RecordDrop].
	Body(message any)
}

// Tracing records every message between the actors of a system; see [WithTracing]. A system without it pays nothing for
// tracing.
//
// Each actor numbers the messages that it handles. A message carries the ID of its cause, which is the message that its
// sender was handling. A message has no cause if it comes from outside the actors, or from an actor that this Tracing
// does not trace.
type Tracing struct {
	tracer         Tracer
	active         active.Actors
	sampleInterval int    // one in this many messages without a traced cause is traced
	idPrefix       string // prefix of all message IDs; see [Tracing.Name]
}

// TraceTo returns a Tracing that sends its records to a Tracer. The second argument is the sampling interval n: among
// the messages that have no traced cause, such as ticks, each actor traces one in n, together with everything that the
// message causes. An interval of 1 traces all messages.
func TraceTo(to Tracer, every int) *Tracing {
	t := &Tracing{tracer: to, sampleInterval: max(every, 1)}
	if keeper, ok := to.(active.Keeper); ok {
		t.active = keeper.ActiveActors()
	} else {
		t.active = active.New()
	}
	return t
}

// Name sets the prefix of all message IDs, such as "n1:". Call it before any message is sent.
func (t *Tracing) Name(of string) { t.idPrefix = of }

// WithTracing traces the system, unless t is nil.
func WithTracing(t *Tracing) SystemOption { return func(s *System) { s.settings.tracing = t } }

// Source is the origin of a message in a trace. The zero Source is an unknown origin.
type Source struct {
	ID      MessageID // the ID of the cause; for [Ref.SendFrom], the ID of the message itself
	Clock   uint64    // the sender's Lamport clock
	From    string    // path of the sender
	Skipped bool      // neither the message nor anything that it causes is traced
}

// origin returns a pointer to a copy of s, so the receiver cannot write the origin of its reply back to s. If s has no
// ID, the copy is marked as Skipped and the message is not traced.
func (s Source) origin() *Source {
	s.Skipped = s.Skipped || s.ID.Of == ""
	return &s
}

// MessageTyper is implemented by messages whose name in a trace differs from their Go type.
type MessageTyper interface{ MessageType() string }
