package kernel

import "reflect"

// A [Cell] is a whole actor, in one allocation. The compiler instantiates its code for each message type, so this
// file holds only the code that must not box a message in an interface: the path from the sender through the channel to
// the handler. Everything else is in Actor, which is compiled once. The compiler also emits each method a second time,
// for the type's method table, so code that need not be a method is a function.
//
// If a struct has a field of type Ref[M], or of another generic type with methods, every package that uses the struct
// compiles those methods for M again. Widely used structs therefore hold an interface instead.

// Cell is an actor whose messages have the type M. C is the type of the context that its handlers are given.
type Cell[M, C any] struct {
	channel     chan envelope[M] // see [liveQueue]; nil unless the actor is live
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

// envelope is the typed form of a [Parcel]. Messages and signals travel in one channel, because a receive from one
// channel costs a third as much as a select over three.
type envelope[M any] struct {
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

	// These are the operations on the channel of a live actor. poll and offer never block. wait blocks until the parcel
	// is in the channel, or a receive from mailbox.done or interrupt succeeds.
	makeChannel(slots int)
	len() int
	poll() (p Parcel, found bool)
	offer(Parcel) bool
	wait(p Parcel, interrupt <-chan *Signal) (sent bool)
	pump() (Parcel, source)
}

// Send sends a message. sig is the signal of a request, or nil, from is the sending actor if it is known, and call is
// set for a [Call].
//
// If the channel of a live actor has space and nothing waits in its spillway, every rule of [Actor.Admit] agrees that
// the message goes into the channel, so Send does only that.
func (c *Cell[M, C]) Send(m M, sig *Signal, from *Actor, call *Caller) Delivery {
	a := &c.actor
	if a.hooks != nil {
		sig = a.hooks.sending(sig, from)
	}

	hasSpace := len(c.channel) < int(a.box.capacity) && len(a.box.held) == 0
	if hasSpace && (call == nil || len(a.id.sys.congested.size) == 0) {
		select {
		case c.channel <- envelope[M]{m, sig}: // An actor that is not live has a nil channel, which is never ready.
			a.afterSend()
			return Accepted
		default:
		}
	}
	return a.id.sys.exec.Send(a, Parcel{m, sig}, Sender{Caller: call})
}

// SendWait is Send for a sender that waits for space, or has already done so (see [Admitted]). It may use the channel's
// reserved slots.
func (c *Cell[M, C]) SendWait(m M, sig *Signal, admitted bool) Delivery {
	a := &c.actor
	if a.hooks != nil {
		sig = a.hooks.sending(sig, nil)
	}

	if len(a.box.held) == 0 && (admitted || len(a.id.sys.congested.size) == 0) {
		select { // A blocking select takes three times as long.
		case c.channel <- envelope[M]{m, sig}:
			a.afterSend()
			return Accepted
		default:
		}

		// If the channel can hold the whole capacity, the mailbox is full, and the sender can wait on the channel.
		mayBlock := !admitted && cap(c.channel) >= int(a.box.capacity)
		if mayBlock && put(c, envelope[M]{m, sig}, nil) {
			return Accepted
		}
	}
	return a.id.sys.exec.Send(a, Parcel{m, sig}, Sender{Blocks: true, Admitted: admitted})
}

// pump is the typed form of repeated calls of [Actor.handle], for the messages in the channel of a running actor. It
// returns any other entry to [Actor.run]. It also returns when the actor must settle, and when it has been parked, in
// which case another goroutine may already own it.
func (c *Cell[M, C]) pump() (Parcel, source) {
	a := &c.actor
	q := liveQueue{a}
	handling := false
	var env envelope[M]
	defer func() {
		if handling { // After a panic, pump returns zero values, which mean that there is no entry.
			a.failStep(recover(), pack(&env))
		}
	}()

	for {
		if a.spills {
			p, found := a.box.annex.spillway.next()
			if found {
				q.took()
				return p, fromSpillway
			}
		}

		// Before the actor waits, it tells its hooks, and gives up its goroutine if it runs on demand.
		for (a.box.onDemand || a.hooks != nil) && len(c.channel) == 0 {
			a.hooks.idle()
			if !a.box.onDemand {
				break
			}
			a.park()
			if len(c.channel) == 0 || !a.reclaim() {
				return Parcel{}, fromParking
			}
		}

		// Messages are handled in bursts, because reading the channel's length for each would slow the senders down.
		env = <-c.channel
		for burst := q.burst(len(c.channel)); ; burst-- {
			if a.box.hasAnnex() {
				q.took()
			}
			if !env.sig.IsMessage() || a.phase != Running {
				return pack(&env), fromChannel
			}

			handling = true
			if a.hooks == nil {
				a.received++
				c.receiver.Receive(c.context, env.msg)
			} else {
				handleObserved(c, &env)
			}
			handling = false

			if burst == 0 || a.stopRequested {
				break
			}
			env = <-c.channel
		}

		if a.stopRequested || a.isIdler {
			return Parcel{}, fromNowhere
		}
		env = envelope[M]{} // An idle actor must not retain its last message.
	}
}

func handleObserved[M, C any](c *Cell[M, C], env *envelope[M]) {
	c.actor.hooks.begin(env.sig)
	c.handle(env.msg)
	c.actor.hooks.end(false)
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

// pack converts an envelope to a parcel.
func pack[M any](env *envelope[M]) Parcel {
	if env.sig.IsMessage() {
		return Parcel{env.msg, env.sig}
	}
	return Parcel{Signal: env.sig}
}

// unpack converts a parcel to an envelope.
func unpack[M any](p Parcel) envelope[M] {
	m, _ := p.Message.(M) // A signal has no message, and a message may be nil.
	return envelope[M]{m, p.Signal}
}

func (c *Cell[M, C]) construct() any {
	c.receiver = c.constructor.Construct(c.context)
	return c.receiver
}

func (c *Cell[M, C]) release() any {
	last := c.receiver
	c.receiver = nil
	c.constructor = nil
	return last
}

func (c *Cell[M, C]) handlerContext() any       { return c.context }
func (c *Cell[M, C]) incarnation() any          { return c.receiver }
func (c *Cell[M, C]) messageType() reflect.Type { return reflect.TypeFor[M]() }
func (c *Cell[M, C]) makeChannel(slots int)     { c.channel = make(chan envelope[M], slots) }
func (c *Cell[M, C]) len() int                  { return len(c.channel) }

func (c *Cell[M, C]) receive(message any) {
	m, _ := message.(M) // A message may be nil.
	c.handle(m)
}

func (c *Cell[M, C]) poll() (p Parcel, found bool) {
	select {
	case env := <-c.channel:
		return pack(&env), true
	default:
		return p, false
	}
}

func (c *Cell[M, C]) offer(p Parcel) bool {
	select {
	case c.channel <- unpack[M](p):
		return true
	default:
		return false
	}
}

func (c *Cell[M, C]) wait(p Parcel, interrupt <-chan *Signal) bool {
	return put(c, unpack[M](p), interrupt)
}

// put is the typed form of wait.
func put[M, C any](c *Cell[M, C], env envelope[M], interrupt <-chan *Signal) (sent bool) {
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
