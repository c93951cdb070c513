package explain

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"strconv"
	"strings"
	"testing"
	"time"

	"eddy/testbench"
	"eddy/testbench/cluster"
	"eddy/testbench/explain/internal/claim"
	"eddy/trace"
	"eddy/workload/checker"
	"eddy/workload/history"
)

// historyOf parses lines of the form "MILLISECONDS PROCESS TYPE F VALUE".
func historyOf(lines ...string) (h history.History) {
	types := map[string]history.Type{"invoke": history.Invoke, "ok": history.OK, "info": history.Info}
	for i, line := range lines {
		f := strings.SplitN(line, " ", 5)
		ms, _ := strconv.Atoi(f[0])
		process, _ := strconv.Atoi(f[1])
		h = append(h, history.Op{Index: i, Time: time.Duration(ms) * time.Millisecond, Process: process, Type: types[f[2]],
			F: f[3], Value: json.RawMessage(f[4])})
	}
	return h
}

func nodeOfProcess(process int) string { return fmt.Sprint("n", process) }

func TestValueThatNobodyHadSentGoesBeforeALoss(t *testing.T) {
	for read, impossible := range map[string]bool{"[7,8]": true, "[7]": false} {
		h := historyOf("1 0 invoke broadcast 7", "2 0 ok broadcast 7", "3 0 invoke read null", "4 0 ok read "+read,
			"5 0 invoke broadcast 8", "6 0 ok broadcast 8", "7 0 invoke read null", "8 0 ok read [8]")
		lost := checker.Witness{Kind: checker.Lost, Value: json.RawMessage("7"), Known: checker.EventOf(h[1]), LastMissed: checker.EventOf(h[6])}
		out := outcomeOf(t, checker.Results{Witnesses: []checker.Witness{lost}}, h)
		const want = "n0 returned the value 8 at 0.004 s, although no client had sent it by then. In addition, the value 7"
		if Of(out.Meta.Dir, out); strings.HasPrefix(out.Meta.Cause, want) != impossible {
			t.Errorf("read of %s: %s", read, out.Meta.Cause)
		}
	}
}

func TestAlteredReplyIsFollowedAndItsForeignWriteNamed(t *testing.T) {
	for written, foreign := range map[string]bool{"2": true, "3": false} {
		h := historyOf(`1 0 invoke txn [["w",13,2]]`, `2 1 invoke txn [["w",13,8]]`, `4 1 info txn [["w",13,8]]`, `5 0 ok txn [["w",13,2]]`)
		reply := `{"type":"txn_ok","txn":[["w",13,` + written + `]],"in_reply_to":6}`
		altered := checker.Problem{Node: "n1", Kind: cluster.KindAlteredReply, Text: "replied with another.", Line: reply, First: h[2].Time}
		out := outcomeOf(t, checker.Results{Problems: []checker.Problem{altered}, Workload: &checker.Unparsed{Valid: checker.Valid},
			Witnesses: []checker.Witness{{Kind: checker.Diverged}}}, h,
			`2 send 1 c2 n1 {"type":"txn","txn":[["w",13,8]],"msg_id":6}`, `4 send 2 n1 c2 `+reply)
		out.Meta.NodeOf = nodeOfProcess
		const want = " The write of 2 to key 13 belongs to another transaction, which was sent to n0 at 0.001 s. Both were open at the same time."
		if follow := Of(out.Meta.Dir, out); follow != "c2/6" || strings.HasSuffix(out.Meta.Cause, want) != foreign ||
			strings.Contains(out.Meta.Cause, "belongs") != foreign {
			t.Errorf("write of %s, follow %q: %s", written, follow, out.Meta.Cause)
		}
	}
}

func TestRandomIDsThatEachNodeKeepsApart(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	var lines []string
	for process := range 2 {
		for _, id := range random.Perm(10_000)[:2000] {
			lines = append(lines, fmt.Sprintf("1 %d ok generate %d", process, id))
		}
	}
	d := &diagnosis{Checker: &claim.Checker{Recording: &claim.Recording{History: historyOf(lines...), NodeOf: nodeOfProcess}},
		out: &testbench.Outcome{}}
	if got := d.narrowIDs("5"); !strings.Contains(got, "if each node avoided its own earlier ones") {
		t.Errorf("got %q", got)
	}
}

func TestReadForAnotherNodeIsNoInputEvenIfItIsPassedOnLater(t *testing.T) {
	out := outcomeOf(t, checker.Results{}, nil,
		`1 send 1 c1 n0 {"type":"read","msg_id":1}`,
		`2 send 2 n1 n0 {"type":"ask","msg_id":1}`,
		`3 send 3 n0 seq-kv {"type":"read","key":"theirs","msg_id":1}`, `3 send 4 seq-kv n0 {"value":17,"in_reply_to":1}`, `3 recv 4 seq-kv n0`,
		`4 send 5 n0 seq-kv {"type":"read","key":"own","msg_id":2}`, `4 send 6 seq-kv n0 {"value":5,"in_reply_to":2}`, `4 recv 6 seq-kv n0`,
		`5 send 7 n0 c1 {"type":"read_ok","value":5,"in_reply_to":1}`,
		`6 send 8 n0 n1 {"value":17,"in_reply_to":1}`,
		`7 send 9 n0 seq-kv {"type":"read","key":"later","msg_id":3}`, `7 send 10 seq-kv n0 {"value":1,"in_reply_to":3}`, `7 recv 10 seq-kv n0`)
	run, err := trace.Open(out.Meta.Dir)
	if err != nil {
		t.Fatal(err)
	}
	inputs, err := inputsOf(run, &request{name: "c1/1", node: "n0", sent: time.Millisecond, replied: 5 * time.Millisecond})
	if err != nil || len(inputs) != 1 || inputs[0].key != `"own"` {
		t.Errorf("inputs %v, error %v", inputs, err)
	}
}
