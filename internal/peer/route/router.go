package route

import (
	"slices"
	"time"
)

// Host is the environment of a [Router]. Its methods may read the router, but must not pass it any input.
type Host interface {
	Now() time.Duration
	// SetTimer calls [Router.Expire] after a delay. It replaces a pending timer of the same kind.
	SetTimer(t Timer, after time.Duration)
	// Send sends a peer a message with the current advert, and with a probe or a pong. The message may be lost.
	Send(peer int, probe, pong int64)
	// Check makes the link to the parent or a child ping it, unless it is waiting for a pong already. If there is no
	// reply, the host calls [Router.Silent].
	Check(peer int)
	// Changed is called when the advert has changed. The host must pass it on to the children. If the parent differs
	// from the previous one, it must also pass it to both, and check the new one.
	Changed(previousParent int)
}

// Timer identifies a timer of a [Router].
type Timer string

// The timers of a router.
const (
	timerChoose Timer = "ChooseParent" // the other replies to a probe have had time to arrive
	timerWiden  Timer = "WidenSearch"  // the first probes of a search have timed out
	timerRound  Timer = "ProbeRound"   // the next round of probes is due
)

// Router is the state machine that chooses a node's parent and tracks its children.
//
// Invariants: advert.Path ends with self, has no node twice, and its root is at most self. Unless the node is a root,
// advert.Parent precedes self in the path.
type Router struct {
	host    Host
	layout  Layout
	self    int
	window  time.Duration
	thrifty bool
	advert  Advert
	peers   map[int]*peer

	children      []int // in ascending order; valid if childrenKnown is set
	childrenKnown bool

	searchUntil   time.Duration // until then, the node has recently lost its parent, and takes any better path
	movedAt       time.Duration // when the node last chose a parent
	best          *peer         // the best parent that has replied since timerChoose was set; nil if it is not set
	heard         *peer         // a peer with a better path that has not been probed yet, or nil
	courted       *peer         // the last peer that was probed because of its path, or nil
	probesWaiting bool          // a peer may have a probe that has not been replied to

	inherited    []int64 // the relevant part of the parent's list of missing nodes
	roundPending bool    // timerRound is set
	quietRounds  int     // number of rounds since a node was last added to the list of missing nodes
	turn         int     // number of times that missing nodes have been probed
}

// peer is what a router has learned about another node.
type peer struct {
	index   int
	version int64 // the peer's last advert
	parent  int
	path    Path
	legacy  bool

	heardAt     time.Duration // when its last message arrived; 0 before the first
	confirmedAt time.Duration // when it last showed that it hears this node; 0 for never
	probedAt    time.Duration // when it was last probed, or its probe was replied to
	offeredAt   time.Duration // when it last replied with a better path that this node did not take; 0 for never
	silent      bool          // it is a child that does not reply

	probe   int64         // its last probe, if that has not been replied to
	probeAt time.Duration // when that probe arrived
}

const (
	// chooseDelay is how long a node waits for better replies after the first useful one.
	chooseDelay = 20 * time.Millisecond
	// replyTime is the time after which a probe is assumed to have had its reply, if there is one.
	replyTime = 300 * time.Millisecond
	// maxPongTimeout bounds [PongTimeout].
	maxPongTimeout = 4 * time.Second
	// maxFreshWindow limits how long a message from the parent counts as recent, if the windows are long.
	maxFreshWindow = 500 * time.Millisecond
	// settleTime is how long a node waits after a move before it offers its path to others.
	settleTime = time.Second
	// maxProbeWait is how long a probe waits for this node to find a better path.
	maxProbeWait = 2 * time.Second
	// maxReplyAge limits how old a probe may be when its reply arrives.
	maxReplyAge = 6 * time.Second
)

// RoundInterval returns the time between attempts to reach a node that is considered unreachable.
func RoundInterval(window time.Duration) time.Duration { return max(4*window, 2*time.Second) }

// PongTimeout returns how long a link waits for a pong, given the round-trip time, which is 0 if it is unknown.
func PongTimeout(roundTrip time.Duration) time.Duration {
	return min(max(roundTrip*3/2, replyTime), maxPongTimeout)
}

// Config is the configuration of a [Router].
type Config struct {
	Layout Layout
	Self   int           // index of this node
	Window time.Duration // time between two messages from a busy parent
	// Thrifty makes the router send fewer probes. In return, it may take longer to find a node that is idle, and has
	// therefore not noticed a failure itself.
	Thrifty bool
}

// New returns a router that assumes that all nodes are at home.
func New(host Host, c Config) *Router {
	return &Router{
		host: host, layout: c.Layout, self: c.Self, window: c.Window, thrifty: c.Thrifty, peers: make(map[int]*peer),
		advert: Advert{Parent: c.Layout.Home(c.Self), Path: c.Layout.path(c.Self)},
	}
}

// Advert returns the node's current advert.
func (r *Router) Advert() Advert { return r.advert }

// Parent returns the node that this one sends its data to. It is the node itself only for node 0.
func (r *Router) Parent() int { return r.advert.Parent }

// IsRoot reports whether the node is the root of its tree.
func (r *Router) IsRoot() bool { return len(r.advert.Path) == 1 }

// IsChild reports whether this node must send its data down to a peer.
func (r *Router) IsChild(node int) bool {
	parent := r.layout.Home(node)
	if p := r.peers[node]; p != nil {
		parent = p.parent
	}
	return node != r.self && node != r.advert.Parent && (parent == r.self || r.suppliesForLegacy(node))
}

