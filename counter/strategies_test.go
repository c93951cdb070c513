package counter

import (
	"testing"
	"time"

	"eddy/internal/base/setting"
)

func TestConvergenceFollowsTheStrategy(t *testing.T) {
	const (
		nodes    = 5
		latency  = 100 * time.Millisecond
		interval = time.Second
		maxAge   = 300 * time.Millisecond
	)

	tests := []struct {
		name   string
		config Config
		want   time.Duration
	}{
		{"mesh", Config{Strategy: CRDT, Topology: Mesh, Interval: interval}, interval + latency},
		{"star", Config{Strategy: CRDT, Topology: Star, Interval: interval}, 2 * (interval + latency)},
		{"cached reads", Config{Strategy: Store, Write: Through, Read: FromStore, MaxAge: maxAge}, maxAge},
		{
			"cached reads of delayed writes",
			Config{Strategy: Store, Write: Behind, Read: FromStore, Interval: interval, MaxAge: maxAge},
			interval + maxAge,
		},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			cluster := setting.Cluster{Nodes: nodes, Latency: latency}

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
