package star

import "iter"

// Incarnation returns the number by which peers know this run of the node.
func (c *Coordinator) Incarnation() int64 { return c.incarnation }

// WatchAcks returns a function that yields the values that the link has come to count as acknowledged since its
// previous call, and the incarnation of the peer that must have them. values is nil if there are none.
func (l *Link) WatchAcks() func() (incarnation int64, values iter.Seq[[]byte]) {
	var epoch int64
	var checked int
	return func() (int64, iter.Seq[[]byte]) {
		p := &l.progress
		if p.epoch != epoch {
			epoch = p.epoch
			checked = 0 // a new epoch starts again from position 0
		}

		fresh := l.snapshot.items[checked:p.acked]
		checked = p.acked
		if len(fresh) == 0 || p.ownOnly { // With ownOnly, the link skips values until its next epoch.
			return 0, nil
		}

		return p.incarnation, func(yield func([]byte) bool) {
			for i := range fresh {
				if !yield(fresh[i].raw) {
					return
				}
			}
		}
	}
}
