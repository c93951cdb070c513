package actor

import "reflect"

// A [Context] is a whole actor, in one allocation. The compiler instantiates its code for each message type, so this
// file holds only the code that must not box a message in an interface: the path from the sender through the mailbox to
// the handler. Everything else is in loop, which is compiled once. The compiler also emits each method a second time,
// for the type's method table, so code that need not be a method is a function.
//
// If a struct has a field of type Ref[M], or of another generic type with methods, every package that uses the struct
// compiles those methods for M again. Widely used structs therefore hold an interface instead.

// envelope is an entry in a mailbox: a message, or a signal from the runtime. Both travel in one channel, because a
// receive from one channel costs a third as much as a select over three.
type envelope[M any] struct {
	msg M
	sig *signal // nil for a plain message
}

// parcel is an untyped envelope, for code that does not depend on the message type.
type parcel struct {
	message any // nil for a signal from the runtime
	sig     *signal
}

// typed is the type-erased form of Context[M]. The non-generic loop uses it for the operations that depend on the
// message type M.
type typed interface {
	// construct calls the actor's constructor and returns the new incarnation, or nil if the constructor returned nil.
	construct() any
	// incarnation returns the current incarnation.
	incarnation() any
	messageType() reflect.Type
	receive(message any)
	pump() (parked bool)

	// These are the operations on the queue. poll and offer never block. wait blocks until the parcel is in the queue
	// or a receive from box.done succeeds.
	size() (waiting, capacity int)
	poll() (p parcel, found bool)
	offer(parcel) bool
	wait(parcel) (sent bool)
	grow()
}

// send is the fast path of a send. It tries to queue the message, and takes the slow path only if that fails. sig is
// the signal of a request, or nil. sender is the sender's trail, or nil.
func (c *Context[M]) send(m M, sig *signal, sender *trail) Delivery {
	box := &c.loop.box
	if box.probe != nil {
		sig = box.probe.stamp(&c.loop, sig, len(c.queue))
	}
	if !box.slowPath {
		if len(c.queue) < int(box.capacity) {
			select {
			case c.queue <- envelope[M]{m, sig}:
				if box.onDemand {
					c.loop.wake()
				}
				return Accepted
			default:
			}
		}
		if box.overflow == Wait {
			return c.sendWait(m, sig)
		}
	}
	return c.loop.send(parcel{m, sig}, sender)
}

// sendWait blocks until the mailbox has space. It uses a blocking select only if the mailbox is full, because that
// takes three times as long as a plain send.
func (c *Context[M]) sendWait(m M, sig *signal) Delivery {
	box := &c.loop.box
	if box.probe != nil {
		sig = box.probe.stamp(&c.loop, sig, len(c.queue))
	}
	if !box.slowPath {
		return c.enqueueOrWait(m, sig)
	}
	sig = c.loop.ensureTag(sig)
	if r := c.loop.recorder(); r != nil { // All input to a node is sent this way, so avoid allocating a parcel.
		return r.logDelivery(c.enqueueOrWait(m, r.stamp(&c.loop, sig, false)))
	}
	return c.loop.sendWait(parcel{m, sig})
}

// enqueueOrWait blocks until the message is in the queue of a live actor, or the actor has terminated.
func (c *Context[M]) enqueueOrWait(m M, sig *signal) Delivery {
	box := &c.loop.box
	select {
	case c.queue <- envelope[M]{m, sig}:
		if box.onDemand {
			c.loop.wake()
		}
		return Accepted
	default:
	}
	if box.onDemand {
		return c.loop.sendWaitLive(parcel{m, sig})
	}
	select {
	case c.queue <- envelope[M]{m, sig}:
		return Accepted
	case <-box.done:
		return c.loop.sendDead(parcel{m, sig})
	}
}

