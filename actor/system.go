package actor

import (
	"context"
	"errors"
	"time"

	"eddy/internal/recording"
)

// System is a named tree of actors, such as a node. Its root supervises the top-level actors, and terminates the System
// when one of them exhausts its restart budget.
type System struct {
	name         string
	incarnation  int // number of earlier systems with this name on the Simulator
	exec         Executor
	tape         tape // the executor, if it records or replays; otherwise nil
	observer     Observer
	failuresOnly bool          // the observer is the default one, which ignores all records but failures
	tracing      *Tracing      // nil if the system is not traced
	probeConfig  *probeConfig  // nil without metrics and profile labels
	watchdog     time.Duration // the timeout of [WithWatchdog]; 0 without one
	overrides    *[]override   // nil without overrides; a pointer, so that System stays comparable
	root         *loop
	done         chan struct{} // closed when the root has terminated
	err          error         // valid once done is closed
}

// Executor runs actors. [Live] runs each actor in its own goroutine. A [Simulator] runs them one step at a time, in
// virtual time.
type Executor interface {
	elapsed() time.Duration // reads the monotonic clock
	now() time.Time         // reads the wall clock
	startTime() time.Time
	nextIncarnation(name string) (incarnation int)
	seeds(of *identity, incarnation int) (uint64, uint64) // returns the seeds of an actor's generator
	launch(*loop)                                         // starts running a new actor
	initialCapacity(capacity int) int                     // returns the initial size of a mailbox's queue
	newWaker() waker
	caller() *caller                               // returns the inbox for a [Call]
	await(c *caller, within time.Duration) *signal // returns nil after a timeout
	awaitContext(ctx context.Context, c *caller) *signal
	awaitDone(done <-chan struct{})
	census(inbox) *census                // returns nil if the actor has terminated or does not respond
	adopt(root *loop, child *core) error // makes child a top-level actor
}

// SystemOption configures a [System].
type SystemOption func(*System)

// WithObserver reports the life cycle events of the system's actors, and rejected messages, to o. It does not report
// messages that are handled. In a live system Record is called from many goroutines, and must not block for long.
// Without this option, a system reports panics, restarts and escalations on standard error; a nil Observer silences
// that.
func WithObserver(o Observer) SystemOption {
	return func(s *System) { s.observer, s.failuresOnly = o, false }
}

// NewSystem starts a system without actors.
func NewSystem(name string, on Executor, opts ...SystemOption) *System {
	s := &System{name: name, incarnation: on.nextIncarnation(name), exec: on, observer: newFailureReporter(), failuresOnly: true, done: make(chan struct{})}
	s.tape, _ = on.(tape)
	for _, opt := range opts {
		opt(s)
	}
	root := newContext(s, nil, "", func(*Context[struct{}]) Actor[struct{}] {
		return Func[struct{}](func(*Context[struct{}], struct{}) {})
	}, []Option{Restarts(0, 0), Capacity(rootCapacity), StopWithin(time.Hour)})
	s.root = &root.loop
	on.launch(s.root)
	if s.watchdog > 0 {
		go s.runWatchdog()
	}
	return s
}

// rootCapacity is the mailbox capacity of a system's root, which receives only signals.
const rootCapacity = 16

// Name returns the name of the system.
func (s *System) Name() string { return s.name }

// Executor returns the executor of the system.
func (s *System) Executor() Executor { return s.exec }

// Elapsed returns the time since the executor started. It is monotonic, and virtual on a [Simulator].
func (s *System) Elapsed() time.Duration {
	if s.tape != nil {
		return s.tape.clock()
	}
	return s.exec.elapsed()
}

// Began returns the wall-clock time at which the executor started.
func (s *System) Began() time.Time { return s.exec.startTime() }

// Incarnation returns the number of earlier systems with the same name on the same [Simulator]. It is 0 for a live
// system.
func (s *System) Incarnation() int { return s.incarnation }

func (s *System) owner() *core    { return nil }
func (s *System) system() *System { return s }

// record passes r to the system's observer, if there is one.
func (s *System) record(r Record) {
	if s.observer == nil || s.failuresOnly && !r.Kind.isFailure() {
		return
	}
	observed := r // Copy r, so that it escapes only if there is an observer.
	observed.At, observed.System = s.exec.elapsed(), s.name
	s.observer.Record(&observed)
}

