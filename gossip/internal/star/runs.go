package star

// idRun is a run of consecutive value IDs. In messages and in the journal, a list of runs is a flat list of numbers,
// with the fields in this order.
type idRun struct {
	node        int64 // index of the node that assigned the IDs
	incarnation int64 // that node's incarnation
	first       int64 // sequence number of the first value
	count       int64 // number of values
}

// runLen is the length of an encoded run.
const runLen = 4

// firstRun decodes the first run of a list.
func firstRun(runs []int64) idRun {
	return idRun{node: runs[0], incarnation: runs[1], first: runs[2], count: runs[3]}
}

func appendRun(runs []int64, r idRun) []int64 {
	return append(runs, r.node, r.incarnation, r.first, r.count)
}

// validRuns reports whether runs cover the given number of values, and refer only to nodes that exist.
func validRuns(runs []int64, values, nodes int) bool {
	if len(runs)%runLen != 0 {
		return false
	}

	counted := int64(0)
	for ; len(runs) > 0; runs = runs[runLen:] {
		r := firstRun(runs)
		validNode := 0 <= r.node && r.node < int64(nodes)
		validCount := 1 <= r.count && r.count <= int64(values) // the upper bound keeps the sum from overflowing
		if !validNode || !validCount || r.first < 1 {
			return false
		}
		counted += r.count
	}
	return counted == int64(values)
}

// idsOf returns the IDs in a list of runs.
func idsOf(runs []int64) (ids []valueID) {
	for ; len(runs) > 0; runs = runs[runLen:] {
		r := firstRun(runs)
		for i := range r.count {
			ids = append(ids, valueID{incarnation{int32(r.node), r.incarnation}, r.first + i})
		}
	}
	return ids
}

// runsOf returns the IDs of items as a list of runs.
func runsOf(items []item) (runs []int64) {
	for len(items) > 0 {
		it := items[0]
		n := 1
		for n < len(items) && items[n].valueID == (valueID{it.incarnation, it.seq + int64(n)}) {
			n++
		}
		runs = appendRun(runs, idRun{node: int64(it.node), incarnation: it.number, first: it.seq, count: int64(n)})
		items = items[n:]
	}
	return runs
}
