package analysis

import "slices"

// form defines a kind of cycle, such as G0 or G1c, by the kinds of edge that it consists of.
type form struct {
	name  string
	deps  kind // kinds of edge that may occur any number of times
	first kind // kind of edge that must occur; the search starts with it
	rws   rwRule
	needs kind // another kind that must occur: process, realtime, or 0 for none
}

// rwRule specifies how many rw edges a cycle has.
type rwRule uint8

const (
	noRW          rwRule = iota
	oneRW                // exactly one rw edge
	nonadjacentRW        // several rw edges, no two of them adjacent
	adjacentRW           // several rw edges, at least two of them adjacent
)

// forms lists the kinds of cycle from most to least severe. The plain kinds come first, followed by their process and
// realtime variants.
var forms = func() []form {
	plain := []form{
		{name: "G0", deps: ww, first: ww},
		{name: "G1c", deps: ww | wr, first: wr},
		{name: "G-single-item", deps: ww | wr, first: rw, rws: oneRW},
		{name: "G-nonadjacent-item", deps: ww | wr, first: rw, rws: nonadjacentRW},
		{name: "G2-item", deps: ww | wr, first: rw, rws: adjacentRW},
	}
	variants := []struct {
		suffix string
		needs  kind
	}{{inProcess, process}, {inRealtime, realtime}}

	all := plain
	for _, variant := range variants {
		for _, f := range plain {
			f.name += variant.suffix
			f.deps |= variant.needs
			f.needs = variant.needs
			all = append(all, f)
		}
	}
	return all
}()

// stepsMax limits the number of edges that one search examines in one component. It is far above the number that a
// successful search needs.
const stepsMax = 20_000_000

// search looks for the shortest cycle of one form in one component. The graph holds only the transitive reduction of
// the process and realtime orders, so consecutive edges of such an order count as the single edge that they imply.
type search struct {
	*graph
	form
	walk  walk
	deps  []int32 // components of the graph without its rw edges; nil unless rws is oneRW
	steps int     // number of edges examined
	best  []edge  // the shortest cycle so far

	stamp    int32   // identifies the current breadth-first search
	seen     []int32 // for each state, the stamp of the search that reached it
	by       []int32 // for each state, the edge that reached it
	previous []int32 // for each state, its predecessor, or none
	length   []int32 // for each state, the length of the path that reached it
}

// A search state is a vertex plus these flags, which record the parts of the form that the path has satisfied.
const (
	hasNeeded   = 1 << iota // the path includes an edge of the kind form.needs
	afterRW                 // the last edge was rw
	severalRW               // at least two rw edges were taken
	afterNeeded             // the last edge was of the kind form.needs
	stateCount  = 1 << iota
)

// find returns the edges of a shortest cycle of the form, or nil if there is none. It returns limited = true if the
// search reached its limit without a result.
func (f form) find(g *graph) (cycle []edge, limited bool) {
	allowed := f.deps
	if f.rws != noRW {
		allowed |= rw
	}

	n := g.size() * stateCount
	s := &search{
		graph:    g,
		form:     f,
		walk:     walk{graph: g, allowed: allowed, nonadjacent: f.rws == nonadjacentRW},
		seen:     make([]int32, n),
		by:       make([]int32, n),
		previous: make([]int32, n),
		length:   make([]int32, n),
	}
	of := s.walk.components()
	if f.rws == oneRW {
		s.deps = walk{graph: g, allowed: f.deps}.components()
	}

	for e := range int32(len(g.edges)) {
		first := &g.edges[e]
		if first.kind&f.first == 0 {
			continue
		}
		to, _ := s.walk.step(2*first.from, first)
		if of[2*first.from] != of[to] || !s.leadsBack(first.to, first.from) {
			continue
		}

		s.begin(e)
		limited = s.steps > stepsMax
		isShortest := s.best != nil && len(s.best) <= f.least()
		if limited || isShortest {
			break
		}
	}
	return s.best, limited && s.best == nil
}

// least returns the minimum length of a cycle of the form.
func (f form) least() int {
	if f.rws == nonadjacentRW {
		return 4
	}
	return 2
}

// leadsBack prunes the search for forms that allow only one rw edge. It returns false if the vertex to is certainly
// unreachable from the vertex from without another rw edge. This relies on the components being numbered in reverse
// topological order.
func (s *search) leadsBack(from, to int32) bool {
	return s.deps == nil || s.deps[2*from] >= s.deps[2*to]
}

