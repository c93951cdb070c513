package serial

import (
	"fmt"
	"maps"
	"strings"
	"testing"
	"time"

	"eddy/actor/node/nodetest"
	"eddy/internal/services/kv"
)

var strategies = []Strategy{Raft, Chunks}

func TestTransactionSeesTheStateAndItsOwnAppends(t *testing.T) {
	for _, s := range strategies {
		c := newCluster(t, Config{Strategy: s}, 3)
		c.expect("n0", `[["r",1,null],["append",1,5],["r",1,null],["append",1,6],["r",1,null]]`,
			`[["r",1,null],["append",1,5],["r",1,[5]],["append",1,6],["r",1,[5,6]]]`)
		c.expect("n1", `[["r",1,null],["append",2,7]]`, `[["r",1,[5,6]],["append",2,7]]`)
		c.expect("n2", `[["r",2,null],["r",1,null],["r",3,null]]`, `[["r",2,[7]],["r",1,[5,6]],["r",3,null]]`)
		c.expect("n2", `[]`, `[]`)
		c.Healthy()
	}
}

func TestKeysAndElementsAreAnyJSON(t *testing.T) {
	for _, config := range []Config{{Strategy: Raft}, {Strategy: Chunks, ChunkBytes: 10}} {
		c := newCluster(t, config, 2)
		c.expect("n0", `[["append",{"b":1,"a":[2]},"x"],["append","1",9007199254740993],["append",1,1.50],["append",null,null],["append",[],{"k":[]}]]`,
			`[["append",{"b":1,"a":[2]},"x"],["append","1",9007199254740993],["append",1,1.50],["append",null,null],["append",[],{"k":[]}]]`)
		c.expect("n1", `[["r",{"a":[2],"b":1},null],["r","1",null],["r",1,null],["r",null,null],["r",[],null],["r",1.0,null]]`,
			`[["r",{"a":[2],"b":1},["x"]],["r","1",[9007199254740993]],["r",1,[1.50]],["r",null,[null]],["r",[],[{"k":[]}]],["r",1.0,null]]`)
		c.Healthy()
	}
}

// An invalid transaction is rejected before any part of it takes effect.
func TestTransactionThatMakesNoSenseChangesNothing(t *testing.T) {
	for _, s := range strategies {
		c := newCluster(t, Config{Strategy: s}, 1)
		for _, wrong := range []struct{ txn, code, says string }{
			{`[["append",1,2],["w",1,3]]`, `"code":10`, "not an operation of this service"},
			{`[["append",1,2],["r",1]]`, `"code":12`, "expected [\\\"r\\\",key,null] or [\\\"append\\\",key,value]"},
			{`[["append",1,2],7]`, `"code":12`, "is not an operation"},
			{`[["append",1,2],[7,1,2]]`, `"code":12`, "expected \\\"r\\\" or \\\"append\\\" at its start"},
			{`5`, `"code":12`, "txn"},
		} {
			if got := c.call("n0", wrong.txn); !strings.Contains(got, wrong.code) || !strings.Contains(got, wrong.says) {
				t.Errorf("%s: got %s, want an error with %q and %q", wrong.txn, got, wrong.code, wrong.says)
			}
		}
		c.expect("n0", `[["r",1,null]]`, `[["r",1,null]]`)
		c.Healthy()
	}
}

// Transactions that wait are committed together, and a large tree takes no more messages than a small one.
func TestTransactionsThatWaitShareACommit(t *testing.T) {
	c := newCluster(t, Config{Strategy: Chunks, ChunkBytes: 40}, 1)
	replies := c.Replies()
	for i := range 200 {
		c.send("n0", fmt.Sprintf(`[["append",%d,%d],["r",%d,null]]`, i%50, i, i%50))
	}
	c.Run(time.Second)
	if c.Replies()-replies != 200 || c.sent["cas"] > 2 || c.sent["write"] > 2 || c.sent["read"] > 3 {
		t.Errorf("%d replies for %v", c.Replies()-replies, c.sent)
	}
	c.expect("n0", `[["r",0,null],["r",49,null]]`, `[["r",0,[0,50,100,150]],["r",49,[49,99,149,199]]]`)
	c.Healthy()
}

// A read-only transaction whose chunks are cached needs to read only the root.
func TestReadOfCachedChunksTakesOneRequest(t *testing.T) {
	c := newCluster(t, Config{Strategy: Chunks}, 2)
	c.call("n0", `[["append",1,1]]`)
	c.call("n1", `[["r",1,null]]`)
	clear(c.sent)
	c.expect("n1", `[["r",1,null]]`, `[["r",1,[1]]]`)
	if c.sent["read"] != 1 || len(c.sent) != 1 {
		t.Errorf("a read of cached chunks took %v", c.sent)
	}
}

