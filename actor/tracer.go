package actor

import (
	"fmt"
	"reflect"
	"strconv"
	"time"

	"eddy/actor/internal/active"
	"eddy/actor/internal/hosting"
	"eddy/actor/internal/kernel"
	"eddy/actor/internal/method"
	"eddy/actor/internal/sim"
	"eddy/internal/actorkit/describe"
	"eddy/internal/actorkit/hosted"
	"eddy/internal/base/panicsite"
)

// tracer is the hook that records the messages of one traced actor. The methods that [Context] calls accept a nil
// tracer.
type tracer struct {
	kernel.NoHook
	actor     *kernel.Actor
	tracing   *Tracing
	out       Trail
	bodies    BodyTrail // out, if it is a BodyTrail; otherwise nil
	idPrefix  string    // prefix of the IDs that this actor assigns
	lastID    int64     // sequence number of the most recently assigned MessageID
	rootCount int       // number of messages without a cause so far; used for sampling

	clock     uint64        // the actor's Lamport clock
	next      *kernel.Note  // the note of a message that has left the mailbox, until its handler is called
	due       *Source       // the cause of the deadline that is expiring, until its handler is called
	dueKind   RecordKind    // the kind of record for that deadline
	tag       *tag          // the tag of the message that is being handled, or nil
	record    Record        // the record of the message that is being handled
	effects   []Record      // the records of its handler, which follow it
	idleSince time.Duration // when the previous handler returned

	context active.Actor  // the actor's Context
	awake   bool          // tracing.active names this actor for the goroutine that runs it
	outer   *active.Actor // the actor that it named before; a simulation can nest steps
}

// tag is the part of a [kernel.Note] that belongs to a trace.
type tag struct {
	id          MessageID // ID of the message; zero until it is assigned
	source      Source    // origin of the message; source.ID is its cause
	replySource *Source   // for [Ref.SendFrom]: where the receiver stores the origin of its reply
}

// tracerOf returns the tracer of an actor, or nil if it is not traced.
func tracerOf(a *kernel.Actor) *tracer {
	tr, _ := a.Tracer().(*tracer)
	return tr
}

// tagOf returns the tag in a note, which may be nil, or nil if there is none.
func tagOf(n *kernel.Note) (t *tag) {
	if n != nil {
		t, _ = n.Tag.(*tag)
	}
	return t
}

func newTracer(a *kernel.Actor, tracing *Tracing) *tracer {
	to := tracing.tracer.Trail(a.Path())
	bodies, _ := to.(BodyTrail)
	return &tracer{
		actor:   a,
		context: a.Context().(active.Actor),
		tracing: tracing,
		out:     to,
		bodies:  bodies,
	}
}

func (tr *tracer) now() time.Duration {
	executor := tr.actor.System().Executor()
	if hosted.Active {
		return hosted.Peek(executor.Elapsed)
	}
	return executor.Elapsed()
}

// Sending tags messages, and the signals that become messages.
func (tr *tracer) Sending(sig *kernel.Signal, from *kernel.Actor) *kernel.Signal {
	var source *Source
	switch {
	case sig.Note() != nil:
		return sig
	case sig.IsMessage():
		if from != nil {
			return tr.tagged(sig, tag{source: tracerOf(from).source()})
		}
		if sender, known := tr.tracing.active.Current().(Scope); known {
			return tr.tagged(sig, tag{source: tracerOf(sender.owner()).source()})
		}
	case !kernel.IsForHandler(sig):
		return sig
	case sig.Ticker() != nil:
		return tr.tagged(sig, tag{source: tracerOf(sig.Ticker()).source()})
	case sig.Request() != nil:
		source, _ = sig.Request().Cause.(*Source)
	default:
		if path, ok := sig.EndedPath(); ok {
			source = &Source{From: path}
		} else if j, ok := sig.Action().(*job); ok {
			source = j.cause
		}
	}

	var t tag
	if source != nil {
		t.source = *source
	}
	// The cause of a reply is the step that received the request, but the reply may be sent in a later step.
	if sender, known := tr.tracing.active.Current().(Scope); known {
		t.source.Clock = max(t.source.Clock, tracerOf(sender.owner()).current().Clock)
	}
	return tr.tagged(sig, t)
}

