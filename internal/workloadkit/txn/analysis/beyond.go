package analysis

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"eddy/workload/history"
)

// beyondElle finds register anomalies that Elle misses even though no version order explains the history. Elle uses
// only the first read of a key in a transaction, ignores writes with an unknown outcome, and does not infer the order
// of writes to a key from the order of their transactions. The search is skipped if the history already violates the
// models. It returns the forms of cycle that it could not decide.
func (a *analysis) beyondElle(edges edgeList, models []string) (undecided []string) {
	forbidden := forbiddenBy(models)
	if slices.ContainsFunc(a.findings, func(f Finding) bool { return forbidden(f.Kind) }) {
		return nil
	}

	a.unrepeatable()
	more := a.furtherEdges(models)
	if len(more) == 0 {
		return nil
	}

	known := map[string]bool{}
	for _, f := range a.findings {
		for name := range implied(f.Kind) {
			known[name] = true
		}
	}

	before := len(a.findings)
	undecided = a.findCycles(append(slices.Clip(edges), more...))
	kept := a.findings[:before]
	for _, f := range a.findings[before:] {
		if !known[f.Kind] {
			f.strictOnly = true
			kept = append(kept, f)
		}
	}
	a.findings = kept

	if !a.strict {
		return nil
	}
	return undecided
}

// unrepeatable finds transactions that read two versions of a key and wrote neither. Whichever version came first, the
// transaction missed one write and saw the other.
func (a *analysis) unrepeatable() {
	reads := newMarks[*mop](len(a.names.Texts))
	for t := range a.txns {
		if a.txns[t].outcome != history.OK {
			continue
		}

		reads.next()
		for i := range a.txns[t].mops {
			m := &a.txns[t].mops[i]
			if !m.read {
				continue
			}
			if m.value != initial && !a.shownBy(int32(t), m.value) {
				continue
			}

			first := reads.of(m.key)
			if *first == nil {
				*first = m
			} else if (*first).value != m.value {
				a.find(Finding{
					Kind:       "G-single-item",
					strictOnly: true,
					ops:        []int32{int32(t)},
					key:        m.key,
					version:    initial,
					state:      a.text(m.value),
					reason: fmt.Sprintf("T1 read key %s as %s and then as %s, and wrote neither: "+
						"it missed one of the writes and saw the other",
						a.names.Texts[m.key], a.text((*first).value), a.text(m.value)),
				})
				break
			}
		}
	}
}

// shownBy reports whether a version that transaction t read was written by another transaction that may have committed.
func (a *analysis) shownBy(t, version int32) bool {
	writer := a.writes.by[version]
	return writer != none && writer != t && a.txns[writer].happened()
}

// furtherEdges returns the dependencies that only beyondElle uses.
func (a *analysis) furtherEdges(models []string) (more edgeList) {
	writes := a.writesInOrder()
	realtimeRequested := asksFor(models, inRealtime)
	processRequested := asksForProcess(models)

	for t := range a.txns {
		reader := &a.txns[t]
		if reader.outcome != history.OK {
			continue
		}
		for i := range reader.mops {
			m := &reader.mops[i]
			if !m.read || m.value == initial || !a.shownBy(int32(t), m.value) || a.writes.intermediate[m.value] {
				continue
			}

			writer := a.writes.by[m.value]
			if externalRead(reader.mops, m.key) != m || a.txns[writer].outcome != history.OK {
				more.add(edge{from: writer, to: int32(t), kind: wr, before: m.value, after: m.value})
			}
			if a.txns[writer].outcome != history.OK {
				continue // the writer's end time is unknown, so no write is known to follow it
			}

			later := a.writesAfter(writer, writes[m.key])
			if realtimeRequested {
				a.addRealtimeOverwrites(&more, int32(t), m.value, later)
			}
			if processRequested {
				a.addProcessOverwrite(&more, int32(t), m.value, later)
			}
		}
	}
	return more
}

// writesAfter returns the versions whose transactions began after the transaction writer had completed. The versions
// must be sorted as by writesInOrder.
func (a *analysis) writesAfter(writer int32, versions []int32) []int32 {
	from, _ := slices.BinarySearchFunc(versions, a.txns[writer].completed, func(v int32, ended int) int {
		return cmp.Compare(a.txns[a.writes.by[v]].invoked, ended)
	})
	return versions[from:]
}

// addRealtimeOverwrites adds rw edges from the reader of a version to the writers of the later versions of its key.
//
// Two kinds of write need no edge, because real-time order already implies one: writes that began after the reader
// completed, and writes that began after another of these writes had completed.
func (a *analysis) addRealtimeOverwrites(edges *edgeList, reader, read int32, later []int32) {
	end := a.txns[reader].completed
	for _, v := range later {
		next := &a.txns[a.writes.by[v]]
		if next.invoked > end {
			return
		}
		a.addOverwrite(edges, reader, read, v, realtime)
		end = min(end, next.completed)
	}
}

// addProcessOverwrite adds an rw edge from the reader of a version to the writer of the first later version that the
// same process wrote.
func (a *analysis) addProcessOverwrite(edges *edgeList, reader, read int32, later []int32) {
	writer := &a.txns[a.writes.by[read]]
	for _, v := range later {
		if a.txns[a.writes.by[v]].op.Process == writer.op.Process {
			a.addOverwrite(edges, reader, read, v, process)
			return
		}
	}
}

// addOverwrite adds an rw edge from the reader of the version read to the writer of the version written, unless that is
// the reader itself or the writer of read. The argument by is the order from which the edge was inferred.
func (a *analysis) addOverwrite(edges *edgeList, reader, read, written int32, by kind) {
	if next := a.writes.by[written]; next != reader && next != a.writes.by[read] {
		edges.add(edge{from: reader, to: next, kind: rw, before: read, after: written, by: by})
	}
}

// writesInOrder returns the committed versions of each key, sorted by the start of their transactions.
func (a *analysis) writesInOrder() [][]int32 {
	all := make([][]int32, len(a.names.Texts))
	for v, of := range a.versions {
		writer := a.writes.by[v]
		if writer != none && a.txns[writer].outcome == history.OK && !a.writes.intermediate[v] {
			all[of.key] = append(all[of.key], int32(v))
		}
	}

	for _, versions := range all {
		slices.SortFunc(versions, func(x, y int32) int {
			return cmp.Compare(a.txns[a.writes.by[x]].invoked, a.txns[a.writes.by[y]].invoked)
		})
	}
	return all
}

// inOrder returns the name of a cycle, adding the process or realtime suffix if any of its edges was inferred from that
// order.
func inOrder(name string, cycle []edge) string {
	plain := strings.TrimSuffix(strings.TrimSuffix(name, inRealtime), inProcess)
	for _, e := range cycle {
		switch {
		case e.by == realtime:
			return plain + inRealtime
		case e.by == process && name == plain:
			name = plain + inProcess
		}
	}
	return name
}
