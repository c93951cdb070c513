package route

import "slices"

const (
	// Missing nodes are probed in the first round after the list has grown, and then in one of searchRounds rounds.
	searchRounds = 3
	// maxRoundProbes limits how many of the nodes that it misses itself a node probes in one round.
	maxRoundProbes = 4 * fanout
	// maxSmallCluster is the number of candidates up to which even a thrifty router has little to save.
	maxSmallCluster = 8
)

// AdvertFor returns the advert to send to a peer. Only children are asked to look for missing nodes. A child that has
// just fallen silent may merely be slow, so at first only fanout others are asked to look for it.
func (r *Router) AdvertFor(node int) Advert {
	a := r.advert
	switch {
	case !r.IsChild(node):
		a.Missing = nil
	case len(r.longMissing) < len(a.Missing):
		if r.helpers == nil {
			r.assignHelpers()
		}
		a.Missing = slices.Concat(r.helpers[node], r.longMissing)
	}
	return a
}

// newlySilent reports whether a node is a child that is silent, but may only be slow.
func (r *Router) newlySilent(node int64) bool {
	p := r.peers[int(node)]
	return p != nil && p.silent && r.host.Now()-p.silentAt < r.longSilence(p.index)
}

// assignHelpers assigns each newly silent child to the next fanout children that are not missing.
func (r *Router) assignHelpers() {
	r.helpers = make(map[int][]int64)
	isMissing := func(node int) bool { return has(r.advert.Missing, int64(node)) }
	present := slices.DeleteFunc(slices.Clone(r.Children()), isMissing)

	for _, node := range r.advert.Missing {
		if has(r.longMissing, node) {
			continue
		}
		next, _ := slices.BinarySearch(present, int(node))
		for i := range min(fanout, len(present)) {
			helper := present[(next+i)%len(present)]
			r.helpers[helper] = append(r.helpers[helper], node)
		}
	}
}

// has reports whether a sorted list contains a node.
func has(sorted []int64, node int64) bool {
	_, found := slices.BinarySearch(sorted, node)
	return found
}

// inherit keeps those of the parent's missing nodes that this node should help to find. With groups, a leaf thus looks
// only for the nodes of its own group, unless its whole group is cut off.
func (r *Router) inherit(parent *peer, missing []int64) {
	home := r.layout.Home(r.self)
	r.inherited = nil
	for _, node := range missing {
		near := int(node) == home || r.layout.Home(int(node)) == home || len(parent.path) == 1
		if near && r.layout.candidate(r.self, int(node)) {
			r.inherited = append(r.inherited, node)
		}
	}
}

// missing returns the list for the advert of this node, if it has the given path.
func (r *Router) missing(path Path) []int64 {
	list := slices.Clone(r.inherited)
	for _, node := range r.ownMissing(path) {
		list = append(list, int64(node))
	}
	slices.Sort(list)
	return slices.Compact(list)
}

// ownMissing returns the nodes that this node is responsible for and does not reach: its silent children and, if it
// has replaced node 0 as the root, the candidates that have had time to join it and have not.
func (r *Router) ownMissing(path Path) (nodes []int) {
	for _, node := range r.Children() {
		if p := r.peers[node]; p != nil && p.silent {
			nodes = append(nodes, node)
		}
	}
	if len(path) == 1 && r.self != 0 && r.host.Now() >= r.searchUntil {
		nodes = append(nodes, slices.DeleteFunc(r.candidates(), r.IsChild)...)
	}
	return nodes
}

func (r *Router) needsRounds() bool {
	return r.isAway() || len(r.advert.Missing) > 0 || r.heard != nil
}

// isAway reports whether the node has lost its home.
func (r *Router) isAway() bool {
	return r.self != 0 && (r.IsRoot() || r.advert.Parent != r.layout.Home(r.self))
}

// round sends the periodic probes.
func (r *Router) round() {
	r.publish(r.advert.Parent, r.advert.Path)
	r.roundPending = r.needsRounds()
	if !r.roundPending {
		r.quietRounds = 0
		return
	}

	interval := r.roundInterval()
	r.host.SetTimer(timerRound, interval)
	if !r.IsRoot() {
		parent := r.advert.Parent
		silence := r.host.Now() - r.peer(parent).heardAt
		if silence > min(r.longSilence(parent), searchRounds*interval) {
			r.host.Check(parent) // It may have failed, or an advert from it may have been lost.
		}
	}

	// A home whose index is lower than the root's is not in this tree, and it is for the root to find it.
	if home := r.layout.Home(r.self); r.isAway() && r.advert.Path.root() <= home {
		r.probe(r.peer(home))
	}

	searches := r.quietRounds%searchRounds == 0
	r.quietRounds++
	if p := r.heard; p != nil && (searches || p.offeredAt != 0) {
		r.heard = nil
		r.probe(p)
	}
	if searches {
		r.probeMissing()
	}
}

// probeMissing probes the next of the inherited missing nodes, and the next of this node's own.
func (r *Router) probeMissing() {
	r.turn++
	for _, node := range r.Children() {
		if p := r.peers[node]; p != nil && p.silent {
			r.host.Check(node) // a late link may have reported the child after its pong had arrived
		}
	}

	count := min(len(r.inherited), fanout)
	if r.thrifty && len(r.candidates()) > maxSmallCluster {
		count = min(count, 1)
	}
	for i := range count { // neighbours start at different nodes
		r.probe(r.peer(int(r.inherited[(r.self+r.turn*count+i)%len(r.inherited)])))
	}

	targets := r.roundTargets()
	for i := range min(len(targets), maxRoundProbes) {
		r.probe(r.peer(targets[(r.turn*maxRoundProbes+i)%len(targets)]))
	}
}

// roundTargets returns the nodes that this node probes on its own account. The links ping silent children themselves,
// but the children of a missing hub may be idle and unaware.
func (r *Router) roundTargets() (targets []int) {
	for _, node := range r.ownMissing(r.advert.Path) {
		targets = append(targets, node)
		heardAt := r.peer(node).heardAt
		if heardAt == 0 || r.host.Now()-heardAt > searchRounds*r.roundInterval() {
			targets = append(targets, r.layout.children(node)...)
		}
	}

	slices.Sort(targets)
	return slices.DeleteFunc(slices.Compact(targets), func(node int) bool { return node == r.self || r.IsChild(node) })
}
