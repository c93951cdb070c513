package kafka

import (
	"fmt"
	"testing"
	"time"

	"eddy/actor/node"
	"eddy/actor/node/journal"
	"eddy/internal/test/testscale"
	"eddy/simtest"
	"eddy/testbench"
	workload "eddy/workload/kafka"
)

// A partition cuts nodes off from each other, but not from clients or lin-kv. Strategies that do not depend on other
// nodes must therefore accept every send.
func TestFaultsPreserveMessages(t *testing.T) {
	const minSends = 20
	for name, config := range configs() {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			contended := config.ChunkBytes != 0 // small chunks cause heavy contention
			waits := config.Strategy == Owner || config.Acks == AcksAll || contended

			simtest.Run(t, simtest.Cluster{
				StrictActors: true,
				Service:      Service(config), Workload: workload.New(), Nodes: 3, Rate: 100,
				Faults: []string{"partition", "loss", "duplicate", "reorder"},
				Seeds:  int(testscale.Size(1, 1, 8, 100)), SeedOffset: testscale.Offset(),
				Options: contendForFewKeys,
				Also: func(out *testbench.Outcome) error {
					if waits {
						return nil
					}
					sends := out.Results.Stats.ByF["send"]
					if sends.FailCount > 0 {
						return fmt.Errorf("%d of %d sends were rejected, want none", sends.FailCount, sends.Count)
					}
					if sends.OKCount < minSends {
						return fmt.Errorf("%d sends were acknowledged, want at least %d", sends.OKCount, minSends)
					}
					return nil
				},
			})
		})
	}
}

// contendForFewKeys gives each node two clients, and makes all clients use four keys at a time.
func contendForFewKeys(o *testbench.Options) {
	o.Concurrency = "2n"
	o.Operations.KeyCount = 4
}

// Handlers take time here, so that mailboxes of one message overflow all the time. Nodes are killed too, so that links
// report losses while batches are in flight.
func TestOverflowingMailboxesLoseNoEntries(t *testing.T) {
	for _, strategy := range []Strategy{Leaderless, Owner} {
		for _, overflow := range []node.Overflow{node.Reject, node.DropNewest, node.DropOldest} {
			t.Run(fmt.Sprint(strategy, ", ", overflow), func(t *testing.T) {
				t.Parallel()
				config := Config{
					Strategy: strategy, Mailbox: 1, Overflow: overflow, Journal: journal.Options{Dir: "simulated"},
				}
				simtest.Run(t, simtest.Cluster{
					StrictActors: true,
					Service:      Service(config), Workload: workload.New(), Nodes: 3, Rate: 100,
					Faults: []string{"partition", "loss", "kill"},
					Seeds:  int(testscale.Size(1, 1, 4, 15)), SeedOffset: testscale.Offset(),
					Options: func(o *testbench.Options) {
						contendForFewKeys(o)
						o.ServiceTime = time.Millisecond
						// A change to the service must not turn a seed into one whose nodes are always down.
						o.SameWorld = true
					},
				})
			})
		}
	}
}
