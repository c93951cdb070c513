package txn

import (
	"cmp"
	"slices"
	"strconv"

	"eddy/actor/node/wire"
)

// stamp is a timestamp that orders all writes identically on all nodes: by Lamport time, then by node, then by the
// node's incarnation, and finally by position within the transaction.
type stamp struct {
	time        int64
	node        int // index of the node
	incarnation int64
	index       int64 // position in the transaction; 0 if transactions are replicated whole
}

func (s stamp) compare(t stamp) int {
	return cmp.Or(
		cmp.Compare(s.time, t.time),
		cmp.Compare(s.node, t.node),
		cmp.Compare(s.incarnation, t.incarnation),
		cmp.Compare(s.index, t.index),
	)
}

// registers is the state of a node. For each key, it holds the value with the latest stamp.
type registers struct {
	byKey map[string]*register // by the key's canonical form
	bug   Bug
}

type register struct {
	key   wire.Raw
	value wire.Raw
	stamp stamp
}

func newRegisters(bug Bug) registers { return registers{byKey: map[string]*register{}, bug: bug} }

func (r *registers) read(name string) wire.Raw {
	if reg := r.byKey[name]; reg != nil {
		return reg.value
	}
	return wire.Raw("null")
}

// write stores a value unless the key already has one with the same or a later stamp. It reports whether it stored the
// value.
func (r *registers) write(name string, w write, at stamp) bool {
	reg := r.byKey[name]
	switch {
	case reg == nil:
		r.byKey[name] = &register{w.key, w.value, at}
	case r.bug == TiesStay && reg.stamp.time == at.time:
		return false
	case reg.stamp.compare(at) < 0, r.bug == LastComeStays && reg.stamp != at:
		reg.value = w.value
		reg.stamp = at
	default:
		return false
	}
	return true
}

// write is a key and its new value, both as the client wrote them.
type write struct{ key, value wire.Raw }

// group is a set of writes that share a stamp and are applied atomically.
type group struct {
	stamp  stamp
	writes []write
}

// groupBytes is the maximum size of an encoded group without its writes.
const groupBytes = 80

// size returns the size of the encoded write.
func (w write) size() int { return len(w.key) + len(w.value) + len(",,") }

// size returns an upper bound for the size of the encoded group.
func (g *group) size() int {
	size := groupBytes
	for _, w := range g.writes {
		size += w.size()
	}
	return size
}

// groups returns the registers that except does not cover, grouped and sorted by stamp.
func (r *registers) groups(except versions) []group {
	var all []*register
	for _, reg := range r.byKey {
		if !except.covers(reg.stamp) {
			all = append(all, reg)
		}
	}
	slices.SortFunc(all, func(a, b *register) int {
		return cmp.Or(a.stamp.compare(b.stamp), slices.Compare(a.key, b.key))
	})

	var groups []group
	for _, reg := range all {
		if n := len(groups); n == 0 || groups[n-1].stamp != reg.stamp {
			groups = append(groups, group{stamp: reg.stamp})
		}
		g := &groups[len(groups)-1]
		g.writes = append(g.writes, write{reg.key, reg.value})
	}
	return groups
}

// appendJSON encodes a group as {"t":12,"n":0,"l":77,"w":[key,value,key,value]}. A non-zero index is added as "i".
func (g *group) appendJSON(dst []byte) []byte {
	dst = strconv.AppendInt(append(dst, `{"t":`...), g.stamp.time, 10)
	if g.stamp.index != 0 {
		dst = strconv.AppendInt(append(dst, `,"i":`...), g.stamp.index, 10)
	}
	dst = strconv.AppendInt(append(dst, `,"n":`...), int64(g.stamp.node), 10)
	dst = strconv.AppendInt(append(dst, `,"l":`...), g.stamp.incarnation, 10)

	dst = append(dst, `,"w":[`...)
	for i, w := range g.writes {
		if i > 0 {
			dst = append(dst, ',')
		}
		dst = append(dst, w.key...)
		dst = append(dst, ',')
		dst = append(dst, w.value...)
	}
	return append(dst, `]}`...)
}
