package overview

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"eddy/internal/actorkit/histogram"
	"eddy/internal/traceview/timeline"
	"eddy/trace"
	"eddy/workload/report"
)

// Comparison lists the differences between two real-time runs. Their timestamps
// never match, so it compares counts, waits and the order of message types.
type Comparison struct {
	Same  bool              `json:"same"`  // whether the counts and the order are equal; waits always differ
	Types []TypeComparison  `json:"types"` // sorted by difference in counts, largest first
	Order []OrderDifference `json:"order"` // sorted by time, earliest first
}

// TypeComparison compares the messages of one type that were handled by the
// actors with a given path. Each array holds one value per run.
type TypeComparison struct {
	Actor   string           `json:"actor"` // the actor's path, with node names replaced by *
	Type    string           `json:"type"`
	Count   [2]int64         `json:"count"`
	WaitP50 [2]time.Duration `json:"wait_p50_ns"`
	WaitP99 [2]time.Duration `json:"wait_p99_ns"`
}

// OrderDifference describes the first position at which the actors with a given
// path handled different message types in the two runs.
type OrderDifference struct {
	Actor     string    `json:"actor"` // the actor's path, with node names replaced by *
	Differing int       `json:"differing"`
	Actors    int       `json:"actors"`
	Node      string    `json:"node"` // the node and the path of the actor that differs first
	Path      string    `json:"path"`
	After     int       `json:"after"` // number of messages before the first difference
	Types     [2]string `json:"types"` // the next type in each run; empty if the actor handled nothing more

	at time.Duration
}

// sequence holds the messages that one actor handled in one run.
type sequence struct {
	types []uint32 // indexes into comparing.names
	times []time.Duration
	waits map[uint32]*histogram.Histogram
}

type comparing struct {
	actors map[actorKey]*[2]sequence
	nodes  map[string]bool
	names  []string
	index  map[string]uint32
}

// Compare compares two runs. It uses 12 bytes of memory per message.
func Compare(a, b *trace.Run) (*Comparison, error) {
	c := &comparing{
		actors: make(map[actorKey]*[2]sequence),
		nodes:  make(map[string]bool),
		index:  make(map[string]uint32),
	}
	for side, r := range []*trace.Run{a, b} {
		_, err := r.Records(func(e *trace.Record) error {
			c.add(side, e)
			return nil
		})
		if err != nil {
			return nil, err
		}
	}

	groups := make(map[string][]actorKey)
	for _, key := range slices.SortedFunc(maps.Keys(c.actors), compareKeys) {
		path := patternOf(key.path, func(name, _ string) bool { return c.nodes[name] })
		groups[path] = append(groups[path], key)
	}

	result := &Comparison{Types: []TypeComparison{}, Order: []OrderDifference{}}
	for _, path := range slices.Sorted(maps.Keys(groups)) {
		result.Types = append(result.Types, c.types(path, groups[path])...)
		if d := c.order(path, groups[path]); d.Differing > 0 {
			result.Order = append(result.Order, d)
		}
	}

	difference := func(t TypeComparison) float64 { return math.Abs(float64(t.Count[1] - t.Count[0])) }
	slices.SortStableFunc(result.Types, func(a, b TypeComparison) int {
		return cmp.Compare(difference(b), difference(a))
	})
	slices.SortStableFunc(result.Order, func(a, b OrderDifference) int { return cmp.Compare(a.at, b.at) })
	result.Same = len(result.Order) == 0
	return result, nil
}

// add appends a record to the sequence of its actor. side is 0 for the first run and 1 for the second.
func (c *comparing) add(side int, e *trace.Record) {
	c.nodes[e.Node] = true

	typ := e.Type
	switch {
	case e.Handled():
	case e.Crossing() && e.Kind != trace.State:
	case e.Kind == trace.Drop || e.Kind == trace.Retry || e.Kind == trace.Restart:
		typ = strings.TrimSpace("(" + e.Kind + ") " + typ)
	default:
		return
	}

	index, known := c.index[typ]
	if !known {
		index = uint32(len(c.names))
		c.index[typ] = index
		c.names = append(c.names, typ)
	}

	key := actorKey{e.Node, e.Actor}
	if c.actors[key] == nil {
		c.actors[key] = &[2]sequence{
			{waits: make(map[uint32]*histogram.Histogram)},
			{waits: make(map[uint32]*histogram.Histogram)},
		}
	}

	s := &c.actors[key][side]
	s.types = append(s.types, index)
	s.times = append(s.times, e.At)
	if s.waits[index] == nil {
		s.waits[index] = new(histogram.Histogram)
	}
	s.waits[index].Add(e.Waited)
}

