package nemesis

import (
	"encoding/json"
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"time"

	"eddy/internal/base/setting"
)

// FaultPartition cuts links between nodes.
const FaultPartition = "partition"

// Links are the links between nodes that a partition cuts.
type Links interface {
	// Cut makes dest drop messages from src, in that direction only.
	Cut(dest, src string)
	// Divide cuts all links for which cut returns true. links is the number of
	// such links.
	Divide(cut func(dest, src string) bool, links int)
	// Heal restores all links.
	Heal()
}

// These are the shapes of a partition, named as in Maelstrom's histories.
// Maelstrom does not have the one-way shape.
const (
	One            = "one"             // isolates one node
	MinorityThird  = "minority-third"  // isolates fewer than a third of the nodes
	Majority       = "majority"        // splits the cluster in half; the odd node joins the larger half
	MajoritiesRing = "majorities-ring" // every node sees a majority, but no two see the same one
	OneWay         = "one-way"         // cuts the links between two halves in one direction only
)

// Shapes returns the default shapes, which are the ones that Maelstrom uses.
func Shapes() []string {
	return []string{One, MinorityThird, Majority, MajoritiesRing}
}

// AllShapes lists all shapes.
func AllShapes() []string { return append(Shapes(), OneWay) }

// PartitionOptions are the options of [FaultPartition].
type PartitionOptions struct {
	Shapes   []string // if empty, the defaults from [Shapes] are used
	Duration time.Duration
}

func (o *PartitionOptions) fault() Fault {
	help := "shapes for {nemesis} partition: any of " + strings.Join(AllShapes(), ", ") + " (default: all but one-way)"

	return Fault{
		Name:     FaultPartition,
		Duration: &o.Duration,
		Colours:  [2]string{"#bf8700", "#e3b341"},
		Settings: setting.List{namesSetting("partition-shapes", help, &o.Shapes, AllShapes())},
		New: func(c Cluster) (Injector, error) {
			return newPartition(c.Nodes(), c.Network(), c.Rand(), o.Shapes...), nil
		},
		Vary: func(rng *rand.Rand) { some(rng, &o.Shapes, Shapes()) },
		// A partition loses messages, and makes timers fire before other
		// messages arrive.
		Ordered: []string{FaultLoss, FaultLatency},
		Label:   partitionLabel,
	}
}

// pairsNodesMax is the size of the largest cluster whose partitions are cut and
// recorded link by link, as in Maelstrom. Up to this size, computing a
// majorities ring takes a few milliseconds despite its cubic cost, and its
// history entry stays below a few hundred kB. Larger clusters are partitioned
// by a rule instead.
const pairsNodesMax = 256

type partition struct {
	nodes []string
	links Links
	rng   *rand.Rand
}

// newPartition creates the injector for partitions. Starting a partition
// completes with ["isolated", {node: [senders whose messages it drops]}] or, in
// a large cluster, with {"apart": [nodes]} or {"ring": [nodes]} as the second
// element. Stopping a partition heals all links and completes with
// "network-healed".
func newPartition(nodes []string, links Links, rng *rand.Rand, shapes ...string) *toggle {
	if len(shapes) == 0 {
		shapes = Shapes()
	}

	p := &partition{nodes: nodes, links: links, rng: rng}
	return &toggle{
		begins: "start-partition",
		ends:   Op{F: "stop-partition"},
		draw:   func() json.RawMessage { return quote(one(rng, shapes)) },
		begin: func(shape json.RawMessage, done func(json.RawMessage)) {
			if len(nodes) > pairsNodesMax {
				done(p.divide(unquote(shape)))
			} else {
				done(p.cutPairs(unquote(shape)))
			}
		},
		end: func(done func(json.RawMessage)) {
			links.Heal()
			done(quote("network-healed"))
		},
	}
}

// isolated returns how many of n nodes a shape isolates from the others.
func isolated(shape string, n int) int {
	switch shape {
	case One:
		return 1
	case MinorityThird:
		return (n - 1) / 3
	}
	return n / 2
}

// cutPairs cuts the links of a shape one by one, and returns them for the history.
func (p *partition) cutPairs(shape string) json.RawMessage {
	cut := p.cuts(shape)
	out := []byte(`["isolated",{`)
	for dest, node := range p.nodes {
		var senders []string
		for src, sender := range p.nodes {
			if cut(dest, src) {
				p.links.Cut(node, sender)
				senders = append(senders, sender)
			}
		}

		if dest > 0 {
			out = append(out, ',')
		}
		out = append(out, quote(node)...)
		out = append(out, ':')
		out = append(out, quoteList(senders)...)
	}
	return append(out, "}]"...)
}

// cuts returns a function that reports whether the shape cuts a link, given the
// indices of its two nodes.
func (p *partition) cuts(shape string) func(dest, src int) bool {
	n := len(p.nodes)
	order := p.rng.Perm(n)
	if shape == MajoritiesRing {
		var reachable links
		if n <= 5 {
			reachable = perfectRing(order)
		} else {
			reachable = stochasticRing(n, p.rng)
		}
		return func(dest, src int) bool { return !reachable[dest][src] }
	}

	side := make([]bool, n)
	for _, i := range order[:isolated(shape, n)] {
		side[i] = true
	}
	return func(dest, src int) bool { return side[dest] != side[src] && (shape != OneWay || side[dest]) }
}

