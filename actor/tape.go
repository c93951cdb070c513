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
	// intValue returns the result of read, or the recorded result in a replay. The result must not be negative.
	intValue(read func() int) int
	// external calls f, which stores its result in the variable that result points to.
	external(result any, f func())
	// output stores a line of the program's output in a recording, or compares it with the recording in a replay.
	output(line []byte)
}

// tapeState is the per-actor state that is needed only for recording and replay.
type tapeState struct {
	recording.Actor
	recorder *recorder        // nil in a replay
	self     recording.Ticket // identifies the actor's start, and steps that are not caused by a message
	number   uint64           // the actor's ID in the recording; replay only
	pending  int              // number of messages sent to the actor but not yet handled; replay only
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

// backlog returns the number of queued messages and signals. Use it instead of depth when the result affects the
// actor's behaviour, because a [Recording] stores the result for replay.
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
