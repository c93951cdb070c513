package actor

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"time"
)

// loop is the part of an actor's message loop that does not depend on the message type; the rest is in [Context]. It
// passes the contents of the mailbox to the current incarnation.
type loop struct {
	typed typed // the actor's *Context[M], with its type parameter erased
	box   mailbox
	core

	runFunc  func()     // for an [OnDemand] actor: the method run, which a go statement can start without allocating
	random   *rand.Rand // nil until the actor calls [Context.Rand]
	received uint64     // number of messages handled
	late     int32      // number of outcomes that arrived for requests that were no longer pending
	maxDepth int32      // largest number of entries that the mailbox has held

	stopRequested bool // the actor has called [Context.Stop]
	isIdler       bool // the incarnation is an Idler
	atMarker      bool // the next entries are in the backlog of a [liveQueue]
	hasKept       bool // that backlog may hold messages that were kept during a restart
}

// typeName returns the name of the actor's message type.
func (l *loop) typeName() string { return l.typed.messageType().String() }

// rand returns the actor's random number generator, which it seeds on first use.
func (l *loop) rand() *rand.Rand {
	if l.random == nil {
		a, b := l.id.sys.exec.seeds(&l.id, int(l.restarts))
		l.random = rand.New(rand.NewPCG(a, b))
	}
	return l.random
}

// noteDepth updates the high-water mark of the mailbox.
func (l *loop) noteDepth(depth int) {
	if int32(depth) > l.maxDepth {
		l.maxDepth = int32(depth)
	}
}

// run is the main function of a live actor's goroutine. It returns when the actor has terminated, or when an [OnDemand]
// actor becomes idle and is parked.
func (l *loop) run() {
	if l.hooks != nil || l.phase == starting {
		l.attach()
	}
	for l.phase != finishing {
		p, from := l.typed.pump()
		if from == fromParking {
			return
		}
		l.afterPump(p, from)
	}
	l.finish()
}

// afterPump handles the entry that the typed loop has returned, if any. It is separate from run because an idle actor
// waits below run's stack frame, and a larger frame would make its stack grow.
func (l *loop) afterPump(p parcel, from source) {
	if from == fromChannel && !(liveQueue{l}).received(p) {
		return
	}
	if from != fromNowhere {
		l.handle(p)
	}
	l.settle()
}

// attach is called when a goroutine begins to run a live actor, and starts the actor if it is new.
func (l *loop) attach() {
	l.hooks.attach()
	if l.phase == starting {
		l.handle(parcel{sig: startSignal})
		l.settle()
	}
}

// resume continues a live actor whose goroutine has exited during a step.
func (l *loop) resume() {
	l.settle()
	l.run()
}

// step makes the actor handle one entry of its mailbox, or startSignal.
func (l *loop) step(p parcel) {
	l.handle(p)
	l.settle()
	if l.phase == finishing {
		l.finish()
	}
}

// handle handles one entry. A panic in the handler makes the actor fail.
func (l *loop) handle(p parcel) {
	returned := false
	defer func() {
		if !returned {
			l.failStep(recover(), p)
		}
	}()
	l.hooks.begin(p.sig)
	l.dispatch(p)
	l.hooks.end(false)
	returned = true
}

// dispatch applies a signal, or handles or discards a message, depending on the phase.
func (l *loop) dispatch(p parcel) {
	wasDraining := l.phase == draining
	switch {
	case !p.sig.isMessage():
		p.sig.action.apply(l)
	case l.handlesMessages():
		l.typed.receive(p.message)
	default:
		l.discard(p, ErrStopped)
	}
	if wasDraining && l.phase == draining {
		l.countDrained(p.sig.isMessage() || p.sig.action != poke{}, l.backlog())
	}
}

// maxImmediateStarts limits how often an actor is constructed in one step. An actor that can never start, and has no
// limit on its restarts, must still notice that it is told to stop.
const maxImmediateStarts = 100

// settle does what is due after a step: it starts the next incarnation, begins a stop that the actor has requested, or
// calls Idle. Each of these can make another one due. It is called from the outermost loop
// rather than from a handler, so that repeated failures do not recurse.
func (l *loop) settle() {
	for starts, idled := 0, false; ; {
		switch {
		case l.phase == renewing && starts == maxImmediateStarts:
			l.postponeStart(time.Millisecond)
		case l.phase == renewing:
			starts, idled = starts+1, false
			l.protect(l.construct)
		case l.stopRequested:
			l.stopRequested = false
			l.stop(nil, l.backlog())
		case l.isIdler && !idled && l.phase.active() && l.backlog() == 0:
			idled = true
			l.protect(l.typed.incarnation().(Idler).Idle)
		default:
			return
		}
	}
}

// construct starts a new incarnation.
func (l *loop) construct() {
	l.phase = running
	actor := l.typed.construct()
	if actor == nil {
		panic("actor: constructor returned nil")
	}
	_, l.isIdler = actor.(Idler)
	l.started()
}

// finish terminates the actor, and notifies its parent and watchers. Its parts are separate functions, and it is called
// from the outermost loop, so that a short-lived actor never grows its goroutine's initial stack.
func (l *loop) finish() {
	l.callStopped()
	l.release()
	l.recordTermination()
	l.box.queue.close()
	l.notifyTermination()
	l.hooks.idle()
}

func (l *loop) callStopped() {
	if stopper, ok := l.typed.release().(Stopper); ok {
		l.protect(stopper.Stopped)
	}
}

// protect calls code of the actor that does not handle a message. A panic in it makes the actor fail.
func (l *loop) protect(f func()) {
	returned := false
	defer func() {
		if !returned {
			l.failStep(recover(), parcel{sig: pokeSignal})
		}
	}()
	l.hooks.tracer().activate() // No entry precedes f after runtime.Goexit, or in a simulated step that only terminates.
	f()
	returned = true
}

// goexit is the value of the [PanicError] for a call of runtime.Goexit.
const goexit = "runtime.Goexit"

// failStep handles a panic that occurred while the actor was handling p. value is nil for runtime.Goexit,
// which counts as a panic.
func (l *loop) failStep(value any, p parcel) {
	if p.sig.isMessage() {
		l.setPanicMessage(p.message)
	}
	f := l.ensureFailure()
	var err error = newPanicError(l.id.path, value)
	l.record(&Record{Kind: RecordPanic, Err: err, Type: f.panicMessageType})
	f.panicMessageType = ""
	if p.sig.isMessage() {
		refuse(p, err)
	}
	l.hooks.end(true)
	if l.phase == finishing {
		err = fmt.Errorf("while stopping: %w", err)
	}
	l.fail(err)
	if value != nil {
		return
	}
	l.hooks.idle()
	if isLive(l.id.sys.exec) { // This goroutine is exiting.
		go l.resume()
	}
}

// setPanicMessage stores the type of the message whose handler is panicking, for the record of the panic.
func (l *loop) setPanicMessage(message any) {
	f := l.ensureFailure()
	f.panicMessageType = l.typeName()
	defer func() { _ = recover() }() // The message's MessageType method may panic too.
	f.panicMessageType = cmp.Or(l.messageName(message), f.panicMessageType)
}

// requestStop sends the actor a stop signal. It returns false if the actor has already terminated.
func (l *loop) requestStop() bool {
	if !l.isAlive() {
		return false
	}
	l.deliver(&signal{action: stopRequest{}})
	return true
}
