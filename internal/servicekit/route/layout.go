package route

// Layout is the tree of a cluster without faults. Nodes are identified by their index in the cluster's node list. The
// first of every Width nodes is a hub, which is the home of the others. Node 0 is also the home of all other hubs.
type Layout struct {
	Nodes int
	Width int // number of nodes in each group; 0 for a single star
}

// Home returns the parent of a node in the layout. The home of node 0 is node 0.
func (l Layout) Home(node int) int {
	if l.IsHub(node) || l.Width == 0 {
		return 0
	}
	return node - node%l.Width
}

// IsHub reports whether a node is the first of its group.
func (l Layout) IsHub(node int) bool {
	if l.Width == 0 {
		return node == 0
	}
	return node%l.Width == 0
}

// children returns the nodes whose home is the given node.
func (l Layout) children(node int) (children []int) {
	if !l.IsHub(node) {
		return nil
	}
	for other := node + 1; other < l.Nodes; other++ {
		if l.Home(other) == node {
			children = append(children, other)
		}
	}
	return children
}

// In a single star of more than maxMeshNodes nodes, only the first relayNodes nodes relay for others.
const (
	maxMeshNodes = 256
	relayNodes   = 32
)

// candidate reports whether a node probes another when it needs a parent. In a single star, all nodes are candidates,
// unless it is very large. With groups they are the hubs and the nodes with the same home. This limits the number of
// peers of each node, and the cost of a failure that makes all nodes search.
func (l Layout) candidate(node, other int) bool {
	if l.Width == 0 && l.Nodes > maxMeshNodes && min(node, other) >= relayNodes {
		return false
	}
	return other != node && (l.IsHub(other) || l.Home(other) == l.Home(node))
}

// path returns the path of a node in the layout.
func (l Layout) path(node int) Path {
	if node == 0 {
		return Path{0}
	}
	return append(l.path(l.Home(node)), int64(node))
}
