package actor

import (
	"cmp"
	"fmt"
	"math"
	"reflect"
	"strconv"
	"strings"
	"time"

	"eddy/internal/fact"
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

// Trail receives the records of one goroutine.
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
// sender was handling. The cause is known for messages that come from [Ref.SendBy], [Ask], a timer or a [Reply]. It is
// unknown for [Ref.Send], which cannot determine the calling actor.
type Tracing struct {
	tracer         Tracer
	sampleInterval int    // one in this many messages without a traced cause is traced
	idPrefix       string // prefix of all message IDs; see [Tracing.Name]
}

// TraceTo returns a Tracing that sends its records to a Tracer. The second argument is the sampling interval n: among
// the messages that have no traced cause, such as ticks, each actor traces one in n, together with everything that the
// message causes. An interval of 1 traces all messages.
func TraceTo(to Tracer, every int) *Tracing {
	return &Tracing{tracer: to, sampleInterval: max(every, 1)}
}

// Name sets the prefix of all message IDs, such as "n1:". Call it before any message is sent.
func (t *Tracing) Name(of string) { t.idPrefix = of }

// WithTracing traces the system, unless t is nil.
func WithTracing(t *Tracing) SystemOption { return func(s *System) { s.tracing = t } }

// Source is the origin of a message in a trace. The zero Source is an unknown origin.
type Source struct {
	ID      MessageID // the ID of the cause; for [Ref.SendFrom], the ID of the message itself
	Clock   uint64    // the sender's Lamport clock
	From    string    // path of the sender
	Skipped bool      // neither the message nor anything that it causes is traced
}

// MessageTyper is implemented by messages whose name in a trace differs from their Go type.
type MessageTyper interface{ MessageType() string }

// trail records the messages of one traced actor. It is nil for actors that are not traced.
type trail struct {
	tracing     *Tracing
	out         Trail
	bodies      BodyTrail // out, if it is a BodyTrail; otherwise nil
	path        string
	position    string // the actor's position in the supervision tree, such as "2.1."
	idPrefix    string // prefix of the IDs that this actor assigns
	lastID      int64  // sequence number of the most recently assigned MessageID
	rootCount   int    // number of messages without a cause so far; used for sampling
	typeName    string // name of the actor's message type; empty for an interface
	dynamicType bool   // the type name depends on the message, which is an interface or a MessageTyper

	clock     uint64        // the actor's Lamport clock
	tag       *tag          // the tag of the message that is being handled, or nil
	record    Record        // the record of the message that is being handled
	idleSince time.Duration // when the previous handler returned
}

// newTrail returns the trail of a new actor in a traced system, or nil for its root.
func newTrail(sys *System, path string, messages reflect.Type) *trail {
	if path == "" {
		return nil
	}
	to := sys.tracing.tracer.Trail(path)
	bodies, _ := to.(BodyTrail)
	return &trail{
		tracing: sys.tracing, out: to, bodies: bodies, path: path, typeName: shortTypeName(messages),
		dynamicType: messages.Kind() == reflect.Interface || messages.Implements(reflect.TypeFor[MessageTyper]()),
	}
}

// trailOf returns the sender's trail, or nil if the sender is not a traced actor.
func trailOf(sender Scope) *trail {
	if c := sender.owner(); c != nil {
		return c.trail
	}
	return nil
}

// shortTypeName returns the name of a type without type arguments, or "" for an interface, whose values have their own
// names.
func shortTypeName(t reflect.Type) string {
	if t.Kind() == reflect.Interface {
		return ""
	}
	return cutTypeArguments(t.String())
}

func (tr *trail) flush() {
	if tr != nil {
		tr.out.Flush()
	}
}

// sampleRoot decides whether to trace a message without a cause.
func (tr *trail) sampleRoot() bool {
	tr.rootCount++
	return (tr.rootCount-1)%tr.tracing.sampleInterval == 0
}

// nextID returns a new message ID.
func (tr *trail) nextID() MessageID {
	if tr.idPrefix == "" {
		tr.idPrefix = tr.tracing.idPrefix + tr.position
	}
	tr.lastID++
	return MessageID{tr.idPrefix, tr.lastID}
}

// begin records that the actor starts to handle a message. That message is the cause of everything the actor does until
// end is called.
func (tr *trail) begin(t *tag, kind RecordKind, typ string, depth int, now time.Duration) {
	tr.clock = max(tr.clock, t.source.Clock) + 1
	tr.tag = t
	tr.record = Record{
		At: now, Kind: kind, Path: tr.path, Type: typ, ID: t.id, Cause: t.source.ID, From: t.source.From,
		Depth: depth, Waited: now - t.sentAt, Clock: tr.clock,
	}
}

// backdate moves the start of the current record back by the simulated service time ([Simulator.Busy]), which elapses
// before the handler runs. queued is how long the message has been in the mailbox.
func (l *loop) backdate(queued time.Duration) {
	if l.box.sim == nil {
		return
	}
	r := &l.trail.record
	spent := min(l.box.sim.timePerMessage(), queued, r.At-l.trail.idleSince)
	r.At, r.Waited = r.At-spent, max(r.Waited-spent, 0)
}

// recordBody passes the message that is about to be handled to a [BodyTrail].
func (tr *trail) recordBody(message any) {
	if tr.bodies != nil && tr.tag != nil && !tr.tag.source.Skipped {
		tr.bodies.Body(message)
	}
}

// setDerivedMessage updates the current record after a signal, such as a reply, has been converted to a message. It
// prefers the message's type to the signal's name, unless the actor has only one message type.
func (tr *trail) setDerivedMessage(message any) {
	if tr.dynamicType && tr.tag != nil && !tr.tag.source.Skipped {
		tr.record.Type = messageTypeName(message, tr.typeName)
	}
	tr.recordBody(message)
}

// assignID assigns an ID to a message, unless it has one or is not traced.
func (tr *trail) assignID(t *tag) {
	if t.id.Of != "" || t.source.Skipped {
		return
	}
	if t.source.ID.Of == "" && !tr.sampleRoot() {
		t.source.Skipped = true
		return
	}
	t.id = tr.nextID()
}

// end records that the message has been handled, or why handling it failed. A second call does nothing.
func (tr *trail) end(now time.Duration, reason string) {
	if tr == nil || tr.tag == nil {
		return
	}
	if !tr.tag.source.Skipped {
		tr.record.Took, tr.record.Text = now-tr.record.At, reason
		tr.out.Record(&tr.record)
	}
	tr.tag, tr.idleSince = nil, now
}

// recordEvent records an event other than a message, such as a restart or a [Fact].
func (tr *trail) recordEvent(r Record) {
	if tr.tag != nil {
		if tr.tag.source.Skipped {
			return
		}
		r.Cause = tr.tag.id
	}
	r.Path, r.Clock = tr.path, tr.clock
	tr.out.Record(&r)
}

// current returns the message that is being handled, as the Source for the messages that it causes.
func (tr *trail) current() Source {
	switch {
	case tr == nil:
		return Source{}
	case tr.tag == nil:
		return Source{Clock: tr.clock, From: tr.path}
	}
	return Source{ID: tr.tag.id, Clock: tr.clock, From: tr.path, Skipped: tr.tag.source.Skipped}
}

// enabled reports whether the current message is traced.
func (tr *trail) enabled() bool { return tr != nil && (tr.tag == nil || !tr.tag.source.Skipped) }

// trace implements [Context.Trace].
func (l *loop) trace(kind RecordKind, what any) {
	if !l.trail.enabled() {
		return
	}
	r := Record{At: l.elapsed(), Kind: kind}
	switch what := what.(type) {
	case Fact:
		r.Fact = what
	case string:
		if known, ok := fact.Parse(what); ok {
			r.Fact = Fact(known)
		} else {
			r.Text = what
		}
	default:
		panic(fmt.Sprint("actor: Context.Trace takes a Fact or a string, not ", reflect.TypeOf(what)))
	}
	l.trail.recordEvent(r)
}

// source returns the cause of a message that is sent now.
func (tr *trail) source() Source {
	if tr != nil {
		tr.clock++
	}
	return tr.current()
}

// tag holds the trace metadata of a message. It is queued with the message, and wraps the message's own signal.
type tag struct {
	sig         signal        // the signal that is queued; sig.action points back to this tag
	inner       *signal       // the wrapped signal; nil for a plain message
	id          MessageID     // ID of the message; zero until it is assigned
	source      Source        // origin of the message; source.ID is its cause
	replySource *Source       // for [Ref.SendFrom]: where the receiver stores the origin of its reply
	sentAt      time.Duration // when the message was queued, since the executor started
}

// A tag implements action only so that a signal can carry it. The receiver unwraps it and applies the inner signal.
func (*tag) name() string { return "traced" }
func (*tag) apply(*loop)  {}

// tag returns the tag of a traced signal, or nil.
func (s *signal) tag() *tag {
	if s, _ = s.unstamped(); s == nil {
		return nil
	}
	t, _ := s.action.(*tag)
	return t
}

// unwrap returns the inner signal, without the wrappers added by recording (stamp) and tracing (tag).
func (s *signal) unwrap() *signal {
	s, _ = s.unstamped()
	if t := s.tag(); t != nil {
		return t.inner
	}
	return s
}

// withTag adds a tag to a signal if the system is traced. sig is nil for a plain message.
func (l *loop) withTag(sig *signal, from Source) *signal {
	sys := l.id.sys
	if sys.tracing == nil || sig != nil && !sig.traceable() {
		return sig
	}
	t := &tag{inner: sig, source: from, sentAt: sys.exec.elapsed()}
	t.sig.action = t
	return &t.sig
}

// ensureTag is like withTag, but for a message from outside the actors. Such a message already has a tag if it was sent
// with [Ref.SendFrom].
func (l *loop) ensureTag(sig *signal) *signal {
	if sig.tag() != nil {
		return sig
	}
	return l.withTag(sig, Source{})
}

// traceable reports whether the signal becomes a message for the actor.
func (s *signal) traceable() bool {
	switch s.action.(type) {
	case watchNotice, *job:
		return true
	}
	return s.outcomeRequest() != nil
}

// source returns the origin of a traced signal, if known.
func (s *signal) source() Source {
	switch action := s.action.(type) {
	case watchNotice:
		return Source{From: action.watch.ended.Path}
	case *job:
		return action.cause
	}
	if request := s.outcomeRequest(); request != nil {
		return request.source()
	}
	return Source{}
}

// tagFrom returns the signal that carries the tag of a message from [Ref.SendFrom], or nil if there is no tag.
func (l *loop) tagFrom(from interface{ origin() *Source }) *signal {
	sys := l.id.sys
	if sys.tracing == nil {
		return nil
	}
	source, _ := from.(*Source)
	if from, isValue := from.(Source); isValue {
		source = from.origin()
	}
	if source == nil {
		return nil
	}
	t := &tag{id: source.ID, source: Source{Clock: source.Clock, Skipped: source.Skipped}, replySource: source, sentAt: sys.exec.elapsed()}
	t.sig.action = t
	return &t.sig
}

// beginTraced records that the actor begins to handle a traced message, or a signal that becomes one.
func (l *loop) beginTraced(p parcel) {
	t, typ := p.sig.tag(), l.trail.typeName
	l.trail.assignID(t)
	if t.inner != nil && !l.isMessage(p.sig) {
		typ = t.inner.action.name()
	} else if l.trail.dynamicType && !t.source.Skipped {
		typ = messageTypeName(p.message, l.trail.typeName)
	}
	l.trail.begin(t, RecordReceive, typ, l.depth()+1, l.elapsed())
	l.backdate(l.trail.record.Waited)
	if l.isMessage(p.sig) {
		l.trail.recordBody(p.message)
	}
	switch source := l.trail.current(); { // This step is the origin of the reply.
	case t.replySource != nil:
		*t.replySource = source
	case t.inner != nil && l.isMessage(p.sig):
		t.inner.request.replySource = &source
	}
}

// beginDue records that the actor begins to handle the message of a timer, or of a request that timed out.
func (l *loop) beginDue(m any, kind RecordKind, cause Source) {
	cause.From, cause.Skipped = l.trail.path, !l.trail.sampleRoot()
	t := &tag{source: cause, sentAt: l.elapsed()}
	l.trail.assignID(t)
	l.trail.begin(t, kind, messageTypeName(m, l.trail.typeName), l.depth(), l.elapsed())
	l.backdate(math.MaxInt64)
}

// traceDrop records a message that will never be handled. Any goroutine may call it, so it uses a separate Trail.
func (l *loop) traceDrop(p parcel, reason string) {
	t := l.id.sys.tracing
	if t == nil || l.box.overflow == Wait || p.sig.tag() == nil {
		return
	}
	lost := p.sig.tag()
	known := lost.id.Of != "" || lost.source.ID.Of != ""
	if lost.source.Skipped || !known && t.sampleInterval > 1 {
		return
	}
	to := t.tracer.Trail(l.id.path)
	if bodies, ok := to.(BodyTrail); ok {
		bodies.Body(p.message)
	}
	to.Record(&Record{
		At: l.id.sys.exec.elapsed(), Kind: RecordDrop, Path: l.id.path, Type: messageTypeName(p.message, shortTypeName(l.typed.messageType())),
		ID: lost.id, Cause: lost.source.ID, From: lost.source.From, Depth: l.depth(), Clock: lost.source.Clock, Text: reason,
	})
	to.Flush()
}

// setPanicMessage stores the type of the message whose handler is panicking, for the record of the panic.
func (l *loop) setPanicMessage(message any) {
	f := l.ensureFailure()
	f.panicMessageType = l.typeName()
	defer func() { _ = recover() }() // The message's MessageType method may panic too.
	f.panicMessageType = cmp.Or(messageTypeName(message, shortTypeName(l.typed.messageType())), f.panicMessageType)
}

// takePanicMessageType returns the type of the message that caused the current panic, or "" if the panic was not in a
// message handler.
func (l *loop) takePanicMessageType() (typ string) {
	if l.failure != nil {
		typ, l.failure.panicMessageType = l.failure.panicMessageType, ""
	}
	return typ
}

// messageTypeName returns the name of a message: the result of [MessageTyper], or else the name of its type.
func messageTypeName(m any, staticName string) string {
	switch named := m.(type) {
	case MessageTyper:
		return named.MessageType()
	case nil:
		return staticName
	}
	if staticName != "" {
		return staticName
	}
	return cutTypeArguments(reflect.TypeOf(m).String())
}

// cutTypeArguments removes the type arguments from the name of a type.
func cutTypeArguments(name string) string {
	short, _, _ := strings.Cut(name, "[")
	return strings.TrimPrefix(short, "*")
}
