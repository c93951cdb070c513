package gossip

import (
	"math"
	"slices"
	"strconv"
	"strings"

	"eddy/actor/node/wire"
	"eddy/internal/base/prose"
	"eddy/internal/base/setting"
)

// topology computes the neighbours of a node from its index in the cluster's node list. With the kind "given", a node
// has no neighbours until Maelstrom sends its topology message.
type topology struct {
	kind  string
	width int // children per node for tree:k, or nodes per group for clusters:k
}

// topologyRow describes a kind of topology. The help, the validation and the tests all read [topologyTable].
type topologyRow struct {
	name string // ends in ":k" if the topology takes a width
	// links returns the neighbours of node i among n nodes, in any order. Duplicates, i itself and indexes outside the
	// cluster are ignored. Links must be mutual, and must connect all nodes.
	links func(i, n, width int) []int
	// diameter estimates the number of hops between the most distant of n nodes; see convergence.go. The result may
	// exceed n-1.
	diameter func(n, width int) int
	leafless bool // every node has several neighbours, except in the smallest clusters
}

var topologyTable = []topologyRow{
	{
		name:     "given",
		links:    func(_, _, _ int) []int { return nil },
		diameter: hops(1), // for Maelstrom's topology total; its others have equivalents in this table
		leafless: true,
	},
	{
		name:     "line",
		links:    func(i, _, _ int) []int { return []int{i - 1, i + 1} },
		diameter: func(n, _ int) int { return n - 1 },
	},
	{name: "grid", links: gridLinks, diameter: gridDiameter, leafless: true},
	{name: "tree:k", links: treeLinks, diameter: treeDiameter},
	{name: "star", links: func(i, n, _ int) []int { return clusterLinks(i, n, n) }, diameter: hops(2)},
	{name: "clusters:k", links: clusterLinks, diameter: hops(3)},
	{name: "mesh", links: func(_, n, _ int) []int { return indexes(0, n, 1) }, diameter: hops(1), leafless: true},
}

// hops returns a diameter that does not depend on the size of the cluster.
func hops(count int) func(n, width int) int {
	return func(_, _ int) int { return count }
}

func topologyNames() (names []string) {
	for _, r := range topologyTable {
		names = append(names, r.name)
	}
	return names
}

// row returns the description of the topology, or the zero value if its kind is unknown.
func (t topology) row() topologyRow {
	for _, r := range topologyTable {
		if strings.TrimSuffix(r.name, ":k") == t.kind {
			return r
		}
	}
	return topologyRow{}
}

func parseTopology(spec string) (t topology, err error) {
	kind, width, hasWidth := strings.Cut(spec, ":")
	t.kind = kind

	switch name := t.row().name; {
	case name == "":
		return t, setting.Errorf("{topology} %s: unknown topology%s", spec, prose.Suggest(spec, topologyNames()))
	case strings.HasSuffix(name, ":k"):
		t.width, err = strconv.Atoi(width)
		if err != nil || t.width < 1 {
			return t, setting.Errorf("{topology} %s: write %s with a whole number k of at least 1", spec, name)
		}
	case hasWidth:
		return t, setting.Errorf("{topology} %s: %s does not take a number", spec, kind)
	}
	return t, nil
}

// neighbours returns the neighbours of node i among n nodes, in ascending order.
func (t topology) neighbours(i, n int) []int {
	near := t.row().links(i, n, min(t.width, n))
	near = slices.DeleteFunc(near, func(j int) bool { return j < 0 || j >= n || j == i })
	slices.Sort(near)
	return slices.Compact(near)
}

// indexes returns first, first+step and so on, up to but not including end.
func indexes(first, end, step int) (all []int) {
	for i := first; i < end; i += step {
		all = append(all, i)
	}
	return all
}

// gridSide returns the side of Maelstrom's own grid, which is the square root of n, rounded up.
func gridSide(n int) int { return int(math.Ceil(math.Sqrt(float64(n)))) }

// gridLinks lays out the nodes like Maelstrom's own grid.
func gridLinks(i, n, _ int) []int {
	side := gridSide(n)
	rowStart := i - i%side
	return []int{i - side, max(i-1, rowStart), min(i+1, rowStart+side-1), i + side}
}

// gridDiameter is the distance between opposite corners.
func gridDiameter(n, _ int) int { return 2 * (gridSide(n) - 1) }

// treeLinks links a node to its children and to its parent.
func treeLinks(i, n, width int) []int {
	firstChild := i*width + 1
	return append(indexes(firstChild, min(firstChild+width, n), 1), (i-1)/width)
}

// treeDiameter estimates the distance from a leaf up to the root, and down to another leaf.
func treeDiameter(n, width int) int { return 2 * max(1, levels(n, max(2, width))-1) }

// clusterLinks forms groups of width nodes. The first node of a group is its hub, and is linked to the group and to
// every other hub.
func clusterLinks(i, n, width int) []int {
	if hub := i - i%width; hub != i {
		return []int{hub}
	}
	return append(indexes(i, i+width, 1), indexes(0, n, width)...)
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
