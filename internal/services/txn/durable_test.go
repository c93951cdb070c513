package txn

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"eddy/actor/node/journal"
	"eddy/actor/node/nodetest"
	"eddy/internal/test/testscale"
)

// storm writes a different key in each transaction while all nodes are repeatedly killed and syncs occasionally fail.
// It counts the acknowledged writes that some node is missing at the end.
func storm(t *testing.T, seed uint64, config Config) (acknowledged, lost int) {
	config.Journal.Dir, config.Journal.SnapshotBytes = "simulated", 2000
	c := nodetest.Empty(t, seed, Service(config))
	c.IDs = []string{"n0", "n1", "n2"}
	c.StartAll()
	c.Run(time.Millisecond)
	rng := rand.New(rand.NewPCG(seed, 3))
	keys := map[int64]int{}
	for range 12 {
		for range rng.IntN(12) {
			key := len(keys) + 1
			keys[c.Ask(c.IDs[rng.IntN(3)], fmt.Sprintf(`"type":"txn","txn":[["w",%d,1],["w",0,%d]]`, key, key))] = key
			c.Run(time.Duration(rng.IntN(3000)) * time.Microsecond)
		}
		if id := c.IDs[rng.IntN(3)]; rng.IntN(3) == 0 {
			c.Disks[id].Faults.SyncFails = true
			c.Run(5 * time.Millisecond)
		}
		for _, id := range c.IDs {
			c.Kill(id)
		}
		c.StartAll()
		c.Run(time.Duration(rng.IntN(100)) * time.Millisecond)
	}
	c.Run(20 * time.Second)
	for _, id := range c.IDs {
		for number := int64(1); number <= int64(len(keys)); number++ {
			if m := c.Reply(number); m == nil || m.Type() != "txn_ok" {
				continue
			}
			acknowledged++
			if m := c.Must(id, fmt.Sprintf(`"type":"txn","txn":[["r",%d,null]]`, keys[number])); !strings.HasSuffix(m.Text("txn"), ",1]]") {
				lost++
			}
		}
	}
	return acknowledged, lost
}

func TestAcknowledgedTransactionsSurviveKillsOfAllNodes(t *testing.T) {
	seeds := testscale.Seeds(5, 5, 20)
	for _, strategy := range []Strategy{Transactions, Writes} {
		total := 0
		for seed := range seeds {
			acknowledged, lost := storm(t, seed, Config{Strategy: strategy})
			if lost > 0 {
				t.Errorf("%s, seed %d: lost %d of %d", strategy, seed, lost, acknowledged)
			}
			total += acknowledged
		}
		if total < 30*int(seeds) {
			t.Errorf("%s: only %d writes were acknowledged", strategy, total)
		}
	}
}

func TestTransactionsAreLostByAWrongJournal(t *testing.T) {
	for _, bug := range []journal.Bug{journal.AckBeforeSync, journal.SkipLast, journal.IgnoreSyncError} {
		found := false
		for seed := uint64(0); seed < 300 && !found; seed++ {
			_, lost := storm(t, seed, Config{Journal: journal.Options{Bug: bug}})
			found = lost > 0
		}
		if !found {
			t.Errorf("%s: not found in 300 seeds", bug)
		}
	}
}

// After a restart, nodes with disks exchange only their most recent transactions, not all registers.
func TestRestartedNodesResumeWhereTheyWere(t *testing.T) {
	const transactions, missed = 600, 20
	for _, strategy := range []Strategy{Transactions, Writes} {
		for _, killed := range [][]string{{"n1"}, {"n0", "n1", "n2"}} {
			c := nodetest.Empty(t, 1, Service(Config{Strategy: strategy, Journal: journal.Options{Dir: "simulated", SnapshotBytes: 5000}}))
			c.IDs = []string{"n0", "n1", "n2"}
			c.StartAll()
			write := func(i int) string { return fmt.Sprintf(`"type":"txn","txn":[["w",%d,%d]]`, i, i) }
			for i := range transactions {
				c.Must(c.IDs[i%3], write(i))
				c.Run(20 * time.Millisecond)
			}
			for _, id := range killed {
				c.Kill(id)
			}
			if len(killed) == 1 {
				for i := range missed {
					c.Must([]string{"n0", "n2"}[i%2], write(transactions+i))
				}
				c.Run(10 * time.Second)
			}
			sent := 0 // number of writes that the nodes send to each other
			c.OnMessage = func(m *nodetest.Message) { sent += strings.Count(string(m.Data), `"w":[`) }
			for _, id := range killed {
				c.Start(id)
			}
			c.Run(10 * time.Second)
			t.Logf("%s, %v killed: %d writes were sent after the restart", strategy, killed, sent)
			if most := 4 * missed; sent > most {
				t.Errorf("%s, %v killed: %d writes were sent after the restart, expected at most %d", strategy, killed, sent, most)
			}
			for i := range transactions {
				for _, id := range c.IDs {
					if got := c.Must(id, fmt.Sprintf(`"type":"txn","txn":[["r",%d,null]]`, i)).Text("txn"); got != fmt.Sprintf(`[["r",%d,%d]]`, i, i) {
						t.Fatalf("%s, %v killed: %s reads %s", strategy, killed, id, got)
					}
				}
			}
		}
	}
}

// A Lamport clock may run ahead of the disk. Here n1 sees later transactions from n0, and forgets them when it is
// killed. Its next write then has an earlier time than n0's writes, but n0 must still receive it.
func TestRestartedNodeWithAnOlderClockIsHeard(t *testing.T) {
	c := nodetest.Empty(t, 1, Service(Config{Journal: journal.Options{Dir: "simulated"}}))
	c.IDs = []string{"n0", "n1"}
	c.StartAll()
	restart := func(id string) {
		c.Kill(id)
		c.Start(id)
	}
	c.Cut = func(src, _ string) bool { return src == "n1" }
	c.Must("n1", `"type":"txn","txn":[["w",1,1]]`)
	c.Disks["n1"].Faults.Slow = 1_000_000
	for range 10 {
		c.Must("n0", `"type":"txn","txn":[["w",2,2]]`)
	}
	c.Run(time.Second)
	c.Cut = nil
	restart("n0")
	c.Run(10 * time.Second)
	c.Disks["n1"].Faults.Slow = 0
	restart("n1")
	c.Must("n1", `"type":"txn","txn":[["w",3,3]]`)
	c.Run(10 * time.Second)
	if got := c.Must("n0", `"type":"txn","txn":[["r",1,null],["r",3,null]]`).Text("txn"); got != `[["r",1,1],["r",3,3]]` {
		t.Errorf("n0 reads %s", got)
	}
}
