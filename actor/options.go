package actor

import (
	"math"
	"time"
)

// options holds the settings of one actor, which [Option] values modify.
type options struct {
	capacity       int
	overflow       Overflow
	onDemand       bool
	hasServiceTime bool // serviceTime is set
	serviceTime    time.Duration
	fixed          *fixedOptions // nil unless a setting is [Fixed]
	budget
}

// budget holds an actor's limits for restarts, stops and workers.
type budget struct {
	restartWindow time.Duration
	stopTimeout   time.Duration
	restart       *restartState // nil without [Backoff] and [OneForAll]
	maxRestarts   int32
	maxWorkers    uint16
	endsAlone     bool // see [EndsAlone]
	stopInReverse bool // see [StopInReverse]
}

// Defaults for the options of an actor.
const (
	DefaultCapacity      = 64 // mailbox size in messages; sizes above 256 barely improve throughput
	DefaultRestarts      = 3
	DefaultRestartWindow = 10 * time.Second
	DefaultStopWithin    = 5 * time.Second
	DefaultWorkers       = 8
)

func defaultOptions() options {
	return options{
		capacity: DefaultCapacity,
		budget: budget{
			maxRestarts:   DefaultRestarts,
			maxWorkers:    DefaultWorkers,
			restartWindow: DefaultRestartWindow,
			stopTimeout:   DefaultStopWithin,
		},
	}
}

// Option configures an actor.
type Option func(options) options

// Capacity sets the number of messages that the mailbox can hold, at least 1. Replies, timers and other signals from
// the runtime do not count.
func Capacity(messages int) Option {
	return func(o options) options { o.capacity = min(max(messages, 1), math.MaxInt32); return o }
}

// WhenFull sets the overflow policy, which determines what happens to a message that is sent to a full mailbox.
func WhenFull(policy Overflow) Option {
	return func(o options) options { o.overflow = policy; return o }
}

// OnDemand gives a live actor a goroutine only while it has messages. An idle actor then needs about a third of the
// memory, and a message to it takes longer, because the sender starts a goroutine. It has no effect on a [Simulator].
//
// Unlike the rest of this package, OnDemand depends on more than Go's memory model: it assumes that the runtime does
// not reorder a goroutine's operations on two different channels. If a Go release did, a message could wait in the
// mailbox until the next one arrives. A stress test checks the assumption.
func OnDemand() Option {
	return func(o options) options { o.onDemand = true; return o }
}

// Restarts sets the restart budget. An actor that panics restarts: its constructor runs again, and its mailbox is kept.
// After more than limit restarts within the window, the failure escalates: the actor terminates and its parent fails,
// and so on up to the root, which stops the system. With Restarts(0, 0) the first panic escalates.
func Restarts(limit int, within time.Duration) Option {
	limit = min(max(limit, 0), math.MaxInt32)
	return func(o options) options { o.maxRestarts, o.restartWindow = int32(limit), within; return o }
}

// Backoff delays the actor's restarts with exponential backoff. The first argument is the delay after one failure, and
// the second is the maximum delay. The delay doubles with each further failure, and starts again from the first
// value after an incarnation has run for longer than the window set by [Restarts]. As in every restart, messages stay
// in the mailbox in the meantime, and its overflow policy applies.
//
// The delays count towards that window. Once they are so long that the window holds no more failures than the budget
// allows, the actor restarts for ever, which suits a client that reconnects. For an actor that should give up, choose a
// window that is longer than the sum of the delays.
func Backoff(first, most time.Duration) Option {
	return func(o options) options {
		r := o.ensureRestartState()
		r.minBackoff, r.maxBackoff = first, most
		return o
	}
}

// OneForAll makes the actor restart together with all its siblings that also have this option. If one of them panics,
// they all terminate their incarnations, and then they all start again. Their Refs stay valid, and their mailboxes are
// kept. It is for actors that depend on each other's state, such as a connection and the reader of its replies.
//
// A restart counts only against the budget of the actor that failed. It waits for siblings that are busy, so none of
// them may hang. An actor that terminates permanently does not restart the others.
func OneForAll() Option {
	return func(o options) options { o.ensureRestartState().oneForAll = true; return o }
}

// defaultBudget is shared by all actors that use the defaults.
var defaultBudget = defaultOptions().budget

// shared returns a pointer to a budget equal to b. It allocates only if b differs from the default.
func (b budget) shared() *budget {
	if b == defaultBudget {
		return &defaultBudget
	}
	own := b // Copy b, so that the heap allocation happens only on this path.
	return &own
}

func (o *options) ensureRestartState() *restartState {
	if o.restart == nil {
		o.restart = &restartState{}
	}
	return o.restart
}

// EndsAlone disables escalation: when the actor exhausts its restart budget, it terminates but its parent does not
// fail. Use [Watch] to be notified of the termination.
func EndsAlone() Option {
	return func(o options) options { o.endsAlone = true; return o }
}

// Workers sets the maximum number of calls of [Do] that the actor runs concurrently, at least 1.
func Workers(most int) Option {
	return func(o options) options { o.maxWorkers = uint16(min(max(most, 1), math.MaxUint16)); return o }
}

// StopInReverse makes the actor stop its children one at a time, in the reverse order of their spawning. A child can
// then still use its older siblings while it drains its mailbox. By default, all children are told to stop together.
// The children share one timeout; if it is about to expire, the remaining ones are told to stop together.
// [WithStopInReverse] does the same for the top-level actors of a system.
func StopInReverse() Option {
	return func(o options) options { o.stopInReverse = true; return o }
}

// StopWithin sets the timeout for the actor's stop, in which it must handle its queued messages and stop its children.
// It counts from when the actor reaches the stop in its mailbox. If the parent is stopping, the parent's deadline
// applies too.
func StopWithin(d time.Duration) Option {
	return func(o options) options { o.stopTimeout = d; return o }
}
