package sim

import (
	"encoding/json"
	"slices"
	"time"

	"eddy/actor/node/wire"
	"eddy/internal/cluster/network"
	"eddy/testbench"
	"eddy/workload"
	"eddy/workload/checker"
)

// Convergence is a recorder that measures how long values take to spread from the first node to the last, based on
// the messages that the nodes receive.
type Convergence struct {
	testbench.Recorder
	fields []string
	nodes  int
	spread map[string]*spread
}

// spread records which nodes a value has reached, and when it reached the first and the last of them.
type spread struct {
	first, last time.Duration
	nodes       map[string]bool
}

// Converging returns a Convergence recorder for a workload whose messages carry values, but whose checker does not
// report how long they take to spread. For other workloads it returns nil.
func Converging(w *workload.Workload, nodes int) *Convergence {
	if len(w.Values) == 0 {
		return nil
	}
	if w.Checker.Empty != nil {
		if _, reportsLatencies := w.Checker.Empty().(checker.StableLatencies); reportsLatencies {
			return nil
		}
	}
	return &Convergence{Recorder: testbench.Discard{}, fields: w.Values, nodes: nodes, spread: make(map[string]*spread)}
}

// Received records the values in a message that a node has received.
func (c *Convergence) Received(at time.Duration, m *network.Message) {
	if wire.IsClient(m.Dest) {
		return
	}
	var body map[string]json.RawMessage
	if json.Unmarshal(m.Body, &body) != nil {
		return
	}

	for _, field := range c.fields {
		var values []json.RawMessage
		if json.Unmarshal(body[field], &values) != nil {
			values = []json.RawMessage{body[field]}
		}
		for _, value := range values {
			c.add(at, m.Dest, string(value))
		}
	}
}

func (c *Convergence) add(at time.Duration, node, value string) {
	s := c.spread[value]
	switch {
	case value == "" || value == "null":
		return
	case s == nil:
		s = &spread{first: at, nodes: make(map[string]bool)}
		c.spread[value] = s
	}

	if !s.nodes[node] {
		s.nodes[node] = true
		s.last = at
	}
}

// Latencies returns the quantiles of the spreading times of the values that reached every node, or nil if none did.
func (c *Convergence) Latencies() *checker.Quantiles {
	var all []int64
	for _, s := range c.spread {
		if len(s.nodes) == c.nodes {
			all = append(all, (s.last - s.first).Milliseconds())
		}
	}
	slices.Sort(all)
	return checker.QuantilesOf(all)
}
