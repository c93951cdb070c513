package diagnosis

import (
	"encoding/json"
	"math/big"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"eddy/internal/explain/claim"
	"eddy/internal/findings/goroutines"
	"eddy/internal/stored"
	"eddy/testbench"
	"eddy/trace"
	"eddy/workload/checker"
	"eddy/workload/history"
	"eddy/workload/report"
)

// outcomeOf returns an invalid run of a single node, n0, with the given history
// and message journal. Each message has the form "ms kind id src dest body".
func outcomeOf(t *testing.T, r checker.Results, h history.History, messages ...string) *testbench.Outcome {
	t.Helper()
	var text strings.Builder
	for _, line := range messages {
		f := strings.SplitN(line, " ", 6)
		text.WriteString(`{"time":` + f[0] + `000000,"type":"` + f[1] + `","id":` + f[2] + `,"src":"` + f[3] + `","dest":"` + f[4] + `"`)
		if len(f) == 6 {
			field := map[string]string{"send": "body", "lost": "why"}[f[1]]
			text.WriteString(`,"` + field + `":` + f[5])
		}
		text.WriteString("}\n")
	}
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, stored.MessagesFile), []byte(text.String()), 0o644); err != nil {
		t.Fatal(err)
	}
	r.Valid = checker.Invalid
	return &testbench.Outcome{Results: r, History: h, Meta: report.Meta{Dir: dir, NodeOf: func(int) string { return "n0" }}}
}

func echoed(reply string) (history.History, []string) {
	h := history.History{
		{Index: 0, Type: history.Invoke, F: "echo", Value: json.RawMessage(`"a"`), Time: time.Millisecond},
		{Index: 1, Type: history.Info, F: "echo", Value: json.RawMessage(`"a"`), Time: 9 * time.Millisecond, Error: json.RawMessage(`"net-timeout"`)},
	}
	return h, []string{`1 send 0 c2 n0 {"type":"echo","echo":"a","msg_id":1}`, `1 recv 0 c2 n0`, `2 send 1 n0 c2 ` + reply, `3 recv 1 n0 c2`}
}

func TestGoldenFactsWithoutACause(t *testing.T) {
	h, messages := echoed(`{"type":"echo_ok","echo":"b","in_reply_to":1}`)
	invoked := checker.EventOf(h[0])
	r := checker.Results{Witnesses: []checker.Witness{{Kind: checker.WrongEcho, Value: json.RawMessage(`"a"`), Got: json.RawMessage(`"b"`), Invoked: invoked}}}
	out := outcomeOf(t, r, h, messages...)
	want := `"a", sent at 0.001 s, was answered with "b". n0 was sent {"type":"echo","echo":"a","msg_id":1} at 0.001 s and replied {"type":"echo_ok","echo":"b","in_reply_to":1} at 0.002 s. Eddy could not determine the cause.`
	explained(t, out).reads(want).follows("c2/1")
}

func TestReplyWithAnIDThatIsNoIntegerIsTheCause(t *testing.T) {
	for _, id := range []string{`"1"`, `1.0`} {
		h, messages := echoed(`{"type":"echo_ok","in_reply_to":` + id + `}`)
		r := explained(t, outcomeOf(t, checker.Results{Stats: checker.CheckStats(h, nil)}, h, messages...))
		r.states(id, "0.002 s").expect("required ID", r.d.requests[0].id, "1")
	}
	h, messages := echoed(`{"type":"echo_ok","in_reply_to":12}`)
	failed := checker.Results{Stats: checker.CheckStats(h, nil)}
	r := explained(t, outcomeOf(t, failed, h, messages...))
	r.omits("echo_ok").expect("unanswered", r.d.requests[0].hangs(), true)
	r = explained(t, outcomeOf(t, failed, h, messages[0], `1 lost 0 c2 n0 "killed"`))
	r.states(trace.LossWords(trace.LostWithNode))
}

func TestNodeThatEndedIsTheCauseWithWhatItWrote(t *testing.T) {
	out := outcomeOf(t, checker.Results{Problems: []checker.Problem{{Node: "n0", Kind: "exit", Text: "exited (at 1.000 s).", First: time.Second, Stderr: []string{"Traceback", "  File \"/x.py\", line 3, in f", "KeyError: 'a'"}}}}, nil)
	explained(t, out).hasNoRule().states("n0", "1.000 s", "KeyError: 'a'", "x.py:3")
}

