package star

import (
	"slices"

	"eddy/gossip/internal/set"
)

// history holds the values of a node in the order in which it learned them. It is append-only, so a position identifies
// everything before it, and links may read a prefix of items while the history grows.
type history struct {
	values   set.Set
	versions versionVector
	items    []item
}

// item is a value, its unique ID, and the index of the node that it came from.
type item struct {
	valueID
	raw  []byte
	from int32
}

// learn appends values and returns those that are new to the set. If two clients add the same value, it has two IDs and
// appears twice in the history, but only once in the set.
func (h *history) learn(p Part) (fresh [][]byte) {
	for i, id := range idsOf(p.IDs) {
		if h.versions.covers(id) {
			continue // a retransmission, or a copy that came by another route
		}
		v, err := p.value(i)
		if err != nil {
			continue // cannot happen: the sender has parsed the value too
		}

		// The item must not refer to v.Text, which would keep the whole input line in memory. The set copies a new
		// value, so the item can share that copy. It does not copy a value that it already has under another ID, and
		// Last then returns an unrelated one.
		isNew := h.values.Learn(v, set.Origin{})
		raw := h.values.Last()
		if isNew {
			fresh = append(fresh, raw)
		} else {
			raw = slices.Clone(v.Text)
		}

		// Even a known value gets an item, because its ID must spread. Otherwise the version vectors would keep a gap
		// there, and could not list any later value of that incarnation.
		h.versions.addRange(id.incarnation, id.seq, id.seq)
		h.items = append(h.items, item{id, raw, int32(p.From)})
	}
	return fresh
}

// parts returns the history starting at index first, in parts of about maxBytes bytes.
func (h *history) parts(first, maxBytes int) (parts []Part) {
	items := h.items
	for first < len(items) {
		from := items[first].from
		p := Part{From: int(from)}
		end := first
		// A part has a single sender, so it also ends where the sender changes.
		for bytes := 0; end < len(items) && items[end].from == from && bytes < maxBytes; end++ {
			bytes += len(items[end].raw)
			p.Values = append(p.Values, items[end].raw)
		}
		p.IDs = runsOf(items[first:end])

		parts = append(parts, p)
		first = end
	}
	return parts
}
