package actor

import (
	"slices"
	"time"

	"eddy/internal/actorkit/recording"
)

// hook observes one actor. Tracing, metrics, the watchdog, profile labels and recording are hooks, and this is the only
// place where the runtime calls them. A hook never changes what the actor sees.
//
// Except for sending, its methods run in the actor's goroutine.
type hook interface {
	// sending is called by the sender before an entry is put into the actor's mailbox. It returns the signal to put,
	// to which it may have added a note. from is the sending actor, if it is known.
	sending(sig *signal, from *core) *signal
	// attach is called when a goroutine starts to run the actor.
	attach()
	// begin is called before the actor handles the entry with this signal.
	begin(sig *signal)
	// end is called when a handler has returned or failed. It is also called for each timer in a round, and after a
	// failure outside a handler.
	end(failed bool)
	// idle is called before the actor waits for an entry, when it has terminated, and before its goroutine exits.
	idle()
	// event is called with each record of the actor's life cycle.
	event(r Record)
}

// noHook is embedded by hooks for the methods that they do not need.
type noHook struct{}

func (noHook) sending(sig *signal, _ *core) *signal { return sig }
func (noHook) attach()                              {}
func (noHook) begin(*signal)                        {}
func (noHook) end(bool)                             {}
func (noHook) idle()                                {}
func (noHook) event(Record)                         {}

// note holds what hooks attach to an entry of a mailbox.
type note struct {
	sig    signal        // the signal that is queued: a copy of the original, which refers to this note
	sentAt time.Duration // when the entry was sent, since the executor started; valid if timed is set
	timed  bool
	tag    *tag             // nil unless the entry is traced
	ticket recording.Ticket // for a recording
}

// withNote returns the note of an entry that is being sent, which it creates if necessary.
func withNote(sig *signal) *note {
	if n := sig.getNote(); n != nil {
		return n
	}
	return new(note).attachTo(sig)
}

// attachTo makes an empty note stand for a signal, which may be nil, and returns the note.
func (n *note) attachTo(sig *signal) *note {
	if sig != nil {
		n.sig = *sig
	}
	n.sig.note = n
	return n
}

func (s *signal) getNote() *note {
	if s == nil {
		return nil
	}
	return s.note
}

// hooks holds the hooks of one actor. It is nil if nothing observes the actor, and all its methods accept that.
type hooks struct {
	all   []hook
	trail *trail     // the hook of a trace, or nil; it alone sees the contents and causes of messages
	types *typeTimer // times the handlers of a metered actor by the type of their message, or nil
}

// addHooks gives a new actor the hooks that its system's options call for.
func (l *loop) addHooks() {
	if l.id.path == "" { // The root of a system runs no code of the user.
		return
	}
	sys := l.id.sys
	if sys.tracing != nil {
		trail := newTrail(l)
		l.addHook(trail)
		l.hooks.trail = trail
	}
	for _, option := range sys.extras.hooks {
		if h := option.newHook(l); h != nil {
			l.addHook(h)
			if p, ok := h.(*probe); ok && p.meter != nil {
				l.hooks.types = &p.meter.types
			}
		}
	}
	if l.hooks != nil && l.isWorker() {
		l.addHook(jobWait{})
	}
}

func (l *loop) addHook(h hook) {
	if l.hooks == nil {
		l.hooks = &hooks{}
	}
	l.hooks.all = append(l.hooks.all, h)
}

// hookOption is an option of a system that gives its actors a hook.
type hookOption struct {
	name    string
	newHook func(*loop) hook // returns nil for an actor that needs none
}

// observeLive adds a hookOption to a live system. It replaces an earlier one with the same name.
func (s *System) observeLive(name string, newHook func(*loop) hook) {
	if isLive(s.exec) {
		others := slices.DeleteFunc(s.extras.hooks, func(o hookOption) bool { return o.name == name })
		s.extras.hooks = append(others, hookOption{name, newHook})
	}
}

func (h *hooks) list() []hook {
	if h == nil {
		return nil
	}
	return h.all
}

func (h *hooks) sending(sig *signal, from *core) *signal {
	for _, hook := range h.list() {
		sig = hook.sending(sig, from)
	}
	return sig
}

func (h *hooks) attach() {
	for _, hook := range h.list() {
		hook.attach()
	}
}

func (h *hooks) begin(sig *signal) {
	for _, hook := range h.list() {
		hook.begin(sig)
	}
}

func (h *hooks) end(failed bool) {
	if h != nil && h.types != nil {
		h.types.stop() // before the other hooks, whose time is not the handler's
	}
	for _, hook := range h.list() {
		hook.end(failed)
	}
}

func (h *hooks) idle() {
	for _, hook := range h.list() {
		hook.idle()
	}
}

// event is not inlined, so that its copy of the large Record does not grow the stack of an actor without hooks.
//
//go:noinline
func (h *hooks) event(r *Record) {
	for _, hook := range h.list() {
		hook.event(*r)
	}
}

// tracer returns the actor's trail, or nil.
func (h *hooks) tracer() *trail {
	if h == nil {
		return nil
	}
	return h.trail
}

// wantMessages reports whether receive must be called before the next handler. Passing it the message allocates.
func (h *hooks) wantMessages() bool { return h != nil && (h.trail != nil || h.types.isDue()) }

func (h *hooks) receive(message any) {
	if h.trail != nil {
		h.trail.receive(message)
	}
	if h.types.isDue() {
		h.types.start(message)
	}
}

// cause returns the step that the actor is taking, as the cause of a deadline or of work. It is nil without a trace.
func (h *hooks) cause() *Source {
	if h.tracer() == nil {
		return nil
	}
	cause := h.trail.current()
	return &cause
}

// beginDue is called before a deadline expires, and end afterwards.
func (h *hooks) beginDue(d *deadline) {
	if h.tracer() != nil {
		h.trail.due = d
	}
}

// dropped is called, by any goroutine, with each message that the actor will never handle.
func (h *hooks) dropped(p parcel, reason string) {
	if h.tracer() != nil {
		h.trail.dropped(p, reason)
	}
}