func TestGoldenOrdinaryLogLineIsNotTheCauseOfAnExit(t *testing.T) {
	exit := checker.Problem{Node: "n0", Kind: "exit", Text: "exited (at 1.000 s).", First: time.Second, Stderr: []string{"listening"}}
	out := outcomeOf(t, checker.Results{Problems: []checker.Problem{exit}}, nil)
	explained(t, out).reads(`n0 exited at 1.000 s (the last line of its log was "listening").`)
}

// n0 acknowledges 19 and then crashes. The last read goes to n1.
func TestAValueThatWasOnlyInTheMemoryOfADeadNodeIsLostByItsCrash(t *testing.T) {
	known, missed := checker.Event{Process: 0, Time: 2 * time.Millisecond, F: "broadcast"}, checker.Event{Process: 1, Time: 90 * time.Millisecond, F: "read"}
	r := checker.Results{
		Witnesses: []checker.Witness{{Kind: checker.Lost, Value: json.RawMessage(`19`), Invoked: &known, Known: &known, LastMissed: &missed}},
		Problems:  []checker.Problem{{Node: "n0", Kind: checker.Exit, First: 5 * time.Millisecond, Stderr: []string{"panic: boom", "goroutine 9 [running]:", "main.main()", "\t/src/main.go:81 +0x2"}}},
	}
	out := outcomeOf(t, r, nil,
		`0 send 0 c0 n0 {"type":"init","msg_id":1}`, `0 recv 0 c0 n0`, `0 send 1 c1 n1 {"type":"init","msg_id":1}`, `0 recv 1 c1 n1`, `0 send 2 n1 c1 {"type":"init_ok","in_reply_to":1}`,
		`1 send 3 c2 n0 {"type":"broadcast","message":19,"msg_id":1}`, `1 recv 3 c2 n0`, `2 send 4 n0 c2 {"type":"broadcast_ok","in_reply_to":1}`,
		`3 send 5 n0 n1 {"type":"gossip","messages":[18]}`, `4 recv 5 n0 n1`)
	out.Meta.NodeOf = func(process int) string { return []string{"n0", "n1"}[process] }
	explained(t, out).claims("lost value", claim.NodeStopped).
		reads("n0 panicked at 0.005 s (boom, at main.go:81). So the value 19, acknowledged by n0 at 0.002 s, never" +
			" reached n1: n0 received it at 0.001 s. n0 panicked at 0.005 s, before it had sent it to any node.")
}

// n1 dies first, but only n0 had the value.
func TestOfSeveralCrashesTheOneThatLostTheValueIsNamed(t *testing.T) {
	known, missed := checker.Event{Process: 0, Time: 2 * time.Millisecond, F: "broadcast"}, checker.Event{Process: 1, Time: 90 * time.Millisecond, F: "read"}
	r := checker.Results{
		Witnesses: []checker.Witness{{Kind: checker.Lost, Value: json.RawMessage(`19`), Invoked: &known, Known: &known, LastMissed: &missed}},
		Problems: []checker.Problem{{Node: "n1", Kind: checker.Exit, First: time.Millisecond, Others: []string{"n0"}, OthersFirst: []time.Duration{5 * time.Millisecond},
			Stderr: []string{"panic: boom", "goroutine 9 [running]:", "main.main()", "\t/src/main.go:81 +0x2"}}},
	}
	out := outcomeOf(t, r, nil, `1 send 3 c2 n0 {"type":"broadcast","message":19,"msg_id":1}`, `1 recv 3 c2 n0`, `2 send 4 n0 c2 {"type":"broadcast_ok","in_reply_to":1}`,
		`3 send 5 n2 n1 {"type":"gossip","messages":[18]}`, `4 recv 5 n2 n1`)
	out.Meta.NodeOf = func(process int) string { return []string{"n0", "n2"}[process] }
	explained(t, out).claims("lost value", claim.NodeStopped).hasOrder("exit n1, *").
		states("n1", "0.001 s", "19", "n2", "n0", "0.005 s")
}

