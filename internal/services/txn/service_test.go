package txn

import (
	"strings"
	"testing"
	"time"

	"eddy/actor/node/nodetest"
)

func TestTransactionSeesTheStateAndItsOwnWrites(t *testing.T) {
	c := newCluster(t, Config{}, 1)
	c.expect("n0", `[["r",1,null],["w",1,5],["r",1,null],["w",1,6],["r",1,null]]`, `[["r",1,null],["w",1,5],["r",1,5],["w",1,6],["r",1,6]]`)
	c.expect("n0", `[["r",1,null],["r",2,null]]`, `[["r",1,6],["r",2,null]]`)
	c.expect("n0", `[]`, `[]`)
	c.Healthy()
}

func TestKeysAndValuesAreAnyJSON(t *testing.T) {
	c := newCluster(t, Config{}, 2)
	c.expect("n0", `[["w",{"b":1,"a":[2]},"x"],["w","1",9007199254740993],["w",1,1.50],["w",null,null],["w",[],{}]]`,
		`[["w",{"b":1,"a":[2]},"x"],["w","1",9007199254740993],["w",1,1.50],["w",null,null],["w",[],{}]]`)
	for _, id := range []string{"n0", "n1"} {
		c.Run(time.Second)
		c.expect(id, `[["r",{"a":[2],"b":1},null],["r","1",null],["r",1,null],["r",null,null],["r",[],null],["r",1.0,null]]`,
			`[["r",{"a":[2],"b":1},"x"],["r","1",9007199254740993],["r",1,1.50],["r",null,null],["r",[],{}],["r",1.0,null]]`)
	}
	c.Healthy()
}

// An invalid transaction is rejected before any part of it takes effect.
func TestTransactionThatMakesNoSenseChangesNothing(t *testing.T) {
	c := newCluster(t, Config{}, 1)
	for _, wrong := range []struct{ txn, code, says string }{
		{`[["w",1,2],["append",1,3]]`, `"code":10`, "not an operation of this service"},
		{`[["w",1,2],["r",1]]`, `"code":12`, "expected [\\\"r\\\",key,null] or [\\\"w\\\",key,value]"},
		{`[["w",1,2],7]`, `"code":12`, "is not an operation"},
		{`[["w",1,2],[7,1,2]]`, `"code":12`, "expected \\\"r\\\" or \\\"w\\\" at its start"},
		{`5`, `"code":12`, "txn"},
	} {
		if got := c.ask("n0", wrong.txn); !strings.Contains(got, wrong.code) || !strings.Contains(got, wrong.says) {
			t.Errorf("%s: got %s, want an error with %q and %q", wrong.txn, got, wrong.code, wrong.says)
		}
	}
	c.expect("n0", `[["r",1,null]]`, `[["r",1,null]]`)
	c.Healthy()
}

func TestWritesReachEveryNode(t *testing.T) {
	for _, strategy := range []Strategy{Transactions, Writes} {
		c := newCluster(t, Config{Strategy: strategy}, 4)
		c.ask("n0", `[["w",1,1],["w",2,1]]`)
		c.ask("n1", `[["w",3,1]]`)
		c.Run(defaultInterval + nodetest.HopUsual)
		for _, id := range c.IDs {
			c.expect(id, `[["r",1,null],["r",2,null],["r",3,null]]`, `[["r",1,1],["r",2,1],["r",3,1]]`)
		}
		c.Healthy()
	}
}

// Of two concurrent writes to a key, the same one wins on every node. A write that has seen another one wins over it,
// regardless of the nodes' clocks.
func TestLastWriteIsTheSameOnEveryNode(t *testing.T) {
	c := newCluster(t, Config{}, 3)
	for range 5 {
		c.ask("n2", `[["w",9,0]]`) // n2's Lamport clock is ahead
	}
	c.ask("n0", `[["w",1,10]]`)
	c.ask("n2", `[["w",1,12]]`)
	c.ask("n1", `[["w",1,11]]`)
	c.Run(time.Second)
	for _, id := range c.IDs {
		c.expect(id, `[["r",1,null]]`, `[["r",1,12]]`)
	}
	c.expect("n0", `[["r",1,null],["w",1,13]]`, `[["r",1,12],["w",1,13]]`)
	c.Run(time.Second)
	for _, id := range c.IDs {
		c.expect(id, `[["r",1,null]]`, `[["r",1,13]]`)
	}
	c.Healthy()
}

