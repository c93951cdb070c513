package analysis

import (
	"fmt"
	"slices"

	"eddy/workload/history"
)

// lists finds the anomalies and dependencies in a history of list appends. Reading a list reveals the order of its
// elements, so the longest list read from a key gives that key's version order. Every other list read from the key
// must be a prefix of it.
func (a *analysis) lists() {
	known := newMarks[listState](len(a.names.Texts))
	appended := newMarks[bool](len(a.versions))
	for t := range a.txns {
		if a.txns[t].outcome == history.OK {
			known.next()
			a.listInternal(int32(t), known)
			appended.next()
			a.futureRead(int32(t), appended)
			a.duplicateElements(int32(t))
		}
	}

	reads := a.readsOfKeys()
	a.incompatibleOrders(reads)
	order := a.listOrders(reads)
	a.dirtyUpdates(order)
	a.listEdges(order)
}

// listState holds what a transaction can infer about a list from its own reads and appends.
type listState struct {
	any   bool
	list  []int32
	own   bool // list is a private copy, so it is safe to append to it
	whole bool // the whole list is known; otherwise only its end is
	empty bool // the last operation read an empty list that was not null
	null  bool // the last operation read null
}

// allows reports whether the result of a read agrees with the state.
func (s *listState) allows(read *mop) bool {
	switch {
	case !s.any:
		return true
	case s.whole:
		return slices.Equal(s.list, read.list) && !(s.empty && read.null)
	}
	return len(read.list) >= len(s.list) && slices.Equal(read.list[len(read.list)-len(s.list):], s.list)
}

// listInternal finds internal anomalies, which are reads that contradict the transaction's earlier reads and appends.
// As in Elle, null differs from an empty list. A read that contradicts an earlier read of null counts only in a strict
// check.
func (a *analysis) listInternal(t int32, expected *marks[listState]) {
	for i := range a.txns[t].mops {
		m := &a.txns[t].mops[i]
		known := expected.of(m.key)
		state := *known
		if !m.read {
			if !state.own {
				state.list = slices.Clip(state.list)
			}
			*known = listState{any: true, list: append(state.list, m.value), own: true, whole: state.whole}
			continue
		}

		if !state.allows(m) {
			a.find(a.internalFinding(t, m, state))
			if !state.null || a.strict {
				return
			}
		}
		*known = listState{any: true, list: m.list, whole: true, empty: len(m.list) == 0 && !m.null, null: m.null}
	}
}

// internalFinding describes a read m by transaction t that contradicts the state of its list.
func (a *analysis) internalFinding(t int32, m *mop, state listState) Finding {
	expected := a.listText(state.list)
	contradiction := "after it had itself read or appended"
	if !state.whole {
		contradiction = "which does not end with its own appends"
	}

	return Finding{
		Kind:       "internal",
		strictOnly: state.null,
		ops:        []int32{t},
		mop:        m,
		version:    initial,
		expected:   expected,
		reason: fmt.Sprintf("T1 read key %s = %s, %s %s",
			a.names.Texts[m.key], a.shown(m), contradiction, expected),
	}
}

// shown returns the list that a read returned, as JSON.
func (a *analysis) shown(m *mop) string {
	if m.null {
		return "null"
	}
	return a.listText(m.list)
}

// futureRead finds reads of an element that the transaction itself appends later.
func (a *analysis) futureRead(t int32, appended *marks[bool]) {
	var early map[int32]*mop // the first read of each element that the transaction has yet to append
	for i := range a.txns[t].mops {
		m := &a.txns[t].mops[i]
		if !m.read {
			if read := early[m.value]; read != nil {
				a.find(Finding{
					Kind:    "future-read",
					ops:     []int32{t},
					mop:     read,
					version: m.value,
					reason: fmt.Sprintf("T1 read %s in key %s before it appended that element itself",
						a.text(m.value), a.names.Texts[m.key]),
				})
				return
			}
			*appended.of(m.value) = true
			continue
		}

		for _, v := range m.list {
			if a.writes.by[v] != t || *appended.of(v) || early[v] != nil {
				continue
			}
			if early == nil {
				early = map[int32]*mop{}
			}
			early[v] = m
		}
	}
}

// duplicateElements finds reads by transaction t that returned the same element more than once.
func (a *analysis) duplicateElements(t int32) {
	for i := range a.txns[t].mops {
		m := &a.txns[t].mops[i]
		sorted := slices.Clone(m.list)
		slices.Sort(sorted)

		for j := 1; j < len(sorted); j++ {
			if sorted[j] == sorted[j-1] {
				a.find(Finding{
					Kind:    "duplicate-elements",
					ops:     []int32{t},
					mop:     m,
					version: sorted[j],
					reason: fmt.Sprintf("T1 read key %s = %s, which contains %s more than once, "+
						"although it was appended only once",
						a.names.Texts[m.key], a.listText(m.list), a.text(sorted[j])),
				})
				break
			}
		}
	}
}

// listRead is one list that a transaction saw.
type listRead struct {
	list []int32
	by   int32
}

