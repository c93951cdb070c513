package analysis

import (
	"iter"
	"slices"
)

// kind is the kind of a dependency, or a set of kinds; see the package comment.
type kind uint8

const (
	ww kind = 1 << iota
	wr
	rw
	process
	realtime
)

func (k kind) String() string {
	switch k {
	case ww:
		return "ww"
	case wr:
		return "wr"
	case rw:
		return "rw"
	case process:
		return "process"
	}
	return "realtime"
}

// edge records that the transaction to depends on the transaction from. The fields before and after are the two
// versions of a key that prove the dependency. In a wr edge, after is the version that was read.
type edge struct {
	from, to      int32
	before, after int32
	kind          kind
	by            kind       // process or realtime if an rw edge was inferred from that order; otherwise 0
	seen          visibility // for a ww or rw edge of lists, which reads contain the version after
}

// visibility states which reads of a list contain an element. Only the longest read determines its position.
type visibility uint8

const (
	inNoRead visibility = iota
	inOtherRead
	inLongestRead
)

// graph is a directed graph on the vertices 0 to n-1. The edges out of vertex v are edges[start[v]:start[v+1]].
type graph struct {
	start []int32
	edges []edge
}

// newGraph builds a graph, preserving the order of each vertex's edges.
func newGraph(n int, edges []edge) *graph {
	g := &graph{}
	g.start, g.edges = bySource(n, func(yield func(int32, edge) bool) {
		for _, e := range edges {
			if !yield(e.from, e) {
				return
			}
		}
	})
	return g
}

// bySource stably sorts edges by their source, in linear time. The edges out of node v are sorted[start[v]:start[v+1]].
// It iterates over edges twice.
func bySource[E any](n int, edges iter.Seq2[int32, E]) (start []int32, sorted []E) {
	start = make([]int32, n+1)
	for from := range edges {
		start[from+1]++
	}
	for v := range n {
		start[v+1] += start[v]
	}

	sorted = make([]E, start[n])
	next := slices.Clone(start)
	for from, e := range edges {
		sorted[next[from]] = e
		next[from]++
	}
	return start, sorted
}

func (g *graph) size() int { return len(g.start) - 1 }

// walk is a view of a graph that restricts which edges may follow each other. It has two nodes for each vertex v: node
// 2v stands for v itself, and node 2v+1 for v when it was reached by an rw edge. The second node is used only if rw
// edges must not be adjacent.
type walk struct {
	*graph
	allowed     kind
	nonadjacent bool
}

// step returns the node that edge e leads to, and reports whether the walk may take e from the given node.
func (w walk) step(node int32, e *edge) (to int32, allowed bool) {
	if e.kind&w.allowed == 0 {
		return 0, false
	}
	if w.nonadjacent && e.kind == rw {
		return 2*e.to + 1, node&1 == 0
	}
	return 2 * e.to, true
}

// components numbers the strongly connected components of the walk's nodes; see [arcs.components].
func (w walk) components() (of []int32) {
	edges := func(yield func(from, to int32) bool) {
		for node := range int32(2 * w.size()) {
			for i := w.start[node/2]; i < w.start[node/2+1]; i++ {
				if to, ok := w.step(node, &w.edges[i]); ok && !yield(node, to) {
					return
				}
			}
		}
	}

	of, _ = arcsOf(2*w.size(), edges).components()
	return of
}

// arcs is a graph without edge labels, which takes a fifth of the memory. The successors of node v are
// to[start[v]:start[v+1]].
type arcs struct{ start, to []int32 }

// arcsOf builds the graph of the given edges on the nodes 0 to n-1.
func arcsOf(n int, edges iter.Seq2[int32, int32]) arcs {
	start, to := bySource(n, edges)
	return arcs{start, to}
}

