package counter

import (
	"fmt"

	"eddy/actor"
	"eddy/internal/servicekit/link"
)

// shardOf returns the replica's copy of a shard, which is empty if it has none.
func (r *replica) shardOf(o owner) shard {
	if i, known := r.positions[o]; known {
		return r.shards[i].shard
	}
	return shard{}
}

// declareInvariant declares that no copy of a shard is ahead of the shard itself.
func (r *crdtCounter) declareInvariant() {
	var checked int64 // the change up to which the copies have been checked
	ids := r.node.IDs()
	actor.Invariant(r.c, "no copy of a shard is ahead of its owner", func() error {
		since := checked
		checked = r.replica.lastChange
		if checked == since {
			return nil
		}

		for i := range r.replica.shards {
			e := &r.replica.shards[i]
			if e.changed <= since || e.owner == r.replica.own {
				continue
			}
			// A later incarnation has only a copy of the shard.
			other, found := actor.StateOf[*crdtCounter](r.c, ids[e.node], r.c.Path())
			if !found || other.replica.incarnation != e.owner.firstIncarnation() {
				continue
			}
			if original := other.replica.shardOf(e.owner); !original.covers(e.shard) {
				return fmt.Errorf("this node's copy of the shard of %s is %s, but %[1]s has only %[3]s",
					ids[e.node], e.appendJSON(nil), original.appendJSON(nil))
			}
		}
		return nil
	})
}

// Invariant implements [link.Checked].
func (l *crdtLink) Invariant(peer link.Peer) func() error {
	var checked int64
	return func() error {
		since := min(checked, l.acked) // A new incarnation of the peer starts from 0.
		checked = l.acked
		if checked == since {
			return nil
		}

		if l.peerIncarnation == 0 {
			return fmt.Errorf("the link counts the changes up to %d as acknowledged, but has never heard from %s",
				l.acked, peer.ID)
		}
		other, _ := peer.Owner().(*crdtCounter)
		if other == nil || other.replica.incarnation != l.peerIncarnation {
			return nil
		}

		for i := range l.state.shards {
			e := &l.state.shards[i]
			if e.changed <= since || e.changed > l.acked {
				continue
			}
			if has := other.replica.shardOf(e.owner); !has.covers(e.shard) {
				return fmt.Errorf("the link counts %s as acknowledged for the shard of %s, but %s has only %s",
					e.appendJSON(nil), l.config.ids[e.node], peer.ID, has.appendJSON(nil))
			}
		}
		return nil
	}
}
