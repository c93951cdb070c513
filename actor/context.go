package actor

import (
	"math/rand/v2"
	"time"
)

// Actor handles the messages of one mailbox, one at a time, in one goroutine. Its state needs no lock, because nothing
// else can reach it.
type Actor[M any] interface {
	// Receive handles one message. It must not block, whether on a reply, a full mailbox or I/O. A panic terminates the
	// current incarnation of the actor.
	Receive(c *Context[M], m M)
}

// Func adapts an ordinary function to the [Actor] interface.
type Func[M any] func(c *Context[M], m M)

// Receive calls f.
func (f Func[M]) Receive(c *Context[M], m M) { f(c, m) }

// Idler is implemented by actors that do something whenever their mailbox becomes empty, such as a writer that flushes.
// Idle is called after the constructor or a message if nothing is queued, and may also be called at other times. It is
// not called if a stop follows the last message, so a writer must also flush in [Stopper.Stopped].
type Idler interface{ Idle() }

// Stopper is implemented by actors that clean up when they terminate. Stopped is called after the actor has handled its
// last message and its children have terminated. It is not called before a restart. If the actor terminates after a
// failure, it is called on the last incarnation that was constructed.
type Stopper interface{ Stopped() }

// Constructor returns a new incarnation of an actor. It is called when the actor is spawned and at each restart. It
// runs in the actor's goroutine, and may spawn children, set timers and watch other actors.
type Constructor[M any] func(c *Context[M]) Actor[M]

// Context gives an actor access to time, randomness, timers and other actors. It belongs to the actor's goroutine and
// must not leave it.
type Context[M any] struct {
	channel     chan envelope[M] // see [liveQueue]; nil unless the actor is live
	loop        loop
	constructor Constructor[M]
	actor       Actor[M] // the current incarnation
}

// Self returns the actor's own [Ref].
func (c *Context[M]) Self() Ref[M] { return Ref[M]{c} }

// Path returns the path of the actor in its system, such as gossip/link/n7.
func (c *Context[M]) Path() string { return c.loop.id.path }

// System returns the system that the actor belongs to.
func (c *Context[M]) System() *System { return c.loop.id.sys }

// Elapsed returns the time since the executor started. It is monotonic, and virtual on a [Simulator].
func (c *Context[M]) Elapsed() time.Duration { return c.loop.clock() }

// Now returns the time of day, from the wall clock or from a [Simulator].
func (c *Context[M]) Now() time.Time { return c.loop.id.sys.exec.now() }

// Rand returns the actor's own PCG random number generator. In a live system, the operating system seeds it. On a
// [Simulator] it is deterministic: its seed is derived from the simulator's seed, the name and incarnation of the
// system, and the path and incarnation of the actor.
func (c *Context[M]) Rand() *rand.Rand { return c.loop.rand() }

// Restarts returns the number of times that the actor has been restarted. It is 0 in the first incarnation.
func (c *Context[M]) Restarts() int { return int(c.loop.restarts) }

// After sends m to the actor itself after d. A restart or a stop of the actor cancels its timers.
func (c *Context[M]) After(d time.Duration, m M) Timer {
	t := &timer[M]{msg: m}
	c.loop.schedule(&t.due, t, d)
	c.loop.armTimer()
	return Timer{&t.due, c.loop.timers}
}

// Stop stops the actor when the current handler returns. The actor still handles the messages that are queued by then,
// and rejects later ones. Unlike [Ref.Stop], the request does not wait in the mailbox.
func (c *Context[M]) Stop() { c.loop.stopRequested = true }

// Source returns the trace origin to attach to a message that the current handler sends out of the system, such as a
// network message.
func (c *Context[M]) Source() Source { return c.loop.hooks.tracer().source() }

// Message returns the trace ID of the message that the actor is handling, for use in log lines, for example. It returns
// the zero MessageID if the message is not traced. A [Replay] may be traced differently from its recording, so what the
// actor sends must not depend on the result of Message, nor on that of [Context.Traced].
func (c *Context[M]) Message() MessageID { return c.loop.hooks.tracer().current().ID }

// Traced reports whether the current message is traced. Handlers use it to avoid building a [Fact] that would be
// discarded.
func (c *Context[M]) Traced() bool { return c.loop.hooks.tracer().enabled() }

// Trace adds a fact to the trace: a change of the actor's state ([RecordState]), a retry ([RecordRetry]) or a missing
// reply ([RecordTimeout]). The second argument must be a [Fact] or a string. Trace does nothing if the current message
// is not traced.
func (c *Context[M]) Trace(kind RecordKind, what any) { c.loop.hooks.tracer().trace(kind, what) }

func (c *Context[M]) owner() *core    { return &c.loop.core }
func (c *Context[M]) system() *System { return c.loop.id.sys }
