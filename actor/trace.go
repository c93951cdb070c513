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

// MessageID identifies a message in a trace. Of is a prefix that identifies who numbered the message, and N is the
// number. The zero MessageID means no message.
type MessageID struct {
	Of string
	N  int64
}

// AppendText appends the id as text, such as n1:17, or nothing for the zero MessageID.
func (id MessageID) AppendText(to []byte) []byte {
	if id.Of == "" {
		return to
	}
	return strconv.AppendInt(append(to, id.Of...), id.N, 10)
}

// String returns the id as text.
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
	// Body receives a message before its handler runs, because the handler may modify it or pass it on. It must not
	// keep the message. The message belongs to the next record that has an ID, or is a [RecordDrop].
	Body(message any)
}

// Tracing records every message between the actors of a system; see [WithTracing]. A system without it pays nothing for
// tracing.
//
// Each actor numbers the messages that it handles. A message carries the ID of its cause, which is the message that its
// sender was handling. The cause is known for messages that come from [Ref.SendBy], [Ask], a timer or a [Reply]. It is
// unknown for [Ref.Send], which cannot determine the calling actor.
type Tracing struct {
	tracer Tracer
	every  int // sampling interval for messages without a cause
	of     string
}

// TraceTo returns a Tracing that sends its records to a Tracer. every is the sampling interval: each actor traces one
// in every messages that have no traced cause, such as ticks, together with everything that the message causes. 1
// traces all messages.
func TraceTo(to Tracer, every int) *Tracing { return &Tracing{tracer: to, every: max(every, 1)} }

// Name sets the prefix of all message ids, such as "n1:". Call it before any message is sent.
func (t *Tracing) Name(of string) { t.of = of }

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
	tracing *Tracing
	to      Trail
	bodies  BodyTrail // to, if it is a BodyTrail; otherwise nil
	path    string
	place   string // position in the tree, such as 2.1.
	of      string // prefix of the IDs that this actor assigns
	last    int64  // the last number assigned
	roots   int    // number of messages without a cause
	static  string
	named   bool // messages may implement MessageTyper

	clock uint64
	tag   *tag // the tag of the message that is being handled, or nil
	now   Record
	free  time.Duration // when the previous handler returned
}

// newTrail returns the trail of a new actor in a traced system, or nil for its root.
func newTrail(sys *System, path string, messages reflect.Type) *trail {
	if path == "" {
		return nil
	}
	to := sys.tracing.tracer.Trail(path)
	bodies, _ := to.(BodyTrail)
	return &trail{
		tracing: sys.tracing, to: to, bodies: bodies, path: path, static: shortName(messages),
		named: messages.Kind() == reflect.Interface || messages.Implements(reflect.TypeFor[MessageTyper]()),
	}
}

func trailOf(sender Scope) *trail {
	if c := sender.owner(); c != nil {
		return c.trail
	}
	return nil
}

// shortName returns the name of a type without type arguments, or "" for an interface, whose values have their own
// names.
func shortName(of reflect.Type) string {
	if of.Kind() == reflect.Interface {
		return ""
	}
	return cutTypeArguments(of.String())
}

func (p *trail) flush() {
	if p != nil {
		p.to.Flush()
	}
}

// draw decides whether to trace a message without a cause.
func (p *trail) draw() bool {
	p.roots++
	return (p.roots-1)%p.tracing.every == 0
}

func (p *trail) next() MessageID {
	if p.of == "" {
		p.of = p.tracing.of + p.place
	}
	p.last++
	return MessageID{p.of, p.last}
}

// begin records that the actor starts to handle a message. That message is the cause of everything the actor does until
// end is called.
func (p *trail) begin(t *tag, kind RecordKind, typ string, depth int, now time.Duration) {
	p.clock = max(p.clock, t.source.Clock) + 1
	p.tag = t
	p.now = Record{
		At: now, Kind: kind, Path: p.path, Type: typ, ID: t.id, Cause: t.source.ID, From: t.source.From,
		Depth: depth, Waited: now - t.sent, Clock: p.clock,
	}
}

