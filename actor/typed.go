package actor

import "reflect"

// A [Context] is a whole actor, in one allocation. The compiler makes a copy of its code for each type of messages, so
// only what must not put a message behind an interface is here: the way of a message into the mailbox and to the
// handler. Everything else is in loop, which is compiled once. The compiler also makes each method a second time, for
// the tables of the type, so what needs no method is a function.
//
// A struct with a field of type Ref[M], or of another generic type with methods, has each package that sees the struct
// compile them for M again. So structs that many packages see have an interface there.

// envelope is an entry in a mailbox: a message, or a signal of the runtime. Both travel in one channel, because a
// receive from one channel costs a third of a select over three.
type envelope[M any] struct {
	msg M
	sig *signal // nil for a plain message
}

// parcel is an envelope for code that does not know the type of the messages.
type parcel struct {
	message any // nil for a signal of the runtime
	sig     *signal
}

// typed is what a loop needs of its [Context].
type typed interface {
	// construct makes a new incarnation, and returns nil if the constructor does.
	construct() any
	// incarnation returns the present one.
	incarnation() any
	messages() reflect.Type
	receive(message any)
	pump() (parked bool)

	// These are the operations of the queue. poll and offer do not wait. wait does, until the parcel is in the queue or
	// rest has a value.
	size() (waiting, room int)
	poll() (p parcel, found bool)
	offer(parcel) bool
	wait(parcel) (sent bool)
	grow()
}

// send tries to queue the message, and does more only if that fails. sig is that of a request. by is the trail of the
// sender, or nil.
func (c *Context[M]) send(m M, sig *signal, by *trail) Delivery {
	box := &c.loop.box
	if box.probe != nil {
		sig = box.probe.stamp(&c.loop, sig, len(c.queue))
	}
	if !box.slow {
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
	return c.loop.send(parcel{m, sig}, by)
}

// sendWait waits for room. It selects only if there is none, because that takes three times as long.
func (c *Context[M]) sendWait(m M, sig *signal) Delivery {
	box := &c.loop.box
	if box.probe != nil {
		sig = box.probe.stamp(&c.loop, sig, len(c.queue))
	}
	if !box.slow {
		return c.enqueueOrWait(m, sig)
	}
	sig = c.loop.ensureTag(sig)
	if r := c.loop.recorder(); r != nil { // This is the path of a node's input, so it avoids the cost of a parcel.
		return r.sent(c.enqueueOrWait(m, r.stamp(&c.loop, sig, false)))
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
	case <-box.rest:
		return c.loop.sendDead(parcel{m, sig})
	}
}

// pump is the message loop of a live actor. It returns after a panic, at the end, or when the actor is parked: then the
// actor belongs to another goroutine. It handles all queued messages before it does anything else.
func (c *Context[M]) pump() (parked bool) {
	var env envelope[M]
	defer func() {
		if value := recover(); value != nil {
			c.loop.panicked(value, pack(&c.loop, &env))
			c.loop.settle()
			if probe := c.loop.box.probe; probe != nil {
				probe.end(&c.loop)
			}
		}
	}()
	l, queue := &c.loop, c.queue
	recorder, slow := l.recorder(), l.box.slow || l.box.onDemand
	// A burst has a single message if a sender may drop the next one, or if each message is a step of a recording.
	single := l.box.overflow == DropOldest || recorder != nil
	for l.phase.receives() {
		if !slow {
			env = <-queue
		} else if env, parked = next(c); parked {
			return true
		}
		burst := len(queue)
		l.deepest = max(l.deepest, int32(burst)+1)
		if l.box.probe != nil {
			burst = l.box.probe.begin(l, burst)
		}
		if single {
			if burst = 0; recorder != nil {
				env.sig = recorder.beginStep(l, env.sig)
			}
		}
		for {
			if l.phase == running && (env.sig == nil || env.sig.request != nil && !env.sig.request.isAnswerFor(l)) {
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
		env = envelope[M]{} // an idle actor must not keep a message alive
		if l.stopAsked || l.idles {
			l.settle()
		}
		if l.box.probe != nil {
			l.box.probe.end(l)
		}
	}
	return false
}

// next returns the next envelope of an actor that is traced or [OnDemand]. It flushes the trace before the actor waits.
func next[M any](c *Context[M]) (env envelope[M], parked bool) {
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
		c.loop.leave()
		if len(c.queue) == 0 || !c.loop.takeBack() {
			return env, true
		}
	}
}

func (c *Context[M]) handle(m M) {
	c.loop.received++
	c.actor.Receive(c, m)
}

// handleDerived handles a message that was not in the mailbox, but was made from a signal: a reply, a timer or the
// like.
func handleDerived[M any](c *Context[M], m M) {
	if c.loop.trail != nil {
		c.loop.trail.derived(m)
	}
	returned := false
	defer func() {
		if !returned {
			c.loop.blame(m)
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

func pack[M any](l *loop, env *envelope[M]) parcel {
	if l.isMessage(env.sig) {
		return parcel{env.msg, env.sig}
	}
	return parcel{sig: env.sig}
}

func unpack[M any](p parcel) envelope[M] {
	m, _ := p.message.(M) // a signal has none, and a message may be nil
	return envelope[M]{m, p.sig}
}

func (c *Context[M]) construct() any {
	c.actor = c.constructor(c)
	return c.incarnation()
}

func (c *Context[M]) incarnation() any       { return c.actor }
func (c *Context[M]) messages() reflect.Type { return reflect.TypeFor[M]() }

func (c *Context[M]) receive(message any) {
	m, _ := message.(M) // a message may be nil
	c.handle(m)
}

func (c *Context[M]) size() (waiting, room int) { return len(c.queue), cap(c.queue) }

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
	case idle, parked := <-c.loop.box.rest:
		if parked {
			go idle.run()
		}
		return false
	}
}

// grow replaces the queue by one of twice the size. Only a [Simulator] does that: see simulated.
func (c *Context[M]) grow() {
	larger := make(chan envelope[M], 2*cap(c.queue))
	for range len(c.queue) {
		larger <- <-c.queue
	}
	c.queue = larger
}