// rootEnded marks the system as terminated. cause is nil after an ordinary stop.
func (s *System) rootEnded(cause error) {
	s.err = cause
	close(s.done)
}

// Done returns a channel that is closed when every actor has terminated or has been abandoned.
func (s *System) Done() <-chan struct{} { return s.done }

// Err returns the failure that terminated the system. It returns nil while the system is running, and after an ordinary
// stop.
func (s *System) Err() error {
	select {
	case <-s.done:
		return s.err
	default:
		return nil
	}
}

// Stop stops all actors and waits for them to terminate. If some are still busy when the timeout expires, it returns a
// [*HungError] with their paths. If the system has already failed, it returns that failure.
func (s *System) Stop(within time.Duration) error {
	s.BeginStop(within)
	s.exec.awaitDone(s.done)
	return s.err
}

// BeginStop is like [System.Stop], but does not wait; use [System.Done] for that. With a timeout of 0, the system
// terminates immediately and abandons the actors that are not idle.
func (s *System) BeginStop(within time.Duration) {
	order := newStopOrder(s.Elapsed(), within)
	s.root.deliver(&signal{action: stopRequest{order}})
}

// Spawn starts an actor under s and returns its [Ref], which accepts messages immediately. The name must be unique
// under s. It may contain a slash to group children, as in link/n7. Spawn panics if the name is taken or malformed. If
// s is terminating, the actor does not start, and sends to the Ref return [Stopped].
func Spawn[M any](s Scope, name string, construct Constructor[M], opts ...Option) Ref[M] {
	c := newContext(s.system(), s.owner(), name, construct, opts)
	c.loop.launch(s.owner())
	return Ref[M]{c}
}

// newContext allocates an actor without starting it.
func newContext[M any](sys *System, parent *core, name string, construct Constructor[M], opts []Option) *Context[M] {
	c := &Context[M]{constructor: construct}
	c.queue = make(chan envelope[M], c.loop.init(c, sys, parent, name, opts))
	return c
}

// init initialises an actor that has not started yet, and returns the initial capacity of its queue.
func (l *loop) init(c typed, sys *System, parent *core, name string, opts []Option) (capacity int) {
	path := name
	if parent != nil && parent.id.path != "" {
		path = parent.id.path + "/" + name
	}
	o := defaultOptions()
	for _, opt := range opts {
		o = opt(o)
	}
	if sys.overrides != nil && path != "" {
		o = sys.applyOverrides(path, o)
	}
	l.id, l.inbox, l.parent, l.limits = identity{sys: sys, path: path}, l, parent, o.budget.shared()
	l.typed, l.box = c, newMailbox(sys, o)
	if o.hasServiceTime && !isLive(sys.exec) && sys.tape == nil {
		l.box.sim = &simState{serviceTime: o.serviceTime, hasServiceTime: true} // loop.simulate sets the other fields.
	}
	if sys.tracing != nil {
		l.trail = newTrail(sys, path, c.messageType())
	}
	if sys.tape != nil {
		l.box.tapeState = &tapeState{Actor: recording.Actor{Path: path}}
		sys.tape.registerActor(l)
	}
	if sys.probeConfig != nil {
		l.box.probe = newProbe(sys, path)
	}
	return sys.exec.initialCapacity(o.capacity + reservedSlots)
}

// launch starts the actor under its parent. A nil parent means the root of the system.
func (l *loop) launch(parent *core) {
	sys := l.id.sys
	var err error
	if parent == nil {
		l.parent = &sys.root.core
		err = sys.exec.adopt(sys.root, &l.core)
	} else {
		err = parent.adopt(&l.core)
	}
	switch {
	case errors.Is(err, ErrStopped):
		l.closeMailbox()
	case err != nil:
		panic(err)
	default:
		sys.exec.launch(l)
	}
}

// adoption is a request to a system's root to add a top-level actor as its child.
type adoption struct {
	sig   signal
	child *core
	done  chan error // receives the result; buffered, so the root never blocks
}

func (*adoption) name() string        { return "adopt" }
func (a *adoption) apply(l *loop)     { a.done <- l.adopt(a.child) }
func (a *adoption) undelivered(*loop) { a.done <- ErrStopped }
