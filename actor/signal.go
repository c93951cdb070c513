package actor

// A signal is an instruction from the runtime to an actor, such as "stop" or "your timer is due". It travels through
// the same queue as messages, and so keeps its place among them. A signal without an action accompanies a message.
type signal struct {
	action  action
	request *requestHead // non-nil for a request, and for its reply or failure
	note    *note        // nil unless a hook has attached one
}

// isMessage reports whether an entry that carries s holds a message for the actor. A plain message has a nil signal.
func (s *signal) isMessage() bool { return s == nil || s.action == nil }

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
	// deliver sends a signal. It does not wait for the receiver, and a full mailbox does not reject the signal.
	deliver(*signal)
}

// start is the first step of every actor.
type start struct{}

var startSignal = &signal{action: start{}}

func (start) name() string { return "start" }

func (start) apply(l *loop) {
	l.record(&Record{Kind: RecordSpawn})
	l.phase = renewing
}

// poke makes an actor take a step that has no effect on it.
type poke struct{}

var pokeSignal = &signal{action: poke{}}

func (poke) name() string { return "poke" }
func (poke) apply(*loop)  {}

// wakeUp notifies an actor that one of its deadlines may be due.
type wakeUp struct{}

var wakeSignal = &signal{action: wakeUp{}}

func (wakeUp) name() string { return "wake" }

// apply runs one round of timers. A timer that is set during the round belongs to the next one, whose signal is queued
// behind the messages that have arrived in the meantime.
func (wakeUp) apply(l *loop) {
	l.timers.armed = false
	for now, last := l.clock(), l.timers.seq; l.phase.active(); {
		due := l.timers.popDue(now, last)
		if due == nil {
			break
		}
		l.hooks.beginDue(due)
		due.owner.expire(l)
		l.hooks.end(false)
	}
	l.checkStop()
	if l.phase.receives() {
		l.armTimer()
	}
}

// stopRequest tells an actor to stop. If order is nil, the actor uses its own stop timeout.
type stopRequest struct{ order *stopOrder }

func (stopRequest) name() string    { return "stop" }
func (r stopRequest) apply(l *loop) { l.stop(r.order, l.backlog()) }

// childExit notifies a parent that a child has terminated.
type childExit struct{ child *core }

func (childExit) name() string    { return "child-ended" }
func (e childExit) apply(l *loop) { l.childEnded(e.child) }

// childWaiting notifies a parent that a stopping child is only waiting for its own children.
type childWaiting struct{ child *core }

func (childWaiting) name() string  { return "child-waits" }
func (w childWaiting) apply(*loop) { w.child.spared = true }
