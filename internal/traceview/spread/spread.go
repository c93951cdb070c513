// Package spread divides the time that a value took to reach the last node into parts that add up to it.
package spread

import (
	"slices"
	"time"

	"eddy/internal/stored/model"
	"eddy/internal/workloadkit/faults"
)

// Arrival is a moment at which a node learned a value. A node that has lost its memory learns the value again.
type Arrival struct {
	Node string
	From string // the node that sent the value; empty if that is unknown
	At   time.Duration
}

// Path returns the indices of the arrivals that lead from the first node to the last, given all arrivals in order. It
// ends at that node's first arrival, because the time until a node learns a value again is no delay of the value. If
// the senders are known only part of the way back, its first hop covers the rest.
func Path(all []Arrival) []int {
	path := []int{0}
	reached := make(map[string]bool)
	for i, a := range all {
		if !reached[a.Node] {
			path[0] = i
			reached[a.Node] = true
		}
	}

	for at := path[0]; at > 0; path = append(path, at) {
		next := 0
		for i, a := range all {
			if a.Node == all[at].From && a.At <= all[at].At && !slices.Contains(path, i) {
				next = i
			}
		}
		at = next
	}

	slices.Reverse(path)
	return path
}

// Part returns the time between two moments of a delay that began at start and lasted for total. It rounds both moments
// to the last digit that is printed for the total, so that the printed parts add up exactly.
func Part(from, until, start, total time.Duration) time.Duration {
	unit := time.Nanosecond
	for unit < time.Millisecond && total >= 1000*unit {
		unit *= 10
	}
	return (until - start).Round(unit) - (from - start).Round(unit)
}

// Faults returns the faults that may have delayed a hop. If none hindered its link although it takes most of the total,
// they are the partitions that lost other messages of its nodes, because those can make a node wait for another route.
func Faults(m *model.Run, src, dest string, from, until, total time.Duration) faults.List {
	if some := m.Hindering(src, dest, from+1, until-1); some != nil || 2*(until-from) < total {
		return some
	}
	return m.During(from+1, until-1, func(i int) bool {
		return m.Faults()[i].Kind == faults.Partition && (m.Affected(i, src, until) || m.Affected(i, dest, until))
	})
}
