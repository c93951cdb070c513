// Package method implements the messages of an actor whose messages are the methods of its state; see actor.Own.
//
// Such a message wraps the method's argument, and such an actor wraps its state. Code that examines a message or an
// incarnation first removes the wrapper with [Argument] or [State], so these actors need no other support.
package method

import (
	"reflect"
	"runtime"
	"strings"
)

// Message is a call of a method of an S.
type Message[S any] interface{ invoke(state *S) }

// Call is a [Message] with an argument of type A.
type Call[S, A any] struct {
	method   func(*S, A)
	name     string // empty if it is the name of method
	argument A
}

// New returns a call of method. If name is empty, it is looked up only when a trace or a log needs it.
func New[S, A any](name string, method func(*S, A), argument A) *Call[S, A] {
	return &Call[S, A]{method, name, argument}
}

func (c *Call[S, A]) invoke(state *S) { c.method(state, c.argument) }
func (c *Call[S, A]) unwrap() any     { return c.argument }

// MessageType returns the name of the method, for traces.
func (c *Call[S, A]) MessageType() string {
	if c.name != "" {
		return c.name
	}
	return Name(c.method)
}

// Plain is a [Message] without an argument.
type Plain[S any] func(*S)

func (p Plain[S]) invoke(state *S) { p(state) }
func (p Plain[S]) unwrap() any     { return nil }

// MessageType returns the name of the method, for traces.
func (p Plain[S]) MessageType() string { return Name(p) }

// wrapper is implemented by the messages of this package.
type wrapper interface {
	unwrap() any
	MessageType() string
}

// Argument returns the argument of a [Message], or nil if it has none. It returns any other message unchanged.
func Argument(message any) any {
	if w, ok := message.(wrapper); ok {
		return w.unwrap()
	}
	return message
}

// NameOf returns the name of the method that a message calls, or "" if it is not a [Message].
func NameOf(message any) string {
	if w, ok := message.(wrapper); ok {
		return w.MessageType()
	}
	return ""
}

// Name returns the name of a function without its package and punctuation, such as "set.read" for (*set).read.
func Name(function any) string {
	name := runtime.FuncForPC(reflect.ValueOf(function).Pointer()).Name()
	_, name, _ = strings.Cut(name[strings.LastIndexByte(name, '/')+1:], ".")

	receiver, rest, hasPointer := strings.Cut(strings.TrimPrefix(name, "(*"), ")")
	if !hasPointer {
		return strings.ReplaceAll(name, typeArguments, "")
	}
	return strings.TrimSuffix(receiver, typeArguments) + rest
}

// typeArguments is what the name of a function has in place of its type arguments.
const typeArguments = "[...]"

// Owner is the incarnation of an actor whose messages are methods.
type Owner[S any] struct{ state *S }

// NewOwner returns the incarnation that owns state.
func NewOwner[S any](state *S) Owner[S] { return Owner[S]{state} }

// Handle calls the method of m.
func (o Owner[S]) Handle(m Message[S]) { m.invoke(o.state) }

func (o Owner[S]) ownedState() any { return o.state }

// State returns the state of an [Owner], or of a struct that embeds one. It returns any other incarnation unchanged.
func State(incarnation any) any {
	if o, ok := incarnation.(interface{ ownedState() any }); ok {
		return o.ownedState()
	}
	return incarnation
}