// backdate moves the start of the current record back by the service time of a [Simulator], which has passed before the
// handler runs. queued is how long the message has been in the mailbox.
func (l *loop) backdate(queued time.Duration) {
	if l.box.sim == nil {
		return
	}
	r := &l.trail.now
	spent := min(l.box.sim.busy(), queued, r.At-l.trail.free)
	r.At, r.Waited = r.At-spent, max(r.Waited-spent, 0)
}

// describe passes the message that is about to be handled to a [BodyTrail].
func (p *trail) describe(message any) {
	if p.bodies != nil && p.tag != nil && !p.tag.source.Skipped {
		p.bodies.Body(message)
	}
}

// derived completes the current record when its signal has become a message. The message's type is more specific than
// the name of the signal, unless the mailbox has only one type.
func (p *trail) derived(message any) {
	if p.named && p.tag != nil && !p.tag.source.Skipped {
		p.now.Type = typeOf(message, p.static)
	}
	p.describe(message)
}

// number assigns an id to a message, unless it has one or is not traced.
func (p *trail) number(t *tag) {
	if t.id.Of != "" || t.source.Skipped {
		return
	}
	if t.source.ID.Of == "" && !p.draw() {
		t.source.Skipped = true
		return
	}
	t.id = p.next()
}

// end records that the message has been handled, or why handling it failed. A second call does nothing.
func (p *trail) end(now time.Duration, why string) {
	if p == nil || p.tag == nil {
		return
	}
	if !p.tag.source.Skipped {
		p.now.Took, p.now.Text = now-p.now.At, why
		p.to.Record(&p.now)
	}
	p.tag, p.free = nil, now
}

// note records an event other than a message, such as a restart or a [Fact].
func (p *trail) note(r Record) {
	if p.tag != nil {
		if p.tag.source.Skipped {
			return
		}
		r.Cause = p.tag.id
	}
	r.Path, r.Clock = p.path, p.clock
	p.to.Record(&r)
}

// current returns the message that is being handled, as the Source for the messages that it causes.
func (p *trail) current() Source {
	switch {
	case p == nil:
		return Source{}
	case p.tag == nil:
		return Source{Clock: p.clock, From: p.path}
	}
	return Source{ID: p.tag.id, Clock: p.clock, From: p.path, Skipped: p.tag.source.Skipped}
}

// on reports whether the current message is traced.
func (p *trail) on() bool { return p != nil && (p.tag == nil || !p.tag.source.Skipped) }

