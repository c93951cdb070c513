package actor

import "slices"

// backlog is an unbounded queue of messages and signals that belongs to one goroutine. It is the whole mailbox of a
// simulated actor, and the part of a live mailbox that is not in the channel.
//
// An actor that is restarting takes signals but no messages. The messages that it passes over stay in the backlog, and
// so they still count against the capacity.
type backlog struct {
	kept    parcels // the messages that the actor has passed over; they precede all other entries
	entries parcels
}

// pop removes the first entry, or the first signal if the actor is restarting.
func (b *backlog) pop(restarting bool) (p parcel, found bool) {
	if !restarting && b.kept.len() > 0 {
		return b.kept.remove(0), true
	}
	for b.entries.len() > 0 {
		p = b.entries.remove(0)
		if !restarting || !p.sig.isMessage() {
			return p, true
		}
		b.kept.push(p)
	}
	return parcel{}, false
}

// parcels is a queue of parcels that reuses its memory.
type parcels struct {
	items []parcel
	head  int // index of the first parcel in items
}

func (q *parcels) len() int      { return len(q.items) - q.head }
func (q *parcels) all() []parcel { return q.items[q.head:] }

func (q *parcels) push(p parcel) {
	if len(q.items) == cap(q.items) && q.head >= q.len() {
		q.items, q.head = slices.Delete(q.items, 0, q.head), 0
	}
	q.items = append(q.items, p)
}

// remove removes the parcel at index i, in time proportional to i.
func (q *parcels) remove(i int) parcel {
	all := q.all()
	p := all[i]
	copy(all[1:], all[:i])
	all[0] = parcel{}
	q.head++
	return p
}

// evict removes the first message.
func (q *parcels) evict() (p parcel, found bool) {
	i := slices.IndexFunc(q.all(), func(p parcel) bool { return p.sig.isMessage() })
	if i < 0 {
		return p, false
	}
	return q.remove(i), true
}
