package analysis

import (
	"slices"

	"eddy/workload/history"
)

// order holds the dependencies that follow from when transactions ran.
type order struct {
	edges   edgeList
	related bool // at least one transaction is ordered after another
}

// orderFor returns the realtime and process dependencies that the consistency models require.
func orderFor(models []string, h history.History, txns []transaction) (o order) {
	if asksFor(models, inRealtime) {
		o = realtimeOrder(h, txns)
	}
	if asksForProcess(models) {
		more := processOrder(txns)
		o.edges = append(o.edges, more.edges...)
		o.related = o.related || more.related
	}
	return o
}

// realtimeOrder returns the realtime dependencies. Their total number is quadratic, so it returns only the transitive
// reduction: edges to each transaction from the latest transactions that completed before it began. These form a
// frontier with about as many transactions as there are clients. When a transaction completes, the ones that had
// completed before it began leave the frontier.
func realtimeOrder(h history.History, txns []transaction) (o order) {
	at := events(len(h), txns)
	frontier := []int32{}
	before := make([][]int32, len(txns))            // for each open transaction, the frontier when it began
	over := slices.Repeat([]int32{none}, len(txns)) // for each transaction, the one that superseded it

	for i := range h {
		t := at[i]
		if h[i].Type == history.Invoke && h[i].Process != history.Nemesis && len(frontier) > 0 {
			o.related = true // as in Elle, even if this transaction later failed
		}
		if t == none {
			continue
		}

		if h[i].Type == history.Invoke {
			for _, earlier := range frontier {
				o.edges.add(edge{from: earlier, to: t, kind: realtime, before: initial, after: initial})
			}
			before[t] = append([]int32(nil), frontier...)
			continue
		}

		if txns[t].outcome != history.OK {
			continue // the time at which it ended is unknown
		}
		for _, earlier := range before[t] {
			over[earlier] = t
		}
		before[t] = nil

		kept := frontier[:0]
		for _, earlier := range frontier {
			if over[earlier] != t {
				kept = append(kept, earlier)
			}
		}
		frontier = append(kept, t)
	}
	return o
}

// processOrder returns the process dependencies, which link each committed transaction to the next one of the same
// process.
func processOrder(txns []transaction) (o order) {
	last := map[int]int32{}
	for t := range txns {
		if txns[t].outcome != history.OK {
			continue
		}
		by := txns[t].op.Process
		if earlier, seen := last[by]; seen {
			o.related = true
			o.edges.add(edge{from: earlier, to: int32(t), kind: process, before: initial, after: initial})
		}
		last[by] = int32(t)
	}
	return o
}

// events maps each of the n positions in a history to the transaction that is invoked or completed there. All other
// positions, including those of failed transactions, map to none.
func events(n int, txns []transaction) []int32 {
	at := slices.Repeat([]int32{none}, n)
	for t := range txns {
		if !txns[t].happened() {
			continue
		}
		at[txns[t].invoked] = int32(t)
		if txns[t].completed >= 0 {
			at[txns[t].completed] = int32(t)
		}
	}
	return at
}
