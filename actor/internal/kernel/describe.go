package kernel

import (
	"cmp"
	"reflect"
	"strings"
	"time"

	"eddy/actor/internal/method"
	"eddy/internal/actorkit/inspect"
)

// This file names messages and steps for logs, traces and error messages.

// messageTyper is implemented by messages that choose their own name.
type messageTyper interface{ MessageType() string }

// TypeName returns the name of the actor's message type.
func (a *Actor) TypeName() string { return a.typed.messageType().String() }

// MessageName returns the name of one of the actor's messages in records: the result of its MessageType method, or else
// the name of its type.
func (a *Actor) MessageName(m any) string {
	if named, ok := m.(messageTyper); ok {
		return named.MessageType()
	}
	if m == nil {
		return ""
	}
	return CutTypeArguments(reflect.TypeOf(m).String())
}

// HandlerName returns the type under which traces and metrics list the handling of a message. signal is the name of the
// signal from which the message was made (see [IsForHandler]), or "" for a timer or a message from the mailbox.
func HandlerName(a *Actor, signal string, message any) string {
	switch message.(type) {
	case Callback:
		return cmp.Or(signal, replyName) // A timeout has no signal.
	case messageTyper:
	default:
		// If all messages of the actor have the same name, the signal's name is more informative.
		if signal != "" && a.MessageType().Kind() != reflect.Interface {
			return signal
		}
	}
	return a.SafeMessageName(message)
}

// CutTypeArguments removes the type arguments from the name of a type.
func CutTypeArguments(name string) string {
	short, _, _ := strings.Cut(name, "[")
	return strings.TrimPrefix(short, "*")
}

// SafeMessageName is MessageName for callers that must not fail if the message's MessageType method panics.
func (a *Actor) SafeMessageName(message any) (name string) {
	defer func() {
		_ = recover()
		if name == "" {
			name = a.TypeName()
		}
	}()
	return a.MessageName(message)
}

// Step describes one step of an actor. It has the fields of actor.Step.
type Step struct {
	At      time.Duration
	System  string
	Path    string
	Message string
	Sent    uint64
}

// StepInProgress holds the data needed to build a [Step] on demand; see Describe. Most steps are never described.
type StepInProgress struct {
	Actor    *Actor
	Envelope Envelope // the message or signal being handled
	At       time.Duration
}

// Describe returns the description of the step. Any goroutine may call it.
func (s StepInProgress) Describe() Step {
	a := s.Actor
	step := Step{At: s.At, System: a.id.sys.name, Path: a.id.path}
	switch sig := s.Envelope.Signal; {
	case sig.IsMessage():
		step.Message = a.MessageName(s.Envelope.Message)
	case sig == WakeSignal:
		step.Message = "timer"
	default:
		step.Message = sig.action.Name()
	}
	return step
}

// Contents returns the message in an envelope, or the value of the reply in it. It is nil for other signals.
func (e Envelope) Contents() any {
	if e.Signal != nil {
		if reply, ok := e.Signal.action.(interface{ value() any }); ok {
			return reply.value()
		}
	}
	return e.Message
}

// Brief returns the message or the reply in an envelope as truncated JSON. It is empty if there is nothing to show.
func (e Envelope) Brief() string {
	contents := method.Argument(e.Contents())
	if contents == nil {
		return ""
	}
	text := inspect.Append(nil, contents, inspect.Limits{Depth: 4, Elements: 8, Bytes: 160})
	return strings.TrimPrefix(string(text), "{}")
}

// Effect returns what an actor does when it takes the signal, as a predicate such as "begins to stop".
func (s *Signal) Effect() string {
	switch action := s.action.(type) {
	case interface{ Effect() string }:
		// An action can describe itself, which is the only way for one from another package.
		return action.Effect()
	case *requestFailure:
		return "handles the failure of a request: " + action.err.Error()
	case *watchNotice:
		return "handles the end of " + action.path
	case stopRequest:
		return "begins to stop"
	case childExit:
		return "notices that " + action.child.id.path + " has terminated"
	}
	return "handles the runtime's signal " + s.Name()
}

// StateLimits limits the depth and size to which one actor's state is shown.
var StateLimits = inspect.Limits{Depth: 8, Elements: 100, Bytes: 64 << 10, Once: true}
