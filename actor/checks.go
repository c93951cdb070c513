package actor

import (
	"cmp"
	"fmt"
	"strings"

	"eddy/actor/internal/sim"
)

// Violation is a breach of the rules for actors that a [Simulator] has observed. See [Simulator.CheckRules].
type Violation struct {
	Rule     string // "shared memory", "blocking call", "goroutine" or "forwarded twice"
	System   string // the name of the system in which it happened; empty if that is not known
	Position string // FILE:LINE of the send or the call; empty if it is not known
	Text     string // sentences that describe what happened, where in the source, and how to correct it
}

// String returns the rule and the text.
func (v Violation) String() string { return v.Rule + ": " + v.Text }

// CheckRules makes the simulator look for actors that break the rules: memory that is sent in a message and then
// modified while both actors can reach it, handlers that call [Call] or [Ref.SendWait], actors that wait for space in
// each other's mailboxes, a request that one call of a handler forwards twice, and timers, requests and children that
// are started with another actor's [Context]. Under [Simulator.Guard] it also notices handlers that sleep for
// 50 ms or more, and goroutines that send messages on a handler's behalf. The checks do not change the run. Call
// CheckRules before any actor is spawned, and [Simulator.Violations] for the results.
//
// It is safe to transfer ownership of memory, to share settings that nobody modifies, or to share the prefix of a slice
// to which only its owner appends. None of these is reported. A buffer may be reused, as in append(buf[:0], …), only
// after its message was rejected or the receiver has finished with it. Have the receiver send it back, or keep a flag
// such as busy next to the buffer: set it when you send, and clear it when the receiver's reply arrives.
//
// The checks have a fixed budget per step: they hash at most 256 elements of a slice, and compare only the size of a
// larger map. They ignore structs that contain a mutex, and cannot see variables that a closure captures, so they miss
// some mistakes in [Func] actors and in memory that a parent passes to a child's constructor. They notice a reused
// buffer only if the message is still queued or the receiver has kept it.
func (s *Simulator) CheckRules() { s.inner.CheckRules() }

// Violations returns what the checks of [Simulator.CheckRules] have found so far. Each mistake is listed once, however
// often it occurred.
func (s *Simulator) Violations() []Violation {
	var all []Violation
	for _, v := range s.inner.Violations() {
		all = append(all, Violation(v))
	}
	return all
}

// Guard calls run, which steps the simulator, and watches the handlers in real time. If a handler is blocked for three
// seconds, or computes for ten, Guard returns a [*BlockedError] without waiting for run. The simulator is then
// abandoned and must not be used again. Otherwise Guard returns nil when run has returned.
//
// The function runs in its own goroutine. If it panics or calls runtime.Goexit, so does Guard. Guard never times out
// while a debugger is attached on Linux, or if the environment variable EDDY_WATCHDOG is "off".
func (s *Simulator) Guard(run func()) error {
	if blocked := s.inner.Guard(run); blocked != nil {
		return newBlockedError(blocked)
	}
	return nil
}

// Invariant declares a condition that must hold between all steps of a simulation. The function check returns an error
// that says what is wrong, or nil. It may read the declaring actor's state, and any other actor's state through
// [StateOf]. It must not change them or send messages. In a live system, Invariant does nothing.
//
// If s is an actor's Context, usually in its constructor, the invariant lasts as long as that incarnation. It is
// checked after each step of that actor and of the actors that its latest check has read, so it should take constant
// time. If s is a system or a node, it lasts as long as the system, and is also checked after each step of any actor in
// it.
//
// A broken invariant fails eddy sim, package simtest and [Explore]. For other simulations, see
// [Simulator.CheckInvariants].
func Invariant(s Scope, name string, check func() error) {
	sim.Invariant(s.system().inner, s.owner(), name, check)
}

// StateOf returns the state of the simulated actor with that path, in the latest system with that name. The systems of
// a simulated cluster are named after their nodes. The scope s may be any that belongs to the same [Simulator]. found
// is false if there is no such actor, if it is not running, if its constructor has returned another type than T, or if
// s is live.
//
// StateOf is for the checks of [Invariant], and for tests between steps. The caller must not modify the state. StateOf
// panics if a simulated handler calls it, because a live one could not get the result, and if the state has the type
// *T.
func StateOf[T any](s Scope, system, path string) (state T, found bool) {
	incarnation := sim.StateOf(s.system().inner, system, path)
	if _, isPointer := incarnation.(*T); isPointer {
		panic(fmt.Sprintf("actor: the state of %s is a pointer: use StateOf[%T]", path, incarnation))
	}
	state, found = incarnation.(T)
	return state, found
}

// CheckInvariants sets the function that is told of the first broken [Invariant], at the end of the call of
// [Simulator.Step] in which that happens. No invariant is checked after that. By default, Step panics with the error.
// If report is nil, invariants are ignored. Call CheckInvariants before any actor is spawned.
func (s *Simulator) CheckInvariants(report func(*InvariantError)) {
	if report == nil {
		s.inner.CheckInvariants(nil)
		return
	}
	s.inner.CheckInvariants(func(b *sim.Broken) { report(newInvariantError(b)) })
}

// InvariantError describes a broken [Invariant].
type InvariantError struct {
	Name     string
	Err      error  // the result of the check
	Step            // the step after which the check has failed
	Contents string // the message of that step, as truncated JSON; empty if there is none
	// Changes describes the fields of the actor that the step has changed, with one element for those of each nested
	// struct. It is known only when a run is repeated to explain its failure.
	Changes []string
}

func newInvariantError(b *sim.Broken) *InvariantError {
	return &InvariantError{b.Name, b.Err, Step(b.Step), b.Contents, b.Changes}
}

func (e *InvariantError) Error() string {
	message := strings.TrimSpace(e.Message + " " + e.Contents)
	text := fmt.Sprintf("invariant %q is broken at %.3f s, after %s of %s has handled %s: %v",
		e.Name, e.At.Seconds(), cmp.Or(e.Path, "the root"), e.System, message, e.Err)
	if len(e.Changes) > 0 {
		text += "\nThe step has changed:\n  " + strings.Join(e.Changes, "\n  ")
	}
	return text
}

func (e *InvariantError) Unwrap() error { return e.Err }
