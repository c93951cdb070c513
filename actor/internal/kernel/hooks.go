package kernel

import (
	"slices"
	"time"
)

// Hook observes one actor. Tracing, metrics, profile labels and recording are hooks, and this is the only place where the
// runtime calls them. A hook never changes what the actor sees, except that package hosting lets virtual time pass.
//
// Except for Sending, its methods run in the actor's goroutine.
type Hook interface {
	// Sending is called by the sender before an entry is put into the actor's mailbox. It returns the signal to put,
	// to which it may have added a note. from is the sending actor, if it is known.
	Sending(sig *Signal, from *Actor) *Signal
	// Attach is called when a goroutine starts to run the actor.
	Attach()
	// Begin is called before the actor handles the entry with this signal.
	Begin(sig *Signal)
	// End is called when a handler has returned or failed. It is also called for each timer in a round, and after a
	// failure outside a handler.
	End(failed bool)
	// Idle is called before the actor waits for an entry, when it has terminated, and before its goroutine exits.
	Idle()
	// Event is called with each record of the actor's life cycle.
	Event(r Event)
}

// NoHook is embedded by hooks for the methods that they do not need.
type NoHook struct{}

func (NoHook) Sending(sig *Signal, _ *Actor) *Signal { return sig }
func (NoHook) Attach()                               {}
func (NoHook) Begin(*Signal)                         {}
func (NoHook) End(bool)                              {}
func (NoHook) Idle()                                 {}
func (NoHook) Event(Event)                           {}

// Note holds what hooks attach to an entry of a mailbox.
type Note struct {
	sig    Signal        // the signal that is queued: a copy of the original, which refers to this note
	SentAt time.Duration // when the entry was sent, since the executor started; valid if Timed is set
	Timed  bool
	Tag    any // belongs to the tracer; nil unless the entry is traced
	Ticket any // belongs to the executor

	farewell *farewell // nil unless the message is one; see farewell.go
}

// WithNote returns the note of an entry that is being sent, which it creates if necessary.
func WithNote(sig *Signal) *Note {
	if n := sig.Note(); n != nil {
		return n
	}
	return new(Note).AttachTo(sig)
}

// AttachTo makes an empty note stand for a signal, which may be nil, and returns the note.
func (n *Note) AttachTo(sig *Signal) *Note {
	if sig != nil {
		n.sig = *sig
	}
	n.sig.note = n
	return n
}

// Signal returns the signal to queue in place of the one that the note was attached to.
func (n *Note) Signal() *Signal { return &n.sig }

// Note returns the note of a signal, which may be nil, or nil if it has none.
func (s *Signal) Note() *Note {
	if s == nil {
		return nil
	}
	return s.note
}

// Tracer is a hook that also sees the contents and the causes of messages. It is an actor's first hook.
type Tracer interface {
	Hook
	// Activate is called before code of the actor runs without an entry.
	Activate()
	// Receive is called with each message before its handler, or with a [Callback].
	Receive(message any)
	// Cause identifies the current step, which is setting a deadline. BeginDue gets the result when that expires.
	Cause() any
	BeginDue(cause any, isRequest bool)
	// Dropped is called, by any goroutine, with each message that the actor will never handle.
	Dropped(e Envelope, reason string)
}

// HandlerTimer times a sample of an actor's handlers.
type HandlerTimer interface {
	// IsDue reports whether Start must be called before the next handler.
	IsDue() bool
	Start(message any)
	// Stop is called after each handler.
	Stop()
}

// hooks holds the hooks of one actor. It is nil if nothing observes the actor, and all its methods accept that.
type hooks struct {
	all        []Hook
	tracerHook Tracer       // may be nil
	types      HandlerTimer // may be nil
}

// addHooks gives a new actor the hooks that its system's options call for.
func (a *Actor) addHooks(o Options) {
	if a.id.path == "" { // The root of a system runs no code of the user.
		return
	}
	if newTracer := a.id.sys.newTracer; newTracer != nil {
		tracer := newTracer(a)
		a.AddHook(tracer)
		a.hooks.tracerHook = tracer
	}
	for _, option := range a.id.sys.hooks {
		option.install(a, o)
	}
}

// HasHooks reports whether anything observes the actor.
func (a *Actor) HasHooks() bool { return a.hooks != nil }

