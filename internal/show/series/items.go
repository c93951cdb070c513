package series

import (
	"cmp"
	"slices"
	"time"

	"eddy/internal/show/picture"
	"eddy/internal/stored/model"
)

// itemID identifies an item by the Value and the Last of its facts.
type itemID struct {
	value string
	last  int64
}

// itemsOf returns the items that the facts of a topic name, and whether any of them is on more than one node.
func (b *builder) itemsOf(t *topic, durable bool) (items *model.Items, shared bool) {
	var all []model.Item
	numbers := make(map[itemID]int)
	lasts := make(map[string][]int64) // by value
	for _, node := range b.nodes {
		for _, f := range t.byNode[node] {
			id := itemID{f.value, f.last}
			if _, known := numbers[id]; !known && f.first == 0 {
				numbers[id] = len(all)
				all = append(all, model.Item{Value: f.value})
				lasts[f.value] = append(lasts[f.value], f.last)
			}
		}
	}
	for _, ofValue := range lasts {
		slices.Sort(ofValue)
	}

	for i, node := range b.nodes {
		covered := make(map[string]period) // by value, the node's last range
		for _, f := range b.timeline(t, node) {
			if f.life != running {
				clear(covered)
				continue
			}

			from := f.last
			if f.first != 0 {
				from = f.first
				// Skip the part that is already covered, or ranges such as 1..n would take quadratic time.
				if done, known := covered[f.value]; known && done.from <= from {
					from = max(from, done.to+1)
				}
				covered[f.value] = period{f.first, f.last}
				shared = true
			}

			arrival := model.Arrival{At: time.Duration(f.at) * time.Microsecond, Node: int32(i), From: -1}
			ofValue := lasts[f.value]
			for k, _ := slices.BinarySearch(ofValue, from); k < len(ofValue) && ofValue[k] <= f.last; k++ {
				item := &all[numbers[itemID{f.value, ofValue[k]}]]
				if len(item.Arrivals) > 0 && item.Arrivals[0].Node != arrival.Node {
					shared = true
				}
				item.Arrivals = append(item.Arrivals, arrival)
			}
		}
	}
	return model.NewItems(b.nodes, b.outages, durable, all), shared && len(all) > 0
}

// items shows how many of the items that any node has had so far each node is missing. If the nodes share no items, it
// counts them instead.
func (b *builder) items(t *topic, durable bool) picture.Chart {
	items, shared := b.itemsOf(t, durable)
	if !shared {
		return b.count(t, "items that each node added: "+t.name)
	}
	if t.name == valueTopic && b.Values != nil { // They also take the reads into account.
		items = b.Values
	}

	c := b.amounts("items that each node is missing: "+t.name, missingRows(items))
	b.markRecovery(&c, "caught up", func(p period) int64 {
		if at := items.CaughtUp(time.Duration(p.from) * time.Microsecond).At; at < model.Unseen {
			return at.Microseconds()
		}
		return never
	})
	return c
}

// missingRows returns, for each node, the number of items that it is missing. That is unknown while it is down.
func missingRows(items *model.Items) (rows []picture.Row) {
	type change struct {
		at            time.Duration
		missing, down int32
	}

	changes := make([][]change, len(items.Nodes))
	var gaps []model.Gap
	for i := range items.All {
		if items.All[i].Void {
			continue
		}
		gaps = items.Gaps(gaps[:0], &items.All[i])
		for _, gap := range gaps {
			if gap.From < gap.Until && gap.Until != model.Unseen {
				changes[gap.Node] = append(changes[gap.Node],
					change{at: gap.From, missing: 1}, change{at: gap.Until, missing: -1})
			}
		}
	}

	for i, node := range items.Nodes {
		for _, o := range items.Outages[i] {
			changes[i] = append(changes[i], change{at: o.Down, down: 1}, change{at: o.Up, down: -1})
		}
		slices.SortFunc(changes[i], func(x, y change) int { return cmp.Compare(x.at, y.at) })

		row := picture.Row{Name: node, Node: node}
		var now change
		set(&row, 0, 0)
		for _, c := range changes[i] {
			if c.at == model.Forever {
				break
			}
			now.missing += c.missing
			now.down += c.down
			if now.down > 0 {
				set(&row, c.at.Microseconds(), picture.Unknown())
			} else {
				set(&row, c.at.Microseconds(), picture.Value(now.missing))
			}
		}
		rows = append(rows, row)
	}
	return rows
}
