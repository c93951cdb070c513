package link

import (
	"fmt"
	"strings"

	"eddy/actor"
)

// Checked is implemented by a [Machine] whose acknowledgements a simulation can verify against its peer.
type Checked interface {
	// Invariant returns a function that is called after each step of the link. It must return an error if the link has
	// come to count something as acknowledged that the peer does not have.
	Invariant(peer Peer) func() error
}

// Peer lets an invariant read the actors at the other end of a link. A check should call its methods only when it has
// something new to verify, because it runs again after each step of an actor that it has read.
type Peer struct {
	ID string
	// Owner returns the state of the actor that owns the peer's links, and Machine the machine of its link to this
	// node. Both return nil if that actor is not running.
	Owner, Machine func() any
}

// declareInvariant declares the invariant of the link's machine, if it has one.
func (a *linkActor[C, R]) declareInvariant() {
	checked, ok := a.machine.(Checked)
	if !ok {
		return
	}
	// The peer runs the same service, so its actors have the same paths, with this node's ID in the link's name.
	owner := strings.TrimSuffix(a.c.Path(), "/link/"+a.peer)
	actor.Invariant(a.c, "the peer has what a link counts as acknowledged", checked.Invariant(Peer{
		ID: a.peer,
		Owner: func() any {
			state, _ := actor.StateOf[any](a.c, a.peer, owner)
			return state
		},
		Machine: func() any {
			if other, found := actor.StateOf[*linkActor[C, R]](a.c, a.peer, owner+"/link/"+a.node.ID()); found {
				return other.machine
			}
			return nil
		},
	}))
}

// Invariant returns a check that l counts only those items as acknowledged that the peer's link has received. peer
// returns that link, or nil. A link that has been replaced since its acknowledgement had the items, and is not checked.
// If has is not nil, it is called for each item that has become acknowledged since the previous check, as far as the
// link had queued it by then.
func (l *Link) Invariant(id string, peer func() *Link, has func(item []byte) error) func() error {
	var epoch, acked int64
	var queue []item
	return func() error {
		var fresh []item
		isNew := l.acked > 0 && (l.epoch != epoch || l.acked != acked)
		// The link has already removed the acknowledged items, so they come from the queue of the previous check. That
		// queue is unrelated if the epoch has changed.
		if isNew && l.epoch == epoch {
			fresh = queue[:min(int(l.acked-acked), len(queue))]
		}
		epoch = l.epoch
		acked = l.acked
		queue = l.queue
		if !isNew {
			return nil // not calling peer saves a check after each of the peer's steps; see [Peer]
		}

		if l.peer.current == 0 {
			return fmt.Errorf("the link counts the items up to %d as acknowledged, but has never heard from %s",
				l.acked, id)
		}
		other := peer()
		if other == nil || !l.isConnectedTo(other) {
			return nil // the link that sent the acknowledgement is gone, and its successor need not have the items
		}

		received := other.receivedUpTo
		if other.peerEpoch != l.epoch {
			received = 0 // its count is for the items of another epoch
		}
		if received < l.acked {
			return fmt.Errorf(
				"the link counts the items up to %d as acknowledged, but %s has received them only up to %d",
				l.acked, id, received)
		}

		for i := 0; i < len(fresh) && has != nil; i++ {
			if err := has(fresh[i].data); err != nil {
				return err
			}
		}
		return nil
	}
}

// isConnectedTo reports whether other belongs to the peer's current incarnation, and is not connected to another
// incarnation of this node.
func (l *Link) isConnectedTo(other *Link) bool {
	return other.peer.local == l.peer.current && (other.peer.current == 0 || other.peer.current == l.peer.local)
}
