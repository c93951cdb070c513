package diagnosis

import (
	"encoding/json"
	"fmt"
	"strconv"
	"strings"
	"testing"
	"time"

	"eddy/internal/cluster"
	"eddy/internal/explain/claim"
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
		r := explained(t, out)
		if impossible {
			r.hasOrder("impossible read, *").states("n0", "8", "0.004 s", "7")
		} else {
			r.hasOrder("*")
		}
	}
}

func TestAlteredReplyIsFollowed(t *testing.T) {
	for _, written := range []string{"2", "3"} {
		h := historyOf(`1 0 invoke txn [["w",13,2]]`, `2 1 invoke txn [["w",13,8]]`, `4 1 info txn [["w",13,8]]`, `5 0 ok txn [["w",13,2]]`)
		reply := `{"type":"txn_ok","txn":[["w",13,` + written + `]],"in_reply_to":6}`
		altered := checker.Problem{Node: "n1", Kind: cluster.KindAlteredReply, Text: "replied with another.", Line: reply, First: h[2].Time}
		out := outcomeOf(t, checker.Results{Problems: []checker.Problem{altered}, Workload: &checker.Unparsed{Valid: checker.Valid},
			Witnesses: []checker.Witness{{Kind: checker.Diverged}}}, h,
			`2 send 1 c2 n1 {"type":"txn","txn":[["w",13,8]],"msg_id":6}`, `4 send 2 n1 c2 `+reply)
		out.Meta.NodeOf = nodeOfProcess
		explained(t, out).claims("altered reply", claim.WrongReply).states("n1").follows("c2/6")
	}
}

func TestKeyWithoutAValueMustReadAsNull(t *testing.T) {
	for _, c := range []struct{ read, want string }{
		{`["r",1,0]`, "must read as null, not as 0"},
		{`["r",2,-1]`, "must read as null, not as -1"},
		{`["r",1,7]`, ""}, // The key may have had a value, which the node has garbled.
		{`["r",3,0],["r",1,7]`, ""},
	} {
		txn := "[" + c.read + "]"
		h := historyOf(`1 0 invoke txn [["w",1,5],["w",3,0]]`, `2 0 ok txn [["w",1,5],["w",3,0]]`,
			`3 1 invoke txn [["r",1,null]]`, "4 1 ok txn "+txn)
		reader := checker.Event{Index: 3, Process: 1, Time: h[2].Time, Answered: h[3].Time, F: "txn", Did: txn}
		witness := checker.Witness{Kind: "unwritten-read", Events: []checker.Event{reader}}

		r := explained(t, outcomeOf(t, checker.Results{Witnesses: []checker.Witness{witness}}, h))
		if c.want == "" {
			r.hasNoRule()
		} else {
			r.claims("missing null", claim.WrongReply).states(c.want)
		}
	}
}