// types compares the counts and waits of a group of actors.
func (c *comparing) types(path string, group []actorKey) (all []TypeComparison) {
	merged := make(map[string]*[2]histogram.Histogram)
	for _, key := range group {
		for side, s := range c.actors[key] {
			for index, waits := range s.waits {
				if merged[c.names[index]] == nil {
					merged[c.names[index]] = new([2]histogram.Histogram)
				}
				merged[c.names[index]][side].Merge(waits)
			}
		}
	}

	for _, name := range slices.Sorted(maps.Keys(merged)) {
		t := TypeComparison{Actor: path, Type: name}
		for side, waits := range merged[name] {
			t.Count[side] = waits.Count
			t.WaitP50[side] = waits.Quantile(0.5)
			t.WaitP99[side] = waits.Quantile(0.99)
		}
		all = append(all, t)
	}
	return all
}

// order finds the actor in a group whose sequence of message types diverges
// first between the two runs.
func (c *comparing) order(path string, group []actorKey) OrderDifference {
	d := OrderDifference{Actor: path, Actors: len(group), at: math.MaxInt64}
	for _, key := range group {
		both := c.actors[key]
		equal := 0 // length of the common prefix
		for equal < min(len(both[0].types), len(both[1].types)) && both[0].types[equal] == both[1].types[equal] {
			equal++
		}

		var next [2]string
		at := time.Duration(math.MaxInt64)
		for side, s := range both {
			if equal < len(s.types) {
				at = min(at, s.times[equal])
				next[side] = c.names[s.types[equal]]
			}
		}

		if at < math.MaxInt64 {
			d.Differing++
		}
		if at < d.at {
			d.at = at
			d.Node = key.node
			d.Path = key.path
			d.After = equal
			d.Types = next
		}
	}
	return d
}

// typesShown is the maximum number of rows in the printed table.
const typesShown = 30

// WriteText writes the comparison in human-readable form.
func (c *Comparison) WriteText(w io.Writer) error {
	p := timeline.NewPrinter(w)
	p.Line("Runs in real time never have equal times, so this compares counts, waits and order:" +
		" A is the first run, B the second.")
	p.Line("")

	rows := [][]string{{"actor and message type", "A", "B", "change", "wait p50 A", "B", "wait p99 A", "B"}}
	for _, t := range c.Types[:min(len(c.Types), typesShown)] {
		change := "-"
		if t.Count[0] != t.Count[1] {
			change = fmt.Sprintf("%+d", t.Count[1]-t.Count[0])
		}
		rows = append(rows, []string{
			t.Actor + " " + report.Clip(t.Type),
			grouped(t.Count[0]), grouped(t.Count[1]), change,
			timeline.Short(t.WaitP50[0]), timeline.Short(t.WaitP50[1]),
			timeline.Short(t.WaitP99[0]), timeline.Short(t.WaitP99[1]),
		})
	}
	p.Table(rows)
	if more := len(c.Types) - typesShown; more > 0 {
		p.Line("  and %d more rows: --json shows all", more)
	}

	p.Line("")
	if c.Same {
		p.Line("Every actor handled the same types of messages in the same order.")
		return p.Err()
	}

	p.Line("Order")
	for _, d := range c.Order[:min(len(c.Order), typesShown)] {
		first := report.Clip(cmp.Or(d.Types[0], "nothing"))
		second := report.Clip(cmp.Or(d.Types[1], "nothing"))
		p.Line("  %s: %d of %d differ, first %s %s after %s: A has %s, B has %s",
			d.Actor, d.Differing, d.Actors, d.Node, d.Path,
			report.Plural(d.After, "message", "messages"), first, second)
	}
	return p.Err()
}
