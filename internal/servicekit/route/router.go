package route

import (
	"slices"
	"time"

	"eddy/internal/actorkit/describe"
	"eddy/internal/servicekit/rtt"
)

// Host is the environment of a [Router]. Its methods may read the router, but must not pass it any input.
type Host interface {
	Now() time.Duration
	// SetTimer calls [Router.Expire] after a delay. It replaces a pending timer of the same kind.
	SetTimer(t Timer, after time.Duration)
	// Send sends a peer a message with the current advert, and with its new [Signals]. The message may be lost.
	Send(peer int)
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
	timerVerify Timer = "VerifyParent" // a busy parent would have sent another message since the last probe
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

	decisions *describe.Decisions `eddy:"-"`

	initialTimeout time.Duration
	roundTrips     rtt.Estimator // round trips to all peers
	advised        time.Duration // the last [Header.Advice] from the home
	losses         lossHistory

	children      []int // in ascending order; valid if childrenKnown is set
	childrenKnown bool

	searchUntil   time.Duration // until then, the node has recently lost its parent, and takes any better path
	suspect       *peer         // the lost parent that caused the search; nil once it has replied with a usable path
	unprobed      []int         // the candidates that the current search may still probe
	doubtedAt     time.Duration // when timerVerify was set
	movedAt       time.Duration // when the node last chose a parent
	best          *peer         // the best parent that has replied since timerChoose was set; nil if it is not set
	heard         *peer         // a peer with a better path that has not been probed yet, or nil
	courted       *peer         // the last peer that was probed because of its path, or nil
	probesWaiting bool          // a peer may have a probe that has not been replied to

	inherited    []int64         // the relevant part of the parent's list of missing nodes
	longMissing  []int64         // the nodes in advert.Missing that all children are asked to look for
	helpers      map[int][]int64 // by child, the other missing nodes that it is asked to look for; nil if out of date
	roundPending bool            // timerRound is set
	quietRounds  int             // number of rounds since a node was last added to the list of missing nodes
	turn         int             // number of times that missing nodes have been probed
}

// peer is what a router has learned about another node.
type peer struct {
	index   int
	version int64 // the peer's last advert
	parent  int
	path    Path

	roundTrips rtt.Estimator
	signals    Signals

	heardAt     time.Duration // when its last message arrived; 0 before the first
	confirmedAt time.Duration // when it last showed that it hears this node; 0 for never
	probedAt    time.Duration // when it was last probed, or its probe was replied to
	offeredAt   time.Duration // when it last replied with a better path that this node did not take; 0 for never
	suspectedAt time.Duration // when it was suspected, if no round trip has been measured since; otherwise 0
	silent      bool          // it is a child that does not reply
	silentAt    time.Duration // when silent was set

	probe   int64         // its last probe, if that has not been replied to
	probeAt time.Duration // when that probe arrived
}

// Config is the configuration of a [Router].
type Config struct {
	Layout Layout
	Self   int           // index of this node
	Window time.Duration // time between two messages from a busy parent
	// InitialTimeout is how long to wait for a reply until a round trip has been measured, if that is
	// longer than [MinTimeout].
	InitialTimeout time.Duration
	// Thrifty makes the router send fewer probes. In return, it may take longer to find a node that is idle, and has
	// therefore not noticed a failure itself.
	Thrifty bool
}

// New returns a router that assumes that all nodes are at home.
func New(host Host, c Config) *Router {
	return &Router{
		host:           host,
		layout:         c.Layout,
		self:           c.Self,
		window:         c.Window,
		thrifty:        c.Thrifty,
		advert:         Advert{Parent: c.Layout.Home(c.Self), Path: c.Layout.path(c.Self)},
		peers:          make(map[int]*peer),
		initialTimeout: c.InitialTimeout,
	}
}

// Advert returns the node's current advert.
func (r *Router) Advert() Advert { return r.advert }

// Signals returns the latest probe and pong for a peer.
func (r *Router) Signals(node int) Signals { return r.peer(node).signals }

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
	return node != r.self && node != r.advert.Parent && parent == r.self
}

