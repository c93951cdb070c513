package actor

import (
	"context"
	"time"
)

// Executor runs actors. [Live] runs each actor in its own goroutine. A [Simulator] runs them one step at a time, in
// virtual time.
type Executor interface {
	// An executor decides what time it is and who runs next. Everything that is not deterministic passes through it, so
	// that a [Recording] can store it and a [Replay] can substitute it.

	elapsed() time.Duration // reads the monotonic clock, for records and statistics
	clock() time.Duration   // reads the monotonic clock, for callers whose behaviour depends on it
	now() time.Time         // reads the wall clock
	startTime() time.Time
	seeds(of *identity, incarnation int) (uint64, uint64) // returns the seeds of an actor's generator
	newWaker() waker

	nextIncarnation(name string) (incarnation int)
	prepare(l *loop, o options)          // gives a new actor its queue
	adopt(root *loop, child *core) error // makes child a top-level actor
	launch(*loop)                        // starts running a new actor
	census(*loop) *census                // returns nil if the actor has terminated or does not respond
	awaitDone(done <-chan struct{})

	// beginCall returns the inbox for a [Call], which expires at the timeout, when ctx is done, and
	// when the system has stopped. await returns the call's outcome, or nil if it has expired.
	beginCall(ctx context.Context, s *System, timeout time.Duration) *caller
	await(*caller) *signal
	endCall(*caller)

	// These methods are those of [unrecorded], except in a recording or a replay.

	send(to *loop, p parcel, s sender) Delivery
	discard(l *loop, p parcel, cause error) // discards an entry outside the actor's steps
	backlog(*loop) int
	value(read func() int) int     // returns the result of read, which must not be negative
	external(result any, f func()) // calls f, which stores its result in the variable that result points to
	output(line []byte)            // reports a line that the program writes
}

// unrecorded is embedded by the executors that neither record nor replay.
type unrecorded struct{}

func (unrecorded) send(to *loop, p parcel, s sender) Delivery { return to.admit(p, s) }
func (unrecorded) discard(l *loop, p parcel, cause error)     { l.discard(p, cause) }
func (unrecorded) backlog(l *loop) int                        { return l.box.queue.len() }
func (unrecorded) value(read func() int) int                  { return read() }
func (unrecorded) external(_ any, f func())                   { f() }
func (unrecorded) output([]byte)                              {}

// decide is Executor.value for a condition.
func decide(e Executor, condition func() bool) bool {
	return e.value(func() int {
		if condition() {
			return 1
		}
		return 0
	}) == 1
}

// External calls f, which reads or changes something outside the actors, such as a file or the environment, and returns
// its results. In a [Recording] the results are recorded, and a [Replay] returns them without calling f. So they must
// be plain data, as for [Do], and f must not send messages.
//
// External does not make f non-blocking. It is for code that sets actors up, and for actors whose job is to wait for a
// disk. Other actors use Do.
func External[T any](s Scope, f func() (T, error)) (T, error) {
	var a Answer[T]
	s.system().exec.external(&a, func() { a.Value, a.Err = f() })
	return a.Value, a.Err
}

// Output reports to a [Recording] that the calling handler is writing a line out of the system, so that a [Replay] can
// check that it writes the same line. It does nothing on other executors.
func (s *System) Output(line []byte) { s.exec.output(line) }