// components numbers the strongly connected components in reverse topological order. It uses Tarjan's algorithm
// ("Depth-first search and linear graph algorithms", 1972), with an explicit stack.
func (a arcs) components() (of []int32, sizes []int32) {
	n := len(a.start) - 1
	of = slices.Repeat([]int32{none}, n)
	index := make([]int32, n) // order of the first visit, counting from 1; 0 means not visited yet
	low := make([]int32, n)   // lowest index of an open node that is known to be reachable from each node

	type frame struct {
		node int32
		next int32 // next edge to visit
	}
	var frames []frame
	var open []int32
	count := int32(0)
	enter := func(node int32) {
		count++
		index[node] = count
		low[node] = count
		open = append(open, node)
		frames = append(frames, frame{node, a.start[node]})
	}

	for root := range int32(n) {
		if index[root] != 0 {
			continue
		}
		enter(root)
		for len(frames) > 0 {
			f := &frames[len(frames)-1]
			if f.next < a.start[f.node+1] {
				to := a.to[f.next]
				f.next++
				if index[to] == 0 {
					enter(to)
				} else if of[to] == none {
					low[f.node] = min(low[f.node], index[to])
				}
				continue
			}

			node := f.node
			frames = frames[:len(frames)-1]
			if len(frames) > 0 {
				parent := frames[len(frames)-1].node
				low[parent] = min(low[parent], low[node])
			}
			if low[node] != index[node] {
				continue
			}

			// The node is the root of a component, which consists of the open nodes from it onwards.
			size := int32(0)
			for member := none; member != node; {
				member = open[len(open)-1]
				open = open[:len(open)-1]
				of[member] = int32(len(sizes))
				size++
			}
			sizes = append(sizes, size)
		}
	}
	return of, sizes
}

// cyclic returns the strongly connected components that have more than one node. Every cycle lies within one of them.
// The nodes of each component are sorted, and the components are ordered by their first node.
func (a arcs) cyclic() [][]int32 {
	of, sizes := a.components()
	at := slices.Repeat([]int32{none}, len(sizes))

	var all [][]int32
	for v, component := range of {
		if sizes[component] < 2 {
			continue
		}
		if at[component] == none {
			at[component] = int32(len(all))
			all = append(all, make([]int32, 0, sizes[component]))
		}
		all[at[component]] = append(all[at[component]], int32(v))
	}
	return all
}

// edgeList is a long list of edges. It is stored in chunks, so that it is never copied as it grows.
type edgeList [][]edge

func (l *edgeList) add(e edge) {
	last := len(*l) - 1
	if last < 0 || len((*l)[last]) == cap((*l)[last]) {
		*l = append(*l, make([]edge, 0, 64<<min(last+1, 8)))
		last++
	}
	(*l)[last] = append((*l)[last], e)
}

// arcs converts the edges to an unlabelled graph on the vertices 0 to n-1.
func (l edgeList) arcs(n int) arcs {
	return arcsOf(n, func(yield func(from, to int32) bool) {
		for _, part := range l {
			for i := range part {
				if !yield(part[i].from, part[i].to) {
					return
				}
			}
		}
	})
}

// within returns the subgraph induced by each set. The sets must be disjoint subsets of the vertices 0 to n-1. The
// vertices of each subgraph are renumbered from 0, in order.
func (l edgeList) within(sets [][]int32, n int) []*graph {
	if len(sets) == 0 {
		return nil
	}

	type position struct{ set, index int32 }
	positions := make([]position, n)
	for i, set := range sets {
		for j, v := range set {
			positions[v] = position{int32(i + 1), int32(j)}
		}
	}

	edges := make([][]edge, len(sets))
	for _, part := range l {
		for _, e := range part {
			from := positions[e.from]
			to := positions[e.to]
			if from.set == to.set && from.set > 0 {
				e.from = from.index
				e.to = to.index
				edges[from.set-1] = append(edges[from.set-1], e)
			}
		}
	}

	all := make([]*graph, len(sets))
	for i, set := range sets {
		all[i] = newGraph(len(set), edges[i])
		edges[i] = nil
	}
	return all
}
