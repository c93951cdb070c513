package model

import (
	"cmp"
	"slices"
	"time"
)

// Items describes things that every node should come to have, such as the values of a set or the entries of a log.
type Items struct {
	Nodes   []string
	Outages [][]Outage // indexed like Nodes
	All     []Item     // in the order of their births
	// Omitted is the number of further items, which are not followed because there are too many.
	Omitted int

	forgets []bool // for each node, whether a second arrival shows that it had lost an item
	durable bool   // whether the nodes restore their items from a journal

	lastGapEnds []time.Duration // for each item, the end of its last gap; nil until it is needed
}

// Item is one of [Items].
type Item struct {
	Value    string
	Born     time.Duration // when the first node got it
	Arrivals []Arrival     // sorted by node, and then by time
	Missing  []int32       // the indices of the nodes that do not have it in the end, in order
	// Unsure holds those of Missing that are not [KnownMissing]. None of them has a final read.
	Unsure map[int32]Absence
	// Assumed holds the nodes that are not in Missing only because the files are too incomplete to show that they are.
	Assumed []int32
	// Void is set for a value that no node has in the end, and whose request was not acknowledged. No node is required
	// to have it.
	Void bool
}

// Absence says how certain it is that a node does not have an item.
type Absence uint8

// These are the kinds of absence, starting with the most certain.
const (
	KnownMissing Absence = iota // the node does not have it
	InDoubt                     // it was delivered, but the node may have failed before it had kept it
	Pending                     // the run did not finish, and the node was still up
)

// String returns the words with which all views introduce the nodes, as in "value 7 is missing on n2".
func (a Absence) String() string {
	return [...]string{KnownMissing: "missing on", InDoubt: "not known to be on", Pending: "not yet on"}[a]
}

// Arrival is a moment at which a node got an item. A node that has lost its memory gets it again.
type Arrival struct {
	At   time.Duration
	Node int32
	From int32 // the index of the node that sent it, or -1
}

// Outage is a period in which a node was down. Up is [Forever] if it never started again.
type Outage struct{ Down, Up time.Duration }

// Outages returns the outages of a node, given all its starts and those of its stops that are known.
func Outages(starts, stops []time.Duration) (all []Outage) {
	stops = slices.Sorted(slices.Values(stops))
	for _, up := range starts[min(1, len(starts)):] {
		o := Outage{up, up}
		for ; len(stops) > 0 && stops[0] <= up; stops = stops[1:] {
			o.Down = min(o.Down, stops[0])
		}
		all = append(all, o)
	}
	if len(stops) > 0 {
		all = append(all, Outage{stops[0], Forever})
	}
	return all
}

// NewItems returns the items that nodes have recorded, of which only the arrivals must be set. A node has an item in
// the end if it got it after its last start, or at any time if it has a journal.
func NewItems(nodes []string, outages [][]Outage, durable bool, all []Item) *Items {
	s := &Items{
		Nodes:   nodes,
		All:     all,
		Outages: outages,
		durable: durable,
		forgets: slices.Repeat([]bool{true}, len(nodes)),
	}
	s.settle(func(_ *Item, _ int32, got bool) bool { return got })
	return s
}

// settle sorts the items and finds the nodes that are missing each of them. It calls has to decide whether a node has
// an item. The argument got reports whether the arrivals show that it does.
func (s *Items) settle(has func(item *Item, node int32, got bool) bool) {
	for i := range s.All {
		item := &s.All[i]
		slices.SortFunc(item.Arrivals, func(a, b Arrival) int {
			return cmp.Or(cmp.Compare(a.Node, b.Node), cmp.Compare(a.At, b.At))
		})
		if len(item.Arrivals) > 0 {
			item.Born = slices.MinFunc(item.Arrivals, func(a, b Arrival) int { return cmp.Compare(a.At, b.At) }).At
		}

		s.eachNode(item, func(node int32, arrivals []Arrival) {
			got := len(arrivals) > 0 && (s.durable || arrivals[len(arrivals)-1].At >= s.lastStart(node))
			if !has(item, node, got) {
				item.Missing = append(item.Missing, node)
			}
		})
	}

	slices.SortStableFunc(s.All, func(a, b Item) int { return cmp.Compare(a.Born, b.Born) })
}

func (s *Items) eachNode(item *Item, f func(node int32, arrivals []Arrival)) {
	rest := item.Arrivals
	for node := range int32(len(s.Nodes)) {
		n := 0
		for n < len(rest) && rest[n].Node == node {
			n++
		}
		f(node, rest[:n])
		rest = rest[n:]
	}
}

func (s *Items) lastStart(node int32) time.Duration {
	for _, o := range slices.Backward(s.Outages[node]) {
		if o.Up != Forever {
			return o.Up
		}
	}
	return -Forever
}

// Find returns the item with a value, or nil.
func (s *Items) Find(value string) *Item {
	if i := slices.IndexFunc(s.All, func(item Item) bool { return item.Value == value }); i >= 0 {
		return &s.All[i]
	}
	return nil
}