func TestThePollThatLeftOutAMessageIsNamed(t *testing.T) {
	op := func(i int, typ history.Type, value string) history.Op {
		return history.Op{Index: i, Type: typ, F: "send", Value: json.RawMessage(value), Time: time.Duration(i+1) * time.Millisecond}
	}
	h := history.History{op(0, history.Invoke, `[["send","9",7]]`), op(1, history.OK, `[["send","9",[2,7]]]`)}
	w := checker.Witness{Kind: "lost-write", Value: json.RawMessage(`7`), Keys: []string{"9"}, Note: "key 9: message 7 was never polled", Events: []checker.Event{*checker.EventOf(h[1])}}
	out := outcomeOf(t, checker.Results{Witnesses: []checker.Witness{w}}, h,
		`1 send 0 c2 n0 {"type":"send","key":"9","msg":7,"msg_id":1}`, `2 send 1 n0 c2 {"type":"send_ok","offset":2,"in_reply_to":1}`,
		`2 send 10 c4 n0 {"type":"send","key":"9","msg":5,"msg_id":1}`, `2 send 11 c5 n0 {"type":"send","key":"9","msg":8,"msg_id":1}`,
		`2 send 12 c6 n0 {"type":"send","key":"9","msg":9,"msg_id":1}`,
		`3 send 2 c3 n0 {"type":"poll","offsets":{"9":1},"msg_id":1}`, `4 send 3 n0 c3 {"type":"poll_ok","msgs":{"9":[[1,5]]},"in_reply_to":1}`,
		`5 send 4 c3 n0 {"type":"poll","offsets":{"9":2},"msg_id":2}`, `6 send 5 n0 c3 {"type":"poll_ok","msgs":{"9":[[3,8],[4,9]]},"in_reply_to":2}`)
	explained(t, out).claims("wrong log", claim.WrongReply).hasDetail("skipped").
		states("n0", "key 9", "0.005 s", "3, 4", "message 7", "offset 2")
}

func TestNodesThatKeepWritesInAnotherOrderAreTheCause(t *testing.T) {
	reads := []checker.Event{{Process: 0, F: "txn"}, {Process: 1, F: "txn"}}
	key, five, six := json.RawMessage(`9`), json.RawMessage(`5`), json.RawMessage(`6`)
	w := checker.Witness{Kind: checker.Diverged, Value: key, Events: reads, Missed: []checker.Missed{{Key: key, Value: six, Reader: &reads[1]}, {Key: key, Value: five, Reader: &reads[0]}}}
	h := history.History{{Index: 0, Type: history.Invoke, F: "txn", Time: 7 * time.Millisecond}, {Index: 1, Type: history.OK, F: "txn", Time: 8 * time.Millisecond}}
	out := outcomeOf(t, checker.Results{Witnesses: []checker.Witness{w}}, h,
		`1 send 0 c2 n0 {"type":"txn","txn":[["w",9,5]],"msg_id":1}`, `1 recv 0 c2 n0`, `2 send 1 c3 n1 {"type":"txn","txn":[["w",9,6]],"msg_id":1}`, `2 recv 1 c3 n1`,
		`3 send 2 n0 n1 {"type":"put","key":9,"value":5}`, `3 send 3 n1 n0 {"type":"put","key":9,"value":6}`, `4 recv 2 n0 n1`, `5 recv 3 n1 n0`)
	out.Meta.NodeOf = func(process int) string { return []string{"n0", "n1"}[process] }
	explained(t, out).claims("kept writes", claim.NotKept).states("n0", "0.001 s", "0.005 s", "6", "n1", "0.002 s", "0.004 s", "5")
}

func TestFailedWriteIsNotBlamedForAValueThatAnotherWrote(t *testing.T) {
	var h history.History
	add := func(f, value string, end history.Type) checker.Event {
		for _, typ := range []history.Type{history.Invoke, end} {
			at := time.Duration(len(h)) * time.Millisecond
			h = append(h, history.Op{Index: len(h), Type: typ, F: f, Value: json.RawMessage(value), Time: at})
		}
		event := checker.EventOf(h[len(h)-2])
		event.Answered = h[len(h)-1].Time
		return *event
	}
	add("cas", `[7,[1,3]]`, history.Fail)
	add("write", `[7,3]`, history.OK)
	events := []checker.Event{add("write", `[7,4]`, history.OK), add("read", `[7,3]`, history.OK)}
	w := checker.Witness{Kind: checker.NotLinearizable, Value: json.RawMessage(`7`), Got: json.RawMessage(`3`), Events: events}
	out := outcomeOf(t, checker.Results{Witnesses: []checker.Witness{w}}, h)
	out.Options.NodeCount = 1
	explained(t, out).hasNoRule()
}

func TestAReadOfAFailedWriteNamesThatWrite(t *testing.T) {
	op := func(i int, typ history.Type, f, value, err string) history.Op {
		return history.Op{Index: i, Type: typ, F: f, Process: i / 2, Value: json.RawMessage(value), Time: time.Duration(i) * time.Millisecond, Error: json.RawMessage(err)}
	}
	h := history.History{
		op(0, history.Invoke, "write", `[7,3]`, ``), op(1, history.Fail, "write", `[7,3]`, `"full"`),
		op(2, history.Invoke, "read", `[7,null]`, ``), op(3, history.OK, "read", `[7,3]`, ``),
	}
	read := checker.EventOf(h[2])
	read.Did, read.Answered = "read 3", h[3].Time
	w := checker.Witness{Kind: checker.NotLinearizable, Value: json.RawMessage(`7`), Got: json.RawMessage(`3`), Events: []checker.Event{*read}}
	out := outcomeOf(t, checker.Results{Witnesses: []checker.Witness{w}}, h)
	explained(t, out).claims("old or failed write", claim.WrongReply).hasDetail("failed write").
		states("read 3", "key 7", "n0", "0.003 s", "3", "n0", "0.001 s")
	h[1].Type = history.Info
	explained(t, out).hasNoRule()
}

