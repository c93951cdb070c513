package actor

import "eddy/actor/internal/method"

// Method is the message type of an actor whose state is an S: each message calls one method of the state. [To],
// [With] and [Tick] create such messages, and [Own] creates the actor.
//
// A trace names the method and shows its arguments. If an argument is [Refusable] or a [Viewer], so is the message.
// A generic method or a function literal has no name at run time, so a trace names the state and the position at which
// the handler is written, as in "meter@main.go:20".
type Method[S any] interface{ method.Message[S] }

// Self is the [Context] of an actor whose state is an S. The constructor stores it in the state if a method needs it,
// for example to set a timer or to call another actor.
type Self[S any] = *Context[Method[S]]

// Own returns the constructor of an actor that owns a struct, and whose messages are that struct's methods. It is for
// [Spawn] and [SpawnShards]:
//
//	ref := actor.Spawn(sys, "meter", actor.Own(newMeter))
//
// The function construct must return a new state each time, because it is called again at each restart. It runs in the
// actor's goroutine, as any [Constructor] does. The state may implement [Idler], [Stopper] and [Viewer].
// A method that changes the state needs a pointer receiver.
func Own[S any](construct func(self Self[S]) *S) Constructor[Method[S]] {
	return func(self Self[S]) Actor[Method[S]] {
		state := construct(self)
		if state == nil {
			return nil // The runtime reports that.
		}
		if owned := self.owner().System().Owned; owned != nil {
			owned(self.owner(), state, construct)
		}
		return owner[S]{method.NewOwner(state)}
	}
}

// owner is the [Actor] that [Own] constructs.
type owner[S any] struct{ method.Owner[S] }

func (o owner[S]) Receive(_ Self[S], m Method[S]) { o.Handle(m) }

// To returns the function that turns an argument into the message that calls a method with it:
//
//	ref.Send(actor.To((*meter).visit)("home"))
//
// That function is also what [Ask], [Call], [Do], [Watch] and node.RPC take to build a message. The method's argument
// is then the [Reply] of a request, or the [Answer] to one:
//
//	actor.Ask(m.self, other, time.Second, actor.To((*meter).total), actor.To((*meter).gotTotal))
//
// For a method with two arguments use [With], and for one without any, [Tick]. As for any message, the sender must not
// modify the memory that the argument refers to.
func To[S, A any](handler func(*S, A)) func(A) Method[S] {
	if handler == nil {
		panic("actor: the method for To is nil")
	}
	return func(argument A) Method[S] { return method.New("", handler, argument) }
}

// With is [To] for a method with two arguments, of which value is the first. An [Answer] can thus reach a method
// together with a value of the caller's, such as the peer that it has called:
//
//	func (c *counter) fetched(peer string, a actor.Answer[int64]) { ... }
//
//	node.ReadFresh(c.self, kv, peer, node.KVOptions{}, actor.With((*counter).fetched, peer))
//
// Both arguments are part of the message, and a trace shows them as Value and Argument.
func With[S, V, A any](handler func(*S, V, A), value V) func(A) Method[S] {
	if handler == nil {
		panic("actor: the method for With is nil")
	}
	return func(argument A) Method[S] { return method.NewBound(handler, value, argument) }
}

// Tick returns the message that calls a method without an argument, for [SpawnTicker], [Context.After] or [Ref.Send].
func Tick[S any](handler func(*S)) Method[S] {
	if handler == nil {
		panic("actor: the method for Tick is nil")
	}
	return method.Plain[S](handler)
}
