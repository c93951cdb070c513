package txn

import (
	"cmp"
	"maps"
	"slices"
)

// versions is a version vector. It maps an incarnation to a time, and stands for all transactions of that incarnation
// up to the time. Incarnations are random, so a node that returns with an older disk never extends a sequence of
// transactions whose end it has lost.
//
// It is always safe to omit an entry: the registers that it covers are then sent again.
type versions map[int64]int64

// versionBytes is the maximum size of an encoded entry.
const versionBytes = 36

func (v versions) covers(s stamp) bool { return s.time <= v[s.incarnation] }

// coversAll reports whether v includes a vector in the form that [versions.list] returns.
func (v versions) coversAll(list []int64) bool {
	for i := 0; i+1 < len(list); i += 2 {
		if v[list[i]] < list[i+1] {
			return false
		}
	}
	return true
}

// merge adds a vector in the form that [versions.list] returns, and returns the entries that were new.
func (v versions) merge(list ...int64) (added []int64) {
	for i := 0; i+1 < len(list); i += 2 {
		if v[list[i]] < list[i+1] {
			v[list[i]] = list[i+1]
			added = append(added, list[i:i+2]...)
		}
	}
	return added
}

// list returns the latest entries, up to the limit, as alternating incarnations and times.
func (v versions) list(limit int) (list []int64) {
	latestFirst := func(a, b int64) int { return cmp.Or(cmp.Compare(v[b], v[a]), cmp.Compare(a, b)) }
	for _, incarnation := range slices.SortedFunc(maps.Keys(v), latestFirst)[:min(limit, len(v))] {
		list = append(list, incarnation, v[incarnation])
	}
	return list
}