// n0 and n1 both read [] and write back a set with their own value.
func TestAValueThatAnotherWriteRemovedFromASetIsLostByThat(t *testing.T) {
	known, missed := checker.Event{Process: 0, Time: 6 * time.Millisecond, F: "add"}, checker.Event{Process: 1, Time: 90 * time.Millisecond, F: "read"}
	r := checker.Results{Witnesses: []checker.Witness{{Kind: checker.Lost, Value: json.RawMessage(`4`), Invoked: &known, Known: &known, LastMissed: &missed}}}
	out := outcomeOf(t, r, nil,
		`1 send 0 n0 seq-kv {"type":"read","key":"x","msg_id":1}`, `1 send 1 n1 seq-kv {"type":"read","key":"x","msg_id":1}`,
		`2 send 2 seq-kv n0 {"type":"read_ok","value":[],"in_reply_to":1}`, `2 send 3 seq-kv n1 {"type":"read_ok","value":[],"in_reply_to":1}`, `3 recv 2 seq-kv n0`, `3 recv 3 seq-kv n1`,
		`4 send 4 n0 seq-kv {"type":"write","key":"x","value":[4],"msg_id":2}`, `5 send 5 seq-kv n0 {"type":"write_ok","in_reply_to":2}`,
		`6 send 6 n1 seq-kv {"type":"write","key":"x","value":[5],"msg_id":2}`, `7 send 7 seq-kv n1 {"type":"write_ok","in_reply_to":2}`)
	explained(t, out).claims("overwritten value", claim.LostUpdate).blames("n1", `"x"`, "[5]").
		states("n1", "n0", "[4]", "[5]", `"x"`, "0.007 s")
}

// n0 reads 26 from seq-kv while the latest value is 30. The correct sum is 15
// in one case and 30 in the other.
func TestAnOldStateIsTheReasonOnlyIfTheLatestMakesTheAnswerRight(t *testing.T) {
	for sum, blamed := range map[int64]bool{15: false, 30: true} {
		read := history.Op{Index: 0, Type: history.OK, F: "read", Value: json.RawMessage(`26`), Time: 5 * time.Millisecond}
		r := checker.Results{Workload: sumOf(sum), Witnesses: []checker.Witness{{Kind: checker.WrongSum, Value: read.Value, Known: checker.EventOf(read), Note: "wrong"}}}
		h := history.History{{Index: 0, Type: history.Invoke, F: "read", Time: 5 * time.Millisecond}, {Index: 1, Type: history.OK, F: "read", Value: read.Value, Time: 9 * time.Millisecond}}
		out := outcomeOf(t, r, h,
			`1 send 0 n1 seq-kv {"type":"write","key":"x","value":26,"msg_id":1}`, `1 recv 0 n1 seq-kv`, `2 send 1 seq-kv n1 {"type":"write_ok","in_reply_to":1}`,
			`3 send 2 n1 seq-kv {"type":"write","key":"x","value":30,"msg_id":2}`, `3 recv 2 n1 seq-kv`, `4 send 3 seq-kv n1 {"type":"write_ok","in_reply_to":2}`,
			`5 send 4 c1 n0 {"type":"read","msg_id":1}`, `5 recv 4 c1 n0`, `6 send 5 n0 seq-kv {"type":"read","key":"x","msg_id":1}`, `6 recv 5 n0 seq-kv`,
			`6 send 8 n0 seq-kv {"type":"read","key":"x","msg_id":2}`, `6 recv 8 n0 seq-kv`, // for another client
			`7 send 6 seq-kv n0 {"type":"read_ok","value":26,"in_reply_to":1}`, `8 recv 6 seq-kv n0`, `8 send 9 seq-kv n0 {"type":"read_ok","value":26,"in_reply_to":2}`, `9 send 7 n0 c1 {"type":"read_ok","value":26,"in_reply_to":1}`)
		e := explained(t, out)
		if blamed {
			e.claims("stale sum", claim.StaleRead).blames("n0", `"x"`, "26").
				states("seq-kv may return stale values, unless the node first writes")
		} else {
			e.hasNoRule()
		}
	}
}

