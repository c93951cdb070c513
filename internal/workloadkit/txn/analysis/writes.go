package analysis

import (
	"fmt"
	"slices"
	"strings"

	"eddy/workload/history"
)

// writes records the writer of each version.
type writes struct {
	by           []int32 // for each version, the transaction that wrote it, or none
	intermediate []bool  // for each version, whether the same transaction overwrote it
}

const none = int32(-1)

// readWrites finds the writer of every version. It returns an error for a version with two writers.
func (a *analysis) readWrites() error {
	n := len(a.versions)
	a.writes = writes{by: slices.Repeat([]int32{none}, n), intermediate: make([]bool, n)}
	final := newMarks[bool](len(a.names.Texts))

	for t := range a.txns {
		final.next()
		mops := a.txns[t].mops
		for i := len(mops) - 1; i >= 0; i-- {
			m := &mops[i]
			if m.read {
				continue
			}
			if other := a.writes.by[m.value]; other != none {
				return fmt.Errorf("the history writes %s to key %s twice (operations %d and %d): "+
					"expected unique values for each key, so that each read identifies one write",
					a.text(m.value), a.names.Texts[m.key], a.txns[other].op.Index, a.txns[t].op.Index)
			}

			a.writes.by[m.value] = int32(t)
			overwritten := final.of(m.key)
			a.writes.intermediate[m.value] = *overwritten
			*overwritten = true
		}
	}
	return nil
}

// dirtyReads finds aborted reads (G1a), intermediate reads (G1b) and reads of unwritten values.
func (a *analysis) dirtyReads() {
	for t := range a.txns {
		if a.txns[t].outcome != history.OK {
			continue
		}
		for i := range a.txns[t].mops {
			if m := &a.txns[t].mops[i]; m.read {
				a.intermediateRead(int32(t), m)
				a.uncommittedRead(int32(t), m)
			}
		}
	}
}

// intermediateRead records a finding if the read m by transaction t returned a version that its writer overwrote.
func (a *analysis) intermediateRead(t int32, m *mop) {
	v := m.last(a.data)
	if v == initial || !a.writes.intermediate[v] || a.writes.by[v] == t {
		return
	}

	a.find(Finding{
		Kind:    "G1b",
		ops:     []int32{t, a.writes.by[v]},
		mop:     m,
		version: v,
		reason: fmt.Sprintf("T1 read %s from key %s, an intermediate value that T2 later overwrote",
			a.text(v), a.names.Texts[m.key]),
	})
}

// uncommittedRead records a finding if the read m by transaction t returned a version that was never written, or whose
// writer failed.
func (a *analysis) uncommittedRead(t int32, m *mop) {
	a.eachSeen(m, func(v int32) bool {
		switch writer := a.writes.by[v]; {
		case writer == none:
			a.find(Finding{
				Kind:       "unwritten-read",
				strictOnly: a.data == Registers,
				ops:        []int32{t},
				mop:        m,
				version:    v,
				reason: fmt.Sprintf("T1 read %s from key %s, which no transaction wrote",
					a.text(v), a.names.Texts[m.key]),
			})
		case !a.txns[writer].happened():
			a.find(Finding{
				Kind:    "G1a",
				ops:     []int32{t, writer},
				mop:     m,
				version: v,
				reason: fmt.Sprintf("T1 read %s from key %s, which T2 wrote although T2 failed",
					a.text(v), a.names.Texts[m.key]),
			})
		default:
			return true
		}
		return false // report only one finding per read
	})
}

// eachSeen calls do for every version that a read returned, until do returns false.
func (a *analysis) eachSeen(m *mop, do func(version int32) bool) {
	if a.data == Registers {
		if m.value != initial {
			do(m.value)
		}
		return
	}
	for _, v := range m.list {
		if !do(v) {
			return
		}
	}
}

// seen identifies a key and the value that a transaction read from it.
type seen struct {
	key   int32
	state string
}

// lostUpdates finds lost updates: if two transactions read the same version of a key and then write the key, the second
// has missed the first one's write. As in Elle, null and the empty list are different versions, unless strict is set.
func (a *analysis) lostUpdates() {
	type firstRead struct {
		read    *mop // the transaction's first read of the key
		updated bool // the transaction wrote the key after that read
	}
	reads := newMarks[firstRead](len(a.names.Texts))
	updates := map[seen][]int32{}
	var order []seen

	for t := range a.txns {
		if a.txns[t].outcome != history.OK {
			continue
		}
		reads.next()
		mops := a.txns[t].mops
		for i := range mops {
			m := &mops[i]
			first := reads.of(m.key)
			if m.read && first.read == nil {
				first.read = m
			}
			if m.read || first.read == nil || first.updated {
				continue
			}

			first.updated = true
			s := seen{m.key, a.state(first.read)}
			if len(updates[s]) == 0 {
				order = append(order, s)
			}
			updates[s] = append(updates[s], int32(t))
		}
	}

	for _, s := range order {
		if len(updates[s]) > 1 {
			a.lostUpdate(s, updates[s], false)
			continue
		}
		if null := (seen{s.key, "null"}); s.state == "[]" && len(updates[null]) == 1 {
			both := append(slices.Clone(updates[s]), updates[null]...)
			slices.Sort(both)
			a.lostUpdate(s, both, true)
		}
	}
}

func (a *analysis) lostUpdate(s seen, all []int32, strictOnly bool) {
	a.find(Finding{
		Kind:       "lost-update",
		strictOnly: strictOnly,
		ops:        all,
		key:        s.key,
		version:    initial,
		state:      s.state,
		reason: fmt.Sprintf("all of these transactions read key %s = %s and then wrote the key, "+
			"so at most one of them saw the current value", a.names.Texts[s.key], s.state),
	})
}

// state returns the result of a read as JSON.
func (a *analysis) state(m *mop) string {
	if a.data == Registers {
		return a.text(m.value)
	}
	return a.shown(m)
}

func (a *analysis) listText(list []int32) string {
	texts := make([]string, len(list))
	for i, v := range list {
		texts[i] = a.text(v)
	}
	return "[" + strings.Join(texts, ",") + "]"
}
