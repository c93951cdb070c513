// Package history identifies the history to which a kafka journal belongs. It is a data structure without I/O.
//
// Offsets cannot do that, because a cluster that was rolled back assigns the same offsets again, as does any other
// cluster. So each incarnation of a node has a random ID and numbers its writes, and every node records how many writes
// it has of each incarnation.
//
// An incarnation that has caught up with all its peers has every surviving write of its predecessors, and goes on to
// promise that there are no others. It records that by sealing them. Two histories conflict if one has a write that a
// seal in the other excludes. A backup from the cluster's own past has no such write. Neither do backups of different
// ages from which a whole cluster starts, because nothing is sealed before every node has contributed its writes.
package history

import (
	"maps"
	"slices"
)

const (
	// MaxID is the highest ID of an incarnation. IDs start at 1. They are short because records carry them.
	MaxID = 1 << 36
	// MaxSealed is the number of incarnations of each node that are kept from before its last seal. An older backup
	// cannot be verified, and counts as a conflict.
	MaxSealed = 256
)

// History holds the incarnations of each node, by node ID.
type History map[string]*lineage

// Stamp identifies a write, and stands for all writes of its incarnation up to that one.
type Stamp struct {
	Incarnation int64
	Writes      int64
}

// lineage holds the last known write of each incarnation of one node.
type lineage struct {
	sealed []Stamp // the predecessors of sealer, oldest first; their numbers of writes are final
	sealer int64   // the last incarnation that has sealed its predecessors, or 0
	open   []Stamp // sealer and the incarnations since then
}

// find returns the stamp of an incarnation, or nil.
func find(stamps []Stamp, incarnation int64) *Stamp {
	if i := slices.IndexFunc(stamps, func(s Stamp) bool { return s.Incarnation == incarnation }); i >= 0 {
		return &stamps[i]
	}
	return nil
}

func (l *lineage) has(incarnation int64) bool {
	return find(l.open, incarnation) != nil || find(l.sealed, incarnation) != nil
}

func (h History) getOrCreate(node string) *lineage {
	if h[node] == nil {
		h[node] = new(lineage)
	}
	return h[node]
}

// Add adds an incarnation without writes, and reports whether it is new.
func (h History) Add(node string, incarnation int64) bool {
	l := h.getOrCreate(node)
	if l.has(incarnation) {
		return false
	}
	l.open = append(l.open, Stamp{Incarnation: incarnation})
	return true
}

// Observe records that this node has a write of the given node, and reports whether the history has changed. It ignores
// incarnations that are sealed or unknown.
func (h History) Observe(node string, s Stamp) bool {
	last := find(h.Open(node), s.Incarnation)
	if last == nil || last.Writes >= s.Writes {
		return false
	}
	*last = s
	return true
}

// ObserveAll is like Observe for the last writes of some incarnations of any nodes, by incarnation.
func (h History) ObserveAll(writes map[int64]int64) {
	for _, node := range slices.Sorted(maps.Keys(h)) {
		for _, s := range h.Open(node) {
			h.Observe(node, Stamp{Incarnation: s.Incarnation, Writes: writes[s.Incarnation]})
		}
	}
}

// Open returns the last write of each incarnation of a node that is not sealed. The result aliases the history.
func (h History) Open(node string) []Stamp {
	if l := h[node]; l != nil {
		return l.open
	}
	return nil
}

// Seal declares that the other incarnations of a node have no further writes. sealer must have been added.
func (h History) Seal(node string, sealer int64) {
	l := h[node]
	l.sealer = sealer

	l.sealed = l.sealed[max(len(l.sealed)-MaxSealed, 0):]
	for _, s := range l.open {
		if s.Incarnation != sealer {
			l.sealed = append(l.sealed, s)
		}
	}
	l.open = slices.DeleteFunc(l.open, func(s Stamp) bool { return s.Incarnation != sealer })
}

// Conflicts reports whether one of two histories has writes that the other excludes.
func (h History) Conflicts(other History) bool {
	return h.excludes(other, false) || other.excludes(h, false)
}

// MayJoin reports whether a node that starts with h may join a running cluster. That is the case without a conflict,
// but also if the cluster has started from older backups, and only incarnations without writes exclude its new writes.
func (h History) MayJoin(cluster History) bool {
	return !h.excludes(cluster, true) && !cluster.excludes(h, false)
}

func (h History) excludes(other History, joining bool) bool {
	for node, ours := range h {
		if theirs := other[node]; theirs != nil && ours.excludes(theirs, joining) {
			return true
		}
	}
	return false
}

// excludes reports whether other has writes that are neither covered by the seal of l nor later than it.
func (l *lineage) excludes(other *lineage, joining bool) bool {
	// Every node learns of an incarnation before that seals, and a successor learns of it before its own first write.
	missedSealer := l.sealer != 0 && !other.has(l.sealer)
	return slices.ContainsFunc(other.open, func(s Stamp) bool {
		switch final := find(l.sealed, s.Incarnation); {
		case final != nil:
			return s.Writes > final.Writes
		case !missedSealer || l.has(s.Incarnation):
			return false
		case s.Incarnation == other.sealer: // It counts even without writes, because it has made promises.
			return true
		}
		return s.Writes > 0 && (!joining || l.hasWriterUnknownTo(other))
	})
}

func (l *lineage) hasWriterUnknownTo(other *lineage) bool {
	unknown := func(s Stamp) bool { return s.Writes > 0 && !other.has(s.Incarnation) }
	return slices.ContainsFunc(l.open, unknown) || slices.ContainsFunc(l.sealed, unknown)
}

// Merge adds the incarnations and seals of a history that does not conflict, and returns the nodes for which it has
// added any. It does not add the writes of open incarnations, whose data may never arrive.
func (h History) Merge(other History) (changed []string) {
	for _, node := range slices.Sorted(maps.Keys(other)) {
		ours := h.getOrCreate(node)
		theirs := other[node]
		added := false

		if theirs.sealer != 0 && theirs.sealer != ours.sealer && find(ours.sealed, theirs.sealer) == nil {
			ours.sealer = theirs.sealer
			ours.sealed = slices.Clone(theirs.sealed)
			isSealed := func(s Stamp) bool { return find(ours.sealed, s.Incarnation) != nil }
			ours.open = slices.DeleteFunc(ours.open, isSealed)
			added = true
		}
		for _, s := range theirs.open {
			isNew := h.Add(node, s.Incarnation)
			added = added || isNew
		}

		if added {
			changed = append(changed, node)
		}
	}
	return changed
}