// sumOf is a counter workload's result with exactly one possible sum.
type sumOf int64

func (s sumOf) Off(sum *big.Int) *big.Int {
	return new(big.Int).Abs(new(big.Int).Sub(sum, big.NewInt(int64(s))))
}
func (sumOf) Verdict() checker.Verdict    { return checker.Invalid }
func (sumOf) Summary() string             { return "" }
func (sumOf) Reason() string              { return "" }
func (sumOf) FailureKind() string         { return "" }
func (sumOf) WitnessTitle() (string, int) { return "", 0 }

// A node compares the value, pauses while another node writes, and then writes.
func TestACompareAndSetInTwoStepsIsTheCause(t *testing.T) {
	op := func(i int, typ history.Type, process int, f, value string, ms int) history.Op {
		return history.Op{Index: i, Type: typ, F: f, Process: process, Value: json.RawMessage(value), Time: time.Duration(ms) * time.Millisecond}
	}
	for _, f := range []string{"cas", "write"} { // A plain write is meant to replace any value.
		swap := map[string]string{"cas": `[7,[0,1]]`, "write": `[7,1]`}[f]
		h := history.History{
			op(0, history.Invoke, 0, f, swap, 1), op(1, history.Invoke, 1, "write", `[7,3]`, 3), op(2, history.OK, 1, "write", `[7,3]`, 5),
			op(3, history.OK, 0, f, swap, 8), op(4, history.Invoke, 1, "read", `[7,null]`, 9), op(5, history.OK, 1, "read", `[7,1]`, 10),
		}
		read := checker.EventOf(h[4])
		read.Did, read.Answered = "read 1", h[5].Time
		out := outcomeOf(t, checker.Results{Witnesses: []checker.Witness{{Kind: checker.NotLinearizable, Value: json.RawMessage(`7`), Got: json.RawMessage(`1`), Events: []checker.Event{*checker.EventOf(h[0]), *checker.EventOf(h[1]), *read}}}}, h,
			`1 send 0 n0 lin-kv {"type":"read","key":"7","msg_id":1}`, `2 send 1 lin-kv n0 {"type":"read_ok","value":0,"in_reply_to":1}`, `2 recv 1 lin-kv n0`,
			`3 send 2 n1 lin-kv {"type":"write","key":"7","value":3,"msg_id":1}`, `4 send 3 lin-kv n1 {"type":"write_ok","in_reply_to":1}`,
			`6 send 4 n0 lin-kv {"type":"write","key":"7","value":1,"msg_id":2}`, `7 send 5 lin-kv n0 {"type":"write_ok","in_reply_to":2}`)
		out.Meta.NodeOf = func(process int) string { return []string{"n0", "n1"}[process] }
		r := explained(t, out)
		if f == "cas" {
			r.claims("lost update", claim.LostUpdate).blames("n0", `"7"`, "1")
		} else {
			r.hasNoRule()
		}
	}
}

func TestAKillBetweenTwoEqualIDsIsNamed(t *testing.T) {
	kill := history.Op{Index: 1, Type: history.Info, Process: history.Nemesis, F: "kill", Value: json.RawMessage(`{"n0":"killed"}`), Time: 2 * time.Millisecond}
	h := history.History{{Index: 0, Type: history.OK, F: "generate", Time: time.Millisecond}, kill, {Index: 2, Type: history.OK, F: "generate", Time: 3 * time.Millisecond}}
	w := checker.Witness{Kind: checker.Duplicated, Value: json.RawMessage(`1`), Events: []checker.Event{*checker.EventOf(h[0]), *checker.EventOf(h[2])}}
	out := outcomeOf(t, checker.Results{Witnesses: []checker.Witness{w}}, h)
	explained(t, out).claims("kill in between", claim.Kill).states("0.001 s", "0.003 s", "n0", "0.002 s")
}

func TestAnEchoOfAnotherRequestNamesThat(t *testing.T) {
	op := func(i int, typ history.Type, value string) history.Op {
		return history.Op{Index: i, Type: typ, F: "echo", Process: i % 2, Value: json.RawMessage(value), Time: time.Duration(i+1) * time.Millisecond}
	}
	h := history.History{op(0, history.Invoke, `"a"`), op(1, history.Invoke, `"b"`), op(2, history.OK, `"a"`), op(3, history.OK, `"b"`)}
	w := checker.Witness{Kind: checker.WrongEcho, Value: json.RawMessage(`"a"`), Got: json.RawMessage(`{"type":"echo_ok","echo":"b"}`), Invoked: checker.EventOf(h[0])}
	out := outcomeOf(t, checker.Results{Witnesses: []checker.Witness{w}}, h)
	explained(t, out).claims("other echo", claim.WrongReply).states(`"b"`, "0.002 s")
}

