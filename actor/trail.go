package actor

import (
	"fmt"
	"reflect"
	"strconv"
	"strings"
	"time"

	"eddy/actor/internal/active"
	"eddy/actor/internal/fact"
)

// trail is the hook that records the messages of one traced actor. The methods that [Context] calls accept a nil trail.
type trail struct {
	noHook
	actor       *loop
	tracing     *Tracing
	out         Trail
	bodies      BodyTrail // out, if it is a BodyTrail; otherwise nil
	idPrefix    string    // prefix of the IDs that this actor assigns
	lastID      int64     // sequence number of the most recently assigned MessageID
	rootCount   int       // number of messages without a cause so far; used for sampling
	typeName    string    // name of the actor's message type; empty for an interface
	dynamicType bool      // the type name depends on the message, which is an interface or a MessageTyper

	clock     uint64        // the actor's Lamport clock
	next      *note         // the note of a message that has left the mailbox, until its handler is called
	due       *deadline     // the deadline that is expiring, until its handler is called
	tag       *tag          // the tag of the message that is being handled, or nil
	record    Record        // the record of the message that is being handled
	idleSince time.Duration // when the previous handler returned

	context active.Actor  // the actor's Context
	awake   bool          // tracing.active names this actor for the goroutine that runs it
	outer   *active.Actor // the actor that it named before; a simulation can nest steps
}

// tag is the part of a [note] that belongs to a trace.
type tag struct {
	id          MessageID // ID of the message; zero until it is assigned
	source      Source    // origin of the message; source.ID is its cause
	replySource *Source   // for [Ref.SendFrom]: where the receiver stores the origin of its reply
}

func newTrail(l *loop) *trail {
	tracing, messages := l.id.sys.tracing, l.typed.messageType()
	to := tracing.tracer.Trail(l.id.path)
	bodies, _ := to.(BodyTrail)
	return &trail{
		actor: l, context: l.typed.(active.Actor), tracing: tracing, out: to, bodies: bodies, typeName: shortTypeName(messages),
		dynamicType: messages.Kind() == reflect.Interface || messages.Implements(reflect.TypeFor[MessageTyper]()),
	}
}

func (tr *trail) now() time.Duration { return tr.actor.id.sys.exec.elapsed() }

// sending tags messages, and the signals that become messages.
func (tr *trail) sending(sig *signal, from *core) *signal {
	var source *Source
	switch {
	case sig.getNote() != nil:
		return sig
	case sig.isMessage():
		if from != nil {
			return tr.tagged(sig, tag{source: from.hooks.tracer().source()})
		}
		if sender, known := tr.tracing.active.Current().(Scope); known {
			return tr.tagged(sig, tag{source: sender.owner().hooks.tracer().source()})
		}
	case sig.request != nil:
		source = sig.request.replySource
	default:
		switch action := sig.action.(type) {
		case *watchNotice:
			source = &Source{From: action.ended.Path}
		case *job:
			source = action.cause
		default:
			return sig
		}
	}
	if source == nil {
		return tr.tagged(sig, tag{})
	}
	return tr.tagged(sig, tag{source: *source})
}

func (tr *trail) tagged(sig *signal, t tag) *signal {
	both := &struct { // The trail is the first hook, so the entry has no note yet.
		note
		own tag
	}{own: t}
	n := both.attachTo(sig)
	n.tag, n.sentAt, n.timed = &both.own, tr.now(), true
	return &n.sig
}

// entering returns the signal for a message from [Ref.SendFrom].
func (tr *trail) entering(from interface{ origin() *Source }) *signal {
	if tr == nil {
		return nil
	}
	source, _ := from.(*Source)
	if from, isValue := from.(Source); isValue {
		source = from.origin()
	}
	if source == nil {
		return nil
	}
	return tr.tagged(nil, tag{id: source.ID, source: Source{Clock: source.Clock, Skipped: source.Skipped}, replySource: source})
}

// activate makes the actor the sender of whatever the calling goroutine sends, until idle is called.
func (tr *trail) activate() {
	if tr != nil && !tr.awake {
		tr.awake, tr.outer = true, tr.tracing.active.Swap(&tr.context)
	}
}

// begin opens the record of a signal. That of a message waits for receive, because the actor may reject it instead.
func (tr *trail) begin(sig *signal) {
	tr.activate()
	switch n := sig.getNote(); {
	case n == nil || n.tag == nil:
	case sig.isMessage():
		tr.next = n
	case tr.actor.phase.active():
		tr.open(n.tag, RecordReceive, sig.action.name(), n.sentAt)
	}
}

// receive is called with each message before its handler.
func (tr *trail) receive(message any) {
	switch n, due := tr.next, tr.due; {
	case n != nil:
		tr.open(n.tag, RecordReceive, tr.typeName, n.sentAt)
		switch source := tr.current(); { // This step is the origin of the reply.
		case n.tag.replySource != nil:
			*n.tag.replySource = source
		case n.sig.request != nil:
			n.sig.request.replySource = &source
		}
	case due != nil:
		t, kind := &tag{source: *due.cause}, RecordTick
		t.source.From, t.source.Skipped = tr.actor.id.path, !tr.sampleRoot()
		if _, isRequest := due.owner.(pendingRequest); isRequest {
			kind = RecordTimeout
		}
		tr.open(t, kind, tr.typeName, never)
	}
	if tr.tag == nil || tr.tag.source.Skipped {
		return
	}
	if tr.dynamicType { // Otherwise the name of a signal says more than the actor's only message type.
		tr.record.Type = messageTypeName(message, tr.typeName)
	}
	if tr.bodies != nil {
		tr.bodies.Body(message)
	}
}

