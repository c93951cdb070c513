package workload

import (
	"fmt"
	"slices"
	"strings"

	"eddy/internal/base/jsontext"
)

// Neighbours lists the peers that a topology suggests for a node.
type Neighbours struct {
	Node  string
	Peers []string
}

// topologies lists Maelstrom's topologies. Nodes are identified by their index in the cluster.
var topologies = []struct {
	name  string
	peers func(i, n int) []int
}{
	{"line", line},
	{"grid", grid},
	{"tree", tree(2)},
	{"tree2", tree(2)},
	{"tree3", tree(3)},
	{"tree4", tree(4)},
	{"total", total},
}

// Topologies lists the names of all topologies.
func Topologies() []string {
	var names []string
	for _, t := range topologies {
		names = append(names, t.name)
	}
	return names
}

// Topology returns the neighbours of every node in the named topology, in the same order as Maelstrom. As in Maelstrom,
// the result is empty for a line with a single node.
func Topology(name string, nodes []string) ([]Neighbours, error) {
	for _, t := range topologies {
		if t.name != name {
			continue
		}
		if name == "line" && len(nodes) < 2 {
			return nil, nil
		}

		cluster := make([]Neighbours, len(nodes))
		for i, node := range nodes {
			cluster[i] = Neighbours{Node: node, Peers: []string{}}
			for _, peer := range t.peers(i, len(nodes)) {
				cluster[i].Peers = append(cluster[i].Peers, nodes[peer])
			}
		}
		return cluster, nil
	}
	return nil, fmt.Errorf("unknown topology %q: expected one of %s", name, strings.Join(Topologies(), ", "))
}

func line(i, n int) []int {
	return within(n, i-1, i+1)
}

// grid arranges the nodes row by row in the smallest square that holds them. The last rows may be incomplete. A node's
// neighbours are listed in the order below, above, right, left.
func grid(i, n int) []int {
	side := 1
	for side*side < n {
		side++
	}

	peers := within(n, i+side, i-side)
	if column := i % side; column < side-1 {
		peers = append(peers, within(n, i+1)...)
	}
	if i%side > 0 {
		peers = append(peers, i-1)
	}
	return peers
}

// tree returns a topology in which every node has up to b children, filled level by level. A node's neighbours are its
// parent, followed by its children.
func tree(b int) func(i, n int) []int {
	return func(i, n int) []int {
		var peers []int
		if i > 0 {
			peers = append(peers, (i-1)/b)
		}
		for child := b*i + 1; child <= b*i+b; child++ {
			peers = append(peers, within(n, child)...)
		}
		return peers
	}
}

func total(i, n int) []int {
	var peers []int
	for other := range n {
		if other != i {
			peers = append(peers, other)
		}
	}
	return peers
}

// within returns the candidates that are valid indexes in a cluster of n nodes.
func within(n int, candidates ...int) []int {
	return slices.DeleteFunc(candidates, func(i int) bool { return i < 0 || i >= n })
}

// InitRequest returns the body of an init request. The reply must match [InitReply].
func InitRequest(node string, nodes []string, msgID int64) []byte {
	return InitRequests(nodes)(node, msgID)
}

// InitRequests is like [InitRequest] for many nodes. It encodes the list of nodes only once.
func InitRequests(nodes []string) func(node string, msgID int64) []byte {
	list := appendList([]byte(`,"node_ids":`), nodes)
	return func(node string, msgID int64) []byte {
		body := make([]byte, 0, len(list)+len(node)+64)
		body = append(body, `{"type":"init","node_id":`...)
		body = jsontext.AppendString(body, node)
		body = append(body, list...)
		return finishRequest(body, msgID)
	}
}

// TopologyRequest returns the body of a topology request. The reply must match [TopologyReply].
func TopologyRequest(cluster []Neighbours, msgID int64) []byte {
	body := []byte(`{"type":"topology","topology":{`)
	for i, node := range cluster {
		if i > 0 {
			body = append(body, ',')
		}
		body = jsontext.AppendString(body, node.Node)
		body = appendList(append(body, ':'), node.Peers)
	}
	return finishRequest(append(body, '}'), msgID)
}

// InitReply and TopologyReply are the schemas of the replies to the setup requests. Maelstrom checks only the type of
// an init_ok.
var (
	InitReply     = Schema{Type: "init_ok"}
	TopologyReply = Schema{Type: "topology_ok"}
)

func appendList(body []byte, names []string) []byte {
	body = append(body, '[')
	for i, name := range names {
		if i > 0 {
			body = append(body, ',')
		}
		body = jsontext.AppendString(body, name)
	}
	return append(body, ']')
}