// pump is the message loop of a live actor. It handles queued messages in bursts, and does other work only between
// bursts. It returns after a panic, when the actor stops receiving, or when the actor is parked, in which case another
// goroutine may already own it.
func (c *Context[M]) pump() (parked bool) {
	var env envelope[M]
	defer func() {
		if value := recover(); value != nil {
			c.loop.handlePanic(value, pack(&c.loop, &env))
			c.loop.afterBurst()
			if probe := c.loop.box.probe; probe != nil {
				probe.end(&c.loop)
			}
		}
	}()
	l, queue := &c.loop, c.queue
	recorder, slowPath := l.recorder(), l.box.slowPath || l.box.onDemand
	// Limit bursts to one message if a sender may evict the next one, or if each message is a recorded step.
	single := l.box.overflow == DropOldest || recorder != nil
	for l.phase.receives() {
		if !slowPath {
			env = <-queue
		} else if env, parked = nextEnvelope(c); parked {
			return true
		}
		burst := len(queue)
		l.maxDepth = max(l.maxDepth, int32(burst)+1)
		if l.box.probe != nil {
			burst = l.box.probe.begin(l, burst)
		}
		if single {
			if burst = 0; recorder != nil {
				env.sig = recorder.beginStep(l, env.sig)
			}
		}
		for {
			if l.phase == running && (env.sig == nil || env.sig.request != nil && !env.sig.request.isReplyFor(l)) {
				c.handle(env.msg)
			} else {
				l.dispatch(pack(l, &env))
			}
			if burst == 0 || !l.phase.receives() {
				break
			}
			burst--
			env = <-queue
		}
		env = envelope[M]{} // clear the reference, so that the message can be garbage collected while the actor is idle
		if l.stopRequested || l.isIdler {
			l.afterBurst()
		}
		if l.box.probe != nil {
			l.box.probe.end(l)
		}
	}
	return false
}

// nextEnvelope returns the next envelope of an actor that is traced or [OnDemand]. It flushes the trace before the
// actor waits.
func nextEnvelope[M any](c *Context[M]) (env envelope[M], parked bool) {
	for {
		select {
		case env = <-c.queue:
			return env, false
		default:
		}
		c.loop.endStep()
		if !c.loop.box.onDemand {
			return <-c.queue, false
		}
		c.loop.park()
		if len(c.queue) == 0 || !c.loop.reclaim() {
			return env, true
		}
	}
}

// handle counts m and passes it to the current incarnation.
func (c *Context[M]) handle(m M) {
	c.loop.received++
	c.actor.Receive(c, m)
}

// handleDerived handles a message that was not in the mailbox, but was made from a signal: a reply, a timer, a watch or
// the result of [Do].
func handleDerived[M any](c *Context[M], m M) {
	if c.loop.trail != nil {
		c.loop.trail.setDerivedMessage(m)
	}
	returned := false
	defer func() {
		if !returned {
			c.loop.setPanicMessage(m)
		}
	}()
	c.handle(m)
	returned = true
}

// handleDue handles the message of a timer, or of a request that timed out.
func handleDue[M any](c *Context[M], m M, kind RecordKind, cause *Source) {
	if c.loop.trail == nil {
		handleDerived(c, m)
		return
	}
	c.loop.beginDue(m, kind, *cause)
	handleDerived(c, m)
	c.loop.trail.end(c.loop.elapsed(), "")
}

// pack converts an envelope to a parcel.
func pack[M any](l *loop, env *envelope[M]) parcel {
	if l.isMessage(env.sig) {
		return parcel{env.msg, env.sig}
	}
	return parcel{sig: env.sig}
}

// unpack converts a parcel to an envelope.
func unpack[M any](p parcel) envelope[M] {
	m, _ := p.message.(M) // A signal has no message, and a message may be nil.
	return envelope[M]{m, p.sig}
}

func (c *Context[M]) construct() any {
	c.actor = c.constructor(c)
	return c.incarnation()
}

func (c *Context[M]) incarnation() any          { return c.actor }
func (c *Context[M]) messageType() reflect.Type { return reflect.TypeFor[M]() }

func (c *Context[M]) receive(message any) {
	m, _ := message.(M) // a message may be nil
	c.handle(m)
}

func (c *Context[M]) size() (waiting, capacity int) { return len(c.queue), cap(c.queue) }

func (c *Context[M]) poll() (p parcel, found bool) {
	select {
	case env := <-c.queue:
		return pack(&c.loop, &env), true
	default:
		return p, false
	}
}

func (c *Context[M]) offer(p parcel) bool {
	select {
	case c.queue <- unpack[M](p):
		return true
	default:
		return false
	}
}

func (c *Context[M]) wait(p parcel) (sent bool) {
	select {
	case c.queue <- unpack[M](p):
		return true
	case idle, parked := <-c.loop.box.done:
		if parked {
			go idle.run()
		}
		return false
	}
}

// grow replaces the queue with one of twice the capacity. Only a [Simulator] calls it; see [simState].
func (c *Context[M]) grow() {
	larger := make(chan envelope[M], 2*cap(c.queue))
	for range len(c.queue) {
		larger <- <-c.queue
	}
	c.queue = larger
}
