package analysis

import (
	"slices"
	"strconv"

	"eddy/internal/base/jsontext"
	"eddy/workload/history"
)

// committed is an assigned key with its committed offset, which is -1 if the node listed none.
type committed struct {
	log    *log
	offset int64
}

// assign parses the keys of an assign operation and their committed offsets. Maelstrom's histories contain only the
// keys.
func (r *reader) assign(o *operation, op history.Op) (fault string) {
	index := map[*log]int{}
	addKey := func(key []byte) bool {
		l := r.log(keyText(key))
		index[l] = len(o.assigned)
		o.assigned = append(o.assigned, committed{l, -1})
		return true
	}
	if len(op.Value) > 0 && !jsontext.Elements(op.Value, addKey) {
		return "expected a list of keys"
	}
	if op.Type != history.OK || op.Extra == nil {
		return ""
	}

	o.listed = len(o.assigned) > 0
	jsontext.Fields(op.Extra, func(key, text []byte) bool {
		if i, assigned := index[r.log(keyText(key))]; assigned {
			if offset, err := strconv.ParseInt(string(text), 10, 64); err == nil {
				o.assigned[i].offset = offset
			}
		}
		return true
	})
	return ""
}

// commit is the highest committed offset of a log that a node has listed or acknowledged.
type commit struct {
	offset int64
	op     int32
}

// commits finds [CommitWentBack] anomalies, by comparing the committed offsets that a node lists with the ones that it
// listed or acknowledged earlier. A killed node is allowed to forget committed offsets, because some exist only in its
// memory.
func (a *analyzer) commits(nodeOf func(process int) string) {
	if nodeOf == nil || !slices.ContainsFunc(a.ops, func(o operation) bool { return o.listed }) {
		return
	}

	type nodeLog struct {
		node string
		log  *log
	}
	commits := map[nodeLog][]commit{} // increasing offsets since the node's last start
	kills := killsOf(a.history)
	for i := range a.ops {
		o := &a.ops[i]
		involvesCommits := o.listed || o.f == "poll"
		if o.ended != history.OK || !involvesCommits {
			continue
		}
		node := nodeOf(a.history[o.at].Process)
		invoked, _ := a.pairs.Of(int(o.at))
		started := lastBefore(kills[node], int(o.at))
		if started > invoked {
			continue
		}

		raise := func(l *log, offset int64) {
			at := nodeLog{node, l}
			known := commits[at]
			if n := len(known); n > 0 && int(a.ops[known[n-1].op].at) < started {
				known = nil
			}
			if n := len(known); n == 0 || known[n-1].offset < offset {
				commits[at] = append(known, commit{offset, int32(i)})
			}
		}
		for l, polled := range a.polled(o) { // a successful poll also commits its offsets
			if len(polled) > 0 {
				raise(l, highest(polled))
			}
		}

		if !o.listed {
			continue
		}
		for _, c := range o.assigned {
			if earlier, found := a.higherCommit(commits[nodeLog{node, c.log}], c.offset, started, invoked); found {
				a.add(CommitWentBack, Case{
					Key:     c.log.key,
					Offsets: []int64{earlier.offset, c.offset},
					Ops:     a.at(int32(i), earlier.op),
				})
			}
			raise(c.log, c.offset)
		}
	}
}

// higherCommit returns the last of the known commits that exceeds offset and lies between the history positions started
// and invoked.
func (a *analyzer) higherCommit(known []commit, offset int64, started, invoked int) (commit, bool) {
	for _, c := range slices.Backward(known) {
		at := int(a.ops[c.op].at)
		if at <= started || c.offset <= offset {
			break
		}
		if at < invoked {
			return c, true
		}
	}
	return commit{}, false
}

// killsOf returns, for each node, the history positions at which it was killed.
func killsOf(h history.History) map[string][]int {
	kills := map[string][]int{}
	for i := range h {
		for _, node := range h[i].Killed() {
			kills[node] = append(kills[node], i)
		}
	}
	return kills
}

// lastBefore returns the last of the sorted positions that is less than at, or -1.
func lastBefore(positions []int, at int) int {
	i, _ := slices.BinarySearch(positions, at)
	if i == 0 {
		return -1
	}
	return positions[i-1]
}
