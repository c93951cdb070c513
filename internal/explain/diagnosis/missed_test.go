package diagnosis

import (
	"encoding/json"
	"os"
	"path/filepath"
	"testing"
	"time"

	"eddy/internal/cluster"
	"eddy/internal/explain/claim"
	"eddy/internal/stored"
	"eddy/internal/workloadkit/txn"
	"eddy/internal/workloadkit/txn/analysis"
	"eddy/testbench"
	"eddy/workload/checker"
	"eddy/workload/history"
)

// twoUpdates returns a run in which n0 and n1 both read key 9 as null and then
// write it. delivery is the journal line that delivers or loses the message with
// which n0 replicates its write.
func twoUpdates(t *testing.T, delivery string) *testbench.Outcome {
	t.Helper()
	op := func(index int, at time.Duration, kind history.Type, process int, value string) history.Op {
		return history.Op{Index: index, Time: at * time.Millisecond, Type: kind, Process: process, F: "txn", Value: json.RawMessage(value)}
	}
	h := history.History{
		op(0, 1, history.Invoke, 0, `[["r",9,null],["w",9,5]]`), op(1, 2, history.OK, 0, `[["r",9,null],["w",9,5]]`),
		op(2, 4, history.Invoke, 1, `[["r",9,null],["w",9,6]]`), op(3, 6, history.OK, 1, `[["r",9,null],["w",9,6]]`),
	}
	_, witnesses, err := txn.Check(h, analysis.Registers, checker.Options{ConsistencyModels: []string{"serializable"}})
	if err != nil || len(witnesses) == 0 {
		t.Fatalf("%d witnesses, %v", len(witnesses), err)
	}
	out := outcomeOf(t, checker.Results{Witnesses: witnesses}, h,
		`1 send 0 c2 n0 {"type":"txn","txn":[["r",9,null],["w",9,5]],"msg_id":1}`, `1 recv 0 c2 n0`,
		`2 send 1 n0 c2 {"type":"txn_ok","txn":[["r",9,null],["w",9,5]],"in_reply_to":1}`,
		`3 send 2 n0 n1 {"type":"replicate","writes":{"9":[5,1]}}`, `4 send 3 c3 n1 {"type":"txn","txn":[["r",9,null],["w",9,6]],"msg_id":1}`, `4 recv 3 c3 n1`,
		delivery, `6 send 4 n1 c3 {"type":"txn_ok","txn":[["r",9,null],["w",9,6]],"in_reply_to":1}`)
	out.Meta.NodeOf = func(process int) string { return []string{"n0", "n1"}[process] }
	return out
}

func TestTheWriteThatATransactionMissedIsTheCause(t *testing.T) {
	explained(t, twoUpdates(t, `5 recv 2 n0 n1`)).claims("missed write", claim.Late).follows("n0:2").
		states("5", "key 9", "n0", "0.002 s", "n1", "0.005 s", "0.004 s")
	explained(t, twoUpdates(t, `5 lost 2 n0 n1 "partition"`)).claims("missed write", claim.LostMessage).follows("n0:2").
		states("5", "key 9", "n1", "0.003 s", "n0:2")
}

// logPanic adds a panic of the actor txn/registers to the log of a node.
func logPanic(t *testing.T, out *testbench.Outcome, node string, at time.Duration) {
	started := time.Unix(1000, 0)
	logs := filepath.Join(out.Meta.Dir, stored.LogDir)
	line, _ := json.Marshal(map[string]any{"level": "error", "time": started.Add(at).UnixNano(), "event": "panic", "actor": "txn/registers", "error": "actor txn/registers panicked: index out of range"})
	manifest, _ := json.Marshal(map[string]any{"started": started, "values": []string{"message"}})
	for name, text := range map[string][]byte{filepath.Join(logs, node+".log"): append(line, '\n'), filepath.Join(out.Meta.Dir, "run.json"): manifest} {
		if err := os.MkdirAll(logs, 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(name, text, 0o644); err != nil {
			t.Fatal(err)
		}
	}
}

func TestOnlyAPanicOfASenderPrecedesTheLossOfAMessage(t *testing.T) {
	for node, order := range map[string]string{"n0": "panic n0, *", "n1": "*, panic n1", "n2": "*, panic n2"} {
		out := missingOnN2(t, `3 send 3 n0 n2 {"type":"gossip","message":7}`, `3 lost 3 n0 n2 "partition"`)
		logPanic(t, out, node, 2*time.Millisecond)
		explained(t, out).claims("lost value", claim.LostMessage).hasOrder(order)
	}
}

func TestOnlyAFinalReadMakesAValueMerelyLate(t *testing.T) {
	for _, final := range []bool{false, true} {
		out := missingOnN2(t, `250 send 3 n0 n2 {"type":"gossip","message":7}`, `260 recv 3 n0 n2`)
		out.History = historyOf(`100 1 invoke read null`, `101 1 ok read []`)
		out.Results.Witnesses[0].LastMissed.Time = 100 * time.Millisecond
		out.Results.Witnesses[0].LastMissed.Final = final
		r := explained(t, out)
		r.expect("only late", r.WasOnlyLate(), final)
	}
}

func TestAPanicBeforeTheFailureIsTheFirstCause(t *testing.T) {
	out := twoUpdates(t, `5 recv 2 n0 n1`)
	logPanic(t, out, "n1", 3*time.Millisecond)
	explained(t, out).hasOrder("panic n1, *").states("n1", "0.003 s", "txn/registers", "index out of range", "key 9")
	out = twoUpdates(t, `5 recv 2 n0 n1`)
	logPanic(t, out, "n1", time.Second)
	explained(t, out).hasOrder("*").omits("txn/registers")
}

func TestAMessageThatSharedItsLineIsTheFirstCause(t *testing.T) {
	out := twoUpdates(t, `5 recv 2 n0 n1`)
	out.Run.Tolerated = []checker.Problem{
		{Node: "n1", Kind: "malformed line", Text: "printed a control character."},
		{Node: "n0", Kind: "malformed line", About: cluster.AboutSharedLine, Text: "printed two.", First: 3 * time.Millisecond},
	}
	explained(t, out).hasOrder("malformed line n0, *").states("n0 printed two.", "key 9")
}
