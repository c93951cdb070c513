package overview

import (
	"cmp"
	"slices"
	"time"

	"eddy/internal/stored/model"
	"eddy/internal/traceview/spread"
)

// addValues adds the values that some node is missing, and those that took longest to reach all nodes.
func (s *Summary) addValues(m *model.Run, values *model.Items) error {
	s.Unseen = values.Omitted
	s.absent = groupAbsences(values)
	s.Slowest = []Spread{} // Scripts iterate over the lists in the JSON, so they must not be null.
	s.Missing = []Spread{}

	var reached, unseen []*model.Item
	for i := range values.All {
		item := &values.All[i]
		if item.Void {
			continue
		}

		s.Values++
		if len(item.Missing) > 0 {
			s.Missed++
			if len(s.Missing) < standOut {
				s.Missing = append(s.Missing, spreadOf(m, values, item))
			}
		} else if len(values.Unseen(item)) == 0 {
			reached = append(reached, item)
		} else {
			unseen = append(unseen, item)
		}
	}

	s.withoutArrival = len(unseen)
	atMost := len(reached) == 0 && len(unseen) > 0
	if atMost { // The first reads give upper bounds, which would displace any exact times.
		rule, err := m.Files().Carriers()
		if err != nil {
			return err
		}

		for _, item := range unseen {
			bounded := model.Item{Value: item.Value, Born: item.Born, Arrivals: slices.Clone(item.Arrivals)}
			for _, node := range values.Unseen(item) {
				if at, found := rule.FirstRead(values.Nodes[node], item.Value); found {
					bounded.Arrivals = append(bounded.Arrivals, model.Arrival{At: at, Node: node, From: -1})
				}
			}

			slices.SortStableFunc(bounded.Arrivals, func(a, b model.Arrival) int { return cmp.Compare(a.Node, b.Node) })
			if len(values.Unseen(&bounded)) == 0 {
				reached = append(reached, &bounded)
			}
		}
	}

	took := make(map[*model.Item]time.Duration, len(reached))
	for _, item := range reached {
		took[item] = values.Reached(item) - item.Born
	}
	slices.SortStableFunc(reached, func(a, b *model.Item) int { return cmp.Compare(took[b], took[a]) })

	for i, item := range reached[:min(len(reached), standOut)] {
		s.Slowest = append(s.Slowest, spreadOf(m, values, item))
		s.Slowest[i].AtMost = atMost
	}
	return nil
}

// spreadOf describes how one value reached the nodes, including its path to the last of them.
func spreadOf(m *model.Run, values *model.Items, item *model.Item) Spread {
	out := Spread{Value: item.Value, Nodes: len(values.Nodes) - len(item.Missing), Without: values.Without(item)}
	if len(item.Arrivals) == 0 {
		return out
	}

	arrivals := slices.SortedStableFunc(slices.Values(item.Arrivals), func(a, b model.Arrival) int {
		// At the same time, the origin comes first. It has no sender, so its From is negative.
		return cmp.Or(cmp.Compare(a.At, b.At), cmp.Compare(min(a.From, 0), min(b.From, 0)))
	})

	var all []spread.Arrival
	first := make(map[string]time.Duration) // each node's first arrival; a restarted node learns a value again
	for _, a := range arrivals {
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
			previous := out.Path[i-1]
			if during := spread.Faults(m, previous.Node, a.Node, previous.At, a.At, out.Took); len(during) > 0 {
				hop.Faults = &during
			}
		}
		out.Path = append(out.Path, hop)
	}
	return out
}