// Children returns the peers for which [Router.IsChild] is true, in ascending order. The caller must not modify the
// result.
func (r *Router) Children() []int {
	if !r.childrenKnown {
		r.children, r.childrenKnown = nil, true
		for node := range r.layout.Nodes {
			if r.IsChild(node) {
				r.children = append(r.children, node)
			}
		}
	}
	return r.children
}

// Restarted discards what is known about a peer, because it has restarted.
func (r *Router) Restarted(node int) {
	*r.peer(node) = r.newPeer(node)
	r.childrenKnown = false
}

// Receive handles the header of a message from a peer. Its advert must be valid.
func (r *Router) Receive(from int, h Header) {
	now, p := r.host.Now(), r.peer(from)
	p.heardAt = now
	r.record(p, h.Advert)
	sentAt := time.Duration(h.Pong) * time.Microsecond
	replied := h.Pong != 0 && h.Pong <= Stamp(now) && now-sentAt <= maxReplyAge
	if replied || h.Confirms {
		p.confirmedAt = now
	}
	if p.silent && (replied || !r.IsChild(from)) {
		p.silent = false // the next round publishes this, together with the other children that return
	}
	switch {
	case from == r.advert.Parent && !r.IsRoot():
		r.follow(p, h)
	case !r.prefers(r.self, r.advert.Parent, r.advert.Path, p.path) || p.legacy && from > r.self:
	case replied:
		r.considerOffer(p)
	default:
		r.court(p)
	}
	if h.Probe != 0 {
		p.probe, p.probeAt = h.Probe, now
		// The failure that made the peer probe may have cut this node off too.
		if !r.answer(p) && !r.IsRoot() && from != r.advert.Parent &&
			(r.couldAdopt(p) || !r.recent(r.peer(r.advert.Parent).heardAt)) {
			r.host.Check(r.advert.Parent)
		}
	}
}

// Silent handles a link's report that its peer does not reply.
func (r *Router) Silent(node int) {
	p := r.peer(node)
	switch {
	case node == r.advert.Parent && !r.IsRoot():
		r.search()
	case !r.IsChild(node) || p.silent:
	case p.parent == r.self && r.layout.Home(node) != r.self: // a guest, which checks its parent in every round
		p.parent, r.childrenKnown = r.layout.Home(node), false
	default:
		p.silent = true
		r.probeAll(r.layout.children(node))
		r.publish(r.advert.Parent, r.advert.Path)
	}
}

// Expire handles the expiry of timer t.
func (r *Router) Expire(t Timer) {
	switch t {
	case timerChoose:
		best := r.best
		if r.best = nil; r.prefers(r.self, r.advert.Parent, r.advert.Path, best.path) {
			r.join(best)
		}
	case timerWiden:
		r.widen()
	case timerRound:
		r.round()
	}
}

func (r *Router) peer(node int) *peer {
	if r.peers[node] == nil {
		p := r.newPeer(node)
		r.peers[node] = &p
	}
	return r.peers[node]
}

func (r *Router) newPeer(node int) peer {
	return peer{index: node, parent: r.layout.Home(node), path: r.layout.path(node)}
}

// record stores a peer's advert, unless a later one has arrived before.
func (r *Router) record(p *peer, a Advert) {
	if a.Version < p.version {
		return
	}
	r.childrenKnown = r.childrenKnown && a.Parent == p.parent
	p.version, p.parent, p.path = a.Version, a.Parent, a.Path
	if len(a.Path) == 0 {
		if p.path = legacyPath(p.index, a.Parent); !p.legacy {
			p.legacy = true
			r.noteLegacy(p.index)
		}
	}
}

// prefers reports whether a node with the given parent and path would be better off as the child of the last node of
// offer.
func (r *Router) prefers(node, parent int, path, offer Path) bool {
	home := r.layout.Home(node)
	switch {
	case !offer.admits(node):
		return false
	case offer.root() != path.root():
		return offer.root() < path.root()
	}
	return parent != home && (offer.last() == home || len(offer)+1 < len(path))
}

// follow adopts the parent's advert.
func (r *Router) follow(parent *peer, h Header) {
	if !parent.path.admits(r.self) {
		r.search()
		return
	}
	if h.Version == parent.version {
		r.inherit(parent, h.Missing)
	}
	r.publish(parent.index, r.pathThrough(parent))
	r.answerWaiting()
}

func (r *Router) pathThrough(parent *peer) Path {
	if own := r.advert.Path; slices.Equal(own[:len(own)-1], parent.path) {
		return own
	}
	return append(slices.Clip(parent.path), int64(r.self))
}

// publish updates the advert, and keeps the rounds running for as long as the tree needs repair.
func (r *Router) publish(parent int, path Path) {
	old, missing := r.advert, r.missing(path)
	if slices.ContainsFunc(missing, func(node int64) bool { return !slices.Contains(old.Missing, node) }) {
		r.quietRounds = 0
	}
	if parent != old.Parent || !slices.Equal(path, old.Path) || !slices.Equal(missing, old.Missing) {
		r.advert = Advert{old.Version + 1, parent, path, missing}
		r.childrenKnown = r.childrenKnown && parent == old.Parent
		r.host.Changed(old.Parent)
	}
	if !r.roundPending && r.needsRounds() {
		r.roundPending = true
		r.host.SetTimer(timerRound, replyTime)
	}
}