// readsOfKeys returns the non-empty lists read from each key, shortest first.
func (a *analysis) readsOfKeys() [][]listRead {
	reads := make([][]listRead, len(a.names.Texts))
	for t := range a.txns {
		for i := range a.txns[t].mops {
			if m := &a.txns[t].mops[i]; len(m.list) > 0 {
				reads[m.key] = append(reads[m.key], listRead{m.list, int32(t)})
			}
		}
	}

	for _, all := range reads {
		slices.SortStableFunc(all, func(x, y listRead) int { return len(x.list) - len(y.list) })
	}
	return reads
}

// incompatibleOrders finds two lists of a key of which neither is a prefix of the other.
func (a *analysis) incompatibleOrders(reads [][]listRead) {
	for key, all := range reads {
		for i := 1; i < len(all); i++ {
			short := all[i-1]
			long := all[i]
			if !slices.Equal(short.list, long.list[:len(short.list)]) {
				a.find(Finding{
					Kind:    "incompatible-order",
					ops:     []int32{short.by, long.by},
					key:     int32(key),
					version: initial,
					reason: fmt.Sprintf("T1 read key %s = %s and T2 read it as %s: neither is a prefix of the other",
						a.names.Texts[key], a.listText(short.list), a.listText(long.list)),
				})
				break
			}
		}
	}
}

// listOrders holds the observed order of the elements of each key.
type listOrders struct {
	elements [][]int32 // the elements of each key, in order
	indexOf  []int32   // each version's index in elements, or none
}

// listOrders derives the order of each key's elements from the longest list that was read. If a key was never read but
// has a single append, its order consists of that element.
func (a *analysis) listOrders(reads [][]listRead) *listOrders {
	appends := make([][]int32, len(a.names.Texts))
	for v, of := range a.versions {
		if writer := a.writes.by[v]; writer != none && a.txns[writer].happened() {
			appends[of.key] = append(appends[of.key], int32(v))
		}
	}

	o := &listOrders{
		elements: make([][]int32, len(a.names.Texts)),
		indexOf:  slices.Repeat([]int32{none}, len(a.versions)),
	}
	for key, all := range reads {
		longest := appends[key]
		if len(all) > 0 {
			longest = all[len(all)-1].list
		} else if len(longest) > 1 {
			continue
		}
		for _, v := range longest {
			if o.indexOf[v] == none {
				o.indexOf[v] = int32(len(o.elements[key]))
				o.elements[key] = append(o.elements[key], v)
			}
		}
	}
	return o
}

// dirtyUpdates finds committed appends that follow an element appended by a failed transaction.
func (a *analysis) dirtyUpdates(orders *listOrders) {
	for key, elements := range orders.elements {
		aborted := none
		for _, v := range elements {
			writer := a.writes.by[v]
			if writer == none {
				continue
			}
			switch a.txns[writer].outcome {
			case history.Fail:
				aborted = writer
			case history.OK:
				if aborted != none {
					a.find(Finding{
						Kind:    "dirty-update",
						ops:     []int32{aborted, writer},
						key:     int32(key),
						version: v,
						reason: fmt.Sprintf("T2 appended %s to key %s after an append by T1, although T1 failed",
							a.text(v), a.names.Texts[key]),
					})
				}
				aborted = none
			}
		}
	}
}

// listEdges adds the dependencies between list transactions. An element that was never read follows all elements that
// were.
func (a *analysis) listEdges(orders *listOrders) {
	readers := make([][]int32, len(a.versions)) // for each version, the transactions whose read ended with it
	seen := make([]visibility, len(a.versions))
	untouched := make([][]int32, len(a.names.Texts)) // for each key, the transactions that read it as empty

	// Each reader depends on the writer of the last element that it saw.
	for t := range a.txns {
		for i := range a.txns[t].mops {
			m := &a.txns[t].mops[i]
			if !m.read || !m.known {
				continue
			}
			for _, element := range m.list {
				seen[element] = inOtherRead
			}

			v := m.last(Lists)
			if v == initial {
				untouched[m.key] = append(untouched[m.key], int32(t))
				continue
			}
			readers[v] = append(readers[v], int32(t))
			if writer := a.writes.by[v]; writer != none && a.txns[writer].happened() {
				a.link(edge{from: writer, to: int32(t), kind: wr, before: v, after: v})
			}
		}
	}

	// Each writer depends on the writer and on the readers of the preceding element.
	for v, of := range a.versions {
		writer := a.writes.by[v]
		if writer == none || !a.txns[writer].happened() {
			continue
		}
		if seen[v] == inOtherRead && orders.indexOf[v] != none {
			seen[v] = inLongestRead
		}

		previous := orders.before(of.key, int32(v))
		observers := untouched[of.key]
		if previous != initial {
			observers = readers[previous]
			if w := a.writes.by[previous]; w != none && a.txns[w].happened() {
				a.link(edge{from: w, to: writer, kind: ww, before: previous, after: int32(v), seen: seen[v]})
			}
		}
		for _, observer := range observers {
			a.link(edge{from: observer, to: writer, kind: rw, before: previous, after: int32(v), seen: seen[v]})
		}
	}
}

// before returns the element of a key that immediately precedes v, or initial if none is known.
func (o *listOrders) before(key, v int32) int32 {
	elements := o.elements[key]
	if index := o.indexOf[v]; index != none {
		elements = elements[:index]
	}
	if len(elements) == 0 {
		return initial
	}
	return elements[len(elements)-1]
}
