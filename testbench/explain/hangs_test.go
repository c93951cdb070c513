package explain

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"eddy/testbench"
	"eddy/testbench/cluster"
	"eddy/trace"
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
	for node, place := range map[string]string{"n0": "src/lib.rs:87:18", "n1": "src/other.rs:1:1"} {
		log := "started\n\nthread 'reader' panicked at " + place + ":\nbad input\nstill running\n"
		if err := os.WriteFile(filepath.Join(logs, node+".log"), []byte(log), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	expectClaim(t, out, "", "n0", "src/lib.rs:87:18", "bad input")
}

func TestLastInputOfANodeThatPanickedIsShown(t *testing.T) {
	const want = ` The last message delivered to n0 by 0.005 s was {"type":"read_ok","value":{}}, from seq-kv at 0.004 s.`
	for reason, shown := range map[string]bool{"panic: boom": true, "fatal error: concurrent map writes": false} {
		out := outcomeOf(t, checker.Results{Problems: []checker.Problem{{Node: "n0", Kind: checker.Exit, First: 5 * time.Millisecond, Stderr: []string{reason}}}},
			nil, `3 send 1 seq-kv n0 {"type":"read_ok","value":{}}`, `4 recv 1 seq-kv n0`, `9 send 2 n1 n0 {"type":"gossip"}`, `9 recv 2 n1 n0`)
		OfSimulated(func() (*trace.Run, error) { return trace.Open(out.Meta.Dir) },
			func(testbench.Options, testbench.Recorder) testbench.Outcome { return *out }, out)
		if strings.HasSuffix(out.Meta.Cause, want) != shown {
			t.Error(out.Meta.Cause)
		}
	}
}

func TestLastMessageOfASilentNodeIsShownWithItsReply(t *testing.T) {
	request := []string{`5 send 1 n0 seq-kv {"type":"read","msg_id":3}`, `6 send 2 seq-kv n0 {"type":"read_ok","in_reply_to":3}`, `7 recv 2 seq-kv n0`}
	out := silentRun(t, request...)
	const want = ` The last message that n0 sent in the whole run was {"type":"read","msg_id":3}, to seq-kv at 0.005 s.` +
		` The reply, {"type":"read_ok","in_reply_to":3}, was delivered at 0.007 s.`
	if Of(out.Meta.Dir, out); !strings.HasSuffix(out.Meta.Cause, want) {
		t.Error(out.Meta.Cause)
	}
	out = silentRun(t, append(request, `2000 send 3 n0 n1 {"type":"gossip"}`)...)
	if Of(out.Meta.Dir, out); strings.Contains(out.Meta.Cause, "The last message") {
		t.Errorf("with later gossip: %s", out.Meta.Cause)
	}
}

func TestLossIsNotExplainedIfAllNodesFellSilent(t *testing.T) {
	out := silentRun(t, `1 send 1 c1 n0 {"type":"broadcast","message":7,"msg_id":1}`, `1 recv 1 c1 n0`,
		`1 send 2 n0 n1 {"type":"gossip","message":7}`, `1 lost 2 n0 n1 "partition"`, `2 send 3 n0 c1 {"type":"broadcast_ok","in_reply_to":1}`)
	out.History = history.History{{Type: history.Invoke, F: "broadcast", Value: json.RawMessage("7")}}
	out.Results.Witnesses = []checker.Witness{{Kind: checker.Lost, Value: json.RawMessage("7"),
		Known: &checker.Event{F: "broadcast", Time: 2 * time.Millisecond}, LastMissed: &checker.Event{Time: 5 * time.Millisecond}}}
	expectClaim(t, out, "", "n0 stopped replying.", "7", "0.002 s", "0.005 s")
}

func TestReplyWithTwoIDsIsPointedOut(t *testing.T) {
	h, messages := echoed(`{"in_reply_to":1,"type":"echo_ok","in_reply_to":2}`)
	out := outcomeOf(t, checker.Results{Stats: checker.CheckStats(h, nil)}, h, messages...)
	if Of(out.Meta.Dir, out); !strings.HasSuffix(out.Meta.Cause, "several fields named in_reply_to, and only the last one counts.") {
		t.Error(out.Meta.Cause)
	}
}

func TestUnansweredRequestIsShownWithWhatItsNodeDidUntilItEnded(t *testing.T) {
	const cas, rejection = ` n0 lin-kv {"type":"cas","key":"k","from":1,"to":2,"msg_id":7}`, ` lin-kv n0 {"type":"error","code":22,"in_reply_to":7}`
	h, _ := echoed("")
	out := outcomeOf(t, checker.Results{Stats: checker.CheckStats(h, nil)}, h,
		`0 send 0 n1 lin-kv {"type":"write","key":"k","value":5,"msg_id":1}`, `0 send 1 lin-kv n1 {"type":"write_ok","in_reply_to":1}`,
		`1 send 2 c2 n0 {"type":"echo","echo":"a","msg_id":1}`, `2 send 3`+cas, `3 send 4`+rejection, `4 recv 4 lin-kv n0`,
		`20 send 5`+cas, `21 send 6`+rejection, `30 send 7`+cas, `31 send 8`+rejection) // The request has ended at 9 ms.
	expectClaim(t, out, "", `"cas"`, "lin-kv", "0.002 s", `"code":22`, "0.004 s")
}

func TestRetriesAreFutileOnlyIfNoneSucceeds(t *testing.T) {
	const futileRetriesMin = 100
	var messages []string
	answer := func(i int, reply string) {
		messages = append(messages, fmt.Sprintf(`%d send %[1]d n0 lin-kv {"type":"cas","key":"k","msg_id":%[1]d}`, 100+i),
			fmt.Sprintf(`%d send 1%[1]d lin-kv n0 {%s,"in_reply_to":%[1]d}`, 100+i, reply))
	}
	for i := range futileRetriesMin {
		answer(i, `"type":"error","code":22`)
	}
	h, _ := echoed("")
	h[0].Time, h[1].Time = time.Second, 2*time.Second
	failed := checker.Results{Stats: checker.CheckStats(h, nil)}
	out := outcomeOf(t, failed, h, messages...)
	const want = `n0 sent the same cas of key "k" to lin-kv at least 100 times between 0.100 s and 0.199 s, and each was rejected with error 22`
	if Of(out.Meta.Dir, out); !strings.HasPrefix(out.Meta.Cause, want) {
		t.Error(out.Meta.Cause)
	}
	answer(futileRetriesMin, `"type":"cas_ok"`)
	out = outcomeOf(t, failed, h, messages...)
	if Of(out.Meta.Dir, out); strings.Contains(out.Meta.Cause, "sent the same") {
		t.Errorf("after a success: %s", out.Meta.Cause)
	}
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
	const want = `1 request was never answered. n0 was sent {"type":"echo","echo":"b","msg_id":1} at 0.020 s, and the client got no reply.` +
		` Until that request ended or the next one came, the last message that n0 sent was {"type":"ask","msg_id":5}, to n1 at 0.021 s.`
	if follow := Of(out.Meta.Dir, out); out.Meta.Cause != want || follow != "c2/1" {
		t.Errorf("follow %q: %s", follow, out.Meta.Cause)
	}
}

func TestInputsThatArrivedTogetherBeforeAnExitAreAllShown(t *testing.T) {
	out := outcomeOf(t, checker.Results{Problems: []checker.Problem{{Node: "n0", Kind: checker.Exit, First: 9 * time.Millisecond, Stderr: []string{"panic: boom"}}}},
		nil, `1 send 1 n1 n0 {"type":"early"}`, `1 recv 1 n1 n0`, `9 send 2 n1 n0 {"type":"gossip"}`, `9 recv 2 n1 n0`, `9 send 3 c1 n0 {"type":"read"}`, `9 recv 3 c1 n0`)
	OfSimulated(func() (*trace.Run, error) { return trace.Open(out.Meta.Dir) },
		func(testbench.Options, testbench.Recorder) testbench.Outcome { return *out }, out)
	if !strings.HasSuffix(out.Meta.Cause, ` were {"type":"gossip"}, from n1 at 0.009 s; {"type":"read"}, from c1 at 0.009 s.`) {
		t.Error(out.Meta.Cause)
	}
}

func TestDelayIsNotBlamedIfTheReaderExitedBeforeItsFinalRead(t *testing.T) {
	for _, exits := range []bool{false, true} {
		out := missingOnN2(t, `250 send 3 n0 n2 {"type":"gossip","message":7}`, `260 recv 3 n0 n2`)
		out.History = historyOf(`100 1 invoke read null`, `101 1 ok read []`)
		out.Results.Witnesses[0].LastMissed.Time = 100 * time.Millisecond
		if exits {
			out.Results.Problems = []checker.Problem{{Node: "n2", Kind: checker.Exit, First: 300 * time.Millisecond, Stderr: []string{"panic: boom"}}}
		}
		if Of(out.Meta.Dir, out); strings.HasPrefix(out.Meta.Cause, "n2 panicked") != exits || strings.Contains(out.Meta.Cause, "n0 held it") == exits {
			t.Errorf("exits %v: %s", exits, out.Meta.Cause)
		}
	}
}

func TestSilentNodeThatKeepsSendingIsExplainedByItsFirstUnansweredRequest(t *testing.T) {
	silence := checker.Problem{Node: "n0", Kind: cluster.KindSilence, Text: "stopped replying.", First: time.Millisecond}
	out := outcomeOf(t, checker.Results{Problems: []checker.Problem{silence}}, historyOf(`1 0 invoke add 1`, `5001 0 info add 1`),
		`1 send 1 c1 n0 {"type":"add","delta":1,"msg_id":1}`, `1 recv 1 c1 n0`, `2 send 2 n0 lin-kv {"type":"write","key":"first","msg_id":1}`,
		`6000 send 3 n0 lin-kv {"type":"write","key":"later","msg_id":2}`)
	out.Run.Hang = testbench.Hang{Nodes: []string{"n0"}, First: 5 * time.Second}
	expectClaim(t, out, "", `"add"`, `"key":"first"`)
}