func (tr *tracer) tagged(sig *kernel.Signal, t tag) *kernel.Signal {
	both := &struct { // The tracer is the first hook, so the entry has no note yet.
		kernel.Note
		own tag
	}{own: t}
	n := both.AttachTo(sig)
	n.Tag = &both.own
	n.SentAt = tr.now()
	n.Timed = true
	return n.Signal()
}

// entering returns the signal for a message from [Ref.SendFrom].
func (tr *tracer) entering(from interface{ origin() *Source }) *kernel.Signal {
	if tr == nil {
		return nil
	}

	source, _ := from.(*Source)
	if from, isAdmitted := from.(kernel.Admitted); isAdmitted {
		source = from.Admitted().(*Source)
	}
	if from, isValue := from.(Source); isValue {
		source = from.origin()
	}
	if source == nil {
		return nil
	}

	return tr.tagged(nil, tag{
		id:          source.ID,
		source:      Source{Clock: source.Clock, Skipped: source.Skipped},
		replySource: source,
	})
}

// Activate makes the actor the sender of whatever the calling goroutine sends, until Idle is called.
func (tr *tracer) Activate() {
	if !tr.awake {
		tr.outer = tr.tracing.active.Swap(&tr.context)
		tr.awake = true
	}
}

// Join implements [kernel.Joiner].
func (tr *tracer) Join() (leave func()) {
	tr.tracing.active.Swap(&tr.context)
	return func() { tr.tracing.active.Swap(nil) }
}

// Begin opens the record of a signal. The record of a message waits for Receive, because the actor may reject the
// message instead.
func (tr *tracer) Begin(sig *kernel.Signal) {
	tr.Activate()
	switch n := sig.Note(); {
	case tagOf(n) == nil:
	case sig.IsMessage():
		tr.next = n
	case tr.actor.HandlesResult(sig):
		tr.open(tagOf(n), RecordReceive, sig.Name(), n.SentAt)
	}
}

// Receive is called with each message before its handler.
func (tr *tracer) Receive(message any) {
	switch n := tr.next; {
	case n != nil:
		tr.open(tagOf(n), RecordReceive, "", n.SentAt)
		switch source := tr.current(); { // This step is the origin of the reply.
		case tagOf(n).replySource != nil:
			*tagOf(n).replySource = source
		case n.Signal().Request() != nil:
			n.Signal().Request().Cause = &source
		}
	case tr.due != nil:
		t := &tag{source: *tr.due}
		t.source.From = tr.actor.Path()
		t.source.Skipped = !tr.sampleRoot()
		tr.open(t, tr.dueKind, "", kernel.Never)
	}
	if tr.tag == nil || tr.tag.source.Skipped {
		return
	}

	tr.record.Type = kernel.HandlerName(tr.actor, tr.record.Type, message)
	if _, isCallback := message.(kernel.Callback); !isCallback && tr.bodies != nil { // See [tracer.recordOutcome].
		tr.bodies.Body(method.Argument(message))
	}
	if hook := tr.hostingHook(); hook != nil {
		hook.Receive(tr.record.ID)
	}
}

// hostingHook returns nil unless the simulator runs the actor's program as a process.
func (tr *tracer) hostingHook() *hosting.Hook {
	if !hosted.Active {
		return nil
	}
	return hosting.Of(tr.actor)
}

// retime gives the record of the handler that has just returned its times in the simulator: with the service time, and
// without the pauses. A Trail that wants the pauses gets them before the record.
func (tr *tracer) retime(hook *hosting.Hook) {
	r := &tr.record
	now := tr.now()
	t := hook.Times(now - r.At + r.Waited)
	r.At = now - t.Paused - t.Took
	r.Waited = t.Waited
	r.Took = t.Took

	type pauseTrail interface {
		Pauses(waiting, handling time.Duration)
	}
	if out, wants := tr.out.(pauseTrail); wants {
		out.Pauses(t.PausedWaiting, t.Paused)
	}
}

