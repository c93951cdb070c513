package gossip

import (
	"math"
	"slices"
	"strconv"
	"strings"

	"eddy/actor/node/wire"
	"eddy/internal/setting"
	"eddy/internal/text/suggest"
)

// topology computes the neighbours of a node from its index in the cluster's node list. With the kind "given", a node
// has no neighbours until Maelstrom sends its topology message.
type topology struct {
	kind  string
	width int // children per node for tree:k, or nodes per group for clusters:k
}

const topologyNames = "given, line, grid, tree:k, star, clusters:k, mesh"

func parseTopology(spec string) (topology, error) {
	kind, width, wide := strings.Cut(spec, ":")
	t := topology{kind: kind}
	switch kind {
	case "given", "line", "grid", "star", "mesh":
		if wide {
			return t, setting.Errorf("{topology} %s: %s does not take a number", spec, kind)
		}
	case "tree", "clusters":
		n, err := strconv.Atoi(width)
		if err != nil || n < 1 {
			return t, setting.Errorf("{topology} %s: write %s:k with a whole number k of at least 1", spec, kind)
		}
		t.width = n
	default:
		return t, setting.Errorf("{topology} %s: unknown topology%s", spec,
			suggest.Among(spec, strings.Split(topologyNames, ", ")))
	}
	return t, nil
}

// neighbours returns the neighbours of node i among n nodes, in ascending order.
func (t topology) neighbours(i, n int) []int {
	var near []int
	add := func(j int) {
		if 0 <= j && j < n && j != i {
			near = append(near, j)
		}
	}
	switch t.kind {
	case "line":
		add(i - 1)
		add(i + 1)
	case "grid":
		t.grid(i, n, add)
	case "tree":
		if i > 0 {
			add((i - 1) / t.width)
		}
		width := min(t.width, n) // A wider tree is the same star.
		for child := range width {
			add(i*width + 1 + child)
		}
	case "star":
		if i > 0 {
			add(0)
			break
		}
		for j := range n {
			add(j)
		}
	case "clusters":
		t.cluster(i, n, add)
	case "mesh":
		for j := range n {
			add(j)
		}
	}
	return near
}

// grid lays out the nodes like Maelstrom's own grid, whose side is the square root of n, rounded up.
func (topology) grid(i, n int, add func(int)) {
	side := int(math.Ceil(math.Sqrt(float64(n))))
	add(i - side)
	if i%side > 0 {
		add(i - 1)
	}
	if i%side < side-1 {
		add(i + 1)
	}
	add(i + side)
}

// cluster forms groups of width nodes. The first node of a group is its hub, and is linked to the group and to every
// other hub.
func (t topology) cluster(i, n int, add func(int)) {
	hub := i - i%t.width
	if i != hub {
		add(hub)
		return
	}
	for other := 0; other < n; other += t.width {
		if other == hub {
			for member := hub + 1; member < hub+min(t.width, n); member++ {
				add(member)
			}
			continue
		}
		add(other)
	}
}

// betweenHubs reports whether the nodes i and j are both hubs of clusters.
func (t topology) betweenHubs(i, j int) bool {
	return t.kind == "clusters" && i%t.width == 0 && j%t.width == 0
}

// givenTo returns a node's neighbours in Maelstrom's topology. A node that is not listed has none. It does not decode
// the other nodes' entries, which are large in a cluster of thousands.
func givenTo(id string, topology wire.Raw) ([]string, error) {
	entry, found, err := wire.Member(topology, id)
	if err != nil || !found {
		return nil, err
	}
	var own struct {
		Peers []string `json:"peers"`
	}
	err = wire.Unmarshal(slices.Concat([]byte(`{"peers":`), entry, []byte{'}'}), &own)
	return own.Peers, err
}
