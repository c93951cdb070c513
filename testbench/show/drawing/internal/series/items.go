package series

import (
	"cmp"
	"math"
	"slices"

	"eddy/testbench/show/internal/chart"
)

// itemID identifies an item by the Value and the Last of its facts.
type itemID struct {
	value string
	last  int64
}

// catalogue numbers the items of a topic in the order in which they first appear on any node.
type catalogue struct {
	numbers map[itemID]int
	born    []int64
	lasts   map[string][]int64 // by value, sorted; only if a fact has a range
	shared  bool               // some item is on more than one node
}

func (b *builder) catalogue(t *topic) *catalogue {
	c := &catalogue{numbers: make(map[itemID]int)}
	type birth struct {
		id   itemID
		at   int64
		node string
	}
	var births []birth
	for _, node := range b.nodes {
		for _, f := range t.byNode[node] {
			id := itemID{f.value, f.last}
			i, known := c.numbers[id]
			switch {
			case f.first != 0:
				c.shared, c.lasts = true, map[string][]int64{}
			case known:
				births[i].at, c.shared = min(births[i].at, f.at), c.shared || births[i].node != node
			default:
				c.numbers[id], births = len(births), append(births, birth{id, f.at, node})
			}
		}
	}
	slices.SortStableFunc(births, func(x, y birth) int { return cmp.Compare(x.at, y.at) })
	for i, each := range births {
		c.numbers[each.id], c.born = i, append(c.born, each.at)
		if c.lasts != nil {
			c.lasts[each.id.value] = append(c.lasts[each.id.value], each.id.last)
		}
	}
	for _, lasts := range c.lasts {
		slices.Sort(lasts)
	}
	return c
}

// apply adds the items that a fact names to a set.
func (c *catalogue) apply(f fact, h *holding) {
	if f.first == 0 {
		h.gain(c.numbers[itemID{f.value, f.last}])
		return
	}
	from := f.first
	if done, known := h.ranges[f.value]; known && done.from <= from { // Ranges such as 1..n would take quadratic time.
		from = max(from, done.to)
	}
	h.ranges[f.value] = period{f.first, f.last}
	lasts := c.lasts[f.value]
	for i, _ := slices.BinarySearch(lasts, from); i < len(lasts) && lasts[i] <= f.last; i++ {
		h.gain(c.numbers[itemID{f.value, lasts[i]}])
	}
}

// restored returns the items with which a node restarts from its journal. It does not record those again, so they are
// the items that it had before, except for any that its next facts name.
func (c *catalogue) restored(before holding, next []fact) holding {
	again, kept := newHolding(len(c.born)), newHolding(len(c.born))
	for i := 0; i < len(next) && next[i].life == running; i++ {
		c.apply(next[i], &again)
	}
	for item, had := range before.has {
		if had && !again.has[item] {
			kept.gain(item)
		}
	}
	return kept
}

// holding is a set of numbered items.
type holding struct {
	has      []bool
	count    int
	complete int               // the lowest number that is not in the set
	ranges   map[string]period // by value, the range that was added last
}

func newHolding(items int) holding {
	return holding{has: make([]bool, items), ranges: make(map[string]period)}
}

func (h *holding) gain(item int) {
	if !h.has[item] {
		h.has[item] = true
		h.count++
	}
	for h.complete < len(h.has) && h.has[h.complete] {
		h.complete++
	}
}

// oldestMissing returns the time of the first item that is not in the set, given the times of all items.
func (h *holding) oldestMissing(times []int64) chart.Value {
	if h.complete == len(times) {
		return chart.Value(math.Inf(1))
	}
	return chart.Value(times[h.complete])
}

// items shows how many of the items that any node has had so far each node is missing. If the nodes share no items, it
// counts them instead.
func (b *builder) items(t *topic, durable bool) chart.Chart {
	all := b.catalogue(t)
	if !all.shared || len(all.born) == 0 {
		return b.count(t, "items that each node added: "+t.name)
	}
	var rows, oldest []chart.Row
	for _, node := range b.nodes {
		row, old := chart.Row{Name: node, Node: node}, chart.Row{}
		held, born, up := newHolding(len(all.born)), 0, true
		note := func(at int64) {
			missing, since := chart.Unknown(), chart.Unknown()
			if up {
				missing, since = chart.Value(max(0, born-held.count)), held.oldestMissing(all.born)
			}
			set(&row, at, missing)
			set(&old, at, since)
		}
		advance := func(until int64) {
			for born < len(all.born) && all.born[born] <= until {
				born++
				note(all.born[born-1])
			}
		}
		note(0)
		facts := b.timeline(t, node)
		for i, f := range facts {
			advance(f.at)
			switch up = f.life != killed; {
			case f.life == started && durable:
				held = all.restored(held, facts[i+1:])
			case f.life == started:
				held = newHolding(len(all.born))
			case f.life == running:
				all.apply(f, &held)
			}
			note(f.at)
		}
		advance(never)
		if rows = append(rows, row); up {
			oldest = append(oldest, old)
		}
	}
	c := b.amounts("items that each node is missing: "+t.name, rows)
	b.markCaughtUp(&c, oldest)
	return c
}