// A chunk of the tree may not be visible in lww-kv yet.
func TestChunkThatHasNotSpreadIsAskedForAgain(t *testing.T) {
	c := newCluster(t, Config{Strategy: Chunks}, 2)
	c.call("n0", `[["append",1,1]]`)
	hidden, store := 5, maps.Clone(c.Stores["lww-kv"])
	clear(c.Stores["lww-kv"])
	c.Route = func(m *nodetest.Message) []time.Duration {
		if m.Dest == "lww-kv" && m.Type() == "read" {
			if hidden--; hidden < 0 {
				maps.Copy(c.Stores["lww-kv"], store)
			}
		}
		return nil
	}
	c.expect("n1", `[["r",1,null],["append",1,2]]`, `[["r",1,[1]],["append",1,2]]`)
	if hidden >= 0 {
		t.Error("the chunk was found before it had spread")
	}
	c.Healthy()
}

// A commit whose reply was lost is not repeated, whether another node has committed since or not.
func TestLostAnswerOfACommitDoesNotCommitTwice(t *testing.T) {
	for _, another := range []bool{false, true} {
		c := newCluster(t, Config{Strategy: Chunks}, 2)
		c.call("n1", `[["append",1,0]]`)
		c.Run(time.Second)
		lost := 0
		c.lose(func(typ string) bool {
			if typ == "cas_ok" {
				lost++
			}
			return typ == "cas_ok" && lost == 1
		})
		sent := []int64{c.send("n0", `[["append",1,1]]`)}
		c.Run(90 * time.Millisecond)
		if lost != 1 {
			t.Fatalf("%d answers were lost", lost)
		}
		if another {
			sent = append(sent, c.send("n1", `[["append",1,2]]`))
		}
		c.Run(4 * time.Second)
		want := `[["r",1,[0,1]]]`
		if another {
			want = `[["r",1,[0,1,2]]]`
		}
		for _, number := range sent {
			if reply := c.Reply(number); reply == nil || reply.Type() != "txn_ok" {
				t.Errorf("another %v: request %d has the reply %+v", another, number, reply)
			}
		}
		c.expect("n1", `[["r",1,null]]`, want)
		c.Healthy()
	}
}

func TestErrorSaysWhetherTheTransactionHappened(t *testing.T) {
	for _, step := range []struct{ lost, code string }{
		{"read", `"code":11`}, {"read_ok", `"code":11`}, {"write", `"code":0`}, {"cas", `"code":0`}, {"cas_ok", `"code":0`},
	} {
		c := newCluster(t, Config{Strategy: Chunks}, 1)
		c.call("n0", `[["append",1,1]]`)
		moved := false
		c.lose(func(typ string) bool {
			moved = moved || typ == "cas"
			return typ == step.lost || step.lost == "cas_ok" && moved && typ == "read"
		})
		if got := c.call("n0", `[["append",1,2]]`); !strings.Contains(got, step.code) {
			t.Errorf("without %s: %s", step.lost, got)
		}
		c.Run(time.Second) // After an indefinite error, the last attempt may still be retransmitted.
		c.loseNothing()
		c.Run(5 * time.Second)
		if got := c.call("n0", `[["r",1,null]]`); strings.Contains(got, "[1,2]") != (step.lost == "cas_ok") {
			t.Errorf("without %s: then %s", step.lost, got)
		}
		c.Healthy()
	}
}

// A conflict is a definite error.
func TestTransactionThatAlwaysConflictsFailsDefinitely(t *testing.T) {
	c := newCluster(t, Config{Strategy: Chunks}, 1)
	c.call("n0", `[["append",1,1]]`)
	root, number := c.Stores["lin-kv"]["root"], 0
	chunk := c.Stores["lww-kv"][strings.Trim(root, `"`)]
	c.lose(func(typ string) bool {
		if typ == "cas" { // another node makes an empty commit just before
			number++
			id := fmt.Sprint("other-", number)
			c.Stores["lww-kv"][id], c.Stores["lin-kv"]["root"] = chunk, fmt.Sprintf("%q", id)
		}
		return false
	})
	if got := c.call("n0", `[["append",1,2]]`); !strings.Contains(got, `"code":30`) {
		t.Errorf("always in conflict: %s", got)
	}
	if number < 10 {
		t.Errorf("it tried %d times", number)
	}
	c.loseNothing()
	c.Run(5 * time.Second)
	c.expect("n0", `[["r",1,null]]`, `[["r",1,[1]]]`)
	c.Healthy()
}