// Children returns the peers for which [Router.IsChild] is true, in ascending order. The caller must not modify the
// result.
func (r *Router) Children() []int {
	if !r.childrenKnown {
		r.children = nil
		r.childrenKnown = true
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
	now := r.host.Now()
	p := r.peer(from)
	p.heardAt = now
	r.record(p, h.Advert)
	if h.RoundTrip > 0 {
		r.measure(p, h.RoundTrip)
	}
	if from == r.layout.Home(r.self) {
		r.advised = h.Advice
	}

	replied := h.Pong != 0
	if replied || h.Confirms {
		p.confirmedAt = now
		r.logSilence(from, peerReplies)
	}
	if replied && p == r.suspect && p.path.admits(r.self) {
		r.suspect = nil
	}
	if p.silent && (replied || !r.IsChild(from)) {
		p.silent = false // the next round publishes this, together with the other children that return
	}

	switch {
	case from == r.advert.Parent && !r.IsRoot():
		r.follow(p, h)
	case !r.prefers(r.self, r.advert.Parent, r.advert.Path, p.path):
	case replied:
		r.considerOffer(p)
	default:
		r.probeBetterPath(p)
	}

	if h.Probe != 0 {
		r.receiveProbe(p, h.Probe)
	}
}

// receiveProbe handles a probe. The failure that made the peer probe may have cut this node off too, so it checks its
// parent: immediately, or when the parent's last message is no longer recent.
func (r *Router) receiveProbe(p *peer, probe int64) {
	p.probe = probe
	p.probeAt = r.host.Now()
	replied := r.replyToProbe(p)

	switch parent := r.peer(r.advert.Parent); {
	case r.IsRoot() || p == parent:
	case !replied && (r.couldAdopt(p) || !r.recent(parent.heardAt)):
		r.host.Check(parent.index)
	case len(p.path) == 1 && p.path.root() != 0:
		r.doubtedAt = r.host.Now()
		r.host.SetTimer(timerVerify, parent.heardAt+r.freshness()-r.doubtedAt)
	}
}

// Silent handles a link's report that its peer does not reply.
func (r *Router) Silent(node int) {
	r.logSilence(node, peerIsSilent)
	p := r.peer(node)
	switch {
	case node == r.advert.Parent && !r.IsRoot():
		p.suspectedAt = r.host.Now()
		r.search()
	case !r.IsChild(node) || p.silent:
	case p.parent == r.self && r.layout.Home(node) != r.self: // a guest, which checks its parent in every round
		p.parent = r.layout.Home(node)
		r.childrenKnown = false
	default:
		p.silent = true
		p.silentAt = r.host.Now()
		p.suspectedAt = r.host.Now()
		leaves := r.layout.children(node)
		r.probeAll(leaves[:min(len(leaves), fanout)]) // they wake the others
		r.publish(r.advert.Parent, r.advert.Path)
	}
}

// Expire handles the expiry of timer t.
func (r *Router) Expire(t Timer) {
	switch t {
	case timerChoose:
		best := r.best
		r.best = nil
		if r.prefers(r.self, r.advert.Parent, r.advert.Path, best.path) {
			r.join(best)
		}
	case timerVerify:
		if parent := r.peer(r.advert.Parent); !r.IsRoot() && parent.heardAt <= r.doubtedAt {
			r.host.Check(parent.index)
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

// record stores a peer's advert, unless a later one has arrived before. It ignores one without a path, so that the path
// of a peer is never empty.
func (r *Router) record(p *peer, a Advert) {
	if a.Version < p.version || len(a.Path) == 0 {
		return
	}

	r.childrenKnown = r.childrenKnown && a.Parent == p.parent
	p.version = a.Version
	p.parent = a.Parent
	p.path = a.Path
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
	r.replyToWaitingProbes()
}

func (r *Router) pathThrough(parent *peer) Path {
	if own := r.advert.Path; slices.Equal(own[:len(own)-1], parent.path) {
		return own
	}
	return append(slices.Clip(parent.path), int64(r.self))
}

// publish updates the advert, and keeps the rounds running for as long as the tree needs repair.
func (r *Router) publish(parent int, path Path) {
	old := r.advert
	missing := r.missing(path)
	if slices.ContainsFunc(missing, func(node int64) bool { return !has(old.Missing, node) }) {
		r.quietRounds = 0
	}

	long := slices.DeleteFunc(slices.Clone(missing), r.newlySilent)
	moved := parent != old.Parent || !slices.Equal(path, old.Path)
	missingChanged := !slices.Equal(missing, old.Missing) || !slices.Equal(long, r.longMissing)
	if moved || missingChanged {
		r.longMissing = long
		r.helpers = nil
		r.advert = Advert{Version: old.Version + 1, Parent: parent, Path: path, Missing: missing}
		r.childrenKnown = r.childrenKnown && parent == old.Parent
		r.logMove(old.Path, path)
		r.host.Changed(old.Parent)
	}

	if !r.roundPending && r.needsRounds() {
		r.roundPending = true
		r.host.SetTimer(timerRound, r.retryInterval())
	}
}
