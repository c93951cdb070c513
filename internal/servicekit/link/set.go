package link

import (
	"cmp"
	"errors"
	"math"
	"slices"
	"time"

	"eddy/actor"
	"eddy/actor/node"
)

// Spec describes the link actors of one owner. The owner identifies each link by a key of its own choice.
type Spec[C, R any] struct {
	Node    *node.Node
	Name    string         // precedes the peer's ID in the name of a link actor; the default is "link"
	Options []actor.Option // the mailbox settings of the link actors
	// Open is called before the first command for a key. It returns the ID of the link's peer, and the constructor of
	// its machine.
	Open func(key int) (peer string, newMachine Constructor[C, R])
	// OnReport handles a report from a machine.
	OnReport func(key int, report R)
	// Resync is called when a link has missed a command, or has lost its state in a panic. It must send the link, now
	// or later, a command that makes up for all earlier ones. restarts is the link's current [Start.Restarts].
	Resync func(key, restarts int)
}

// Constructor returns the machine of a link. It runs in the link actor, so it must not use the owner's state.
type Constructor[C, R any] func(env Env[C, R], start Start) Machine[C]

// Set is the owner's side of its link actors, and belongs to the owner, whose messages have type M. The functions of
// its [Spec] run in the owner.
//
// A command is an ordinary message, which a full mailbox rejects or drops. The Set queues nothing, and calls
// [Spec.Resync] instead. Reports travel in replies, which a full mailbox never drops: the Set keeps one request open at
// each link, and the link replies when it has something to report.
type Set[M, C, R any] struct {
	c       *actor.Context[M]
	spec    Spec[C, R] `eddy:"-"`
	links   map[int]*handle[C, R]
	blocked []*handle[C, R] // links whose mailbox was full; a timer is set while there are any
	retry   M               // the message of that timer
}

// handle is the owner's state for one link actor.
type handle[C, R any] struct {
	key      int
	ref      actor.Ref[envelope[C, R]]
	sent     int  // number of commands that the mailbox has accepted
	restarts int  // the link's restarts, as of its last reply
	watching bool // a request for reports is open
	stale    bool // the mailbox has rejected a command since the last call of Resync
	blocked  bool // the link is listed in Set.blocked
}

// retryDelay is how long a link gets to make space in its mailbox.
const retryDelay = 5 * time.Millisecond

// noDeadline is the timeout of a request for reports. A node whose input has ended waits for open requests, but not for
// those without a deadline.
const noDeadline = math.MaxInt64

// supervision restarts a link that panics. The delays soon grow so long that the budget is never exhausted, so a link
// never fails its owner, which would lose the owner's data.
var supervision = []actor.Option{actor.Restarts(32, 10*time.Second), actor.Backoff(5*time.Millisecond, time.Second)}

// defaultMailbox applies unless [Spec.Options] choose another policy. A link recovers from a rejected command, and its
// backlog must not hold up the node's input.
var defaultMailbox = []actor.Option{actor.WhenFull(actor.Reject)}

// NewSet returns an empty set of links that belongs to the calling actor. When that actor receives the message retry,
// it must call [Set.Retry].
func NewSet[M, C, R any](c *actor.Context[M], retry M, spec Spec[C, R]) *Set[M, C, R] {
	return &Set[M, C, R]{c: c, spec: spec, retry: retry, links: make(map[int]*handle[C, R])}
}

// Has reports whether the link with the given key has been spawned.
func (s *Set[M, C, R]) Has(key int) bool { return s.links[key] != nil }

// Send sends a command to a link. Neither side may modify memory that the command refers to. The first command spawns
// the link as a child of the owner, with a name such as "link/n7".
func (s *Set[M, C, R]) Send(key int, command C) {
	h := s.links[key]
	if h == nil {
		h = s.spawn(key)
	}

	// A request for reports that did not fit into the mailbox has priority, so that reports cannot pile up in the link.
	yields := h.blocked && !h.watching
	if yields || h.ref.Send(envelope[C, R]{kind: kindCommand, command: command, after: h.sent}) != actor.Accepted {
		// The command is not queued. After retryDelay, [Set.Retry] has the owner make up for it.
		h.stale = true
		s.block(h)
		return
	}

	h.sent++
	s.watch(h)
}

func (s *Set[M, C, R]) spawn(key int) *handle[C, R] {
	peer, newMachine := s.spec.Open(key)
	n := s.spec.Node
	restarts := s.c.Restarts()
	newActor := func(c *actor.Context[envelope[C, R]]) actor.Actor[envelope[C, R]] {
		return newLinkActor(c, n, peer, newMachine, restarts)
	}

	name := cmp.Or(s.spec.Name, "link") + "/" + peer
	ref := actor.Spawn(s.c, name, newActor, slices.Concat(supervision, defaultMailbox, s.spec.Options)...)
	s.links[key] = &handle[C, R]{key: key, ref: ref}
	return s.links[key]
}

// watch requests the link's next reports, unless a request is open.
func (s *Set[M, C, R]) watch(h *handle[C, R]) {
	if h.watching {
		return
	}

	h.watching = true
	actor.AskFor(s.c, h.ref, noDeadline, func(reply actor.Reply[status[R]]) envelope[C, R] {
		return envelope[C, R]{kind: kindWatch, after: h.sent, reply: reply}
	}, func(a actor.Answer[status[R]]) {
		switch {
		case errors.Is(a.Err, actor.ErrStopped):
			// No further report can come. watching stays set, so that the request is not repeated.
		case a.Err != nil:
			// The mailbox was full, or the link has panicked. [Set.Retry] repeats the request after retryDelay.
			h.watching = false
			s.block(h)
		default:
			// The next request goes first, because the commands that the reports cause could fill the mailbox.
			h.watching = false
			s.watch(h)
			s.deliver(h, a.Value)
		}
	})
}

func (s *Set[M, C, R]) deliver(h *handle[C, R], reply status[R]) {
	h.restarts = reply.restarts
	if reply.missed {
		s.spec.Resync(h.key, h.restarts)
	}
	for _, report := range reply.reports {
		s.spec.OnReport(h.key, report)
	}
}

func (s *Set[M, C, R]) block(h *handle[C, R]) {
	if !h.blocked {
		h.blocked = true
		s.blocked = append(s.blocked, h)
		if len(s.blocked) == 1 {
			s.c.After(retryDelay, s.retry)
		}
	}
}

// Retry requests the reports of each blocked link again, and calls [Spec.Resync] for those that have missed a command.
func (s *Set[M, C, R]) Retry() {
	blocked := s.blocked
	s.blocked = nil
	for _, h := range blocked {
		h.blocked = false
		s.watch(h)
		if h.stale {
			h.stale = false
			s.spec.Resync(h.key, h.restarts)
		}
	}
}
