package diagnosis

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"eddy/internal/cluster"
	"eddy/internal/explain/claim"
	"eddy/testbench"
	"eddy/workload/checker"
	"eddy/workload/history"
)

// silentRun returns a run in which n0 gets the given messages, and then stops replying.
func silentRun(t *testing.T, messages ...string) *testbench.Outcome {
	t.Helper()
	silence := checker.Problem{Node: "n0", Kind: cluster.KindSilence, Text: "stopped replying.", First: 9 * time.Millisecond}
	return outcomeOf(t, checker.Results{Problems: []checker.Problem{silence}}, nil,
		append(messages, `9 send 9 c1 n0 {"type":"read","msg_id":9}`, `9 recv 9 c1 n0`)...)
}

func TestErrorInTheLogOfASilentNodeIsQuoted(t *testing.T) {
	out := silentRun(t)
	logs := filepath.Join(out.Meta.Dir, "node-logs")
	if err := os.Mkdir(logs, 0o755); err != nil {
		t.Fatal(err)
	}
	for node, position := range map[string]string{"n0": "src/lib.rs:87:18", "n1": "src/other.rs:1:1"} {
		log := "started\n\nthread 'reader' panicked at " + position + ":\nbad input\nstill running\n"
		if err := os.WriteFile(filepath.Join(logs, node+".log"), []byte(log), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	explained(t, out).hasNoRule().states("n0", "src/lib.rs:87:18", "bad input")
}

func TestLastInputOfANodeThatPanickedIsShown(t *testing.T) {
	for reason, shown := range map[string]bool{"panic: boom": true, "fatal error: concurrent map writes": false} {
		out := outcomeOf(t, checker.Results{Problems: []checker.Problem{{Node: "n0", Kind: checker.Exit, First: 5 * time.Millisecond, Stderr: []string{reason}}}},
			nil, `3 send 1 seq-kv n0 {"type":"read_ok","value":{}}`, `4 recv 1 seq-kv n0`, `9 send 2 n1 n0 {"type":"gossip"}`, `9 recv 2 n1 n0`)
		r := explainedWith(t, out, func(testbench.Options, testbench.Recorder) testbench.Outcome { return *out })
		if shown {
			r.states("n0", "0.005 s", `{"type":"read_ok","value":{}}`, "seq-kv", "0.004 s").omits("gossip")
		} else {
			r.omits("read_ok")
		}
	}
}

func TestLastMessageOfASilentNodeIsShownWithItsReply(t *testing.T) {
	request := []string{`5 send 1 n0 seq-kv {"type":"read","msg_id":3}`, `6 send 2 seq-kv n0 {"type":"read_ok","in_reply_to":3}`, `7 recv 2 seq-kv n0`}
	out := silentRun(t, request...)
	explained(t, out).states("n0", `{"type":"read","msg_id":3}`, "seq-kv", "0.005 s", `{"type":"read_ok","in_reply_to":3}`, "0.007 s")
	explained(t, silentRun(t, append(request, `2000 send 3 n0 n1 {"type":"gossip"}`)...)).omits("seq-kv").omits("gossip")
}

func TestLossIsNotExplainedIfAllNodesFellSilent(t *testing.T) {
	out := silentRun(t, `1 send 1 c1 n0 {"type":"broadcast","message":7,"msg_id":1}`, `1 recv 1 c1 n0`,
		`1 send 2 n0 n1 {"type":"gossip","message":7}`, `1 lost 2 n0 n1 "partition"`, `2 send 3 n0 c1 {"type":"broadcast_ok","in_reply_to":1}`)
	out.History = history.History{{Type: history.Invoke, F: "broadcast", Value: json.RawMessage("7")}}
	out.Results.Witnesses = []checker.Witness{{Kind: checker.Lost, Value: json.RawMessage("7"),
		Known: &checker.Event{F: "broadcast", Time: 2 * time.Millisecond}, LastMissed: &checker.Event{Time: 5 * time.Millisecond}}}
	explained(t, out).hasNoRule().states("n0 stopped replying.", "7", "0.002 s", "0.005 s")
}

func TestReplyWithTwoIDsIsQuoted(t *testing.T) {
	h, messages := echoed(`{"in_reply_to":1,"type":"echo_ok","in_reply_to":2}`)
	out := outcomeOf(t, checker.Results{Stats: checker.CheckStats(h, nil)}, h, messages...)
	explained(t, out).states(`"in_reply_to":1`, `"in_reply_to":2`)
}

func TestUnansweredRequestIsShownWithWhatItsNodeDidUntilItEnded(t *testing.T) {
	const cas, rejection = ` n0 lin-kv {"type":"cas","key":"k","from":1,"to":2,"msg_id":7}`, ` lin-kv n0 {"type":"error","code":22,"in_reply_to":7}`
	h, _ := echoed("")
	out := outcomeOf(t, checker.Results{Stats: checker.CheckStats(h, nil)}, h,
		`0 send 0 n1 lin-kv {"type":"write","key":"k","value":5,"msg_id":1}`, `0 send 1 lin-kv n1 {"type":"write_ok","in_reply_to":1}`,
		`1 send 2 c2 n0 {"type":"echo","echo":"a","msg_id":1}`, `2 send 3`+cas, `3 send 4`+rejection, `4 recv 4 lin-kv n0`,
		`20 send 5`+cas, `21 send 6`+rejection, `30 send 7`+cas, `31 send 8`+rejection) // The request has ended at 9 ms.
	explained(t, out).hasNoRule().states(`"cas"`, "lin-kv", "0.002 s", `"code":22`, "0.004 s")
}

func TestRetriesAreFutileOnlyIfNoneSucceeds(t *testing.T) {
	const futileRetriesMin = 100
	var messages []string
	addExchange := func(i int, reply string) {
		messages = append(messages, fmt.Sprintf(`%d send %[1]d n0 lin-kv {"type":"cas","key":"k","msg_id":%[1]d}`, 100+i),
			fmt.Sprintf(`%d send 1%[1]d lin-kv n0 {%s,"in_reply_to":%[1]d}`, 100+i, reply))
	}
	for i := range futileRetriesMin {
		addExchange(i, `"type":"error","code":22`)
	}
	h, _ := echoed("")
	h[0].Time, h[1].Time = time.Second, 2*time.Second
	failed := checker.Results{Stats: checker.CheckStats(h, nil)}
	out := outcomeOf(t, failed, h, messages...)
	explained(t, out).hasOrder("futile retries, *").states("n0", `"k"`, "lin-kv", "100", "0.100 s", "0.199 s", "22")
	addExchange(futileRetriesMin, `"type":"cas_ok"`)
	explained(t, outcomeOf(t, failed, h, messages...)).hasOrder("*")
}

func TestValidRunShowsItsFirstUnansweredRequest(t *testing.T) {
	const ms = time.Millisecond
	h := history.History{
		{Index: 0, Type: history.Invoke, F: "echo", Value: json.RawMessage(`"during a fault"`), Time: ms},
		{Index: 1, Type: history.Info, F: "echo", Time: 9 * ms},
		{Index: 2, Type: history.Invoke, Process: 1, F: "echo", Value: json.RawMessage(`"b"`), Time: 20 * ms},
		{Index: 3, Type: history.Info, Process: 1, F: "echo", Time: 28 * ms},
	}
	out := outcomeOf(t, checker.Results{}, h, `1 send 0 c1 n0 {"type":"echo","echo":"during a fault","msg_id":1}`,
		`20 send 1 c2 n0 {"type":"echo","echo":"b","msg_id":1}`, `21 send 2 n0 n1 {"type":"ask","msg_id":5}`)
	out.Results.Valid, out.Run.Unanswered = checker.Valid, "1 request was never answered"
	out.Run.Hang = testbench.Hang{Nodes: []string{"n0"}, First: 28 * ms}
	explained(t, out).hasOrder("*").follows("c2/1").omits("during a fault").
		states(out.Run.Unanswered, "n0", `"echo":"b"`, "0.020 s", `{"type":"ask","msg_id":5}`, "n1", "0.021 s")
}

func TestInputsThatArrivedTogetherBeforeAnExitAreAllShown(t *testing.T) {
	out := outcomeOf(t, checker.Results{Problems: []checker.Problem{{Node: "n0", Kind: checker.Exit, First: 9 * time.Millisecond, Stderr: []string{"panic: boom"}}}},
		nil, `1 send 1 n1 n0 {"type":"early"}`, `1 recv 1 n1 n0`, `9 send 2 n1 n0 {"type":"gossip"}`, `9 recv 2 n1 n0`, `9 send 3 c1 n0 {"type":"read"}`, `9 recv 3 c1 n0`)
	explainedWith(t, out, func(testbench.Options, testbench.Recorder) testbench.Outcome { return *out }).
		states(`{"type":"gossip"}`, "n1", "0.009 s", `{"type":"read"}`, "c1", "0.009 s").omits("early")
}

func TestDelayIsNotBlamedIfTheReaderExitedBeforeItsFinalRead(t *testing.T) {
	for _, exits := range []bool{false, true} {
		out := missingOnN2(t, `250 send 3 n0 n2 {"type":"gossip","message":7}`, `260 recv 3 n0 n2`)
		out.History = historyOf(`100 1 invoke read null`, `101 1 ok read []`)
		out.Results.Witnesses[0].LastMissed.Time = 100 * time.Millisecond
		if exits {
			out.Results.Problems = []checker.Problem{{Node: "n2", Kind: checker.Exit, First: 300 * time.Millisecond, Stderr: []string{"panic: boom"}}}
		}
		r := explained(t, out)
		if exits {
			r.claims("lost value", claim.NodeStopped).states("n2", "boom", "7").omits("0.250 s")
		} else {
			r.claims("lost value", claim.Late).expect("holder", r.Cause.Src, "n0").states("0.250 s")
		}
	}
}

func TestSilentNodeThatKeepsSendingIsExplainedByItsFirstUnansweredRequest(t *testing.T) {
	silence := checker.Problem{Node: "n0", Kind: cluster.KindSilence, Text: "stopped replying.", First: time.Millisecond}
	out := outcomeOf(t, checker.Results{Problems: []checker.Problem{silence}}, historyOf(`1 0 invoke add 1`, `5001 0 info add 1`),
		`1 send 1 c1 n0 {"type":"add","delta":1,"msg_id":1}`, `1 recv 1 c1 n0`, `2 send 2 n0 lin-kv {"type":"write","key":"first","msg_id":1}`,
		`6000 send 3 n0 lin-kv {"type":"write","key":"later","msg_id":2}`)
	out.Run.Hang = testbench.Hang{Nodes: []string{"n0"}, First: 5 * time.Second}
	explained(t, out).hasNoRule().states(`"add"`, `"key":"first"`)
}
