package link

import (
	"errors"
	"slices"
	"time"

	"eddy/actor"
	"eddy/actor/node"
)

// Spec describes a link actor whose owner has messages of type M.
type Spec[M, C, R any] struct {
	Node *node.Node
	Peer string
	// New returns the link's machine. It runs in the link actor, so it must not use the owner's state.
	New func(env Env[C, R], start Start) Machine[C]
	// OnReport handles a report from the machine. It runs in the owner.
	OnReport func(report R)
	// Poll is the message that the owner receives when the Handle has pending work. On receiving it, it must call
	// [Handle.Poll].
	Poll M
	// Options configure the link actor. By default a panic in the link fails its owner too, because most protocols
	// cannot continue without the link's state. If an option allows restarts, the commands in flight are lost.
	Options []actor.Option
}

// Handle is the owner's side of a link actor, and belongs to the owner. It delivers commands and reports exactly once
// and in order, whatever the capacity and the overflow policy of the two mailboxes.
//
// At most one request to the link is in flight. Commands that are sent in the meantime go together in the next one,
// and a request that the link's mailbox rejects or drops is retried.
type Handle[M, C, R any] struct {
	c        *actor.Context[M]         // the owner's context
	ref      actor.Ref[envelope[C, R]] // the link actor
	onReport func(R)
	poll     M // see [Spec].Poll
	state    handleState
	backlog  []C // commands that wait for the next request; empty when idle
}

// handleState determines whether a Handle sends a command immediately or adds it to the backlog.
type handleState uint8

const (
	idle       handleState = iota // the next command is sent immediately
	requesting                    // a request is in flight
	backingOff                    // the link's mailbox was full, and a timer will call Poll
)

const (
	// backoff is the delay before a request is retried when the link actor's mailbox is full.
	backoff = 5 * time.Millisecond
	// noTimeout is an effectively infinite timeout for requests between the actors of a node. They need no timeout,
	// because the runtime fails every request that cannot be handled.
	noTimeout = 365 * 24 * time.Hour
)

// Spawn starts a link actor as a child of the calling actor. The child is named "link/" followed by the peer's ID.
func Spawn[M, C, R any](c *actor.Context[M], spec Spec[M, C, R]) *Handle[M, C, R] {
	owner, poll, n, peer, newMachine := c.Self(), spec.Poll, spec.Node, spec.Peer, spec.New
	ref := actor.Spawn(c, "link/"+peer, func(c *actor.Context[envelope[C, R]]) actor.Actor[envelope[C, R]] {
		a := &linkActor[C, R]{
			c: c, node: n.For(c), peer: peer, timers: make(map[any]actor.Timer),
			wakeOwner: func(sender actor.Scope) { owner.SendBy(sender, poll) },
		}
		a.machine = newMachine(a, Start{Rand: c.Rand, Restarted: c.Restarts() > 0})
		a.announceReports()
		return a
	}, slices.Concat([]actor.Option{actor.Restarts(0, 0)}, spec.Options)...)
	return &Handle[M, C, R]{c: c, ref: ref, onReport: spec.OnReport, poll: poll}
}

// Send delivers a command to the link. Neither side may modify memory that the command refers to.
func (h *Handle[M, C, R]) Send(command C) {
	h.backlog = append(h.backlog, command)
	if h.state == idle {
		h.request()
	}
}

// Post is like Send, but does not request a reply, which halves the cost. However, a mailbox with the policy
// [actor.DropOldest] may drop the command. It is for commands that a later one supersedes, and for messages from the
// network, which may be lost anyway.
func (h *Handle[M, C, R]) Post(command C) {
	if h.state != idle {
		h.backlog = append(h.backlog, command)
	} else if h.ref.SendBy(h.c, envelope[C, R]{kind: kindPost, command: command}) != actor.Accepted {
		h.backOff([]C{command})
	}
}

// Poll sends the waiting commands and fetches the link's reports.
func (h *Handle[M, C, R]) Poll() {
	if h.state != requesting {
		h.request()
	}
}

// request sends the backlog to the link, and passes the reports in the reply to onReport.
func (h *Handle[M, C, R]) request() {
	commands := h.backlog
	h.state, h.backlog = requesting, nil
	actor.AskFor(h.c, h.ref, noTimeout, func(reply actor.Reply[[]R]) envelope[C, R] {
		if len(commands) == 0 {
			return envelope[C, R]{kind: kindCollect, reply: reply}
		}
		return envelope[C, R]{kind: kindRequest, command: commands[0], more: commands[1:], reply: reply}
	}, func(a actor.Answer[[]R]) {
		if errors.Is(a.Err, actor.ErrFull) {
			h.backOff(commands)
			return
		}
		// Any other error means that the link has panicked or stopped, which its supervisor handles.
		for _, report := range a.Value {
			h.onReport(report)
		}
		if h.state = idle; len(h.backlog) > 0 {
			h.request()
		}
	})
}

// backOff puts commands that were not delivered back at the front of the backlog.
func (h *Handle[M, C, R]) backOff(commands []C) {
	h.state, h.backlog = backingOff, slices.Concat(commands, h.backlog)
	h.c.After(backoff, h.poll)
}