// Without returns the names of the nodes that do not have an item in the end.
func (s *Items) Without(item *Item) (nodes []string) {
	for _, node := range item.Missing {
		nodes = append(nodes, s.Nodes[node])
	}
	return nodes
}

// Reached returns the time by which every node with an arrival had got an item once.
func (s *Items) Reached(item *Item) time.Duration {
	at := item.Born
	s.eachNode(item, func(_ int32, arrivals []Arrival) {
		if len(arrivals) > 0 {
			at = max(at, arrivals[0].At)
		}
	})
	return at
}

// Unseen returns the nodes that have an item in the end, although nothing shows when it arrived.
func (s *Items) Unseen(item *Item) (nodes []int32) {
	s.eachNode(item, func(node int32, arrivals []Arrival) {
		if len(arrivals) == 0 && !slices.Contains(item.Missing, node) {
			nodes = append(nodes, node)
		}
	})
	return nodes
}

// Gap is a period in which a node was missing an item. Until is [Forever] if it still is in the end, and [Unseen] if
// it has the item although nothing shows when that arrived.
type Gap struct {
	Node        int32
	From, Until time.Duration
}

// Unseen is the end of a gap that only a read shows. The item came in a form that was not recognised.
const Unseen = Forever - 1

// Gaps appends the gaps of an item to a list. The first gap of each node begins with the item's birth, and may be
// empty.
func (s *Items) Gaps(gaps []Gap, item *Item) []Gap {
	s.eachNode(item, func(node int32, arrivals []Arrival) {
		_, missing := slices.BinarySearch(item.Missing, node)
		gap := Gap{node, item.Born, Unseen}
		for _, o := range s.Outages[node] {
			before := 0
			for before < len(arrivals) && arrivals[before].At < o.Up {
				before++
			}
			if before > 0 {
				gap.Until = min(gap.Until, arrivals[0].At)
			}
			arrivals = arrivals[before:]

			// A node does not record what it restores from its disk. So a restart has lost the item only if the node
			// gets it again, or is missing it in the end.
			getsItAgain := len(arrivals) > 0 && s.forgets[node]
			lost := missing || getsItAgain
			if lost && gap.Until != Unseen && o.Up != Forever {
				gaps = append(gaps, gap)
				gap = Gap{node, max(o.Down, gap.Until), Unseen}
			}
		}

		if missing {
			gap.Until = Forever
		} else if len(arrivals) > 0 {
			gap.Until = min(gap.Until, arrivals[0].At)
		}
		gaps = append(gaps, gap)
	})
	return gaps
}

// Recovery describes how the nodes got the items that they were missing at some moment.
type Recovery struct {
	// At is when the last of them arrived, or that moment if none was missing. It is [Forever] if one never arrived,
	// and otherwise [Unseen] if the time of an arrival is unknown.
	At      time.Duration
	Missing int      // the number of items that never arrived
	Without []string // the nodes that they did not reach
}

// CaughtUp returns the recovery from the state at a moment, such as the end of a fault. It ignores the nodes that are
// down when the run ends.
func (s *Items) CaughtUp(from time.Duration) Recovery {
	if s.lastGapEnds == nil { // The end of each item's last gap lets most items be skipped.
		s.findLastGapEnds()
	}

	r := Recovery{At: from}
	without := make([]bool, len(s.Nodes))
	var gaps []Gap
	for i := 0; i < len(s.All) && s.All[i].Born <= from; i++ {
		if s.lastGapEnds[i] <= from || s.All[i].Void {
			continue
		}

		missing := false
		gaps = s.Gaps(gaps[:0], &s.All[i])
		for _, gap := range gaps {
			if gap.From > from || s.downInTheEnd(gap.Node) {
				continue
			}
			if gap.Until == Forever && s.All[i].Unsure[gap.Node] != KnownMissing {
				gap.Until = Unseen
			}
			r.At = max(r.At, gap.Until)
			if gap.Until == Forever {
				missing = true
				without[gap.Node] = true
			}
		}
		if missing {
			r.Missing++
		}
	}

	for node, isWithout := range without {
		if isWithout {
			r.Without = append(r.Without, s.Nodes[node])
		}
	}
	return r
}

// findLastGapEnds records, for each item, the time at which its last gap on any node ends.
func (s *Items) findLastGapEnds() {
	s.lastGapEnds = make([]time.Duration, len(s.All))
	var gaps []Gap
	for i := range s.All {
		gaps = s.Gaps(gaps[:0], &s.All[i])
		for _, gap := range gaps {
			s.lastGapEnds[i] = max(s.lastGapEnds[i], gap.Until)
		}
	}
}

func (s *Items) downInTheEnd(node int32) bool {
	outages := s.Outages[node]
	return len(outages) > 0 && outages[len(outages)-1].Up == Forever
}
