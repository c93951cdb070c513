package counter

import (
	"slices"
	"time"

	"eddy/internal/servicekit/route"
)

// This file connects a [replica] to the router that repairs its star. A mesh has no router: every node sends every
// shard that changes to all others, so shards already take any path that exists.

// timerFlush is a timer of a replica. It passes on a new advert, or shards that travel through this node, before the
// end of the interval. Any other timer belongs to the router.
const timerFlush route.Timer = "Flush"

// flushDelay is how long a replica collects changes before timerFlush fires.
const flushDelay = 20 * time.Millisecond

// maxRouterWindow limits the interval from which the router derives its timing, so that long intervals do not slow down
// repairs.
const maxRouterWindow = 500 * time.Millisecond

// initialTimeout is how long a node waits for a reply until it has measured a round trip, which its handshake does.
const initialTimeout = 2500 * time.Millisecond

// isNeighbour reports whether this node sends its shards to a peer.
func (r *replica) isNeighbour(peer int) bool {
	return r.router == nil || peer == r.router.Parent() || r.router.IsChild(peer)
}

// linkedPeers returns the peers whose links get ticks: the neighbours, and the peers that would be neighbours without
// faults. The link to one of those must find out if it has restarted, because it then expects to be a neighbour again.
func (r *replica) linkedPeers() []int {
	if r.router == nil || r.own.node == hub {
		return r.usualNeighbours
	}
	return append(slices.Clip(r.router.Children()), r.router.Parent())
}

// observe passes a peer's message to the router.
func (r *replica) observe(peer int, h *stateHeader, changed bool) {
	if r.router == nil {
		return
	}

	if known := r.incarnations[peer]; known != 0 && known != h.From {
		r.router.Restarted(peer)
	}
	r.incarnations[peer] = h.From

	switch {
	case h.To != r.incarnation:
		h.Pong = 0 // the ping came from an earlier incarnation
	case len(h.Path) == 0:
		// The peer runs with --topology mesh. It has no router to reply to probes, but it has heard from this node.
		h.Pong = route.Stamp(r.host.now())
	default:
		h.RoundTrip = route.RoundTrip(r.host.now(), h.Pong)
	}
	r.router.Receive(peer, h.Header)

	if changed && r.relays() {
		r.flushSoon() // a relay adds no interval of its own
	}
}

// silent handles a link's report that its peer does not reply.
func (r *replica) silent(peer int) { r.router.Silent(peer) }

// expire handles the expiry of a timer.
func (r *replica) expire(t route.Timer) {
	if t != timerFlush {
		r.router.Expire(t)
		return
	}
	r.flushPending = false

	// Children need a new path or a newly missing node immediately. That a node has returned can wait for a tick.
	advert := r.router.Advert()
	old := r.flushed
	newlyMissing := func(node int64) bool { return !slices.Contains(old.Missing, node) }
	urgent := !slices.Equal(advert.Path, old.Path) || slices.ContainsFunc(advert.Missing, newlyMissing)
	r.flushed = advert
	if !urgent && !r.relays() {
		return
	}

	for _, peer := range r.linkedPeers() {
		advertises := urgent && r.router.IsChild(peer)
		r.host.sendToLink(peer, flush{own: r.own, advert: advertises, state: r.snapshot(peer)})
	}
}

// relays reports whether this node is between a parent and children.
func (r *replica) relays() bool { return !r.router.IsRoot() && len(r.router.Children()) > 0 }

func (r *replica) flushSoon() {
	if !r.flushPending {
		r.flushPending = true
		r.host.setTimer(timerFlush, flushDelay)
	}
}

// check makes the link to a neighbour send its shards and require an immediate reply.
func (r *replica) check(peer int) {
	r.lastChange++ // only a reply to this message can acknowledge this number
	r.historyOf(peer).checks++
	r.host.sendToLink(peer, check{r.snapshot(peer)})
}

// routerHost is the environment of a replica's router.
type routerHost struct{ r *replica }

func (h routerHost) Now() time.Duration                          { return h.r.host.now() }
func (h routerHost) SetTimer(t route.Timer, after time.Duration) { h.r.host.setTimer(t, after) }
func (h routerHost) Check(peer int)                              { h.r.check(peer) }

func (h routerHost) Send(peer int) {
	h.r.host.sendToLink(peer, routing{h.r.snapshot(peer)})
}

func (h routerHost) Changed(previous int) {
	if parent := h.r.router.Parent(); parent != previous {
		h.Check(parent)
		h.Send(previous)
	}
	h.r.flushSoon()
}
