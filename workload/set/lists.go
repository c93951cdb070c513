package set

import (
	"encoding/json"
	"math"
	"slices"
	"sort"

	"eddy/workload/history"
)

// If a node only appends to its list of values, each list that it returns is a prefix of the next. The last list and
// the length of each read then describe all of its reads. A value can therefore be compared with all reads of a node in
// one step, and checking a long run takes time proportional to values times nodes, rather than values times reads.

// lists holds the reads that returned a [history.List].
type lists struct {
	ids  map[*history.Piece][]int32 // value IDs of the elements in each piece
	runs []*growth                  // the growths, in the order of their first reads
	last map[*history.Piece]*growth // the latest growth whose lists end in each piece
}

// growth is a sequence of reads, in order of completion, in which each read's list is a prefix of the next one's.
type growth struct {
	list  history.List // the list that the last read returned
	reads []listRead
}

type listRead struct{ length, invocation, completion int32 }

func (l *lists) add(f *setFold, invocation, completion int32, list history.List) {
	if l.ids == nil {
		l.ids = make(map[*history.Piece][]int32)
		l.last = make(map[*history.Piece]*growth)
	}
	l.intern(f, list)

	end, _ := list.End()
	g := l.last[end]
	if g == nil || g.list.Len() > list.Len() {
		g = &growth{}
		l.runs = append(l.runs, g)
		l.last[end] = g
	}
	g.list = list
	g.reads = append(g.reads, listRead{int32(list.Len()), invocation, completion})
}

// intern assigns IDs to the elements of a list, in order.
func (l *lists) intern(f *setFold, list history.List) {
	end, before := list.End()
	ids, known := l.ids[end]
	if !known && before.Len() > 0 {
		l.intern(f, before)
	}
	if from := before.Len() + len(ids); from < list.Len() {
		list.Each(from, func(element json.RawMessage) { ids = append(ids, f.intern(element)) })
		l.ids[end] = ids
	}
}

// elements appends the IDs of a list's elements to dst.
func (l *lists) elements(dst []int32, list history.List) []int32 {
	end, before := list.End()
	if before.Len() > 0 {
		dst = l.elements(dst, before)
	}
	return append(dst, l.ids[end][:list.Len()-before.Len()]...)
}

// followed reports whether a later read from the same node returned every element that this read did.
func (l *lists) followed(completion int32, list history.List) bool {
	if list.IsZero() {
		return false
	}
	end, _ := list.End()
	g := l.last[end]
	return completion < g.reads[len(g.reads)-1].completion && list.Len() <= g.list.Len()
}

// fold records the effect of the reads on each value, as [setFold.completeRead] does for a single read.
func (l *lists) fold(f *setFold) {
	positions := make([]int32, len(f.added)) // position of each value in the current list
	var ids []int32
	for _, g := range l.runs {
		for id := range positions {
			positions[id] = math.MaxInt32
		}
		ids = l.elements(ids[:0], g.list)
		for position, id := range ids {
			if positions[id] == math.MaxInt32 {
				positions[id] = int32(position)
			}
		}
		f.countRepeated(ids, positions)
		g.fold(f, positions)
	}
}

// countRepeated records the values that occur more than once in a list.
func (f *setFold) countRepeated(ids, positions []int32) {
	var times map[int32]int32
	for position, id := range ids {
		if positions[id] == int32(position) {
			continue
		}
		if times == nil {
			times = map[int32]int32{}
		}
		times[id]++
		f.repeated[id] = max(f.repeated[id], times[id]+1)
	}
}

// fold records the effect of the growth's reads on each value. The argument positions holds the position of each value
// in the last list, or math.MaxInt32 if the list does not contain it.
func (g *growth) fold(f *setFold, positions []int32) {
	reads := g.reads
	latest := make([]int32, len(reads)) // latest[i] is the read with the latest invocation in reads[:i+1]
	for i := range reads {
		latest[i] = int32(i)
		if i > 0 && reads[latest[i-1]].invocation > reads[i].invocation {
			latest[i] = latest[i-1]
		}
	}

	after := make([]int32, len(reads)+1) // after[i] is the latest invocation in reads[i:]
	after[len(reads)] = none
	for i, r := range slices.Backward(reads) {
		after[i] = max(after[i+1], r.invocation)
	}

	for id, position := range positions {
		// with is the index of the first read that returned the value.
		with := sort.Search(len(reads), func(i int) bool { return reads[i].length > position })
		if with < len(reads) {
			f.firstSeen[id] = earlier(f.firstSeen[id], reads[with].completion)
		}
		added := f.added[id]
		if added == none {
			continue
		}

		// since is the index of the first read that completed after the add was invoked.
		since := sort.Search(len(reads), func(i int) bool { return reads[i].completion > added })
		if first := max(with, since); first < len(reads) {
			f.known[id] = earlier(f.known[id], reads[first].completion)
			f.present[id] = max(f.present[id], after[first])
		}
		if since < with {
			f.absent[id] = max(f.absent[id], g.lastOf(since, with, latest))
		}
	}
}

// lastOf returns the latest invocation among g.reads[from:to].
func (g *growth) lastOf(from, to int, latest []int32) int32 {
	if i := latest[to-1]; int(i) >= from {
		return g.reads[i].invocation
	}
	last := int32(none)
	for _, r := range g.reads[from:to] {
		last = max(last, r.invocation)
	}
	return last
}

// earlier returns the earlier of two history positions. The position a may be none.
func earlier(a, b int32) int32 {
	if a == none {
		return b
	}
	return min(a, b)
}
