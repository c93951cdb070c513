package analysis

import (
	"fmt"
	"slices"

	"eddy/workload/history"
)

// registers finds the anomalies and dependencies in a history of register operations. Only a transaction's external
// reads and writes matter to other transactions. These are its first read of a key before any write, and its last
// write to the key.
//
// The order of a register's values follows from two rules. First, the initial state, null, precedes every value.
// Second, if a transaction reads a key and then writes it, the written value follows the value that was read (writes
// follow reads).
func (a *analysis) registers() {
	known := newMarks[registerState](len(a.names.Texts))
	for t := range a.txns {
		if a.txns[t].outcome == history.OK {
			known.next()
			a.registerInternal(int32(t), known)
		}
	}

	x := a.externals()
	a.ownReads(x)
	follows := x.follows(a)
	a.cyclicVersions(follows)
	a.registerEdges(x, follows)
}

// registerEdges adds the dependencies between register transactions. The argument follows holds, for each version, the
// versions that directly follow it.
func (a *analysis) registerEdges(x *externals, follows [][]int32) {
	for v := range a.versions {
		writer := a.writes.by[v]
		// A version can have readers even if it was never committed or written. The transaction that overwrote it
		// still comes after those readers.
		committed := writer != none && a.txns[writer].outcome == history.OK && !a.writes.intermediate[v]
		for _, reader := range x.readers[v] {
			if committed {
				a.link(edge{from: writer, to: reader, kind: wr, before: int32(v), after: int32(v)})
			}
			for _, next := range follows[v] {
				a.link(edge{from: reader, to: a.writes.by[next], kind: rw, before: int32(v), after: next})
			}
		}
		for _, next := range follows[v] {
			if committed {
				a.link(edge{from: writer, to: a.writes.by[next], kind: ww, before: int32(v), after: next})
			}
		}
	}

	for key, readers := range x.untouched {
		for _, reader := range readers {
			for _, v := range x.written[key] {
				a.link(edge{from: reader, to: a.writes.by[v], kind: rw, before: initial, after: v})
			}
		}
	}
}

// registerState is the version of a key that a transaction last read or wrote.
type registerState struct {
	version int32
	known   bool
}

// registerInternal finds internal anomalies: reads that return a different value from the one that the transaction
// itself last read or wrote.
func (a *analysis) registerInternal(t int32, expected *marks[registerState]) {
	for i := range a.txns[t].mops {
		m := &a.txns[t].mops[i]
		before := expected.of(m.key)
		state := before.version
		if m.read && before.known && state != m.value {
			a.find(Finding{
				Kind:       "internal",
				strictOnly: state == initial,
				ops:        []int32{t},
				mop:        m,
				version:    state,
				expected:   a.text(state),
				reason: fmt.Sprintf("T1 read key %s = %s after it had itself read or written %s",
					a.names.Texts[m.key], a.text(m.value), a.text(state)),
			})
			if state != initial || a.strict {
				return
			}
		}
		*before = registerState{version: m.value, known: true}
	}
}

// ownReads finds transactions that read a value before they write it themselves. Elle has no name for this anomaly in
// registers, but it finds a cycle if the value has other readers.
func (a *analysis) ownReads(x *externals) {
	for v, readers := range x.readers {
		for _, t := range readers {
			if t != a.writes.by[v] {
				continue
			}
			if !a.writes.intermediate[v] {
				a.own = append(a.own, edge{from: t, to: t, kind: wr, before: int32(v), after: int32(v)})
			}

			key := a.versions[v].key
			a.find(Finding{
				Kind:       "future-read",
				strictOnly: true,
				ops:        []int32{t},
				mop:        externalRead(a.txns[t].mops, key),
				version:    int32(v),
				reason: fmt.Sprintf("T1 read %s from key %s before it wrote that value itself",
					a.text(int32(v)), a.names.Texts[key]),
			})
		}
	}
}

// externals holds the external reads and writes of committed transactions.
type externals struct {
	readers   [][]int32  // for each version, the transactions that read it
	untouched [][]int32  // for each key, the transactions that read it as unwritten
	written   [][]int32  // for each key, the versions that were written
	updates   [][2]int32 // pairs of a version that a transaction read and the version with which it replaced it
}

func (a *analysis) externals() *externals {
	x := &externals{
		readers:   make([][]int32, len(a.versions)),
		untouched: make([][]int32, len(a.names.Texts)),
		written:   make([][]int32, len(a.names.Texts)),
	}

	firsts := newMarks[*mop](len(a.names.Texts))
	for t := range a.txns {
		if a.txns[t].outcome != history.OK {
			continue
		}

		firsts.next()
		mops := a.txns[t].mops
		for i := range mops {
			m := &mops[i]
			first := firsts.of(m.key)
			if *first == nil {
				*first = m
			}

			switch read := *first; {
			case !m.read && !a.writes.intermediate[m.value]:
				x.written[m.key] = append(x.written[m.key], m.value)
				if read.read && read.value != initial {
					x.updates = append(x.updates, [2]int32{read.value, m.value})
				}
			case m.read && read == m && m.value == initial:
				x.untouched[m.key] = append(x.untouched[m.key], int32(t))
			case m.read && read == m:
				x.readers[m.value] = append(x.readers[m.value], int32(t))
			}
		}
	}
	return x
}

// externalRead returns the transaction's first operation on a key, if that is a read.
func externalRead(mops []mop, key int32) *mop {
	i := slices.IndexFunc(mops, func(m mop) bool { return m.key == key })
	if i < 0 || !mops[i].read {
		return nil
	}
	return &mops[i]
}

// follows returns, for each version, the versions that directly follow it.
func (x *externals) follows(a *analysis) [][]int32 {
	follows := make([][]int32, len(a.versions))
	for _, update := range x.updates {
		follows[update[0]] = append(follows[update[0]], update[1])
	}
	return follows
}

// cyclicVersions finds cycles in the version order, and discards the order of the affected keys.
func (a *analysis) cyclicVersions(follows [][]int32) {
	edges := func(yield func(from, to int32) bool) {
		for v, all := range follows {
			for _, next := range all {
				if !yield(int32(v), next) {
					return
				}
			}
		}
	}

	cyclic := map[int32]bool{}
	for _, component := range arcsOf(len(a.versions), edges).cyclic() {
		key := a.versions[component[0]].key
		cyclic[key] = true

		var parties []int32
		for _, v := range component {
			if writer := a.writes.by[v]; writer != none && !slices.Contains(parties, writer) {
				parties = append(parties, writer)
			}
		}
		a.find(Finding{
			Kind:    "cyclic-versions",
			ops:     parties,
			key:     key,
			version: initial,
			list:    component,
			reason: fmt.Sprintf("the values of key %s form a cycle: the reads of the writing transactions imply "+
				"that each of %s precedes the others", a.names.Texts[key], a.listText(component)),
		})
	}

	for v := range follows {
		if cyclic[a.versions[v].key] {
			follows[v] = nil
		}
	}
}
