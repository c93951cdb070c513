package actor

import (
	"fmt"
	"math/rand/v2"
)

// loop is the part of an actor's message loop that does not depend on the message type; the rest is in [Context]. It
// passes the contents of the mailbox to the current incarnation.
type loop struct {
	core
	typed typed // the actor's *Context[M], with its type parameter erased
	box   mailbox

	requests requestTracker
	random   *rand.Rand // nil until the actor calls [Context.Rand]
	received uint64     // number of messages handled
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

// run is the main function of a live actor's goroutine. It returns when the actor has terminated, or when an [OnDemand]
// actor becomes idle and is parked.
func (l *loop) run() {
	returned := false
	defer func() {
		if !returned { // a handler called runtime.Goexit
			l.failOnGoexit()
			go l.run()
		}
	}()
	if l.box.probe != nil {
		l.box.probe.attach(l)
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
		l.transition()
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

// transition starts the next incarnation, or finishes the actor, once its children have terminated. It is called from
// the outermost loop rather than from a handler, so that repeated failures do not recurse, and a short-lived actor
// never grows its goroutine's initial stack.
func (l *loop) transition() {
	for l.phase == renewing {
		l.startIncarnation()
	}
	if l.phase == finishing {
		l.finish()
	}
}

// runStep runs one step: it starts the actor if it is new, and otherwise handles p. [Simulator], [Recording] and
// [Replay] all drive actors one step at a time.
func (l *loop) runStep(p parcel) {
	if l.phase == starting {
		l.start()
	} else {
		l.handle(p)
	}
	l.afterBurst()
	l.transition()
}

// start records the spawn and starts the first incarnation.
func (l *loop) start() {
	l.record(Record{Kind: RecordSpawn})
	l.startIncarnation()
}

// startIncarnation starts a new incarnation by calling the constructor. A panic in the constructor is handled like a
// panic in a handler.
func (l *loop) startIncarnation() {
	defer func() {
		if value := recover(); value != nil {
			l.fail(l.recordPanic(value))
		}
	}()
	l.phase = running
	actor := l.typed.construct()
	if actor == nil {
		panic("actor: constructor returned nil")
	}
	_, l.isIdler = actor.(Idler)
	if l.failure == nil {
		return
	}
	stashed := l.failure.stashed
	l.failure.hung, l.failure.stashed = nil, nil
	for _, p := range stashed {
		l.handle(p) // If the handler panics, the remaining messages are kept for the next incarnation.
	}
}

// stash buffers a message that arrived during a restart, for the next incarnation. The mailbox's capacity limits the
// number of buffered messages.
func (l *loop) stash(p parcel) {
	f := l.ensureFailure()
	if len(f.stashed) >= int(l.box.capacity) {
		l.countRejected()
		reject(p, ErrFull)
		return
	}
	f.stashed = append(f.stashed, p)
}

// rejectStashed rejects the messages that arrived during a restart.
func (l *loop) rejectStashed() {
	if l.failure == nil {
		return
	}
	stashed := l.failure.stashed
	l.failure.stashed = nil
	for _, p := range stashed {
		l.rejectDead(p)
	}
}

// handle handles one parcel. A panic in the handler makes the actor fail.
func (l *loop) handle(p parcel) {
	defer func() {
		if value := recover(); value != nil {
			l.handlePanic(value, p)
		}
	}()
	l.dispatch(p)
}

// afterBurst runs after a burst of messages. It begins a stop that the actor has requested, and calls Idle on an
// [Idler] whose mailbox is empty.
func (l *loop) afterBurst() {
	if l.stopRequested && l.phase == running {
		l.stop(nil, l.backlog())
	}
	if l.isIdler && l.phase.active() && l.backlog() == 0 {
		if err := l.callHook(l.typed.incarnation().(Idler).Idle); err != nil {
			l.fail(err)
		}
	}
}

// callHook calls one of the actor's hooks, and returns a panic in it as an error.
func (l *loop) callHook(hook func()) (err error) {
	defer func() {
		if value := recover(); value != nil {
			err = l.recordPanic(value)
		}
	}()
	hook()
	return nil
}

// handlePanic handles a panic that occurred while the actor was handling p.
func (l *loop) handlePanic(value any, p parcel) {
	if l.isMessage(p.sig) {
		l.setPanicMessage(p.message)
	}
	err := l.recordPanic(value)
	if l.isMessage(p.sig) {
		reject(p, err)
	}
	l.trail.end(l.elapsed(), "panic")
	l.fail(err)
}

// recordPanic records the panic that is being recovered, and returns it as an error.
func (l *loop) recordPanic(value any) *PanicError {
	err := newPanicError(l.id.path, value)
	l.record(Record{Kind: RecordPanic, Err: err, Type: l.takePanicMessageType()})
	return err
}

// dispatch handles one parcel, in any phase.
func (l *loop) dispatch(p parcel) {
	if t := p.sig.tag(); t != nil && l.box.probe != nil {
		l.box.probe.observeWait(l, t)
	}
	if p.sig.tag() != nil && l.trail != nil && l.handlesMessages() { // Otherwise p is stashed or rejected.
		l.beginTraced(p)
		l.dispatchUntraced(p)
		l.trail.end(l.elapsed(), "")
		return
	}
	l.dispatchUntraced(p)
}

// dispatchUntraced applies a signal, or handles, stashes or rejects a message, depending on the phase.
func (l *loop) dispatchUntraced(p parcel) {
	wasDraining := l.phase == draining
	switch {
	case !l.isMessage(p.sig):
		sig := p.sig.unwrap()
		l.releaseToken(sig)
		sig.action.apply(l)
	case l.handlesMessages():
		l.typed.receive(p.message)
	case l.phase.betweenIncarnations():
		l.stash(p)
	default:
		l.rejectDead(p)
	}
	if wasDraining && l.phase == draining {
		l.countDrained(l.backlog())
	}
}

// requestStop sends the actor a stop signal. It returns false if the actor has already terminated.
func (l *loop) requestStop() bool {
	if !l.isAlive() {
		return false
	}
	l.deliver(&signal{action: stopRequest{}})
	return true
}

// finish terminates the actor, and notifies its parent and watchers.
func (l *loop) finish() {
	if stopper, ok := l.typed.incarnation().(Stopper); ok {
		if err := l.callHook(stopper.Stopped); err != nil && l.cause() == nil {
			l.ensureFailure().cause = fmt.Errorf("while stopping: %w", err)
		}
	}
	l.rejectStashed()
	if l.timers != nil {
		l.timers.waker.cancel()
	}
	l.phase = ended
	l.box.probe.flush(l, true)
	l.recordTermination()
	l.closeMailbox()
	l.notifyTermination()
}
