package strategies

import (
	"testing"
	"time"

	"eddy/counter"
	"eddy/gossip"
	"eddy/internal/base/setting"
	"eddy/internal/services/txn"
	"eddy/workload"
)

type configuration interface{ Settings() setting.List }

// convergence returns the estimate for 25 nodes with a latency of 100 ms, in a test that sends the given topology.
func convergence(c configuration, topology string) (needed time.Duration, known bool) {
	in := setting.Cluster{Nodes: 25, Topology: topology, Latency: 100 * time.Millisecond}
	noFlagIsGiven := func(string) bool { return false }

	all := c.Settings()
	all.Resolve(in.Nodes, noFlagIsGiven)
	return setting.Convergence(all, in)
}

// The final reads of kafka do not depend on the recovery, so its rows need no estimate.
func TestEveryRowEstimatesItsTimeToConverge(t *testing.T) {
	for _, newConfig := range []func(strategy string) configuration{
		func(s string) configuration { return &gossip.Config{Dissemination: gossip.Dissemination(s)} },
		func(s string) configuration { return &counter.Config{Strategy: counter.Strategy(s)} },
		func(s string) configuration { return &txn.Config{Strategy: txn.Strategy(s)} },
	} {
		for _, row := range newConfig("").Settings().Strategies() {
			c := newConfig(row.Name)
			_, known := convergence(c, "grid")
			if !known {
				t.Errorf("%T: %s has no estimate, want one in the field convergence of its row", c, row.Name)
			}
		}
	}
}

func TestEveryGivenTopologyHasATimeToConverge(t *testing.T) {
	for _, name := range workload.Topologies() {
		_, known := convergence(&gossip.Config{Topology: "given"}, name)
		if !known {
			t.Errorf("gossip has no estimate for the test's topology %s, want one from equivalentOfGiven", name)
		}
	}
}

func TestTimeToConvergeFollowsTheStrategyAndTheTopology(t *testing.T) {
	const ms = time.Millisecond
	const latency = 100 * ms
	for _, c := range []struct {
		config configuration
		want   time.Duration
	}{
		{&gossip.Config{Dissemination: gossip.Origin}, latency},
		{&gossip.Config{Dissemination: gossip.Flood, Topology: "line"}, 24 * latency},
		{&gossip.Config{Topology: "star", Interval: 700 * ms}, 700*ms + 2*latency},
		{&gossip.Config{Topology: "grid", Interval: 700 * ms}, 8 * (700*ms + latency)},
		{&gossip.Config{Topology: "given", Interval: 700 * ms}, 3*700*ms + 4*latency},
		{&gossip.Config{Dissemination: gossip.PushPull, Interval: 700 * ms}, 3 * (700*ms + latency)},
		{&counter.Config{Topology: counter.Star, Interval: 700 * ms}, 2 * (700*ms + latency)},
		{&counter.Config{Topology: counter.Mesh, Interval: 700 * ms}, 700*ms + latency},
		{&counter.Config{Strategy: counter.Store, Write: counter.Behind, Interval: 700 * ms}, 2 * 700 * ms},
		{&txn.Config{Interval: 700 * ms}, 700*ms + latency},
		{&txn.Config{Strategy: txn.Local}, 0},
	} {
		got, _ := convergence(c.config, "tree4")
		if got != c.want {
			t.Errorf("%+v: got %v, want %v", c.config, got, c.want)
		}
	}
}
