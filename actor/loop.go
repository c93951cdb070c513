package actor

import (
	"fmt"
	"math/rand/v2"
)

// loop is the part of an actor's message loop that does not depend on the message type; the rest is in [Context]. It
// passes the contents of the mailbox to the current incarnation.
type loop struct {
	core
	typed typed // the actor's Context
	box   mailbox

	requests requests
	random   *rand.Rand
	received uint64
}

func (l *loop) typeName() string { return l.typed.messages().String() }

func (l *loop) rand() *rand.Rand {
	if l.random == nil {
		a, b := l.id.sys.exec.seeds(&l.id, int(l.restarts))
		l.random = rand.New(rand.NewPCG(a, b))
	}
	return l.random
}

// run is the goroutine of a live actor. It returns when the actor has terminated or is parked.
func (l *loop) run() {
	returned := false
	defer func() {
		if !returned { // a handler called runtime.Goexit
			l.failOnGoexit()
			go l.run()
		}
	}()
	if l.box.probe != nil {
		l.box.probe.enter(l)
	}
	if r := l.recorder(); r != nil && l.phase == starting {
		r.startActor(l)
	} else if l.phase == starting {
		l.start()
	}
	for l.phase != ended {
		if parked := l.typed.pump(); parked {
			returned = true
			return
		}
		l.turn()
	}
	l.endStep()
	returned = true
}

// failOnGoexit treats a handler's call of runtime.Goexit as a failure.
func (l *loop) failOnGoexit() {
	if r := l.recorder(); r != nil {
		r.log.Abort("a handler of " + l.id.path + " called runtime.Goexit")
	}
	l.fail(l.recordPanic("runtime.Goexit"))
}

// turn starts the next incarnation, or finishes the actor, once its children have terminated. It runs at the bottom of
// the stack, so that repeated failures do not nest, and a short-lived actor never grows its goroutine's initial stack.
func (l *loop) turn() {
	for l.phase == renewing {
		l.incarnate()
	}
	if l.phase == finishing {
		l.finish()
	}
}

// perform takes one step: it starts the actor if it is new, and otherwise handles the parcel. The simulator, a recording
// and a replay run actors in such steps.
func (l *loop) perform(p parcel) {
	if l.phase == starting {
		l.start()
	} else {
		l.handle(p)
	}
	l.settle()
	l.turn()
}

func (l *loop) start() {
	l.record(Record{Kind: RecordSpawn})
	l.incarnate()
}

// incarnate begins an incarnation: it calls the constructor. A panic in it is a failure like any other.
func (l *loop) incarnate() {
	defer func() {
		if value := recover(); value != nil {
			l.fail(l.recordPanic(value))
		}
	}()
	l.phase = running
	actor := l.typed.construct()
	if actor == nil {
		panic("the constructor returned no actor")
	}
	_, l.isIdler = actor.(Idler)
	if l.failure == nil {
		return
	}
	kept := l.failure.kept
	l.failure.hung, l.failure.kept = nil, nil
	for _, p := range kept {
		l.handle(p) // If the handler panics, the remaining messages are kept for the next incarnation.
	}
}

// keep stores a message that arrived during a restart. It stores no more than the mailbox could hold.
func (l *loop) keep(p parcel) {
	f := l.ensureFailure()
	if len(f.kept) >= int(l.box.capacity) {
		l.countRejected()
		reject(p, ErrFull)
		return
	}
	f.kept = append(f.kept, p)
}

func (l *loop) rejectKept() {
	if l.failure == nil {
		return
	}
	kept := l.failure.kept
	l.failure.kept = nil
	for _, p := range kept {
		l.rejectDead(p)
	}
}

// handle handles one parcel. A panic in the handler makes the actor fail.
func (l *loop) handle(p parcel) {
	defer func() {
		if value := recover(); value != nil {
			l.panicked(value, p)
		}
	}()
	l.dispatch(p)
}

// settle runs after a burst of messages. It begins a stop that the actor has requested, and calls Idle on an [Idler]
// whose mailbox is empty.
func (l *loop) settle() {
	if l.stopAsked && l.phase == running {
		l.stop(nil, l.backlog())
	}
	if l.isIdler && l.phase.active() && l.backlog() == 0 {
		if err := l.try(l.typed.incarnation().(Idler).Idle); err != nil {
			l.fail(err)
		}
	}
}

// try calls one of the actor's hooks, and returns a panic in it as an error.
func (l *loop) try(hook func()) (err error) {
	defer func() {
		if value := recover(); value != nil {
			err = l.recordPanic(value)
		}
	}()
	hook()
	return nil
}

// panicked handles a panic that occurred while the actor was handling p.
func (l *loop) panicked(value any, p parcel) {
	if l.isMessage(p.sig) {
		l.blame(p.message)
	}
	err := l.recordPanic(value)
	if l.isMessage(p.sig) {
		reject(p, err)
	}
	l.trail.end(l.elapsed(), "panic")
	l.fail(err)
}

func (l *loop) recordPanic(value any) *PanicError {
	err := newPanicError(l.id.path, value)
	l.record(Record{Kind: RecordPanic, Err: err, Type: l.takeBlame()})
	return err
}

// dispatch handles one parcel, in any phase.
func (l *loop) dispatch(p parcel) {
	if t := p.sig.tag(); t != nil && l.box.probe != nil {
		l.box.probe.received(l, t)
	}
	if p.sig.tag() != nil && l.trail != nil && l.handlesMessages() { // Otherwise it is kept or rejected.
		l.beginTraced(p)
		l.dispatchBare(p)
		l.trail.end(l.elapsed(), "")
		return
	}
	l.dispatchBare(p)
}

func (l *loop) dispatchBare(p parcel) {
	wasDraining := l.phase == draining
	switch {
	case !l.isMessage(p.sig):
		sig := p.sig.bare()
		l.release(sig)
		sig.action.apply(l)
	case l.handlesMessages():
		l.typed.receive(p.message)
	case l.phase.betweenIncarnations():
		l.keep(p)
	default:
		l.rejectDead(p)
	}
	if wasDraining && l.phase == draining {
		l.drained(l.backlog())
	}
}

func (l *loop) askToStop() bool {
	if !l.isStoppable() {
		return false
	}
	l.deliver(&signal{action: stopRequest{}})
	return true
}

// finish terminates the actor, and notifies its parent and watchers.
func (l *loop) finish() {
	if stopper, ok := l.typed.incarnation().(Stopper); ok {
		if err := l.try(stopper.Stopped); err != nil && l.cause() == nil {
			l.ensureFailure().cause = fmt.Errorf("while stopping: %w", err)
		}
	}
	l.rejectKept()
	if l.timers != nil {
		l.timers.waker.cancel()
	}
	l.phase = ended
	l.box.probe.flush(l, true)
	l.recordEnd()
	l.die()
	l.announceEnd()
}
