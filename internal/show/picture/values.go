package picture

import (
	"cmp"
	"slices"
	"time"
)

// values records when each node learned each value.
type values struct {
	number map[string]int
	names  []string
	learns [][]learning // indexed by value number
	cut    bool         // whether values were omitted because of valuesMax
	nodes  map[string]int32
}

// learning is the moment at which a node learned or lost a value.
type learning struct {
	at   time.Duration
	node int32
	has  bool
}

const (
	valuesMax   = 200_000 // maximum number of values tracked; each takes 16 bytes per node
	valuesShown = 2000
	stepsShown  = 50 // approximate limit on the number of steps shown for one value
)

// packedValues describes how many nodes have each value over time. Lost and
// slow values come first.
type packedValues struct {
	Total   int           `json:"total"`
	Missing int           `json:"missing"` // number of values that some node is missing at the end
	Cut     bool          `json:"cut"`     // whether later values were omitted
	Rows    []packedValue `json:"rows"`
	// Times holds, for each value without a row, the times at which the first
	// and the last node learned it.
	Times map[string][2]int64 `json:"times"`
}

// packedValue describes the spread of one value: from time At[i] onwards,
// Has[i] nodes have it.
type packedValue struct {
	Value string  `json:"value"`
	Lost  bool    `json:"lost"`
	At    []int64 `json:"at"`
	Has   []int   `json:"has"`
}

func (v *values) node(name string) int32 {
	i, known := v.nodes[name]
	if !known {
		if v.nodes == nil {
			v.nodes = make(map[string]int32)
		}
		i = int32(len(v.nodes))
		v.nodes[name] = i
	}
	return i
}

func (v *values) add(value, node string, at time.Duration, has bool) {
	i, known := v.number[value]
	if !known && len(v.names) == valuesMax {
		v.cut = true
		return
	}

	if !known {
		if v.number == nil {
			v.number = make(map[string]int)
		}
		i = len(v.names)
		v.number[value] = i
		v.names = append(v.names, value)
		v.learns = append(v.learns, nil)
	}
	v.learns[i] = append(v.learns[i], learning{at, v.node(node), has})
}

// spread summarises how a value reached the nodes.
type spread struct {
	value       int  // the number of the value
	named, lost bool // whether the verdict names the value, and whether a node is missing it at the end
	first, took time.Duration
}

// rank is the primary key by which the values are sorted for display.
func (s spread) rank() int {
	switch {
	case s.named:
		return 0
	case s.lost:
		return 1
	}
	return 2
}

// spreads returns the spread of each value, in the order that [values.packed] describes.
func (v *values) spreads(all int, named []string) []spread {
	isNamed := make(map[string]bool)
	for _, value := range named {
		isNamed[value] = true
	}

	var spreads []spread
	for i, learned := range v.learns {
		steps := v.steps(learned)
		w := spread{value: i, named: isNamed[v.names[i]], lost: steps[len(steps)-1].has < all, first: steps[0].at}
		if i := slices.IndexFunc(steps, func(s step) bool { return s.has == all }); i >= 0 && !w.lost {
			w.took = steps[i].at - w.first
		}
		spreads = append(spreads, w)
	}

	slices.SortStableFunc(spreads, func(a, b spread) int {
		return cmp.Or(a.rank()-b.rank(), cmp.Compare(b.took, a.took), cmp.Compare(a.first, b.first))
	})
	return spreads
}

// packed returns the values in display order: first those that the verdict
// names, then others that some node is missing at the end, and then the rest,
// slowest first. all is the number of nodes.
func (v *values) packed(all int, named []string) packedValues {
	out := packedValues{Total: len(v.names), Cut: v.cut, Times: map[string][2]int64{}}
	spreads := v.spreads(all, named)
	for _, w := range spreads {
		if w.lost {
			out.Missing++
		}
	}

	for _, w := range spreads[:min(len(spreads), valuesShown)] {
		row := packedValue{Value: v.names[w.value], Lost: w.lost}
		steps := v.steps(v.learns[w.value])
		every := 1 + (len(steps)-1)/stepsShown
		for i, s := range steps {
			if i%every == 0 || i == len(steps)-1 {
				row.At = append(row.At, us(s.at))
				row.Has = append(row.Has, s.has)
			}
		}
		out.Rows = append(out.Rows, row)
	}

	for _, w := range spreads[len(out.Rows):] {
		if !w.lost {
			out.Times[v.names[w.value]] = [2]int64{us(w.first), us(w.first + w.took)}
		}
	}
	return out
}

// step records the number of nodes that have a value from a given time onwards.
type step struct {
	at  time.Duration
	has int
}

// steps returns the number of nodes that have a value over time.
func (v *values) steps(learned []learning) []step {
	changes := slices.Clone(learned)
	slices.SortStableFunc(changes, func(a, b learning) int { return cmp.Compare(a.at, b.at) })

	has := make(map[int32]bool)
	var steps []step
	for _, c := range changes {
		if c.has {
			has[c.node] = true
		} else {
			delete(has, c.node)
		}
		if n := len(steps); n > 0 && steps[n-1].at == c.at {
			steps[n-1].has = len(has)
		} else {
			steps = append(steps, step{c.at, len(has)})
		}
	}
	return steps
}