// Another transaction on the same node has appended 4 in the meantime.
func TestAWriteThatDropsAnAppendedValueIsTheCause(t *testing.T) {
	w := checker.Witness{Kind: "incompatible-order", Keys: []string{"13"}, Elements: []string{"1", "3", "4"},
		Because: []string{"T1 read key 13 = [1,3] and T2 read it as [1,4]: neither is a prefix of the other"}}
	out := outcomeOf(t, checker.Results{Witnesses: []checker.Witness{w}}, nil,
		`1 send 0 n0 lin-kv {"type":"write","key":"13","value":[1,4],"msg_id":1}`, `2 send 1 lin-kv n0 {"type":"write_ok","in_reply_to":1}`,
		`3 send 2 n0 lin-kv {"type":"write","key":"13","value":[1,3],"msg_id":2}`, `4 send 3 lin-kv n0 {"type":"write_ok","in_reply_to":2}`)
	out.Options.Workload = "txn-list-append"
	explained(t, out).claims("lost update", claim.LostUpdate).blames("n0", `"13"`, "[1,3]").
		states("n0", "[1,4]", "[1,3]", `"13"`, "0.004 s")
}

func TestThePollNamesTheLostMessageOfItsEntry(t *testing.T) {
	run := func(sends ...string) result {
		h := history.History{{Index: 0, Type: history.OK, F: "send", Value: json.RawMessage(`[["send","9",[2,7]]]`)}}
		w := checker.Witness{Kind: "poll-skip", Events: []checker.Event{*checker.EventOf(h[0])}}
		out := outcomeOf(t, checker.Results{Witnesses: []checker.Witness{w}}, h, slices.Concat([]string{
			`0 send 10 c2 n0 {"type":"send","key":"9","msg":7,"msg_id":1}`, `0 send 11 n0 c2 {"type":"send_ok","offset":2,"in_reply_to":1}`,
			`0 send 12 c2 n0 {"type":"send","key":"9","msg":8,"msg_id":2}`, `0 send 13 n0 c2 {"type":"send_ok","offset":3,"in_reply_to":2}`,
		}, sends, []string{
			`5 send 4 c3 n1 {"type":"poll","offsets":{"9":2},"msg_id":2}`, `6 send 5 n1 c3 {"type":"poll_ok","msgs":{"9":[[3,8]]},"in_reply_to":2}`,
		})...)
		return explained(t, out)
	}
	lost := []string{`1 send 0 n0 n1 {"type":"put","key":"9","offset":2,"msg":7}`, `1 lost 0 n0 n1 "partition"`}
	r := run(lost...).claims("wrong log", claim.LostMessage).states("n0", "n1", "0.001 s", trace.LossWords("partition"))
	r.expect("event", r.Cause.Events[0], claim.Event{Kind: claim.Lost, At: time.Millisecond, Src: "n0", Dest: "n1"})
	resent := append(lost, `2 send 1 n0 n1 {"type":"put","key":"9","offset":2,"msg":7}`, `3 recv 1 n0 n1`)
	run(resent...).claims("wrong log", "").states("offset 3", "message 7", "offset 2").omits("partition")
}

func TestExitHidesIsolationOnlyIfItCameBeforeTheFailure(t *testing.T) {
	known, missed := checker.Event{Process: 0, Time: 2 * time.Millisecond, F: "broadcast"}, checker.Event{Process: 1, Time: 90 * time.Millisecond, F: "read"}
	for _, exit := range []time.Duration{time.Millisecond, time.Second} {
		out := outcomeOf(t, checker.Results{
			Workload: &checker.Unparsed{Valid: checker.Invalid}, Net: &checker.Net{},
			Witnesses: []checker.Witness{{Kind: checker.Lost, Value: json.RawMessage(`19`), Invoked: &known, Known: &known, LastMissed: &missed}},
			Problems: []checker.Problem{{Node: "n2", Kind: checker.Exit, First: exit,
				Stderr: []string{"panic: boom", "goroutine 9 [running]:", "main.main()", "\t/src/main.go:81 +0x2"}}},
		}, nil)
		out.Options.NodeCount = 3
		out.Meta.NodeOf = func(process int) string { return []string{"n0", "n1"}[process] }
		out.Meta.Dir = ""
		r := explained(t, out)
		if exit < missed.Time {
			r.hasNoRule().hasOrder("exit n2, *").states("n2", "0.090 s", "n2")
		} else {
			r.claims("isolation", claim.Isolation).hasOrder("*, exit n2").states("19", "n2", "1.000 s", "main.go:81")
		}
	}
}

