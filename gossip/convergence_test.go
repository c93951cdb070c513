package gossip

import (
	"testing"
	"time"

	"eddy/internal/base/setting"
)

func TestEveryTopologyHasADiameter(t *testing.T) {
	for _, r := range topologyTable {
		if r.diameter == nil {
			t.Errorf("the row of %s has no diameter, want one for the advice on --recovery", r.name)
		}
	}
}

func TestConvergenceFollowsTheStrategyAndTheTopology(t *testing.T) {
	const (
		nodes    = 25
		latency  = 100 * time.Millisecond
		interval = time.Second
	)

	tests := []struct {
		name   string
		config Config
		given  string // the test's topology
		want   time.Duration
	}{
		{"line", Config{Dissemination: Flood, Topology: "line"}, "", 24 * latency},
		{"grid", Config{Dissemination: Flood, Topology: "grid"}, "", 8 * latency},
		{"clusters", Config{Dissemination: Flood, Topology: "clusters:5"}, "", 3 * latency},
		{"given tree", Config{Dissemination: Flood, Topology: "given"}, "tree4", 4 * latency},
		{"given line", Config{Dissemination: Flood, Topology: "given"}, "line", 24 * latency},
		{"given total", Config{Dissemination: Flood, Topology: "given"}, "total", latency},
		{
			"batches over given total", Config{Dissemination: Batch, Topology: "given", Interval: interval}, "total",
			interval + latency,
		},
		{"origin", Config{Dissemination: Origin}, "", latency},
		{"batches through a hub", Config{Dissemination: Batch, Interval: interval}, "", interval + 2*latency},
		{"three rounds of push-pull", Config{Dissemination: PushPull, Interval: interval}, "", 3 * (interval + latency)},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			test.config.Settings()[0].Resolve(nodes)
			cluster := setting.Cluster{Nodes: nodes, Latency: latency, Topology: test.given}

			got, known := setting.Convergence(test.config.Settings(), cluster)
			if !known {
				t.Fatal("got no estimate, want one")
			}
			if got != test.want {
				t.Errorf("the estimate is %v, want %v", got, test.want)
			}
		})
	}
}
