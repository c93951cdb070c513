package actor

import (
	"time"

	"eddy/internal/recording"
)

// tape is the interface that a [Recording] and a [Replay] share. The runtime passes every nondeterministic value
// through it: a Recording stores the value, and a Replay substitutes the stored one. Other systems have no tape.
type tape interface {
	// registerActor registers a new actor.
	registerActor(l *loop)
	// send sends a message; if wait is set, it blocks as SendWait does.
	send(to *loop, p parcel, wait bool) Delivery
	// deliver sends a signal.
	deliver(to *loop, sig *signal)
	// clock reads the monotonic clock.
	clock() time.Duration
	// intValue returns the result of read, which must not be negative.
	intValue(read func() int) int
	// external calls f, which stores its result in the variable that result points to.
	external(result any, f func())
	// output records or checks a line that leaves the system.
	output(line []byte)
}

// tapeState is the part of an actor that only a tape needs.
type tapeState struct {
	recording.Actor
	recorder *recorder        // nil in a replay
	self     recording.Ticket // stands for the start of the actor, and for the steps that no message causes
	number   uint64           // in a replay, the actor's number
	pending  int              // in a replay, the messages that were sent to it and have not been handled
}

// External calls f, which reads or changes something outside the actors, such as a file or the environment, and returns
// its results. In a [Recording] the results are recorded, and a [Replay] returns them without calling f. So they must
// be plain data, as for [Do], and f must not send messages.
//
// External does not make f non-blocking. It is for code that sets actors up, and for actors whose job is to wait for a
// disk. Other actors use Do.
func External[T any](s Scope, f func() (T, error)) (T, error) {
	t := s.system().tape
	if t == nil {
		return f()
	}
	var a Answer[T]
	t.external(&a, func() { a.Value, a.Err = f() })
	return a.Value, a.Err
}

// Output reports to a [Recording] that the calling handler is writing a line out of the system, so that a [Replay] can
// check that it writes the same line. It does nothing on other executors.
func (s *System) Output(line []byte) {
	if s.tape != nil {
		s.tape.output(line)
	}
}

// backlog returns the number of queued messages and signals. Use it when the number affects what the actor does,
// because a recording stores it.
func (l *loop) backlog() int {
	if t := l.id.sys.tape; t != nil {
		return t.intValue(l.queueLen)
	}
	return l.queueLen()
}

// depth returns the number of queued messages and signals, for a trace.
func (l *loop) depth() int {
	if l.box.tapeState != nil {
		return l.box.tapeState.pending + l.queueLen()
	}
	return l.queueLen()
}

// isAlive reports whether the actor has not terminated. A recording stores the result, because it affects the caller.
func (l *loop) isAlive() bool {
	t := l.id.sys.tape
	if t == nil {
		return !l.hasEnded()
	}
	return t.intValue(func() int { return map[bool]int{false: 1}[l.hasEnded()] }) == 1
}
