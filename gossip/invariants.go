package gossip

import (
	"fmt"

	"eddy/gossip/internal/relay"
	"eddy/gossip/internal/set"
	"eddy/gossip/internal/star"
	"eddy/internal/base/jsontext"
	"eddy/internal/servicekit/link"
)

// relayLink adds the invariant to the machine of a link of the strategies with a fixed topology.
type relayLink struct{ *relay.Link }

// Invariant implements [link.Checked]. Only cumulative acknowledgements identify the incarnation of the peer that has
// sent them. With the others, a value that the peer does not have may be one that it has lost.
func (l relayLink) Invariant(peer link.Peer) func() error {
	if l.Connection() == nil {
		return func() error { return nil }
	}

	peerConnection := func() *link.Link {
		if other, ok := peer.Machine().(relayLink); ok {
			return other.Connection()
		}
		return nil
	}
	peerHas := func(value []byte) error {
		if other, ok := peer.Owner().(*store); ok {
			return checkHas(other.replica.values(), peer.ID, value)
		}
		return nil
	}
	return l.Connection().Invariant(peer.ID, peerConnection, peerHas)
}

// pacedLink adds the invariant to the machine of a link of the strategy paced.
type pacedLink struct{ *star.Link }

// Invariant implements [link.Checked].
func (l pacedLink) Invariant(peer link.Peer) func() error {
	newlyAcked := l.WatchAcks()
	return func() error {
		incarnation, values := newlyAcked()
		if values == nil {
			return nil
		}

		other, _ := peer.Owner().(*store)
		if other == nil {
			return nil
		}
		s, isPaced := other.strategy.(*pacedStar)
		if !isPaced || s.coordinator.Incarnation() != incarnation {
			return nil
		}

		for value := range values {
			if err := checkHas(s.values(), peer.ID, value); err != nil {
				return err
			}
		}
		return nil
	}
}

// checkHas returns an error if the set of a peer is missing a value that the link counts as acknowledged.
func checkHas(values *set.Set, peer string, value []byte) error {
	if v, err := set.ValueOf(value); err == nil && !values.Knows(v) {
		return fmt.Errorf("the link counts the value %s as acknowledged, but %s does not have it",
			jsontext.Abbreviate(value, 60), peer)
	}
	return nil
}