func TestAbortedReadNamesTheErrorThatFollowedTheWrite(t *testing.T) {
	const ms = time.Millisecond
	write, read := json.RawMessage(`[["w",5,11]]`), json.RawMessage(`[["r",5,null]]`)
	h := history.History{
		{Index: 0, Process: 0, Type: history.Invoke, F: "txn", Value: write, Time: ms},
		{Index: 1, Process: 1, Type: history.Invoke, F: "txn", Value: read, Time: 3 * ms},
		{Index: 2, Process: 1, Type: history.OK, F: "txn", Value: json.RawMessage(`[["r",5,11]]`), Time: 5 * ms},
		{Index: 3, Process: 0, Type: history.Fail, F: "txn", Value: write, Time: 7 * ms},
	}
	w := checker.Witness{Kind: "G1a", Because: []string{"T1 read 11 from key 5, which T2 wrote although T2 failed"}, Events: []checker.Event{
		{Index: 2, Process: 1, F: "txn", Time: 3 * ms, Answered: 5 * ms}, {Index: 3, Process: 0, F: "txn", Time: ms, Answered: 7 * ms}}}
	out := outcomeOf(t, checker.Results{Witnesses: []checker.Witness{w}}, h,
		`1 send 1 c1 n0 {"type":"txn","txn":[["w",5,11]],"msg_id":1}`,
		`2 send 2 n0 lin-kv {"type":"write","key":"5","value":11,"msg_id":1}`,
		`2 send 3 lin-kv n0 {"type":"write_ok","in_reply_to":1}`,
		`2 recv 3 lin-kv n0`,
		`3 send 4 c2 n0 {"type":"txn","txn":[["r",5,null]],"msg_id":1}`,
		`4 send 5 n0 lin-kv {"type":"read","key":"5","msg_id":2}`,
		`4 send 6 lin-kv n0 {"type":"read_ok","value":11,"in_reply_to":2}`,
		`5 send 7 n0 c2 {"type":"txn_ok","txn":[["r",5,11]],"in_reply_to":1}`,
		`6 send 8 n0 lin-kv {"type":"cas","key":"lock","from":1,"to":0,"msg_id":3}`,
		`6 send 9 lin-kv n0 {"type":"error","code":22,"in_reply_to":3}`,
		`6 recv 9 lin-kv n0`,
		`7 send 10 n0 c1 {"type":"error","code":22,"in_reply_to":1}`)
	explained(t, out).hasNoRule().states(`"code":22`, "0.007 s", `"key":"5","value":11`, "write_ok", `"key":"lock"`, `"code":22`)
}

func TestGoldenLateCrashIsNotTheReasonWhyAValueWasNotSent(t *testing.T) {
	known, missed := checker.Event{Process: 0, Time: 2 * time.Millisecond, F: "broadcast"}, checker.Event{Process: 1, Time: 9 * time.Second, F: "read"}
	out := outcomeOf(t, checker.Results{
		Witnesses: []checker.Witness{{Kind: checker.Lost, Value: json.RawMessage(`19`), Invoked: &known, Known: &known, LastMissed: &missed}},
		Problems:  []checker.Problem{{Node: "n0", Kind: checker.Exit, First: 2 * time.Second}},
	}, nil, `1 send 3 c2 n0 {"type":"broadcast","message":19,"msg_id":1}`, `1 recv 3 c2 n0`,
		`2 send 4 n0 c2 {"type":"broadcast_ok","in_reply_to":1}`, `3 send 5 n2 n1 {"type":"gossip","messages":[18]}`, `4 recv 5 n2 n1`)
	out.Meta.NodeOf = func(process int) string { return []string{"n0", "n2"}[process] }
	explained(t, out).hasNoRule().reads("n0 exited at 2.000 s. In addition, the value 19, acknowledged by n0 at 0.002 s," +
		" is missing from a read of n2 at 9.000 s. Eddy could not confirm that the exit of n0 caused this.")
}

func TestMessageToTheClientNamesItsSenderIfThatIsAnotherNode(t *testing.T) {
	for reply, linked := range map[string]bool{`{"type":"error","code":13,"in_reply_to":1}`: true, `{"type":"echo_ok"}`: false} {
		h, messages := echoed(reply)
		messages[2], messages[3] = `2 send 1 n1 c2 `+reply, `3 recv 1 n1 c2`
		out := outcomeOf(t, checker.Results{Stats: checker.CheckStats(h, nil)}, h, messages...)
		r := explained(t, out)
		if linked {
			r.states("n1", reply, "0.002 s").expect("sender", r.d.requests[0].repliedBy, "n1")
		} else {
			r.states(reply, "n1").expect("reply", r.d.requests[0].reply, "")
		}
	}
}

