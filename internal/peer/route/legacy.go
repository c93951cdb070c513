package route

// A legacy node runs a version that predates this package. It sends no path, and takes the cluster for a single star:
// it expects data from node 0 until it announces another parent, and sends data only to nodes with a higher index that
// have announced it as their parent. The functions in this file keep such nodes supplied while a cluster is upgraded.

// legacyPath returns the path that a legacy node would advertise.
func legacyPath(node, parent int) Path {
	if parent == node {
		return Path{int64(node)}
	}
	return Path{int64(parent), int64(node)}
}

// noteLegacy handles the first message from a legacy node. This node's parent may be one too, and then it must be told
// that it has this child.
func (r *Router) noteLegacy(from int) {
	r.childrenKnown = false
	if parent := r.advert.Parent; from != parent && parent != r.self && r.layout.Width != 0 {
		r.host.Check(parent)
	}
}

// suppliesForLegacy reports whether this node must send data to a peer whatever parent the peer has announced, because
// the peer or its home is a legacy node that does not know about groups.
func (r *Router) suppliesForLegacy(node int) bool {
	home := r.layout.Home(node)
	if home == 0 {
		return false
	}

	isHomeOfLegacy := r.self == home && r.isLegacy(node)
	replacesLegacyHome := r.self == 0 && r.isLegacy(home)
	return isHomeOfLegacy || replacesLegacyHome
}

func (r *Router) isLegacy(node int) bool { return r.peers[node] != nil && r.peers[node].legacy }
