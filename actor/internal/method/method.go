// Package method implements the messages of an actor whose messages are the methods of its state; see actor.Own.
//
// Such a message wraps the method's argument, and such an actor wraps its state. Code that examines a message or an
// incarnation first removes the wrapper with [Argument] or [State], so these actors need no other support.
package method

import (
	"iter"
	"path"
	"reflect"
	"runtime"
	"strconv"
	"strings"

	"eddy/internal/actorkit/describe"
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

// Bound is a [Message] with two arguments; see actor.With.
type Bound[S, V, A any] struct {
	method   func(*S, V, A)
	value    V
	argument A
}

// NewBound returns a call of method.
func NewBound[S, V, A any](method func(*S, V, A), value V, argument A) *Bound[S, V, A] {
	return &Bound[S, V, A]{method, value, argument}
}

func (b *Bound[S, V, A]) invoke(state *S) { b.method(state, b.value, b.argument) }
func (b *Bound[S, V, A]) unwrap() any     { return describe.Pair{Value: b.value, Argument: b.argument} }

// MessageType returns the name of the method, for traces.
func (b *Bound[S, V, A]) MessageType() string { return Name(b.method) }

// Query is a [Message] whose method has results; see task.Ask.
type Query[S, Q, R any] struct {
	method   func(*S, Q) (R, error)
	argument Q
	reply    func(R, error)
}

// NewQuery returns a call of method that passes the results to reply, in the actor's goroutine.
func NewQuery[S, Q, R any](method func(*S, Q) (R, error), argument Q, reply func(R, error)) *Query[S, Q, R] {
	return &Query[S, Q, R]{method, argument, reply}
}

func (q *Query[S, Q, R]) invoke(state *S) { q.reply(q.method(state, q.argument)) }
func (q *Query[S, Q, R]) unwrap() any     { return q.argument }

// MessageType returns the name of the method, for traces.
func (q *Query[S, Q, R]) MessageType() string { return Name(q.method) }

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

// Argument returns the argument of a [Message], a [describe.Pair] if it has two, or nil if it has none. It returns any
// other message unchanged.
func Argument(message any) any {
	if w, ok := message.(wrapper); ok {
		return w.unwrap()
	}
	return message
}

// Implementing iterates over the arguments of a [Message] that implement the interface I. Any other message counts as
// its own argument.
func Implementing[I any](message any) iter.Seq[I] {
	return func(yield func(I) bool) {
		arguments := [2]any{Argument(message)}
		if pair, ok := arguments[0].(describe.Pair); ok {
			arguments = [2]any{pair.Value, pair.Argument}
		}

		for _, argument := range arguments {
			if found, ok := argument.(I); ok && !yield(found) {
				return
			}
		}
	}
}

// NameOf returns the name of the method that a message calls, or "" if it is not a [Message].
func NameOf(message any) string {
	if w, ok := message.(wrapper); ok {
		return w.MessageType()
	}
	return ""
}

// Name returns the name of a handler without its package and punctuation, such as "set.read" for (*set).read. An
// anonymous handler is named by its state and its position, as in "set@main.go:20".
//
// The value of a generic method is anonymous too, because the compiler wraps it in a function literal that supplies
// the type arguments. The symbol table does not show which method that literal calls.
func Name(handler any) string {
	f := functionOf(handler)
	if name := shorten(f.Name()); !isAnonymous(name) {
		return name
	}

	file, line := f.FileLine(f.Entry())
	return stateName(handler) + "@" + path.Base(file) + ":" + strconv.Itoa(line)
}

// NameInRoute is like [Name] for the handler of the requests of one type. It names an anonymous handler by that type
// instead of its position, as in "set@read".
func NameInRoute(handler any, requestType string) string {
	if name := shorten(functionOf(handler).Name()); !isAnonymous(name) {
		return name
	}
	return stateName(handler) + "@" + requestType
}

func functionOf(handler any) *runtime.Func {
	return runtime.FuncForPC(reflect.ValueOf(handler).Pointer())
}

// shorten removes the package, the type arguments and the receiver's punctuation from the name of a function.
func shorten(name string) string {
	_, name, _ = strings.Cut(name[strings.LastIndexByte(name, '/')+1:], ".")
	name = strings.ReplaceAll(name, "[...]", "")
	return strings.Replace(strings.TrimPrefix(name, "(*"), ")", "", 1)
}

// isAnonymous reports whether the compiler has chosen a name, such as "main.func1" or "main.func1.2".
func isAnonymous(name string) bool {
	_, last, isNested := strings.CutLast(name, ".")
	number := strings.TrimPrefix(last, "func")
	return isNested && strings.Trim(number, "0123456789") == ""
}

// stateName returns the name of the type to which a handler's first parameter points, without type arguments.
func stateName(handler any) string {
	name, _, _ := strings.Cut(reflect.TypeOf(handler).In(0).Elem().Name(), "[")
	return name
}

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