// trace is [Context.Trace].
func (l *loop) trace(kind RecordKind, what any) {
	if !l.trail.on() {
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
	l.trail.note(r)
}

// source returns the cause of a message that is sent now.
func (p *trail) source() Source {
	if p != nil {
		p.clock++
	}
	return p.current()
}

// tag travels with a traced message, and wraps the message's own signal.
type tag struct {
	sig      signal  // its action is the tag
	inner    *signal // the signal of the envelope; nil for a plain message
	id       MessageID
	source   Source  // ID is the cause
	answered *Source // for [Ref.SendFrom]: where the receiver stores the origin of its reply
	sent     time.Duration
}

// A tag is an action only so that it fits into a signal. The receiver removes it before it applies the signal inside.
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

// bare returns the signal without its stamp and its tag.
func (s *signal) bare() *signal {
	s, _ = s.unstamped()
	if t := s.tag(); t != nil {
		return t.inner
	}
	return s
}

// tagged adds a tag to a signal if the system is traced. sig is nil for a plain message.
func (l *loop) tagged(sig *signal, from Source) *signal {
	sys := l.id.sys
	if sys.tracing == nil || sig != nil && !sig.traceable() {
		return sig
	}
	made := &tag{inner: sig, source: from, sent: sys.exec.elapsed()}
	made.sig.action = made
	return &made.sig
}

// ensureTag is tagged for a message from outside the actors, which has a tag already if it came through [Ref.SendFrom].
func (l *loop) ensureTag(sig *signal) *signal {
	if sig.tag() != nil {
		return sig
	}
	return l.tagged(sig, Source{})
}

// traceable reports whether the signal becomes a message for the actor.
func (s *signal) traceable() bool {
	switch s.action.(type) {
	case watchNotice, *job:
		return true
	}
	return s.outcomeOf() != nil
}

// source returns the origin of a traced signal, if known.
func (s *signal) source() Source {
	switch action := s.action.(type) {
	case watchNotice:
		return Source{From: action.watch.ended.Path}
	case *job:
		return action.cause
	}
	if request := s.outcomeOf(); request != nil {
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
	answered, _ := from.(*Source)
	if from, isValue := from.(Source); isValue {
		answered = from.origin()
	}
	if answered == nil {
		return nil
	}
	made := &tag{id: answered.ID, source: Source{Clock: answered.Clock, Skipped: answered.Skipped}, answered: answered, sent: sys.exec.elapsed()}
	made.sig.action = made
	return &made.sig
}

// beginTraced records that the actor begins to handle a traced message, or a signal that becomes one.
func (l *loop) beginTraced(p parcel) {
	t, typ := p.sig.tag(), l.trail.static
	l.trail.number(t)
	if t.inner != nil && !l.isMessage(p.sig) {
		typ = t.inner.action.name()
	} else if l.trail.named && !t.source.Skipped {
		typ = typeOf(p.message, l.trail.static)
	}
	l.trail.begin(t, RecordReceive, typ, l.depth()+1, l.elapsed())
	l.backdate(l.trail.now.Waited)
	if l.isMessage(p.sig) {
		l.trail.describe(p.message)
	}
	switch asked := l.trail.current(); { // This step is the origin of the reply.
	case t.answered != nil:
		*t.answered = asked
	case t.inner != nil && l.isMessage(p.sig):
		t.inner.request.asked = &asked
	}
}

// beginDue records that the actor begins to handle the message of a timer, or of a request that timed out.
func (l *loop) beginDue(m any, kind RecordKind, cause Source) {
	cause.From, cause.Skipped = l.trail.path, !l.trail.draw()
	t := &tag{source: cause, sent: l.elapsed()}
	l.trail.number(t)
	l.trail.begin(t, kind, typeOf(m, l.trail.static), l.depth(), l.elapsed())
	l.backdate(math.MaxInt64)
}

// noteDrop records a message that will never be handled. Any goroutine may call it, so it uses a separate Trail.
func (l *loop) noteDrop(p parcel, why string) {
	t := l.id.sys.tracing
	if t == nil || l.box.overflow == Wait || p.sig.tag() == nil {
		return
	}
	lost := p.sig.tag()
	known := lost.id.Of != "" || lost.source.ID.Of != ""
	if lost.source.Skipped || !known && t.every > 1 {
		return
	}
	to := t.tracer.Trail(l.id.path)
	if bodies, ok := to.(BodyTrail); ok {
		bodies.Body(p.message)
	}
	to.Record(&Record{
		At: l.id.sys.exec.elapsed(), Kind: RecordDrop, Path: l.id.path, Type: typeOf(p.message, shortName(l.typed.messages())),
		ID: lost.id, Cause: lost.source.ID, From: lost.source.From, Depth: l.depth(), Clock: lost.source.Clock, Text: why,
	})
	to.Flush()
}

// blame stores the type of the message whose handler is panicking, for the record of the panic.
func (l *loop) blame(message any) {
	f := l.ensureFailure()
	f.blamed = l.typeName()
	defer func() { _ = recover() }() // The message's MessageType method may panic too.
	f.blamed = cmp.Or(typeOf(message, shortName(l.typed.messages())), f.blamed)
}

// takeBlame returns the type of the message that caused the current panic, or "" if the panic was not in a message
// handler.
func (l *loop) takeBlame() (typ string) {
	if l.failure != nil {
		typ, l.failure.blamed = l.failure.blamed, ""
	}
	return typ
}

// typeOf returns the name of a message: the result of [MessageTyper], or else the name of its type.
func typeOf(m any, static string) string {
	switch named := m.(type) {
	case MessageTyper:
		return named.MessageType()
	case nil:
		return static
	}
	if static != "" {
		return static
	}
	return cutTypeArguments(reflect.TypeOf(m).String())
}

// cutTypeArguments removes the type arguments from the name of a type.
func cutTypeArguments(name string) string {
	short, _, _ := strings.Cut(name, "[")
	return strings.TrimPrefix(short, "*")
}
