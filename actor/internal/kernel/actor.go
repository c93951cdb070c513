package kernel

import (
	"math/rand/v2"
	"reflect"
)

// Actor is the part of an actor that does not depend on its message type; the rest is in [Cell]. Its methods belong to
// the goroutine that runs it, unless they say otherwise.
type Actor struct {
	typed typed // the actor's *Cell, with its type parameters erased
	box   mailbox
	core

	// runFunc is the method run of an actor.OnDemand actor. A go statement can start it without allocating.
	runFunc func()

	random   *rand.Rand // nil until the actor calls actor.Context.Rand
	received uint64     // number of messages handled
	round    int16      // the round of the watchdog for which the actor has checked in; see checkin.go

	stopRequested bool // the actor has called actor.Context.Stop
	isIdler       bool // the incarnation is an Idler
	hasIdled      bool // nothing has happened since the last call of Idle
	mayOvertake   bool // the current entry has come from the channel while others are in the overflow queue
	hasSeenLazy   bool // the actor has called mailbox.ensureLazyPart, so that it may read the field
	usesOverflow  bool // the next entry may be in the [overflowQueue]
}

// init initialises an actor that has not started yet.
func (a *Actor) init(c typed, sys *System, path string, o Options) {
	a.id = identity{sys: sys, path: path}
	a.inbox = a
	a.limits = o.Limits.shared()
	a.typed = c

	if sys.watchlist.round != nil {
		a.round = notCheckedIn
	}

	// The tracer must be the first hook, so the hooks come before Prepare, in which an executor may add its own.
	a.box.init(o)
	a.addHooks(o)
	a.box.queue = sys.exec.Prepare(a, o)

	// A live actor.OnDemand actor has this channel from Prepare, with a slot to park in. The others need no slot.
	if a.box.done == nil {
		a.box.done = make(chan *Actor)
	}
}

// actor returns the actor that c is part of.
func (c *core) actor() *Actor { return c.inbox.(*Actor) }

// The following methods return values that never change once the actor has started, so any goroutine may call them.

// Path returns the path of the actor in its system. It is empty for the root.
func (a *Actor) Path() string { return a.id.path }

// System returns the system that the actor belongs to.
func (a *Actor) System() *System { return a.id.sys }

// Parent returns the actor's supervisor, or nil for the root of a system.
func (a *Actor) Parent() *Actor {
	if a.parent == nil {
		return nil
	}
	return a.parent.actor()
}

// Serial returns 1 for the first child of a parent, 2 for the second, and so on.
func (a *Actor) Serial() int { return a.serial }

// Context returns the context that the actor's handlers are given.
func (a *Actor) Context() any { return a.typed.handlerContext() }

// MessageType returns the type of the actor's messages.
func (a *Actor) MessageType() reflect.Type { return a.typed.messageType() }

// Queue returns the queue that the executor has given the actor.
func (a *Actor) Queue() Queue { return a.box.queue }

// Capacity returns the number of messages at which the mailbox is full.
func (a *Actor) Capacity() int { return int(a.box.capacity) }

// Overflow returns the policy of the mailbox.
func (a *Actor) Overflow() Overflow { return a.box.overflow }

// IsWorker reports whether the actor runs blocking work for its parent.
func (a *Actor) IsWorker() bool { return a.box.isWorker }

// MaxWorkers returns the number of workers that the actor may have.
func (a *Actor) MaxWorkers() int { return int(a.limits.MaxWorkers) }

// The following methods use the actor's own state.

// Phase returns the state of the actor's life cycle.
func (a *Actor) Phase() Phase { return a.phase }

// Restarts returns the number of restarts so far, which also identifies the incarnation.
func (a *Actor) Restarts() int32 { return a.restarts }

// Received returns the number of messages that the actor has handled.
func (a *Actor) Received() uint64 { return a.received }

// Callback is passed to the hooks instead of a message, if a callback handles the outcome of a request.
type Callback struct{}

// CountReceived counts an outcome that the actor handles without a message, and notifies the hooks.
func (a *Actor) CountReceived() {
	a.received++
	if a.hooks.wantMessages() {
		a.hooks.receive(Callback{})
	}
}

// Incarnation returns the value that the constructor has returned most recently, or nil.
func (a *Actor) Incarnation() any { return a.typed.incarnation() }

// Children returns the actor's children.
func (a *Actor) Children() (all []*Actor) {
	for _, child := range a.family.members() {
		all = append(all, child.actor())
	}
	return all
}

// BacksOff reports whether a restarting actor is only waiting for its backoff to pass.
func (a *Actor) BacksOff() bool { return a.failure != nil && a.failure.backsOff }

// StopSelf makes the actor stop when its current handler returns.
func (a *Actor) StopSelf() { a.stopRequested = true }

// Rand returns the actor's random number generator, which it seeds on first use.
func (actor *Actor) Rand() *rand.Rand {
	if actor.random == nil {
		a, b := actor.id.sys.exec.Seeds(actor)
		actor.random = rand.New(rand.NewPCG(a, b))
	}
	return actor.random
}