// recordOutcome is called with the outcome of [AskFor], which does not become a message. The value is recorded only if
// it describes itself, because there is no field on which a tag could hide shared memory.
func (tr *tracer) recordOutcome(value any, err error) {
	switch {
	case tr.tag == nil || tr.bodies == nil:
	case err != nil:
		tr.record.Text = fmt.Sprint("failed with ", err)
	case describe.Supports(value):
		tr.bodies.Body(value)
	default:
		tr.record.Text = "reply from " + tr.record.From
	}
}

// open begins the record of a message, which is the cause of everything the actor does until End is called. Its type is
// the name of the signal, if any, until Receive gets the message. sentAt is [kernel.Never] for a message that was not
// in the mailbox.
func (tr *tracer) open(t *tag, kind RecordKind, signal string, sentAt time.Duration) {
	tr.assignID(t)
	tr.tag = t
	tr.clock = max(tr.clock, t.source.Clock) + 1

	r := &tr.record
	*r = Record{
		At:    tr.now(),
		Kind:  kind,
		Path:  tr.actor.Path(),
		Type:  signal,
		ID:    t.id,
		Cause: t.source.ID,
		From:  t.source.From,
		Depth: tr.actor.Queue().Len(),
		Clock: tr.clock,
	}
	queued := kernel.Never
	if sentAt != kernel.Never {
		queued = r.At - sentAt
		r.Depth++
		r.Waited = queued
	}

	// In a simulation, the service time has elapsed before the handler runs.
	if serviceTime, simulated := sim.ServiceTimeOf(tr.actor); simulated {
		spent := min(serviceTime, queued, r.At-tr.idleSince)
		r.At -= spent
		r.Waited = max(r.Waited-spent, 0)
	}
}

// assignID assigns an ID to a message, unless it has one or is not traced.
func (tr *tracer) assignID(t *tag) {
	if t.id.Of != "" || t.source.Skipped {
		return
	}
	if t.source.ID.Of == "" && !tr.sampleRoot() {
		t.source.Skipped = true
		return
	}

	if tr.idPrefix == "" {
		position := "" // the actor's position in the supervision tree, such as "2.1."
		for c := tr.actor; c.Parent() != nil; c = c.Parent() {
			position = strconv.Itoa(c.Serial()) + "." + position
		}
		tr.idPrefix = tr.tracing.idPrefix + position
	}
	tr.lastID++
	t.id = MessageID{tr.idPrefix, tr.lastID}
}

// sampleRoot decides whether to trace a message without a cause.
func (tr *tracer) sampleRoot() bool {
	tr.rootCount++
	return (tr.rootCount-1)%tr.tracing.sampleInterval == 0
}

func (tr *tracer) End(failed bool) {
	t := tr.tag
	tr.next = nil
	tr.due = nil
	tr.tag = nil
	if t == nil {
		return
	}

	tr.idleSince = tr.now()
	if !t.source.Skipped {
		tr.record.Took = tr.idleSince - tr.record.At
		if hook := tr.hostingHook(); hook != nil {
			hosted.Unobserved(func() { tr.retime(hook) })
		}
		if failed {
			tr.record.Text = "panic"
		}
		tr.out.Record(&tr.record)
	}

	for i := range tr.effects {
		tr.out.Record(&tr.effects[i])
	}
	clear(tr.effects)
	tr.effects = tr.effects[:0]
	if cap(tr.effects) > maxIdleEffects {
		tr.effects = nil
	}
}

// maxIdleEffects is the number of records for which a tracer keeps memory between two messages.
const maxIdleEffects = 256

func (tr *tracer) Idle() {
	if tr.awake {
		tr.tracing.active.Swap(tr.outer)
		tr.outer = nil
		tr.awake = false
	}
	tr.out.Flush()
}

func (tr *tracer) Event(e kernel.Event) { tr.add(recordOf(e)) }

func (tr *tracer) Cause() any { return tr.cause() }

// cause returns the step that the actor is taking, as the cause of a deadline or of work. It is nil without a trace.
func (tr *tracer) cause() *Source {
	if tr == nil {
		return nil
	}
	cause := tr.current()
	return &cause
}