func TestWriteThatLoweredASumIsNamedUnlessTheKeyWasRepaired(t *testing.T) {
	for last, named := range map[string]bool{"4": true, "9": false} {
		read := history.Op{Index: 1, Type: history.OK, F: "read", Value: json.RawMessage(`4`), Time: 30 * time.Millisecond}
		r := checker.Results{Workload: sumOf(9), Witnesses: []checker.Witness{{Kind: checker.WrongSum, Value: read.Value, Known: checker.EventOf(read), Note: "wrong"}}}
		var messages []string
		write := func(at int, node, value string) {
			messages = append(messages, storeAccess(at, node, `"type":"write","key":"x","value":`+value, `"type":"write_ok"`)...)
		}
		messages = append(messages, `1 send 1 c1 n2 {"type":"add","delta":9,"msg_id":1}`, `1 send 2 n2 c1 {"type":"add_ok","in_reply_to":1}`)
		write(2, "n0", "1")
		write(3, "n1", "6")
		write(4, "n0", "3")
		write(5, "n0", "4")
		messages = append(messages, storeAccess(6, "n0", `"type":"read","key":"x"`, `"type":"read_ok","value":4`)...)
		if last != "4" {
			write(7, "n1", last)
		}
		out := outcomeOf(t, r, historyOf(`1 0 invoke add 9`, `1 0 ok add 9`), messages...)
		e := explained(t, out)
		if named {
			e.claims("excess write", claim.LostUpdate).blames("n0", `"x"`, "3").states("n0", "n1", "6", "3").follows("lin-kv:41")
		} else {
			e.hasNoRule()
		}
	}
}

func TestFailureWithoutACauseIsRepeatedWithoutPauses(t *testing.T) {
	for withoutPauses, named := range map[checker.Verdict]bool{checker.Valid: true, checker.Invalid: false} {
		h, messages := echoed(`{"type":"echo_ok","echo":"x","in_reply_to":1}`)
		w := checker.Witness{Kind: checker.Duplicated, Value: json.RawMessage(`1`), Events: []checker.Event{*checker.EventOf(h[0])}}
		out := outcomeOf(t, checker.Results{Net: new(checker.Net), Witnesses: slices.Repeat([]checker.Witness{w}, recurrencesMin)}, h, messages...)
		out.Run.Pauses = []goroutines.Pause{{Node: "n0", Place: "main.go:9", At: time.Millisecond, For: time.Millisecond},
			{Node: "n1", Place: "other.go:1", For: time.Second}, {Node: "n0", Place: "other.go:2", At: time.Second, For: time.Second}}
		r := explainedWith(t, out, func(o testbench.Options, _ testbench.Recorder) testbench.Outcome {
			if o.Pauses != goroutines.PausesNever {
				return *out
			}
			return testbench.Outcome{Results: checker.Results{Valid: withoutPauses}}
		})
		r.omits("other.go").expect("needs pauses", slices.Contains(r.Needs, "--pauses"), named)
		if named {
			r.states("--pauses never", "n0", "main.go:9", "0.001 s", "0.002 s")
		} else {
			r.omits("--pauses").omits("main.go:9")
		}
	}
}

func TestAKillAfterTheQuotedOperationsIsNotNamed(t *testing.T) {
	var h history.History
	generate := func(process int, at time.Duration) checker.Event {
		h = append(h, history.Op{Index: len(h), Type: history.Invoke, Process: process, F: "generate", Time: at})
		h = append(h, history.Op{Index: len(h), Type: history.OK, Process: process, F: "generate", Time: at, Value: json.RawMessage(`1`)})
		return *checker.EventOf(h[len(h)-1])
	}

	first, second := generate(0, time.Millisecond), generate(1, 2*time.Millisecond)
	h = append(h, history.Op{Index: len(h), Type: history.Info, Process: history.Nemesis, F: "kill", Value: json.RawMessage(`{"n1":"killed"}`), Time: time.Second})
	third := generate(1, 2*time.Second)

	w := checker.Witness{Kind: checker.Duplicated, Value: json.RawMessage(`1`), Events: []checker.Event{first, second, third}}
	explained(t, outcomeOf(t, checker.Results{Witnesses: []checker.Witness{w}}, h)).omits("kill")
}
