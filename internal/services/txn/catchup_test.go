package txn

import (
	"cmp"
	"fmt"
	"strings"
	"testing"
	"time"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/journal"
	"eddy/actor/node/nodetest"
	"eddy/internal/nodekit/crashmodel"
	"eddy/internal/nodekit/limits"
	"eddy/internal/test/testscale"
	"eddy/testbench"
	"eddy/testbench/engine/sim"
	"eddy/workload"
	"eddy/workload/report"
	"eddy/workload/rwregister"
)

var onDisk = journal.Options{Dir: "simulated"}

// With lines this short, every catch-up has several parts. Small queues also overflow in the middle of a transfer.
func TestCatchUpsLongerThanALineAreAtomic(t *testing.T) {
	for seed := range testscale.Sweep(3, 6, 12, 30) {
		o := testbench.Defaults(workload.Workloads{rwregister.New()})
		o.Seed, o.NodeCount, o.Concurrency, o.Rate, o.TimeLimit = seed, 3+int(seed%2), "4n", 100, 6*time.Second
		o.LatencyMs, o.LatencyDist, o.Recovery = 20, "exponential", 30*time.Second
		o.Nemesis, o.NemesisInterval = []string{"replace", "restore", "partition", "loss", "duplicate", "reorder"}, 2*time.Second
		o.Strict, o.StrictActors, o.ConsistencyModels = true, true, []string{"read-committed", "read-atomic"}
		o.Operations.MaxWritesPerKey = 32
		config := Config{Journal: onDisk, QueueMax: []int{0, 1, 20}[seed%3]}
		config.Journal.SnapshotBytes = 4000
		out := sim.Run(o, sim.Actors{Service: Service(config), LineMax: 1200}.Config(report.Meta{}))
		if failure := sim.Failure(&out); out.Err != nil || failure != "" {
			t.Errorf("seed %d: failure %q, error %v", seed, failure, out.Err)
		}
	}
}

func TestQueueForAnAbsentPeerIsBoundedInBytes(t *testing.T) {
	var anyNode *node.Node
	c := nodetest.New(t, 1, func(n *node.Node) error {
		anyNode = n
		return Service(Config{})(n)
	}, 2)
	c.Cut = func(string, string) bool { return true }
	value := strings.Repeat("x", 100_000)
	for i := range 100 {
		c.Must("n0", fmt.Sprintf(`"type":"txn","txn":[["w",%d,%q],["w","last",%d]]`, i%30, value, i))
		c.Run(50 * time.Millisecond)
		s, _ := actor.StateOf[*store](anyNode, "n0", "txn")
		if queued := s.peers[0].link.QueuedBytes(); queued > limits.TxnQueueBytes.Get()+3*len(value) {
			t.Fatalf("%d bytes are queued after %d transactions", queued, i+1)
		}
	}
	c.Cut = nil
	c.Run(10 * time.Second)
	got := c.Must("n1", `"type":"txn","txn":[["r","last",null],["r",10,null]]`).Text("txn")
	if got != fmt.Sprintf(`[["r","last",99],["r",10,%q]]`, value) {
		t.Errorf("n1 reads %.60s", got)
	}
}

func TestWritesThatAFullDiskDroppedAreFetchedAgain(t *testing.T) {
	c := newCluster(t, Config{Journal: onDisk}, 2)
	for key := range 3 {
		c.Disks["n1"].Faults.Full = key == 1
		c.ask("n0", fmt.Sprintf(`[["w",%d,7]]`, key))
		c.Run(3 * time.Second)
	}
	c.Restart("n1")
	c.Run(10 * time.Second)
	c.expect("n1", `[["r",0,null],["r",1,null],["r",2,null]]`, `[["r",0,7],["r",1,7],["r",2,7]]`)
}

func TestNodesAgreeAfterADiskIsReplacedAndTheClockSetBack(t *testing.T) {
	c := newCluster(t, Config{Journal: onDisk}, 3)
	c.ask("n0", `[["w",1,1]]`)
	c.Run(3 * time.Second)
	c.Kill("n0")
	c.Disks["n0"].Replace(crashmodel.New())
	c.Start("n0")
	c.Nodes["n0"].SetClock(-time.Hour)
	c.ask("n0", `[["w",2,2]]`)
	c.Run(10 * time.Second)
	for _, id := range c.IDs {
		c.expect(id, `[["r",1,null],["r",2,null]]`, `[["r",1,1],["r",2,2]]`)
	}
}

// n2 cannot reach n1, so n0 keeps offering n2's writes to n1 while it is still transferring its registers.
func TestOffersDoNotRestartALongTransfer(t *testing.T) {
	c := nodetest.New(t, 1, Service(Config{QueueMax: 2}), 3)
	value := strings.Repeat("x", limits.TxnPartBytes.Get()/2)
	for key := range 16 {
		c.Must("n0", fmt.Sprintf(`"type":"txn","txn":[["w",%d,%q],["w","last",%[1]d]]`, key, value))
		c.Run(time.Second)
	}
	c.Latency = func() time.Duration { return 400 * time.Millisecond }
	c.Cut = func(src, dest string) bool { return src != "n0" && dest != "n0" }
	c.Restart("n1")
	for range 30 {
		c.Must("n2", `"type":"txn","txn":[["w","other",1]]`)
		c.Run(time.Second)
	}
	got := c.Must("n1", `"type":"txn","txn":[["r","last",null],["r","other",null]]`).Text("txn")
	if got != `[["r","last",15],["r","other",1]]` {
		t.Errorf("n1 reads %s", got)
	}
}

func TestEmptyNodeGetsTheRegistersFromOnePeer(t *testing.T) {
	const keys, size = 20, 10_000
	for _, losesSource := range []bool{false, true} {
		c := nodetest.New(t, 1, Service(Config{}), 9)
		for key := range keys {
			c.Must("n0", fmt.Sprintf(`"type":"txn","txn":[["w",%d,%q],["w","last",%[1]d]]`, key, strings.Repeat("x", size)))
		}
		c.Run(10 * time.Second)
		received, source := 0, ""
		c.Route = func(m *nodetest.Message) []time.Duration {
			if m.Dest != "n1" || len(m.Data) < size {
				return nil
			}
			if source = cmp.Or(source, m.Src); losesSource && m.Src == source {
				return []time.Duration{time.Hour}
			}
			received += len(m.Data)
			return nil
		}
		c.Restart("n1")
		c.Run(6 * time.Second)
		got := c.Must("n1", `"type":"txn","txn":[["r","last",null]]`).Text("txn")
		if got != fmt.Sprintf(`[["r","last",%d]]`, keys-1) || received > 2*keys*size {
			t.Errorf("source lost: %v: n1 reads %s after it has received %d bytes", losesSource, got, received)
		}
	}
}
