package cluster

import (
	"slices"
	"strconv"
	"strings"

	"eddy/internal/base/lazy"
	"eddy/internal/base/setting"
)

// These limits catch mistyped values before they exhaust the machine's
// resources.
const (
	NodesMax   = 100_000
	WorkersMax = 1_000_000
	// LatencyMsMax is the maximum latency in milliseconds: one day.
	LatencyMsMax = 24 * 60 * 60 * 1000
)

// Layout determines the nodes of a run and assigns each client to one of them.
type Layout struct {
	Count       int      // number of nodes, named from n0; 0 selects Maelstrom's default, n1 to n5
	Names       []string // node names, used only if Count is 0
	Concurrency string   // number of workers; 2n means two per node
}

// Nodes returns the names of the nodes.
func (l Layout) Nodes() []string {
	if l.Count == 0 && len(l.Names) > 0 {
		return slices.Clone(l.Names)
	}

	count := l.Count
	first := 0
	if count == 0 {
		count = 5
		first = 1
	}

	nodes := make([]string, count)
	for i := range nodes {
		nodes[i] = "n" + strconv.Itoa(first+i)
	}
	return nodes
}

var concurrencyForm = lazy.Regexp(`^[0-9]+n?$`)

// Workers returns the number of workers.
func (l Layout) Workers() (int, error) {
	if !concurrencyForm().MatchString(l.Concurrency) {
		return 0, setting.Reject("concurrency", l.Concurrency,
			"a positive integer such as 10, or a multiple of the node count such as 2n")
	}

	digits, each := strings.CutSuffix(l.Concurrency, "n")
	workers, err := strconv.Atoi(digits)
	if each && err == nil && workers <= WorkersMax {
		workers *= len(l.Nodes())
	}
	if err != nil || workers < 1 || workers > WorkersMax {
		return 0, setting.Reject("concurrency", l.Concurrency, "between 1 and %d clients in total", WorkersMax)
	}
	return workers, nil
}

// NodeOf returns a function that maps a client process to the name of its node.
// The layout must be valid.
func (l Layout) NodeOf() func(process int) string {
	workers, err := l.Workers()
	if err != nil {
		panic("cluster: " + err.Error())
	}
	nodes := l.Nodes()
	return func(process int) string { return nodes[process%workers%len(nodes)] }
}
