package actor

// A signal is an instruction from the runtime to an actor, such as "stop" or "your timer is due". It travels through
// the same channel as messages. A request is a message together with a signal, and its reply is that signal alone.
type signal struct {
	request *requestHead // non-nil only if the signal is a request or its reply
	action  action
}

// action is what a signal makes its receiver do. Like a message, it carries its own handler.
type action interface {
	// apply runs in the receiver's goroutine, in any phase.
	apply(*loop)
	// name identifies the kind of signal in traces.
	name() string
}

// undeliverable is implemented by actions that must be notified if their receiver has terminated, because the sender is
// waiting for a result.
type undeliverable interface {
	undelivered(to *loop)
}

// inbox is a destination for signals: an actor, or a goroutine that is blocked in [Call].
type inbox interface {
	// deliver sends a signal and never blocks. Unlike a message, a signal is never rejected: if the mailbox is full, a
	// goroutine waits with it until there is space.
	deliver(*signal)
}

// outcomeRequest returns the request whose reply or failure the signal carries, or nil for any other signal.
func (s *signal) outcomeRequest() *requestHead {
	if failed, ok := s.action.(*requestFailure); ok {
		return failed.request
	}
	return s.request
}

// usesReserve reports whether the signal occupies one of a mailbox's reserved slots. The outcome of a request counts as
// a message.
func (s *signal) usesReserve() bool { return s.outcomeRequest() == nil }

// wakeUp notifies an actor that one of its deadlines may be due.
type wakeUp struct{}

var wakeSignal = &signal{action: wakeUp{}}

func (wakeUp) name() string { return "wake" }

func (wakeUp) apply(l *loop) {
	l.timers.armed = false
	for l.phase.active() {
		due := l.timers.popDue(l.clock())
		if due == nil {
			break
		}
		due.owner.expire()
	}
	l.checkStop()
	if l.phase.receives() {
		l.armTimer()
	}
}

// stopRequest tells an actor to stop. If order is nil, the actor uses its own stop timeout.
type stopRequest struct{ order *stopOrder }

func (stopRequest) name() string { return "stop" }

func (r stopRequest) apply(l *loop) {
	if l.phase.betweenIncarnations() {
		l.rejectStashed()
	}
	l.stop(r.order, l.backlog())
}

// childExit notifies a parent that a child has terminated.
type childExit struct{ child *core }

func (childExit) name() string    { return "child-ended" }
func (e childExit) apply(l *loop) { l.childEnded(e.child) }

// childWaiting notifies a parent that a stopping child is only waiting for its own children.
type childWaiting struct{ child *core }

func (childWaiting) name() string { return "child-waits" }

func (w childWaiting) apply(l *loop) {
	if l.family.has(w.child) {
		w.child.awaitsChildren = true
	}
}

// tombstone is a placeholder that fills the queue of a terminated actor so that sends fail; see [mailbox]. It is never
// handled.
type tombstone struct{}

var tombstoneSignal = &signal{action: tombstone{}}

func (tombstone) name() string { return "tombstone" }
func (tombstone) apply(*loop)  {}