func TestIdleClusterIsSilent(t *testing.T) {
	c := newCluster(t, Config{}, 3)
	c.ask("n0", `[["w",1,1]]`)
	c.Run(10 * time.Second)
	before := c.Sent
	c.Run(time.Minute)
	if c.Sent != before {
		t.Errorf("%d messages in an idle minute", c.Sent-before)
	}
	// Expect a handshake and an acknowledgement for each pair of nodes, then one batch and one acknowledgement for each
	// peer.
	if before > 12 {
		t.Errorf("%d messages for one transaction on 3 nodes", before)
	}
}

// One batch per direction and interval carries everything, including acknowledgements.
func TestBatchesAreAsManyAsIntervalsWhateverTheRate(t *testing.T) {
	c := newCluster(t, Config{}, 2)
	c.ask("n0", `[["w",0,0]]`)
	c.ask("n1", `[["w",0,0]]`)
	c.Run(5 * time.Second)
	c.Sent = 0
	for range 20 {
		for range 25 {
			c.ask("n0", `[["w",1,1],["w",2,2]]`)
			c.ask("n1", `[["w",3,1],["r",2,2]]`)
			c.Run(defaultInterval / 25)
		}
	}
	if c.Sent > 2*20+2 {
		t.Errorf("%d messages in 20 intervals for 1000 transactions", c.Sent)
	}
}

func TestWhatAPartitionHeldBackIsSentAgain(t *testing.T) {
	for _, strategy := range []Strategy{Transactions, Writes} {
		c := newCluster(t, Config{Strategy: strategy}, 2)
		c.ask("n0", `[["w",0,0]]`)
		c.Run(3 * time.Second)
		c.Cut = func(string, string) bool { return true }
		for i := range 200 {
			c.ask("n0", strings.ReplaceAll(`[["w",1,#],["w",2,#]]`, "#", string(rune('0'+i%10))))
			c.Run(50 * time.Millisecond)
		}
		cost := c.Sent
		c.Run(20 * time.Second)
		if probes := c.Sent - cost; probes > 20 {
			t.Errorf("%s: %d messages in 20 s to a peer that is cut off", strategy, probes)
		}
		c.expect("n1", `[["r",1,null]]`, `[["r",1,null]]`)
		c.Cut = func(string, string) bool { return false }
		c.Run(4 * time.Second)
		c.expect("n1", `[["r",1,null],["r",2,null]]`, `[["r",1,9],["r",2,9]]`)
		if c.states != 0 {
			t.Errorf("%s: %d whole states were sent", strategy, c.states)
		}
		c.Healthy()
	}
}

// If only the acknowledgements are lost, the peer already has more items than the sender's probe contains.
func TestLostAcknowledgementsDoNotStopALink(t *testing.T) {
	for _, strategy := range []Strategy{Transactions, Writes} {
		c := newCluster(t, Config{Strategy: strategy, BatchBytes: 1}, 2)
		c.ask("n0", `[["w",0,0]]`)
		c.Run(3 * time.Second)
		c.Cut = func(src, _ string) bool { return src == "n1" }
		for range 10 {
			c.ask("n0", `[["w",1,1]]`)
		}
		c.Run(5 * time.Second)
		c.Cut = func(string, string) bool { return false }
		c.ask("n0", `[["w",2,2]]`)
		c.Run(5 * time.Second)
		c.expect("n1", `[["r",2,null]]`, `[["r",2,2]]`)
		before := c.Sent
		c.Run(10 * time.Second)
		if c.Sent != before {
			t.Errorf("%s: %d messages more, though all is said", strategy, c.Sent-before)
		}
		c.Healthy()
	}
}

