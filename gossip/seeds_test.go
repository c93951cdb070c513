package gossip_test

import (
	"fmt"
	"testing"
	"time"

	"eddy/actor/node"
	"eddy/gossip"
	"eddy/internal/base/setting"
	"eddy/internal/test/testruns"
	"eddy/internal/test/testscale"
	"eddy/simtest"
	"eddy/testbench"
	"eddy/workload/broadcast"
	"eddy/workload/gset"
	"eddy/workload/set"
)

// acknowledged lists strategies that lose nothing to faults that preserve memory.
var acknowledged = gossip.WithStrategies(setting.NetworkFaults, map[string]gossip.Config{
	"flood, tree, cumulative":    {Dissemination: gossip.Flood, Topology: "tree:3", Ack: gossip.AckCumulative},
	"flood, given":               {Dissemination: gossip.Flood, Topology: "given"},
	"origin, cumulative":         {Dissemination: gossip.Origin, Ack: gossip.AckCumulative},
	"detour, grid":               {Dissemination: gossip.Detour, Topology: "grid"},
	"detour, cumulative":         {Dissemination: gossip.Detour, Ack: gossip.AckCumulative},
	"batch, each":                {Dissemination: gossip.Batch, Ack: gossip.AckEach},
	"batch, line":                {Dissemination: gossip.Batch, Topology: "line", Interval: 100 * time.Millisecond},
	"batch, clusters, small":     {Dissemination: gossip.Batch, Topology: "clusters:3", BatchBytes: 8},
	"batch, mesh, mailbox of 1":  {Dissemination: gossip.Batch, Topology: "mesh", Mailbox: 1},
	"batch, given, leaves apart": {Dissemination: gossip.Batch, Topology: "given", LeafInterval: 50 * time.Millisecond},
	"paced, short, small":        {Dissemination: gossip.Paced, Interval: 100 * time.Millisecond, BatchBytes: 8},
	"push-pull, grid, small":     {Dissemination: gossip.PushPull, Topology: "grid", BatchBytes: 64},
})

func TestNetworkFaultsAndPausesLoseNoValues(t *testing.T) {
	t.Parallel()
	for name, c := range acknowledged {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			cluster := simtest.Cluster{
				StrictActors: true,
				Service:      gossip.Broadcast(c), Workload: broadcast.New(), Options: testruns.Vary, Also: everywhere,
				Faults: []string{"partition", "loss", "duplicate", "reorder", "latency", "pause"},
				Seeds:  int(testscale.Size(1, 1, 10, 100)), SeedOffset: testscale.Offset(),
			}
			simtest.Run(t, cluster)
			if c.Topology != "given" { // Maelstrom sends a g-set no topology
				cluster.Service = gossip.GSet(c)
				cluster.Workload = gset.New()
				simtest.Run(t, cluster)
			}
		})
	}
}

// everywhere requires every value on every node. The number of values depends on the seed's pauses: the client of a
// paused node waits, and both of two nodes may be paused for most of the time.
func everywhere(out *testbench.Outcome) error {
	const minValues = 10
	s := out.Results.Workload.(*set.Results)
	if s.StableCount != s.AttemptCount {
		return fmt.Errorf("%d values are known to be everywhere, want all %d", s.StableCount, s.AttemptCount)
	}
	if s.AttemptCount < minValues {
		return fmt.Errorf("the clients sent %d values, want at least %d", s.AttemptCount, minValues)
	}
	return nil
}

// Handlers take time here, so that mailboxes of one message overflow all the time.
func TestOverflowingMailboxesLoseNoValues(t *testing.T) {
	t.Parallel()
	for name, config := range gossip.WithStrategies(setting.NetworkFaults, map[string]gossip.Config{
		"batch, each": acknowledged["batch, each"], "detour, cumulative": acknowledged["detour, cumulative"],
	}) {
		for _, overflow := range []node.Overflow{node.Reject, node.DropNewest, node.DropOldest} {
			t.Run(name+", "+string(overflow), func(t *testing.T) {
				t.Parallel()
				c := config
				c.Mailbox = 1
				c.Overflow = overflow

				simtest.Run(t, simtest.Cluster{
					StrictActors: true,
					Service:      gossip.Broadcast(c), Workload: broadcast.New(),
					Faults: []string{"partition", "loss", "duplicate"},
					Seeds:  int(testscale.Size(1, 1, 5, 15)), SeedOffset: testscale.Offset(),
					Options: func(o *testbench.Options) {
						testruns.Vary(o)
						o.ServiceTime = 2 * time.Millisecond
					},
				})
			})
		}
	}
}
