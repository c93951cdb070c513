package txn

import (
	"slices"

	"eddy/actor"
)

// Earlier releases have no version vectors. They apply the writes of every item on arrival, and their frames carry the
// ID of their disk as a note. With a disk, they exchange itemOffer and itemHas, but with a single time, Next, which the
// version vector stores under that ID. A transfer to such a node contains all registers.

// legacyWithoutDisk is the note of a node that has no disk, and therefore does not reply to offers.
const legacyWithoutDisk = 0

// receiveLegacy handles the next item from a node of an earlier release.
func (s *store) receiveLegacy(c *actor.Context[message], p *peer, r recordBody, diskID int64) {
	switch r.Kind {
	case itemOffer:
		p.link.Push(record{kind: itemHas, next: s.have[diskID]}.encode(), 0)
		if p.held { // The peer may have discarded its reply along with its queue.
			s.offer(p, nil)
		}
	case itemHas:
		if p.held {
			s.beginTransfer(p, nil)
		}
	default:
		news := s.absorb(c, r.Groups, []int64{diskID, r.Next})
		// An earlier incarnation of this node may have been killed before it sent its writes to all peers.
		regained := slices.ContainsFunc(news, func(g group) bool { return g.stamp.node == s.place })
		for _, other := range s.peers {
			if regained && other != p {
				s.beginTransfer(other, nil)
			}
		}
	}
}
