package route

import (
	"slices"
	"time"
)

// Path lists the nodes from the root of a tree down to a node. It is never modified.
type Path []int64

func (p Path) root() int { return int(p[0]) }
func (p Path) last() int { return int(p[len(p)-1]) }

// admits reports whether a node can become the child of the last node of p. A node never joins a tree that leads
// through itself, or whose root has a higher index.
func (p Path) admits(node int) bool { return p.root() < node && !slices.Contains(p, int64(node)) }

// Advert is a node's position in the tree. Every message to a peer carries the current one.
type Advert struct {
	Version int64   // increases with every change, so that a receiver can ignore a delayed advert
	Parent  int     // the node that this one sends its data to; for a root, its home
	Path    Path    // empty if the sender has no router, as a counter in a mesh; the advert is then ignored
	Missing []int64 // nodes that the sender or one of its ancestors cannot reach; see [Router.AdvertFor]
}

// Header is the part of a message that concerns the router. Pings and pongs are times by the clock of the node that
// sent the ping, as returned by [Stamp], and 0 if absent.
type Header struct {
	Advert
	Probe int64 // a ping that asks for a better path; the router decides whether to reply
	Pong  int64 // the ping that this message replies to, which may have come from the router or from a link
	// Confirms is set if the message shows, like a pong, that its sender has recently heard from the receiver.
	Confirms bool
	// RoundTrip is a round-trip time that the receiver has measured with this message; 0 for none.
	RoundTrip time.Duration
	// Advice is the sender's timeout, for a receiver that has measured too few round trips itself; 0 for none.
	Advice time.Duration
}

// Differs reports whether a peer that was sent the advert old must be sent a. The version alone does not show that,
// because each peer is sent only some of the missing nodes.
func (a *Advert) Differs(old Advert) bool {
	return a.Version != old.Version &&
		(a.Parent != old.Parent || !slices.Equal(a.Path, old.Path) || !slices.Equal(a.Missing, old.Missing))
}

// Valid reports whether an advert from the given sender is consistent, in a cluster with the given number of nodes.
func (a *Advert) Valid(from, nodes int) bool {
	unknown := func(node int64) bool { return node < 0 || node >= int64(nodes) }
	if unknown(int64(a.Parent)) || slices.ContainsFunc(a.Path, unknown) || slices.ContainsFunc(a.Missing, unknown) {
		return false
	}
	return len(a.Path) == 0 || a.Path.last() == from
}

// Signals holds the latest probe and the latest pong for a peer. A host passes them to the link with every command,
// because a full mailbox may drop the command for a pong each time, and the peer would then never return home.
type Signals struct{ Probe, Pong int64 }

// Advance sets s to latest, and returns the signals that have changed.
func (s *Signals) Advance(latest Signals) (changed Signals) {
	if latest.Probe != s.Probe {
		changed.Probe = latest.Probe
	}
	if latest.Pong != s.Pong {
		changed.Pong = latest.Pong
	}
	*s = latest
	return changed
}
