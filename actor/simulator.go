package actor

import (
	"io"
	"math/rand/v2"
	"time"

	"eddy/actor/internal/kernel"
	"eddy/actor/internal/sim"
	"eddy/internal/actorkit/schedule"
)

// Simulator is the executor that runs actors in virtual time. One goroutine, the caller of Step or Run, steps every
// actor of every system in it. The seed determines which of the actors with queued messages runs next. Handling a
// message takes no virtual time, and when no message is queued, time jumps to the next event. A simulation is therefore
// deterministic: the same seed gives the same run, and a different seed gives a different interleaving. [Explore] tries
// all interleavings instead, including those in which an actor is slow.
//
// A Simulator and everything in it belong to one goroutine.
//
// Two rules differ from [Live]. runtime.Goexit in a handler counts as a panic live, but ends the simulation's
// goroutine, so that t.Fatal works. And a simulated sender cannot be suspended. When it waits for space, the receiver
// takes a step immediately, without its service time. If that is impossible, the mailbox exceeds its capacity: in a
// deadlock, on a paused host, and if a handler or an event sends to an actor that is restarting. A node's input does
// wait for an actor with a service time, as its reader does live; the mailbox meanwhile holds one extra message.
type Simulator struct{ inner *sim.Simulator }

func (s *Simulator) executor() kernel.Executor { return s.inner }

// NewSimulator returns an empty simulator at virtual time 0.
func NewSimulator(seed uint64) *Simulator { return wrapSimulator(sim.New(seed)) }

func wrapSimulator(inner *sim.Simulator) *Simulator {
	inner.CheckInvariants(func(b *sim.Broken) { panic(newInvariantError(b)) })
	return &Simulator{inner}
}

func init() {
	schedule.Of = func(simulator any) schedule.Control { return simulator.(*Simulator).inner.Control() }
}

// Trace writes one line per record to the writer: the virtual time in nanoseconds, the system, the actor's path, the
// kind of record, the message's type, and the message's text if it is a fmt.Stringer. A nil writer turns the trace off.
func (s *Simulator) Trace(to io.Writer) { s.inner.Trace(to) }

// Elapsed returns the virtual time since the simulator started.
func (s *Simulator) Elapsed() time.Duration { return s.inner.Elapsed() }

// Now returns the virtual time of day.
func (s *Simulator) Now() time.Time { return s.inner.Now() }

// Rand returns the simulator's own random number generator. Values drawn from it, such as latencies, are determined by
// the seed.
func (s *Simulator) Rand() *rand.Rand { return s.inner.Rand() }

// Reseed reseeds the simulator's own random number generator. The generators of actors are not affected.
func (s *Simulator) Reseed(seed uint64) { s.inner.Reseed(seed) }

// At schedules f to run outside any actor at virtual time t, or at the current time if t has passed. Events with the
// same time run in the order in which they were scheduled.
func (s *Simulator) At(t time.Duration, f func()) { s.inner.At(t, f) }

// Late models scheduling delay, as on an overloaded machine: an event that is up to d in the future may run while
// actors still have queued messages. A timer or a message from outside can then arrive between two messages that the
// actors of one node send each other. With 0, the default, this never happens.
func (s *Simulator) Late(d time.Duration) { s.inner.Late(d) }

// Busy sets the service time: each actor spends d of virtual time on a message before its handler has any effect.
// Meanwhile other messages queue in its mailbox, which may fill up. With 0, the default, handling takes no time.
func (s *Simulator) Busy(d time.Duration) { s.inner.Busy(d) }

// ServiceTime returns the time that was set with [Simulator.Busy].
func (s *Simulator) ServiceTime() time.Duration { return s.inner.ServiceTime() }

// Next returns the virtual time of the next step. ok is false if there is none.
func (s *Simulator) Next() (at time.Duration, ok bool) { return s.inner.Next() }

// Step handles one message of one actor or, if no message waits, runs the next event. It reports whether there was
// anything to do.
func (s *Simulator) Step() bool { return s.inner.Step() }

// Run steps the simulator for d of virtual time.
func (s *Simulator) Run(d time.Duration) { s.inner.Run(d) }

// RunWhile steps the simulator while cond holds and there is anything to do.
func (s *Simulator) RunWhile(cond func() bool) { s.inner.RunWhile(cond) }

// Step describes one step of an actor: its start, or the handling of a message, a reply or its due timers.
type Step struct {
	At      time.Duration // time of the step, relative to the start of the executor
	System  string
	Path    string
	Message string // the type of the message, or the kind of event, such as "start" or "timer"
	// Sent is a checksum of the receivers and the contents of the messages that the actor sent in this step. Only
	// [Simulator.OnStep] sets it.
	Sent uint64
}

// OnStep calls f after each step of an actor. Two runs of a deterministic program with the same seed have equal steps,
// so the first step that differs shows where a program is not deterministic. OnStep makes a run several times slower.
func (s *Simulator) OnStep(f func(Step)) { s.inner.OnStep(func(step kernel.Step) { f(Step(step)) }) }

// Host is a simulated machine: an [Executor] inside a [Simulator]. The systems on a host share a clock, which can be
// skewed, and can be paused together. Systems that are created on the Simulator itself never have these faults.
//
// Like its Simulator, a Host belongs to one goroutine. Its methods must be called between the Simulator's steps, either
// from an event ([Simulator.At]) or by the caller of Step or Run.
type Host struct{ inner *sim.Host }

func (h *Host) executor() kernel.Executor { return h.inner }

// NewHost returns a running host with the Simulator's time of day.
func (s *Simulator) NewHost() *Host { return &Host{s.inner.NewHost()} }

// SetClock sets the host's time of day ahead of the Simulator's, or behind it for a negative value. It changes Now
// only: Elapsed and timers use the monotonic clock.
func (h *Host) SetClock(ahead time.Duration) { h.inner.SetClock(ahead) }

// Pause suspends the host as SIGSTOP suspends a process. Until [Host.Resume] is called, none of its actors handles a
// message and none of their timers fires. Messages to its actors are queued.
func (h *Host) Pause() { h.inner.Pause() }

// Resume ends a pause. Actors receive the queued messages in order of arrival, and the timers that became due. The
// functions that were passed to [Host.Enter] during the pause run immediately.
func (h *Host) Resume() { h.inner.Resume() }

// Paused reports whether the host is paused.
func (h *Host) Paused() bool { return h.inner.Paused() }

// Enter calls f immediately or, if the host is paused, when it resumes. Use it to deliver external input, such as a
// network message, to the host. Deferred functions run in the order in which they were passed to Enter.
//
// The functions stand for one goroutine that reads the host's input. If f calls [Ref.SendWait] on a full mailbox whose
// actor has a service time, the mailbox takes that message, and later functions are deferred until the actor has made
// space for it.
func (h *Host) Enter(f func()) { h.inner.Enter(f) }