// begin runs a breadth-first search for a cycle that starts with the edge first and is shorter than the best cycle so
// far.
func (s *search) begin(first int32) {
	home := s.edges[first].from
	flags := int32(0)
	if s.edges[first].kind&s.needs != 0 {
		flags |= hasNeeded
	}
	if s.rws == nonadjacentRW {
		flags |= afterRW
	}

	s.stamp++
	state := s.edges[first].to*stateCount + flags
	s.reach(state, first, none, 1)
	layer := []int32{state}
	for length := 2; len(layer) > 0 && s.worthTrying(length); length++ {
		// Follow the zero-length edges first. Otherwise the paths found would not be the shortest.
		for i := 0; i < len(layer); i++ {
			var found bool
			layer, found = s.extend(layer, layer[i], home, length, true)
			if found {
				return
			}
		}
		if s.best != nil && length == len(s.best) {
			return // later cycles cannot be shorter
		}

		var next []int32
		for _, state := range layer {
			if s.length[state] != int32(length-1) {
				continue // a shorter path has been found since
			}
			var found bool
			next, found = s.extend(next, state, home, length, false)
			if found {
				return
			}
		}
		layer = next
	}
}

// worthTrying reports whether the search is within its limit, and has not found a cycle that is shorter than length.
func (s *search) worthTrying(length int) bool {
	return s.steps <= stepsMax && (s.best == nil || length <= len(s.best))
}

// extend follows either the edges that add no length to a path (if free is true) or the other edges, and appends the
// states that they reach. It reports whether a cycle was found.
func (s *search) extend(to []int32, state, home int32, length int, free bool) (reached []int32, found bool) {
	before := state % stateCount // the flags of the path so far
	if free {
		if before&afterNeeded == 0 {
			return to, false
		}
		length--
	}

	v := state / stateCount
	for e := s.start[v]; e < s.start[v+1]; e++ {
		s.steps++
		edge := &s.edges[e]
		if s.free(before, edge) != free || !s.mayTake(edge, before, length) || !s.leadsBack(edge.to, home) {
			continue
		}

		flags := s.taken(before, edge)
		if edge.to == home && s.complete(flags) {
			s.keep(state, e)
			return to, true
		}
		if next := edge.to*stateCount + flags; s.seen[next] != s.stamp || s.length[next] > int32(length) {
			s.reach(next, e, state, length)
			to = append(to, next)
		}
	}
	return to, false
}

// free reports whether e adds nothing to the length of a path, because it continues a run of process or realtime
// edges.
func (s *search) free(flags int32, e *edge) bool { return flags&afterNeeded != 0 && e.kind == s.needs }

func (s *search) reach(state, by, previous int32, length int) {
	s.seen[state] = s.stamp
	s.by[state] = by
	s.previous[state] = previous
	s.length[state] = int32(length)
}

// mayTake reports whether the form allows e as the next edge of a path. The argument length is the length of the path
// including e.
func (s *search) mayTake(e *edge, flags int32, length int) bool {
	switch {
	case e.kind&s.walk.allowed == 0:
		return false
	case s.rws == oneRW:
		return e.kind != rw
	case s.rws == nonadjacentRW:
		return e.kind != rw || flags&afterRW == 0
	case s.rws == adjacentRW && length == 2:
		return e.kind == rw
	}
	return true
}

// taken returns the flags of a path after it has been extended by e.
func (s *search) taken(flags int32, e *edge) int32 {
	flags &^= afterNeeded
	if e.kind&s.needs != 0 {
		flags |= hasNeeded | afterNeeded
	}
	switch {
	case s.rws != nonadjacentRW:
	case e.kind == rw:
		flags |= afterRW | severalRW
	default:
		flags &^= afterRW
	}
	return flags
}

// complete reports whether a path that has returned to its start with the given flags is a cycle of the required form.
func (s *search) complete(flags int32) bool {
	if s.needs != 0 && flags&hasNeeded == 0 {
		return false
	}
	return s.rws != nonadjacentRW || flags&(afterRW|severalRW) == severalRW
}

// keep records a new best cycle, which consists of the path to state followed by the edge last. A path that visits a
// vertex twice is ignored, because it consists of several cycles, each of which is found under its own name.
func (s *search) keep(state, last int32) {
	way := []int32{last}
	for ; state != none; state = s.previous[state] {
		way = append(way, s.by[state])
	}
	slices.Reverse(way)

	var cycle []edge
	for _, e := range way {
		if n := len(cycle); n > 0 && s.needs != 0 && cycle[n-1].kind == s.needs && s.edges[e].kind == s.needs {
			cycle[n-1].to = s.edges[e].to
			continue
		}
		cycle = append(cycle, s.edges[e])
	}

	met := map[int32]bool{}
	for _, e := range cycle {
		if met[e.from] {
			return
		}
		met[e.from] = true
	}
	s.best = cycle
}
