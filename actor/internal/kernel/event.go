package kernel

import (
	"fmt"
	"os"
)

// EventKind identifies what has happened to an actor. The values are those of actor.EventKind, which explains them.
type EventKind string

// The kinds of events.
const (
	EventSpawn            EventKind = "spawn"
	EventRestart          EventKind = "restart"
	EventStop             EventKind = "stop"
	EventPanic            EventKind = "panic"
	EventEscalate         EventKind = "escalate"
	EventHung             EventKind = "hung"
	EventRejected         EventKind = "rejected"
	EventDeadLetter       EventKind = "dead-letter"
	EventLate             EventKind = "late-answer"
	EventOverrideRejected EventKind = "override-rejected"
	EventBlocked          EventKind = "blocked"
	EventUnblocked        EventKind = "unblocked"
	EventBlockingCall     EventKind = "blocking-call"
	EventBacklog          EventKind = "backlog"
)

// Event is something that has happened to an actor, other than the handling of a message.
type Event struct {
	Kind  EventKind
	Path  string
	Type  string // the type of the message, if one is concerned
	Count int    // running count of restarts, rejections or late replies, or the length of a backlog
	Text  string // the reason for the event
	Err   error
	Panic *Panic // set for EventPanic
}

// Report passes an event to the system's observer. Any goroutine may call it.
func (s *System) Report(e *Event) {
	if e.Kind == EventRestart || e.Kind == EventEscalate {
		s.hasLostState.set()
	}
	if s.Reported != nil {
		s.Reported(*e)
	}
	switch {
	case s.observer != nil:
		s.observer(*e)
	case !s.observed && e.Kind != EventSpawn && e.Kind != EventStop:
		s.printFailure(e)
	}
}

// HasLostState reports whether a failure has restarted or stopped any actor so far. Any goroutine may call it.
func (s *System) HasLostState() bool { return s.hasLostState.isSet() }

// printFailure writes an event to standard error if it is a failure or a warning. It stands in for the observer of a
// system.
func (s *System) printFailure(e *Event) {
	name := s.name
	if e.Path != "" {
		// Only the root has no path, and it goes by the name of its system.
		name += "/" + e.Path
	}

	line := ""
	switch e.Kind {
	case EventPanic:
		line = fmt.Sprintf("actor %s panicked at %s: %v", name, e.Panic.Place, e.Panic.Value)
	case EventBlocked, EventBlockingCall, EventBacklog, EventOverrideRejected:
		// These errors are worded as complete messages.
		line = e.Err.Error()
	case EventRejected, EventDeadLetter:
		if e.Text == "" {
			// Only a loss that the program may not expect has a warning; see [Actor.warnFull] and [Actor.warnStopped].
			return
		}
		line = fmt.Sprintf("actor %s has not handled %s: %s", name, e.Type, e.Text)
	case EventHung:
		line = fmt.Sprintf("actor %s is still busy at the deadline of its stop, and is abandoned", name)
	case EventRestart:
		line = fmt.Sprintf("actor %s restarts (%s)", name, e.Text)
	case EventEscalate:
		line = fmt.Sprintf("actor %s stops: %v", name, e.Err)
		if e.Path == "" {
			// The root has no parent to fail, so its failure terminates the system.
			line = fmt.Sprintf("system %s stops, with all its actors", name)
		}
	default:
		return
	}

	_, _ = fmt.Fprintln(os.Stderr, line)
}
