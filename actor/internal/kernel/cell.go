package kernel

import (
	"reflect"

	"eddy/actor/internal/method"
)

// A [Cell] is a whole actor, in one allocation. The compiler instantiates its code for each message type, so this
// file holds only the code that must not box a message in an interface: the path from the sender through the channel to
// the handler. Everything else is in Actor, which is compiled once. The compiler also emits each method a second time,
// for the type's method table, so code that need not be a method is a function.
//
// If a struct has a field of type Ref[M], or of another generic type with methods, every package that uses the struct
// compiles those methods for M again. Widely used structs therefore hold an interface instead.

// Cell is an actor whose messages have the type M. C is the type of the context that its handlers are given.
type Cell[M, C any] struct {
	channel     chan typedEnvelope[M] // see [liveQueue]; nil unless the actor is live
	actor       Actor
	context     C
	constructor Constructor[M, C]
	receiver    Receiver[M, C] // the current incarnation
}

// Receiver is an incarnation of an actor.
type Receiver[M, C any] interface{ Receive(context C, m M) }

// Constructor creates the incarnations of an actor.
type Constructor[M, C any] interface {
	Construct(context C) Receiver[M, C]
}

// Init initialises an actor, which [System.Spawn] or [System.Start] then starts.
func (c *Cell[M, C]) Init(context C, constructor Constructor[M, C], sys *System, path string, o Options) {
	c.context = context
	c.constructor = constructor
	c.actor.init(c, sys, path, o)
}

// Actor returns the part of the actor that does not depend on its message type.
func (c *Cell[M, C]) Actor() *Actor { return &c.actor }

// typedEnvelope is the typed form of an [Envelope]. Messages and signals travel in one channel, because a receive from
// one channel costs a third as much as a select over three.
type typedEnvelope[M any] struct {
	msg M
	sig *Signal // nil for a plain message
}

// typed is the type-erased form of Cell. An Actor uses it for the operations that depend on the
// message type M.
type typed interface {
	// construct calls the actor's constructor and returns the new incarnation, or nil if the constructor returned nil.
	construct() any
	// incarnation returns the current incarnation, and release also forgets it and the constructor.
	incarnation() any
	release() any
	messageType() reflect.Type
	handlerContext() any
	receive(message any)

	// These are the operations on the channel of a live actor. poll and offer never block. wait blocks until the
	// envelope is in the channel, or a receive from mailbox.done or interrupt succeeds.
	makeChannel(slots int)
	len() int
	poll() (e Envelope, found bool)
	offer(Envelope) bool
	wait(e Envelope, interrupt <-chan *Signal) (sent bool)
	pump() (Envelope, source)
}

// Send sends a message. sig is the signal of a request, or nil, from is the sending actor if it is known, and call is
// set for a [Call].
//
// If the channel of a live actor has space and nothing waits in its overflow queue, every rule of [Actor.Admit] agrees
// that the message goes into the channel, so Send does only that.
func (c *Cell[M, C]) Send(m M, sig *Signal, from *Actor, call *Caller) Delivery {
	a := &c.actor
	if a.hooks != nil {
		sig = a.hooks.sending(sig, from)
	}
	if a.id.sys.farewells.areRunning() {
		sig = a.markFarewell(sig)
	}

	// The channel's slots beyond the capacity are reserved for signals, and with the policy Grow there are none. A call
	// also needs the general path if it must be throttled or turned away.
	hasSpace := (a.box.overflow == Grow || len(c.channel) < int(a.box.capacity)) && len(a.box.held) == 0
	if hasSpace && (call == nil || a.id.sys.admitsFreely()) {
		select {
		case c.channel <- typedEnvelope[M]{m, sig}:
			a.afterSend()
			return Accepted
		default:
			// Other senders have taken the space, the channel is smaller than the capacity, or the actor is not live.
			// In the last case, its channel is nil, and so is never ready.
		}
	}
	return a.id.sys.exec.Send(a, Envelope{m, sig}, Sender{Caller: call})
}

// SendWait is Send for a sender that waits for space, or has already done so (see [Admitted]). It may use the channel's
// reserved slots.
func (c *Cell[M, C]) SendWait(m M, sig *Signal, admitted bool) Delivery {
	a := &c.actor
	if a.hooks != nil {
		sig = a.hooks.sending(sig, nil)
	}
	if a.id.sys.farewells.areRunning() {
		sig = a.markFarewell(sig)
	}

	// The channel is a shortcut only if the message would not overtake the overflow queue, and the sender need not be
	// throttled or turned away.
	if len(a.box.held) == 0 && (admitted || a.id.sys.admitsFreely()) {
		select { // A blocking select takes three times as long.
		case c.channel <- typedEnvelope[M]{m, sig}:
			a.afterSend()
			return Accepted
		default:
		}

		// If the channel can hold the whole capacity, the mailbox is full, and the sender can wait on the channel. An
		// admitted message must not wait a second time. put fails if the actor has terminated or was parked, and
		// [Actor.Admit] handles both.
		mayBlock := !admitted && cap(c.channel) >= int(a.box.capacity)
		sent := false
		if mayBlock {
			a.holdSender(func() { sent = put(c, typedEnvelope[M]{m, sig}, nil) })
		}
		if sent {
			return Accepted
		}
	}
	return a.sendBlocking(Envelope{m, sig}, admitted)
}