func (tr *tracer) BeginDue(cause any, isRequest bool) {
	tr.due = cause.(*Source)
	tr.dueKind = RecordTick
	if isRequest {
		tr.dueKind = RecordTimeout
	}
}

// add records something other than a message, such as a restart or a [Fact].
func (tr *tracer) add(r Record) {
	if tr.enabled() {
		tr.write(r)
	}
}

// write is like add, but ignores sampling. The record of a message is complete only when its handler returns, so the
// records of that handler wait for it. They also get a later clock.
func (tr *tracer) write(r Record) {
	if tr.clock > 0 && tr.clock == tr.record.Clock {
		tr.clock++
	}

	r.At = tr.now()
	r.Path = tr.actor.Path()
	r.Type = kernel.CutTypeArguments(r.Type)
	r.Clock = tr.clock
	r.Cause = tr.current().ID
	if r.Err != nil {
		r.Text = r.Err.Error()
	}
	if panicked, ok := r.Err.(*PanicError); ok && r.Kind == RecordPanic {
		r.Text = panicsite.Insert(r.Text, panicked.Place)
	}

	if tr.tag != nil {
		tr.effects = append(tr.effects, r)
		return
	}
	tr.out.Record(new(r))
}

// trace implements [Context.Trace].
func (tr *tracer) trace(kind RecordKind, what any) {
	if d, ok := what.(describe.Decision); ok && tr != nil {
		change := Fact{About: d.About, Peer: d.Peer, Value: d.Old + describe.Arrow + d.New}
		tr.write(Record{Kind: kind, Type: describe.DecisionType, Fact: change})
		return
	}
	if !tr.enabled() {
		return
	}

	r := Record{Kind: kind}
	switch what := what.(type) {
	case Fact:
		r.Fact = what
	case describe.LinkFact:
		r.Fact = Fact{About: what.About, Peer: what.Peer, First: what.First, Last: what.Last}
		r.Count = what.InFlight
	case string:
		r.Text = what
	default:
		panic(fmt.Sprint("actor: Context.Trace takes a Fact or a string, not ", reflect.TypeOf(what)))
	}
	tr.add(r)
}

// Dropped records a message that will never be handled. Any goroutine may call it, so it uses a separate Trail.
func (tr *tracer) Dropped(e kernel.Envelope, reason string) {
	a := tr.actor
	lost := tagOf(e.Signal.Note())
	known := lost.id.Of != "" || lost.source.ID.Of != ""
	isUnsampled := lost.source.Skipped || (!known && tr.tracing.sampleInterval > 1)
	if a.Overflow() == kernel.Wait || isUnsampled {
		return
	}

	to := tr.tracing.tracer.Trail(a.Path())
	if bodies, ok := to.(BodyTrail); ok {
		bodies.Body(method.Argument(e.Message))
	}

	depth := 0
	if !a.HasEnded() {
		depth = a.Queue().Len()
	}
	to.Record(&Record{
		At:    tr.now(),
		Kind:  RecordDrop,
		Path:  a.Path(),
		Type:  a.MessageName(e.Message),
		ID:    lost.id,
		Cause: lost.source.ID,
		From:  lost.source.From,
		Depth: depth,
		Clock: lost.source.Clock + 1,
		Text:  reason,
	})
	to.Flush()
}

// enabled reports whether the current message is traced.
func (tr *tracer) enabled() bool { return tr != nil && (tr.tag == nil || !tr.tag.source.Skipped) }

// current returns the message that is being handled, as the Source for the messages that it causes.
func (tr *tracer) current() Source {
	switch {
	case tr == nil:
		return Source{}
	case tr.tag == nil:
		return Source{Clock: tr.clock, From: tr.actor.Path()}
	}
	return Source{ID: tr.tag.id, Clock: tr.clock, From: tr.actor.Path(), Skipped: tr.tag.source.Skipped}
}

// source returns the cause of a message that is sent now.
func (tr *tracer) source() Source {
	if tr != nil {
		tr.clock++
	}
	return tr.current()
}