// Reordered messages are not mistaken for lost ones.
func TestReorderedMessagesCostLittle(t *testing.T) {
	for _, strategy := range []Strategy{Transactions, Writes} {
		c := newCluster(t, Config{Strategy: strategy}, 2)
		n := 0
		c.Latency = func() time.Duration {
			n++
			return time.Duration(1+n*7%70) * time.Millisecond
		}
		const writes = 1000
		for range writes {
			c.ask("n0", `[["w",1,1]]`)
			c.Run(5 * time.Millisecond)
		}
		c.Run(5 * time.Second)
		if c.Sent > 2*writes {
			t.Errorf("%s: %d messages for %d writes", strategy, c.Sent, writes)
		}
		c.Healthy()
	}
}

// The queue for an unreachable node is bounded. If it overflows, the node is sent the missing registers later.
func TestLongAbsenceIsMadeGoodByATransfer(t *testing.T) {
	c := newCluster(t, Config{QueueMax: 10}, 2)
	c.ask("n1", `[["w",7,7]]`)
	c.Run(3 * time.Second)
	c.Cut = func(string, string) bool { return true }
	for range 100 {
		c.ask("n0", `[["w",1,1],["w",2,2]]`)
		c.Run(20 * time.Millisecond)
	}
	c.Cut = func(string, string) bool { return false }
	c.Run(4 * time.Second)
	c.expect("n1", `[["r",1,null],["r",2,null],["r",7,null]]`, `[["r",1,1],["r",2,2],["r",7,7]]`)
	if c.states == 0 {
		t.Error("no registers were transferred")
	}
	c.Healthy()
}

// A killed node recovers the writes that its peers had received, even if there are no new writes.
func TestKilledNodeGetsBackWhatItsPeersKnow(t *testing.T) {
	c := newCluster(t, Config{}, 3)
	c.ask("n0", `[["w",1,1],["w",2,1]]`)
	c.ask("n1", `[["w",2,2]]`)
	c.Run(3 * time.Second)
	c.Restart("n0")
	c.Run(time.Millisecond)
	// This is the first message since the restart, so no handshake has happened yet.
	c.expect("n0", `[["r",1,null]]`, `[["r",1,null]]`)
	c.Run(3 * time.Second)
	c.expect("n0", `[["r",1,null],["r",2,null]]`, `[["r",1,1],["r",2,2]]`)
	c.ask("n0", `[["w",1,5]]`)
	c.Run(time.Second)
	c.expect("n2", `[["r",1,null]]`, `[["r",1,5]]`)
	c.Healthy()
}

// A transaction's writes become visible together, even if the preceding message was lost.
func TestOthersSeeTransactionsWholeAndInOrder(t *testing.T) {
	c := newCluster(t, Config{}, 2)
	c.ask("n0", `[["w",0,0]]`)
	c.Run(3 * time.Second)
	lost := 0
	c.Cut = func(src, dest string) bool {
		lost++
		return src == "n0" && lost%3 != 0
	}
	value := ""
	for i := range 300 {
		value = string(rune('0' + i%10))
		c.ask("n0", strings.ReplaceAll(`[["w",1,"x"],["w",1,#],["w",2,#]]`, "#", value))
		c.Run(30 * time.Millisecond)
		got := c.ask("n1", `[["r",1,null],["r",2,null]]`)
		one, two, _ := strings.Cut(got[strings.Index(got, `["r"`):], `],[`)
		if one[len(`["r",1,`):] != strings.TrimSuffix(two[len(`"r",2,`):], "]]}}\n") {
			t.Fatalf("after %d transactions: %s", i, got)
		}
	}
	c.Run(5 * time.Second)
	c.expect("n1", `[["r",1,null]]`, `[["r",1,`+value+`]]`)
	c.Healthy()
}

func TestStrategyThatMakesNoSenseIsRefused(t *testing.T) {
	for _, c := range []struct {
		config Config
		want   string
	}{
		{Config{Strategy: "raft"}, "strategy raft: unknown value"},
		{Config{Interval: -1}, "interval -1ns"},
		{Config{Strategy: Local, Interval: time.Second}, "interval 1s cannot be used with strategy local"},
		{Config{QueueMax: -1}, "queue-max -1"},
	} {
		if err := c.config.Check(); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%+v: got the error %v, want one that contains %q", c.config, err, c.want)
		}
	}
	if err := (Config{}).Check(); err != nil {
		t.Error(err)
	}
}