// Hooks returns the actor's hooks, which the caller must not modify.
func (a *Actor) Hooks() []Hook { return a.hooks.list() }

// Tracer returns the actor's tracer, or nil. Any goroutine may call it.
func (a *Actor) Tracer() Tracer { return a.hooks.tracer() }

// TimeHandlers sets the timer of an actor that has a hook, before it starts.
func (a *Actor) TimeHandlers(t HandlerTimer) { a.hooks.types = t }

// AddHook adds a hook to an actor that has not started yet.
func (a *Actor) AddHook(h Hook) {
	if a.hooks == nil {
		a.hooks = &hooks{}
	}
	a.hooks.all = append(a.hooks.all, h)
}

// hookOption is an option of a system that gives its actors a hook.
type hookOption struct {
	name    string
	install func(*Actor, Options)
}

// ObserveLive makes a live system call install with each new actor, so that it can add a hook. It replaces an earlier
// call with the same name.
func (s *System) ObserveLive(name string, install func(*Actor)) {
	s.ObserveLiveWithOptions(name, func(a *Actor, _ Options) { install(a) })
}

// ObserveLiveWithOptions is like [System.ObserveLive], but also passes the options of the actor.
func (s *System) ObserveLiveWithOptions(name string, install func(*Actor, Options)) {
	if IsLive(s.exec) {
		others := slices.DeleteFunc(s.hooks, func(o hookOption) bool { return o.name == name })
		s.hooks = append(others, hookOption{name, install})
	}
}

// Trace gives each new actor of the system a tracer.
func (s *System) Trace(newTracer func(*Actor) Tracer) { s.newTracer = newTracer }

func (h *hooks) list() []Hook {
	if h == nil {
		return nil
	}
	return h.all
}

func (h *hooks) sending(sig *Signal, from *Actor) *Signal {
	for _, hook := range h.list() {
		sig = hook.Sending(sig, from)
	}
	return sig
}

func (h *hooks) attach() {
	for _, hook := range h.list() {
		hook.Attach()
	}
}

func (h *hooks) begin(sig *Signal) {
	for _, hook := range h.list() {
		hook.Begin(sig)
	}
}

// The arguments of [hooks.end].
const (
	handlerReturned = false
	handlerFailed   = true
)

func (h *hooks) end(failed bool) {
	if h != nil && h.types != nil {
		h.types.Stop() // before the other hooks, whose time is not the handler's
	}
	for _, hook := range h.list() {
		hook.End(failed)
	}
}

func (h *hooks) idle() {
	for _, hook := range h.list() {
		hook.Idle()
	}
}

// event is not inlined, so that its copy of the large Event does not grow the stack of an actor without hooks.
//
//go:noinline
func (h *hooks) event(r *Event) {
	for _, hook := range h.list() {
		hook.Event(*r)
	}
}

// tracer returns the actor's tracer, or nil.
func (h *hooks) tracer() Tracer {
	if h == nil {
		return nil
	}
	return h.tracerHook
}

// wantMessages reports whether receive must be called before the next handler. Passing it the message allocates.
func (h *hooks) wantMessages() bool {
	return h != nil && (h.tracerHook != nil || (h.types != nil && h.types.IsDue()))
}

func (h *hooks) receive(message any) {
	if h.types != nil && h.types.IsDue() {
		h.types.Start(message) // This comes first, because the time in a record also includes rendering the message.
	}
	if h.tracerHook != nil {
		h.tracerHook.Receive(message)
	}
}

// cause returns the step that the actor is taking, as the cause of a deadline. It is nil without a trace.
func (h *hooks) cause() any {
	if h.tracer() == nil {
		return nil
	}
	return h.tracerHook.Cause()
}

// beginDue is called before a deadline expires, and end afterwards.
func (h *hooks) beginDue(d *deadline) {
	if h.tracer() != nil {
		_, isRequest := d.owner.(pendingRequest)
		h.tracerHook.BeginDue(d.cause, isRequest)
	}
}

// dropped is called, by any goroutine, with each message that the actor will never handle.
func (h *hooks) dropped(e Envelope, reason string) {
	if h.tracer() != nil {
		h.tracerHook.Dropped(e, reason)
	}
}

func (h *hooks) activate() {
	if h.tracer() != nil {
		h.tracerHook.Activate()
	}
}
