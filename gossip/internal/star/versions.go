package star

import (
	"cmp"
	"maps"
	"slices"

	"eddy/internal/servicekit/spans"
)

// incarnation is one lifetime of a node's memory, from start to kill.
type incarnation struct {
	node   int32 // index in the cluster's node list
	number int64 // chosen at random when the node starts
}

func (a incarnation) compare(b incarnation) int {
	return cmp.Or(cmp.Compare(a.node, b.node), cmp.Compare(a.number, b.number))
}

// valueID identifies a value by the incarnation that received it from a client, and by its sequence number there,
// starting at 1. The ID travels with the value, so a node recognizes a copy that arrives by another route.
type valueID struct {
	incarnation
	seq int64
}

// versionVector records which values a node has, as a set of sequence numbers for each incarnation (Parker et al.,
// Detection of Mutual Inconsistency in Distributed Systems, 1983). Two nodes that have exchanged their vectors know
// what the other is missing.
type versionVector map[incarnation]spans.Set

// addRange adds the sequence numbers from first to last, inclusive.
func (v *versionVector) addRange(of incarnation, first, last int64) {
	if *v == nil {
		*v = make(versionVector)
	}
	(*v)[of] = (*v)[of].Add(first, last+1)
}

func (v versionVector) covers(id valueID) bool { return v[id.incarnation].Has(id.seq) }

// list returns the vector in its wire format: node, incarnation and last sequence number, for each incarnation. It
// omits values after a gap, so those may be sent again.
func (v versionVector) list() []int64 {
	incarnations := slices.SortedFunc(maps.Keys(v), incarnation.compare)
	out := make([]int64, 0, 3*len(incarnations))
	for _, i := range incarnations {
		if s := v[i]; len(s) > 0 && s[0].From <= 1 {
			out = append(out, int64(i.node), i.number, s[0].To-1)
		}
	}
	return out
}

func (v *versionVector) merge(list []int64) {
	for ; len(list) >= 3; list = list[3:] {
		v.addRange(incarnation{int32(list[0]), list[1]}, 1, list[2])
	}
}

// versionCache computes this node's version vector from a growing history. A link needs it only for handshakes, so this
// is cheaper than a copy in every snapshot.
type versionCache struct {
	versions versionVector
	counted  int // number of items that versions covers
}

func (c *versionCache) list(items []item) []int64 {
	for _, it := range items[c.counted:] {
		c.versions.addRange(it.incarnation, it.seq, it.seq)
	}
	c.counted = len(items)
	return c.versions.list()
}
