package relay

import "eddy/internal/servicekit/link"

// comparesBase is added to the incarnation number of every link. A peer of the release 8b367bfe assumes that a node
// with a lower number cannot compare sets, and sends it all values instead.
const comparesBase = link.IncarnationMax

// maxIDDistance is the largest difference between the IDs of two messages from one incarnation that arrive in turn.
const maxIDDistance = 1 << 20

// RestartDetector finds the messages after which a peer may be missing values that it has sent or acknowledged. Those
// include a late message from an earlier incarnation, whose values the current one may not have. The detector belongs
// to the store, because a link may miss a message whose values the store has learned.
type RestartDetector struct {
	last    int64 // the incarnation number or ID in the last message that had one
	greeted bool  // a further hello from the same incarnation is not a restart
}

// Frame reports whether a frame shows a restart. The peer's first frame matters only if other nodes were to deliver
// some values, because the link still holds all that it carries itself.
func (d *RestartDetector) Frame(f *link.Frame, rules Rules) bool {
	isFirst := d.last == 0
	helloMatters := f.Hello != 0 && rules.Direct()
	restarted := d.last != f.From && (!isFirst || helloMatters)

	d.last = f.From
	return restarted
}

// Batch reports whether a message shows a restart.
func (d *RestartDetector) Batch(b *Body) bool {
	id := b.SenderID()
	if id == 0 {
		return false
	}

	idJumped := d.last != 0 && max(id-d.last, d.last-id) > maxIDDistance
	isNewHello := b.IsHello() && !d.greeted
	restarted := idJumped || isNewHello

	d.last = id
	d.greeted = d.greeted || restarted
	return restarted
}