// divide partitions a large cluster by a rule, using time and memory linear in
// the number of nodes. A majorities ring is always perfect here: the nodes form
// a random circle, and each receives from the nodes up to half a majority away
// on either side.
func (p *partition) divide(shape string) json.RawMessage {
	n := len(p.nodes)
	order := p.rng.Perm(n)
	position := make(map[string]int, n) // index in the random order; clients and services have no entry
	names := make([]string, n)
	for at, i := range order {
		names[at] = p.nodes[i]
		position[names[at]] = at
	}

	divide := func(cut func(dest, src int) bool, links int) {
		p.links.Divide(func(dest, src string) bool {
			d, destIsNode := position[dest]
			s, srcIsNode := position[src]
			return destIsNode && srcIsNode && cut(d, s)
		}, links)
	}

	k := isolated(shape, n)
	switch shape {
	case MajoritiesRing:
		reach := majority(n) / 2
		divide(func(dest, src int) bool {
			away := (dest - src + n) % n
			return min(away, n-away) > reach
		}, n*(n-1-2*reach))
		return isolatedBy("ring", names)
	case OneWay:
		divide(func(dest, src int) bool { return dest < k && src >= k }, k*(n-k))
	default:
		divide(func(dest, src int) bool { return (dest < k) != (src < k) }, 2*k*(n-k))
	}
	return isolatedBy("apart", names[:k])
}

func isolatedBy(rule string, names []string) json.RawMessage {
	out := append([]byte(`["isolated",{`), quote(rule)...)
	out = append(out, ':')
	out = append(out, quoteList(names)...)
	return append(out, "}]"...)
}

func quoteList(names []string) json.RawMessage {
	out := []byte{'['}
	for i, name := range names {
		if i > 0 {
			out = append(out, ',')
		}
		out = append(out, quote(name)...)
	}
	return append(out, ']')
}

// quote returns name, which must be plain ASCII, as a JSON string.
func quote(name string) json.RawMessage { return json.RawMessage(strconv.Quote(name)) }

// unquote is the inverse of quote.
func unquote(value json.RawMessage) string { return strings.Trim(string(value), `"`) }

// partitionLabel names the nodes that are cut off from the most others, if they are few.
func partitionLabel(value json.RawMessage) string {
	const namesMax = 6
	var parts []json.RawMessage
	cut := make(map[string][]string)
	if json.Unmarshal(value, &parts) != nil || len(parts) != 2 || json.Unmarshal(parts[1], &cut) != nil {
		return FaultPartition
	}

	most := 0
	for _, senders := range cut {
		most = max(most, len(senders))
	}

	var nodes []string
	for _, node := range slices.Sorted(maps.Keys(cut)) {
		if len(cut[node]) == most {
			nodes = append(nodes, node)
		}
	}
	if len(nodes) > namesMax {
		return FaultPartition
	}
	return FaultPartition + ": cut off " + strings.Join(nodes, ", ")
}

// links records which links are intact: links[a][b] is true if a receives
// messages from b.
type links [][]bool

func newLinks(n int) links {
	l := make(links, n)
	for i := range l {
		l[i] = make([]bool, n)
		l[i][i] = true
	}
	return l
}

// majority returns the smallest number that is more than half of n.
func majority(n int) int { return n/2 + 1 }

// perfectRing arranges the nodes in a ring, in the given order. Each node
// receives from the majority that is centred on it. Jepsen uses this method for
// up to five nodes.
func perfectRing(order []int) links {
	n := len(order)
	m := majority(n)
	l := newLinks(n)
	for start := range order {
		middle := order[(start+m/2)%n]
		for k := range m {
			l[middle][order[(start+k)%n]] = true
		}
	}
	return l
}

// stochasticRing repeatedly links the least connected node to the least
// connected node that it is not yet linked to, breaking ties at random, until
// every node is linked to a majority. Jepsen uses this method for more than
// five nodes, since exact rings exist only for some sizes.
func stochasticRing(n int, rng *rand.Rand) links {
	l := newLinks(n)
	degree := make([]int, n)
	for i := range degree {
		degree[i] = 1
	}

	for {
		a := leastConnected(degree, rng, func(int) bool { return true })
		if degree[a] >= majority(n) {
			return l
		}

		b := leastConnected(degree, rng, func(i int) bool { return !l[a][i] })
		l[a][b] = true
		l[b][a] = true
		degree[a]++
		degree[b]++
	}
}

// leastConnected returns the eligible node with the smallest degree, breaking
// ties at random.
func leastConnected(degree []int, rng *rand.Rand, eligible func(int) bool) int {
	best := -1
	ties := 0
	for i, d := range degree {
		switch {
		case !eligible(i):
		case best < 0 || d < degree[best]:
			best = i
			ties = 1
		case d == degree[best]:
			ties++
			if rng.IntN(ties) == 0 {
				best = i
			}
		}
	}
	return best
}
