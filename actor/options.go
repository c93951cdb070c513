package actor

import (
	"math"
	"time"

	"eddy/actor/internal/kernel"
)

// options holds the settings of one actor, which [Option] values modify.
type options struct {
	kernel.Options
	shards   int           // 0 unless [Shards] is set
	interval time.Duration // 0 unless an override sets the period of a ticker
	fixed    *fixedOptions // nil unless a setting is [Fixed]
}

// SetInterval lets package overrides build the option for the key interval. A program has no use for that option,
// because it passes the period to [SpawnTicker].
func (o *options) SetInterval(period time.Duration) { o.interval = period }

// Defaults for the options of an actor.
const (
	DefaultCapacity      = 64 // mailbox size in messages; sizes above 256 barely improve throughput
	DefaultRestarts      = 3
	DefaultRestartWindow = 10 * time.Second
	DefaultStopWithin    = 5 * time.Second
	DefaultWorkers       = 8
)

// Option configures an actor.
type Option func(options) options

// Capacity sets the number of messages at which the mailbox is full, at least 1. Replies, timers and other signals from
// the runtime do not count. With the default policy [Grow], back-pressure begins above it; to reject further messages,
// add [WhenFull]. A live mailbox reserves memory for at most 1,024 messages, and takes the rest only while it needs it.
func Capacity(messages int) Option {
	return func(o options) options {
		o.Capacity = min(max(messages, 1), math.MaxInt32)
		return o
	}
}

// WhenFull sets the overflow policy, which determines what happens to a message that is sent to a full mailbox. The
// default is [Grow].
func WhenFull(policy Overflow) Option {
	return func(o options) options {
		o.Overflow = kernel.Overflow(policy)
		return o
	}
}

// OnDemand gives a live actor a goroutine only while it has messages. An idle actor then needs about a third of the
// memory, and a message to it takes longer, because the sender starts a goroutine. It has no effect on a [Simulator].
//
// OnDemand depends on more than Go's memory model: it assumes that the runtime does not reorder a goroutine's
// operations on two different channels. If a Go release did, a message could wait in the mailbox until the next one
// arrives. A stress test checks the assumption.
func OnDemand() Option {
	return func(o options) options {
		o.OnDemand = true
		return o
	}
}

// Restarts sets the restart budget. An actor that panics restarts: its constructor runs again, and its mailbox is kept.
// After more than limit restarts within the window, the failure escalates: the actor terminates and its parent fails,
// and so on up to the root, which stops the system. With Restarts(0, 0) the first panic escalates. So it does, whatever
// the options, in the owner of a node's journal and in that actor's ancestors.
func Restarts(limit int, window time.Duration) Option {
	limit = min(max(limit, 0), math.MaxInt32)
	return func(o options) options {
		o.MaxRestarts = int32(limit)
		o.RestartWindow = window
		return o
	}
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
		o.SetBackoff(first, most)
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
	return func(o options) options {
		o.SetOneForAll()
		return o
	}
}

// EndsAlone disables escalation: when the actor exhausts its restart budget, it terminates but its parent does not
// fail. Use [Watch] to be notified of the termination.
func EndsAlone() Option {
	return func(o options) options {
		o.EndsAlone = true
		return o
	}
}

// Workers sets the maximum number of calls of [Do] that the actor runs concurrently, at least 1.
func Workers(most int) Option {
	return func(o options) options {
		o.MaxWorkers = uint16(min(max(most, 1), math.MaxUint16))
		return o
	}
}

// StopInReverse makes the actor stop its children one at a time, in the reverse order of their spawning. A child can
// then still use its older siblings while it drains its mailbox. By default, children of one kind stop together;
// see [System.Stop]. The children share one timeout; if it is about to expire, the remaining ones are told to stop
// together. [WithStopInReverse] does the same for the top-level actors of a system.
func StopInReverse() Option {
	return func(o options) options {
		o.StopInReverse = true
		return o
	}
}

// StopWithin sets the timeout for the actor's stop, in which it must handle its queued messages and stop its children.
// It counts from when the actor reaches the stop in its mailbox. If the parent is stopping, the parent's deadline
// applies too. Without this option, the timeout is that of [System.Stop], and five seconds for any other stop.
//
// System.Stop first waits for idle actors. The option then also limits how long the actor waits for its descendants and
// its own further messages, counted from when it has handled the messages that were queued before.
func StopWithin(d time.Duration) Option {
	return func(o options) options {
		o.StopTimeout = d
		o.HasStopTimeout = true
		return o
	}
}

// OwnGoroutine gives a live actor a goroutine for its whole life. This is the default, so it is only useful to override
// [OnDemand].
func OwnGoroutine() Option {
	return func(o options) options {
		o.OnDemand = false
		return o
	}
}

// ServiceTime sets the virtual time that the actor takes for each message on a [Simulator], in place of
// [Simulator.Busy]. A reply that comes too late takes no time. The option has no effect on a live actor, unless
// eddy sim --bin runs its node.
func ServiceTime(d time.Duration) Option {
	return func(o options) options {
		o.ServiceTime = max(d, 0)
		o.HasServiceTime = true
		return o
	}
}