func TestKilledNodeContinuesFromTheStores(t *testing.T) {
	c := newCluster(t, Config{Strategy: Chunks}, 1)
	c.call("n0", `[["append",1,1]]`)
	c.send("n0", `[["append",1,2]]`)
	c.Run(45 * time.Millisecond)
	c.Restart("n0")
	c.Run(time.Second)
	c.call("n0", `[["append",2,3]]`)
	if got := c.call("n0", `[["r",2,null],["r",1,null]]`); !strings.Contains(got, `["r",2,[3]],["r",1,[1`) {
		t.Errorf("got %v, want the lists from before the kill, [3] and one that begins with 1", got)
	}
	c.Healthy()
}

func TestIdleClusterAsksNothing(t *testing.T) {
	c := newCluster(t, Config{Strategy: Chunks}, 3)
	c.call("n0", `[["append",1,1]]`)
	c.Run(10 * time.Second)
	clear(c.sent)
	c.Run(time.Minute)
	if len(c.sent) > 0 {
		t.Errorf("in an idle minute: %v", c.sent)
	}
}

func TestStrategyThatMakesNoSenseIsRefused(t *testing.T) {
	for _, c := range []struct {
		config Config
		want   string
	}{
		{Config{Strategy: "paxos"}, "strategy paxos: unknown value; choose one of raft, chunks"},
		{Config{Retry: -1}, "retry -1ns"},
		{Config{Pause: -1}, "pause -1ns"},
		{Config{ChunkBytes: -1}, "chunk-bytes -1"},
		{Config{CacheChunks: 1}, "cache-chunks 1"},
		{Config{Raft: kv.Config{Read: "dirty"}}, "read dirty"},
	} {
		if err := c.config.Check(); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%+v: got the error %v, want one that contains %q", c.config, err, c.want)
		}
	}
	if err := (Config{}).Check(); err != nil {
		t.Error(err)
	}
}

func TestSettingsOfTheOtherStrategyAreAcceptedAndNamed(t *testing.T) {
	for _, c := range []struct {
		config Config
		want   string
	}{
		{Config{}, "<nil>"},
		{Config{CacheChunks: 100}, "cache-chunks has no effect: it applies only to strategy chunks"},
		{Config{Strategy: Chunks, CacheChunks: 100, Raft: kv.Config{Latency: time.Second}}, "<nil>"},
		{Config{Strategy: Chunks, Raft: kv.Config{Read: kv.ReadLease, Data: "d"}}, "read has no effect: it applies only to strategy raft\ndata has no effect: it applies only to strategy raft"},
	} {
		if err := c.config.Check(); err != nil {
			t.Errorf("%+v: %v", c.config, err)
		}
		if got := fmt.Sprint(c.config.Unused()); got != c.want {
			t.Errorf("%+v: %s, want %s", c.config, got, c.want)
		}
	}
}

func TestOrderlyStopFinishesAdmittedTransactions(t *testing.T) {
	for lost, want := range map[string]string{"": "txn_ok", "read": "error", "write": "error", "cas": "error"} {
		c := newCluster(t, Config{Strategy: Chunks}, 1)
		c.Options.DrainFor = time.Second
		c.Restart("n0")
		c.lose(func(typ string) bool { return typ == lost })
		request, exited := c.send("n0", `[["append",1,1]]`), false
		c.Run(time.Millisecond)
		c.Nodes["n0"].Stop(func() { exited = true })
		c.Simulator.RunWhile(func() bool { return !exited && c.Sent < 100 })
		if m := c.Reply(request); !exited || m == nil || m.Type() != want {
			t.Errorf("with %q lost, the node sent %d messages and replied with %v, want %s", lost, c.Sent, m, want)
		}
	}
}

func TestRaftRejectsAnotherTransactionWithAUsedMsgID(t *testing.T) {
	c := newCluster(t, Config{Strategy: Raft}, 3)
	for _, step := range []struct{ node, txn, want string }{
		{"n0", `[["append",1,5]]`, `"txn":[["append",1,5]]`},
		{"n1", `[["append",1,6]]`, `"code":12`},
		{"n2", `[ ["\u0061ppend", 1, 5] ]`, `"txn":[["append",1,5]]`},
	} {
		c.AskAs("c7", step.node, 1000, `"type":"txn","txn":`+step.txn)
		c.Run(time.Second)
		if got := string(c.Reply(1000).Data); !strings.Contains(got, step.want) {
			t.Errorf("%s gets %s, want %s", step.txn, got, step.want)
		}
	}
	c.expect("n0", `[["r",1,null]]`, `[["r",1,[5]]]`)
}