// open begins the record of a message, which is the cause of everything the actor does until end is called. sentAt is
// never for a message that was not in the mailbox.
func (tr *trail) open(t *tag, kind RecordKind, typ string, sentAt time.Duration) {
	tr.assignID(t)
	tr.tag, tr.clock = t, max(tr.clock, t.source.Clock)+1
	r, queued := &tr.record, never
	*r = Record{
		At: tr.now(), Kind: kind, Path: tr.actor.id.path, Type: typ, ID: t.id, Cause: t.source.ID, From: t.source.From,
		Depth: tr.actor.box.queue.len(), Clock: tr.clock,
	}
	if sentAt != never {
		queued = r.At - sentAt
		r.Depth, r.Waited = r.Depth+1, queued
	}
	if q, simulated := tr.actor.box.queue.(*simQueue); simulated { // The service time has elapsed before the handler runs.
		spent := min(q.timePerMessage(), queued, r.At-tr.idleSince)
		r.At, r.Waited = r.At-spent, max(r.Waited-spent, 0)
	}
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
	if tr.idPrefix == "" {
		position := "" // the actor's position in the supervision tree, such as "2.1."
		for c := &tr.actor.core; c.parent != nil; c = c.parent {
			position = strconv.Itoa(c.serial) + "." + position
		}
		tr.idPrefix = tr.tracing.idPrefix + position
	}
	tr.lastID++
	t.id = MessageID{tr.idPrefix, tr.lastID}
}

// sampleRoot decides whether to trace a message without a cause.
func (tr *trail) sampleRoot() bool {
	tr.rootCount++
	return (tr.rootCount-1)%tr.tracing.sampleInterval == 0
}

func (tr *trail) end(failed bool) {
	t := tr.tag
	tr.next, tr.due, tr.tag = nil, nil, nil
	if t == nil {
		return
	}
	tr.idleSince = tr.now()
	if !t.source.Skipped {
		tr.record.Took = tr.idleSince - tr.record.At
		if failed {
			tr.record.Text = "panic"
		}
		tr.out.Record(&tr.record)
	}
}

func (tr *trail) idle() {
	if tr.awake {
		tr.tracing.active.Swap(tr.outer)
		tr.awake, tr.outer = false, nil
	}
	tr.out.Flush()
}

// event records something other than a message, such as a restart or a [Fact].
func (tr *trail) event(r Record) {
	if !tr.enabled() {
		return
	}
	r.At, r.Path, r.Type, r.Clock = tr.now(), tr.actor.id.path, cutTypeArguments(r.Type), tr.clock
	r.Cause = tr.current().ID
	if r.Err != nil {
		r.Text = r.Err.Error()
	}
	tr.out.Record(&r)
}

// trace implements [Context.Trace].
func (tr *trail) trace(kind RecordKind, what any) {
	if !tr.enabled() {
		return
	}
	r := Record{Kind: kind}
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
	tr.event(r)
}

// dropped records a message that will never be handled. Any goroutine may call it, so it uses a separate Trail.
func (tr *trail) dropped(p parcel, reason string) {
	l, lost := tr.actor, p.sig.note.tag
	known := lost.id.Of != "" || lost.source.ID.Of != ""
	if l.box.overflow == Wait || lost.source.Skipped || !known && tr.tracing.sampleInterval > 1 {
		return
	}
	to := tr.tracing.tracer.Trail(l.id.path)
	if bodies, ok := to.(BodyTrail); ok {
		bodies.Body(p.message)
	}
	depth := 0
	if !l.hasEnded() {
		depth = l.box.queue.len()
	}
	to.Record(&Record{
		At: tr.now(), Kind: RecordDrop, Path: l.id.path, Type: l.messageName(p.message),
		ID: lost.id, Cause: lost.source.ID, From: lost.source.From, Depth: depth, Clock: lost.source.Clock, Text: reason,
	})
	to.Flush()
}

// enabled reports whether the current message is traced.
func (tr *trail) enabled() bool { return tr != nil && (tr.tag == nil || !tr.tag.source.Skipped) }

// current returns the message that is being handled, as the Source for the messages that it causes.
func (tr *trail) current() Source {
	switch {
	case tr == nil:
		return Source{}
	case tr.tag == nil:
		return Source{Clock: tr.clock, From: tr.actor.id.path}
	}
	return Source{ID: tr.tag.id, Clock: tr.clock, From: tr.actor.id.path, Skipped: tr.tag.source.Skipped}
}

// source returns the cause of a message that is sent now.
func (tr *trail) source() Source {
	if tr != nil {
		tr.clock++
	}
	return tr.current()
}

// messageName returns the name of one of the actor's messages in records.
func (l *loop) messageName(m any) string {
	return messageTypeName(m, shortTypeName(l.typed.messageType()))
}

// messageTypeName returns the name of a message: the result of [MessageTyper], or else the name of its type.
func messageTypeName(m any, staticName string) string {
	if named, ok := m.(MessageTyper); ok {
		return named.MessageType()
	}
	if m == nil || staticName != "" {
		return staticName
	}
	return cutTypeArguments(reflect.TypeOf(m).String())
}

// shortTypeName returns the name of a type without type arguments, or "" for an interface, whose values have their own
// names.
func shortTypeName(t reflect.Type) string {
	if t.Kind() == reflect.Interface {
		return ""
	}
	return cutTypeArguments(t.String())
}

// cutTypeArguments removes the type arguments from the name of a type.
func cutTypeArguments(name string) string {
	short, _, _ := strings.Cut(name, "[")
	return strings.TrimPrefix(short, "*")
}
