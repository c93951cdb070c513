package overview

import (
	"cmp"
	"slices"
	"time"

	"eddy/internal/model"
	"eddy/testbench/explain/internal/spread"
)

// addValues adds the values that some node is missing, and those that took longest to reach all nodes.
func (s *Summary) addValues(m *model.Run, values *model.Items) {
	type span struct {
		item *model.Item
		took time.Duration
	}
	var spans []span
	s.Unseen = values.Omitted
	for i := range values.All {
		item := &values.All[i]
		if item.Void {
			continue
		}
		s.Values++
		if len(item.Missing) > 0 {
			if s.Missed++; len(s.Missing) < standOut {
				s.Missing = append(s.Missing, spreadOf(m, values, item))
			}
		} else if last, known := values.Reached(item); known {
			spans = append(spans, span{item, last - item.Born})
		}
	}
	slices.SortStableFunc(spans, func(a, b span) int { return cmp.Compare(b.took, a.took) })
	for _, slow := range spans[:min(len(spans), standOut)] {
		s.Slowest = append(s.Slowest, spreadOf(m, values, slow.item))
	}
}

// spreadOf describes how one value reached the nodes, including its path to the last of them.
func spreadOf(m *model.Run, values *model.Items, item *model.Item) Spread {
	out := Spread{Value: item.Value, Nodes: len(values.Nodes) - len(item.Missing), Without: values.Without(item)}
	if len(item.Arrivals) == 0 {
		return out
	}
	var all []spread.Arrival
	first := make(map[string]time.Duration) // each node's first arrival; a restarted node learns a value again
	for _, a := range slices.SortedStableFunc(slices.Values(item.Arrivals), func(a, b model.Arrival) int {
		return cmp.Or(cmp.Compare(a.At, b.At), cmp.Compare(min(a.From, 0), min(b.From, 0))) // The origin has no sender.
	}) {
		arrival := spread.Arrival{Node: values.Nodes[a.Node], At: a.At}
		if a.From >= 0 {
			arrival.From = values.Nodes[a.From]
		}
		if _, known := first[arrival.Node]; !known {
			first[arrival.Node] = a.At
		}
		all = append(all, arrival)
	}
	path := spread.Path(all)
	out.Took = all[path[len(path)-1]].At - all[0].At
	for i, index := range path {
		a := all[index]
		hop := Hop{Node: a.Node, At: a.At, Again: a.At > first[a.Node]}
		if i > 0 {
			if during := spread.Faults(m, out.Path[i-1].Node, a.Node, out.Path[i-1].At, a.At, out.Took); len(during) > 0 {
				hop.Faults = &during
			}
		}
		out.Path = append(out.Path, hop)
	}
	return out
}