// pump is the typed form of repeated calls of [Actor.handle], for the messages in the channel of a running actor. It
// returns any other entry to [Actor.run]. It also returns when the actor must settle, and when it has been parked, in
// which case another goroutine may already own it.
func (c *Cell[M, C]) pump() (Envelope, source) {
	a := &c.actor
	q := liveQueue{a}
	handling := false
	var env typedEnvelope[M]
	defer func() {
		if handling { // After a panic, pump returns zero values, which mean that there is no entry.
			a.failStep(recover(), pack(&env))
		}
	}()

	for {
		if a.usesOverflow {
			// The front of the overflow queue is older than anything in the channel, so it comes first.
			e, found := a.box.lazy.overflowQueue.next()
			if found {
				q.took()
				return e, fromOverflow
			}
		}

		if a.box.watched.checksOutWhenIdle() && len(c.channel) == 0 {
			a.checkOutWhileIdle()
		}

		// Before the actor waits, it notifies its hooks, and gives up its goroutine if it runs on demand.
		for (a.box.onDemand || a.hooks != nil) && len(c.channel) == 0 {
			a.hooks.idle()
			if !a.box.onDemand {
				break
			}

			// A sender that came just before park has found no actor to wake, so the channel is checked again; see
			// ondemand.go. If reclaim fails, another goroutine runs the actor already.
			a.park()
			if len(c.channel) == 0 || !a.reclaim() {
				return Envelope{}, fromParking
			}
		}

		// Messages are handled in bursts, because reading the channel's length for each would slow the senders down.
		env = <-c.channel
		length := len(c.channel)
		for burst := q.burst(length); ; burst-- {
			if a.box.hasLazyPart() {
				// Whoever needs a wake-up from took has created the lazy part.
				q.took()
			}
			if !env.sig.IsMessage() || env.sig.IsTick() || env.sig.farewell() != nil || a.phase != Running {
				// The rules for signals, ticks and farewells, and for messages during a stop or a restart, are in Actor.
				return pack(&env), fromChannel
			}

			// Without a backlog, the actor's response to a ping shows the watchdog that it is making progress.
			if length > 0 || a.round == notCheckedIn {
				a.checkIn()
			}

			a.hasIdled = false
			handling = true
			if a.hooks == nil {
				a.received++
				c.receiver.Receive(c.context, env.msg)
			} else {
				handleObserved(c, &env)
			}
			handling = false

			// A stop that the handler has requested must begin before the next message.
			if burst == 0 || a.stopRequested {
				break
			}
			env = <-c.channel
		}

		if a.stopRequested || a.isIdler {
			// [Actor.settle] begins the stop, or calls Idle if the mailbox is now empty.
			return Envelope{}, fromNowhere
		}
		env = typedEnvelope[M]{} // An idle actor must not retain its last message.
	}
}

func handleObserved[M, C any](c *Cell[M, C], env *typedEnvelope[M]) {
	c.actor.hooks.begin(env.sig)
	c.handle(env.msg)
	c.actor.hooks.end(handlerReturned)
}

// handle counts m and passes it to the current incarnation.
func (c *Cell[M, C]) handle(m M) {
	c.actor.received++
	if c.actor.hooks.wantMessages() {
		c.actor.hooks.receive(m)
	}
	c.receiver.Receive(c.context, m)
}

// HandleDerived handles a message that was not in the mailbox, but was made from a signal: a reply, a timer, a watch or
// the result of actor.Do.
func (c *Cell[M, C]) HandleDerived(m M) {
	returned := false
	defer func() {
		if !returned {
			c.actor.setPanicMessage(m)
		}
	}()
	c.handle(m)
	returned = true
}

// pack converts a typed envelope to an [Envelope].
func pack[M any](env *typedEnvelope[M]) Envelope {
	if env.sig.IsMessage() {
		return Envelope{env.msg, env.sig}
	}
	return Envelope{Signal: env.sig}
}

// unpack converts an [Envelope] to a typed envelope.
func unpack[M any](e Envelope) typedEnvelope[M] {
	m, _ := e.Message.(M) // A signal has no message, and a message may be nil.
	return typedEnvelope[M]{m, e.Signal}
}

func (c *Cell[M, C]) construct() any {
	c.receiver = c.constructor.Construct(c.context)
	return method.State(c.receiver)
}

func (c *Cell[M, C]) release() any {
	last := c.receiver
	c.receiver = nil
	c.constructor = nil
	return method.State(last)
}

func (c *Cell[M, C]) handlerContext() any       { return c.context }
func (c *Cell[M, C]) incarnation() any          { return method.State(c.receiver) }
func (c *Cell[M, C]) messageType() reflect.Type { return reflect.TypeFor[M]() }
func (c *Cell[M, C]) makeChannel(slots int)     { c.channel = make(chan typedEnvelope[M], slots) }
func (c *Cell[M, C]) len() int                  { return len(c.channel) }

func (c *Cell[M, C]) receive(message any) {
	m, _ := message.(M) // A message may be nil.
	c.handle(m)
}

func (c *Cell[M, C]) poll() (e Envelope, found bool) {
	select {
	case env := <-c.channel:
		return pack(&env), true
	default:
		return e, false
	}
}

func (c *Cell[M, C]) offer(e Envelope) bool {
	select {
	case c.channel <- unpack[M](e):
		return true
	default:
		return false
	}
}

func (c *Cell[M, C]) wait(e Envelope, interrupt <-chan *Signal) bool {
	return put(c, unpack[M](e), interrupt)
}

// put is the typed form of wait.
func put[M, C any](c *Cell[M, C], env typedEnvelope[M], interrupt <-chan *Signal) (sent bool) {
	select {
	case c.channel <- env:
		c.actor.afterSend()
		return true
	case <-interrupt:
	case idle, parked := <-c.actor.box.done:
		if parked {
			go idle.runFunc()
		}
	}
	return false
}
