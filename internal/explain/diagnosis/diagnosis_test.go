package diagnosis

import (
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"eddy/internal/cluster"
	"eddy/internal/explain/claim"
	"eddy/internal/stored"
	"eddy/internal/stored/model"
	"eddy/testbench"
	"eddy/trace"
	"eddy/workload/checker"
	"eddy/workload/history"
)

// kafkaRun returns the outcome of a run in which a client
// polls once and then commits.
func kafkaRun(t *testing.T, w checker.Witness, problems ...checker.Problem) (out *testbench.Outcome) {
	t.Helper()
	dir := t.TempDir()
	messages := `{"time":1000000,"type":"send","id":1,"src":"c3","dest":"n0","body":{"type":"poll","offsets":{"8":7},"msg_id":94}}
{"time":1100000,"type":"recv","id":1,"src":"c3","dest":"n0"}
{"time":2000000,"type":"send","id":2,"src":"n0","dest":"c3","body":{"type":"poll_ok","msgs":{"8":[[9,10],[8,9]]},"in_reply_to":94}}
{"time":2100000,"type":"send","id":3,"src":"c3","dest":"n0","body":{"type":"commit_offsets","offsets":{"8":9},"msg_id":95}}
{"time":3000000,"type":"send","id":4,"src":"n0","dest":"c3","body":{"type":"commit_offsets_ok","in_reply_to":95}}
`
	if err := os.WriteFile(filepath.Join(dir, stored.MessagesFile), []byte(messages), 0o644); err != nil {
		t.Fatal(err)
	}
	out = &testbench.Outcome{History: history.History{
		{Index: 0, Time: time.Millisecond, Type: history.Invoke, F: "poll"},
		{Index: 1, Time: 3 * time.Millisecond, Type: history.OK, F: "poll", Value: json.RawMessage(`{"8":[[9,10],[8,9]]}`)},
	}}
	out.Meta.NodeOf = func(int) string { return "n0" }
	out.Meta.Dir = dir
	out.Results.Witnesses, out.Results.Problems = []checker.Witness{w}, problems
	return out
}

func pollWitness() checker.Witness {
	return checker.Witness{Kind: "int-nonmonotonic-poll", Value: json.RawMessage(`[10,9]`), Keys: []string{"8"}, Note: "key 8: one poll shows 10, then 9",
		Events: []checker.Event{{Index: 1, Time: 3 * time.Millisecond}}}
}

func TestAWrongPollIsShownByThePollAndNotByTheCommitThatFollowsIt(t *testing.T) {
	out := kafkaRun(t, pollWitness())
	explained(t, out).hasNoRule().follows("c3/94").omits("commit_offsets").
		states(pollWitness().Note, "n0", `{"type":"poll","offsets":{"8":7},"msg_id":94}`, "0.001 s", `[[9,10],[8,9]]`, "0.002 s")
}

func TestAlteredReplyIsNotSaidToLeadToAnAnomaly(t *testing.T) {
	for _, c := range []struct {
		workload    checker.Verdict
		first       time.Duration
		rule, order string
	}{
		{checker.Invalid, time.Millisecond, "", "altered reply n0, *"},
		{checker.Invalid, time.Second, "", "*"},
		{checker.Valid, time.Millisecond, "altered reply", "*"}, // The checker allows the anomaly.
	} {
		altered := checker.Problem{Node: "n0", Kind: cluster.KindAlteredReply, Text: "replied with another.", First: c.first}
		out := kafkaRun(t, pollWitness(), altered)
		out.Results.Workload = &checker.Unparsed{Valid: c.workload}
		r := explained(t, out).hasOrder(c.order)
		r.expect("rule", r.Cause.Rule, c.rule).expect("anomaly", strings.Contains(r.Text, pollWitness().Note), c.rule == "")
		r.expect("reply comes first", strings.HasPrefix(r.Text, "n0 "+altered.Text), c.first < time.Second)
	}
}

func TestAKindOfOperationOfWhichNoneSucceedsComesBeforeWhatFollowedFromIt(t *testing.T) {
	w := checker.Witness{Kind: "unseen", Keys: []string{"8"}, Note: "key 8: 1 message, acknowledged and never polled: 1", Events: []checker.Event{{Index: 1}}}
	out := kafkaRun(t, w)
	out.History[1].Type, out.History[1].Error = history.Info, json.RawMessage(`"indeterminate: malformed reply {\"type\":1}"`)
	out.Results.Stats.Valid = checker.Invalid
	out.Results.Stats.ByF = map[string]checker.Counts{"poll": {Valid: checker.Invalid, Count: 1, InfoCount: 1}}
	explained(t, out).hasNoRule().hasOrder("*").omits(w.Note).states("poll", "n0", "0.001 s", "0.003 s", `{"type":1}`, `{"type":"poll"`)
}

func TestADuplicatedIDIsShownByTheAnswersThatTheSentenceNames(t *testing.T) {
	w := checker.Witness{Kind: checker.Duplicated, Value: json.RawMessage(`7`), Events: []checker.Event{{Index: 1}, {Index: 3}, {Index: 5}}}
	out := &testbench.Outcome{}
	out.Results.Witnesses = []checker.Witness{w}
	if _, ops := diagnose(model.Of(nil), nil, out).describeFailure(); !slices.Equal(ops, []int{1, 3}) {
		t.Errorf("got %v, want the operations [1 3]", ops)
	}
}

func TestOutageBeforeTheFinalReadsIsShownByItsFirstFailure(t *testing.T) {
	h := history.History{
		{Type: history.Invoke}, {Type: history.Fail}, {Type: history.Invoke}, {Type: history.OK, Time: time.Second},
		{Type: history.Invoke}, {Type: history.Info}, {Type: history.Invoke, Final: true}, {Type: history.Info, Final: true},
	}
	out := outcomeOf(t, checker.Results{Witnesses: []checker.Witness{{Kind: checker.Unreadable, Count: 1, Known: &checker.Event{Index: 7}}}}, h)
	if text, ops := diagnose(model.Of(nil), nil, out).describeFailure(); !strings.Contains(text, "1.000 s") || !slices.Equal(ops, []int{5}) {
		t.Errorf("got %q with the operations %v, want operation 5 at 1.000 s", text, ops)
	}
	h[1].Process = history.Nemesis // The operation may have failed because of a fault.
	if text, ops := diagnose(model.Of(nil), nil, out).describeFailure(); !slices.Equal(ops, []int{7}) {
		t.Errorf("with a fault: %v: %s", ops, text)
	}
}

func TestReadsAfterRecoveryThatFailAsAllTransactionsDidAreNotTheFirstThing(t *testing.T) {
	w := checker.Witness{Kind: checker.Unreadable, Count: 1, Known: &checker.Event{Index: 3}}
	out := &testbench.Outcome{History: history.History{
		{Index: 0, Type: history.Invoke, F: "txn"}, {Index: 1, Type: history.Fail, F: "txn", Error: json.RawMessage(`["txn-conflict","aborted"]`)},
		{Index: 2, Type: history.Invoke, F: "txn"}, {Index: 3, Type: history.Fail, F: "txn", Error: json.RawMessage(`["txn-conflict","aborted"]`)},
	}}
	out.Results.Witnesses = []checker.Witness{w}
	if text, ops := diagnose(model.Of(nil), nil, out).describeFailure(); !slices.Equal(ops, []int{3}) {
		t.Errorf("got %q with the operations %v, want operation 3", text, ops)
	}
	out.Results.Stats.Valid = checker.Invalid
	out.Results.Stats.ByF = map[string]checker.Counts{"txn": {Valid: checker.Invalid}}
	if text, ops := diagnose(model.Of(nil), nil, out).describeFailure(); !strings.Contains(text, "txn-conflict") || !slices.Equal(ops, []int{0}) {
		t.Errorf("got %q with the operations %v, want the txn-conflict of operation 0", text, ops)
	}
}

// In virtual time, a busy client sends its next request at the instant when the
// previous reply arrives.
func TestTheRequestOfAnOperationIsNotTheNextOneOfItsClient(t *testing.T) {
	dir := t.TempDir()
	messages := `{"time":1000000,"type":"send","id":1,"src":"c3","dest":"n0","body":{"type":"read","key":5,"msg_id":1}}
{"time":1000000,"type":"send","id":2,"src":"c4","dest":"n0","body":{"type":"read","key":6,"msg_id":1}}
{"time":5000000,"type":"send","id":3,"src":"n0","dest":"c3","body":{"type":"read_ok","value":1,"in_reply_to":1}}
{"time":5000000,"type":"send","id":4,"src":"c3","dest":"n0","body":{"type":"read","key":6,"msg_id":2}}
{"time":6000000,"type":"send","id":5,"src":"n0","dest":"c4","body":{"type":"read_ok","value":2,"in_reply_to":1}}
`
	if err := os.WriteFile(filepath.Join(dir, stored.MessagesFile), []byte(messages), 0o644); err != nil {
		t.Fatal(err)
	}
	run, err := trace.Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	entry := func(ms time.Duration, process int, kind history.Type) history.Op {
		return history.Op{Time: ms * time.Millisecond, Process: process, Type: kind, F: "read"}
	}
	d := diagnose(model.Of(run), nil, &testbench.Outcome{History: history.History{
		entry(1, 0, history.Invoke), entry(1, 1, history.Invoke), entry(5, 0, history.OK), entry(5, 0, history.Invoke), entry(6, 1, history.OK),
	}})
	for i, want := range []string{"c3/1", "c4/1", "c3/2"} {
		if got := d.requestName(d.ops[i]); got != want {
			t.Errorf("operation %d has the request %q, not %s", i, got, want)
		}
	}
}

func TestNodesThatNeverWriteToEachOtherAreToldSo(t *testing.T) {
	out := &testbench.Outcome{Options: testbench.Options{NodeCount: 2}}
	out.Meta.NodeOf = func(int) string { return "n0" } // It shows that the options are known.
	out.Results.Net, out.Results.Workload = &checker.Net{}, &checker.Unparsed{Valid: checker.Invalid}
	out.Results.Witnesses = []checker.Witness{{Kind: checker.Lost, Value: json.RawMessage("1"), Known: &checker.Event{}}}
	explained(t, out).claims("isolation", claim.Isolation).states("1", "0.000 s", "2 nodes")
	forwarded := *out
	forwarded.Run.Tolerated = []checker.Problem{{About: cluster.AboutForeignReply}}
	explained(t, &forwarded).omits("never sent each other")
	out.Results.Net.Packets = 1
	explained(t, out).hasNoRule()
	out.Results.Net.Packets, out.Results.Net.Servers.MsgCount = 0, 1
	explained(t, out).hasNoRule()
}

func TestCrashComesBeforeTheMessagesThatItLeftUnpolled(t *testing.T) {
	w := checker.Witness{Kind: "unseen", Keys: []string{"8"}, Note: "key 8: 1 message acknowledged but never polled: 1", Events: []checker.Event{{Index: 1}}}
	exit := checker.Problem{Node: "n0", Kind: checker.Exit, First: time.Second}
	explained(t, kafkaRun(t, w, exit)).claims("exited node", claim.NodeStopped).hasOrder("*").
		states("n0", "1.000 s", uncheckedLink, w.Note)
	exit.Node = "n1"
	explained(t, kafkaRun(t, w, exit)).hasNoRule()
}

// withFault appends the invocation and the completion of a fault to a history.
func withFault(h history.History, f, result string) history.History {
	return append(h, history.Op{Index: len(h), Process: history.Nemesis, Type: history.Info, F: f},
		history.Op{Index: len(h) + 1, Process: history.Nemesis, Type: history.Info, F: f, Value: json.RawMessage(result)})
}

func TestPartitionIsNamedOnlyIfAMessageWasLost(t *testing.T) {
	h, messages := echoed(`{"type":"echo_ok","echo":"b","in_reply_to":1}`)
	h = withFault(h, "start-partition", `["isolated",{"n0":["n2"],"n2":["n0"]}]`)
	passes := func(testbench.Options, testbench.Recorder) testbench.Outcome {
		return testbench.Outcome{Results: checker.Results{Valid: checker.Valid}}
	}
	for _, lost := range [][]string{nil, {`4 send 2 n0 n1 {"type":"copy"}`, `4 lost 2 n0 n1 "partition"`}} {
		out := outcomeOf(t, checker.Results{Net: &checker.Net{}}, h, slices.Concat(messages, lost)...)
		out.Options.Nemesis = []string{"partition"}
		r := explainedWith(t, out, passes)
		r.states(r.Needs...).expect("needs a partition", slices.Contains(r.Needs, "--nemesis partition"), lost != nil)
	}
}

func TestFaultsNamesOnlyWhatRerunsHaveShown(t *testing.T) {
	h, messages := echoed(`{"type":"echo_ok","echo":"b","in_reply_to":1}`)
	faults := []string{"loss", "pause", "reorder", "duplicate"}
	for _, f := range faults {
		h = withFault(h, f, `{"n0":"paused"}`)
	}
	failsRarely := func(o testbench.Options, _ testbench.Recorder) testbench.Outcome {
		return testbench.Outcome{Results: checker.Results{Valid: checker.VerdictOf(!slices.Equal(o.Nemesis, faults[3:]))}}
	}
	out := outcomeOf(t, checker.Results{Net: &checker.Net{}}, h, messages...)
	out.Options.Nemesis = faults
	explainedWith(t, out, failsRarely).states("same way with --nemesis duplicate alone", "pass without --nemesis duplicate").omits("and also").omits("pause")
	out.Results.Net.All.MsgCount = faultRunsMessagesMax / (2 * seedsWithoutFault)
	explainedWith(t, out, failsRarely).states("without --nemesis pause", "by chance", "could not test --nemesis reorder and --nemesis duplicate")
}

func TestErrorOfAStoreIsNamedIfTheReplyHasItsCode(t *testing.T) {
	for code, named := range map[string]bool{"20": true, "13": false} {
		h, messages := echoed(`{"type":"error","code":` + code + `,"in_reply_to":1}`)
		out := outcomeOf(t, checker.Results{}, h, slices.Insert(messages, 2,
			`1 send 5 n0 lin-kv {"type":"read","key":"total","msg_id":1}`,
			`1 send 6 lin-kv n0 {"type":"error","code":20,"in_reply_to":1}`)...)
		r := explained(t, out)
		if named {
			r.claims("store error", claim.WrongReply).hasDetail("never written").states("lin-kv", `"total"`, "n0", "0.001 s")
		} else {
			r.hasNoRule()
		}
	}
}

func TestExitIsNotPutBeforeASumThatNoLossExplains(t *testing.T) {
	for value, want := range map[string]string{"9": "*, impossible read, exit n1", "3": "exit n1, *"} {
		out := &testbench.Outcome{History: history.History{
			{Index: 0, Type: history.Invoke, F: "add", Value: json.RawMessage("5")},
			{Index: 1, Type: history.OK, F: "add", Value: json.RawMessage("5")},
			{Index: 2, Time: 2 * time.Second, Type: history.Invoke, F: "read", Final: true},
			{Index: 3, Time: 2 * time.Second, Type: history.OK, F: "read", Value: json.RawMessage(value), Final: true},
		}}
		out.Meta.NodeOf = func(int) string { return "n0" }
		out.Results.Witnesses = []checker.Witness{{Kind: checker.WrongSum, Value: json.RawMessage(value), Note: "not 5",
			Known: checker.EventOf(out.History[3])}}
		out.Results.Problems = []checker.Problem{{Node: "n1", Kind: checker.Exit, First: time.Second}}
		r := explained(t, out).hasOrder(want)
		if value == "9" {
			r.states("n0", "9", "0 to 5", "n1")
		}
	}
}

func TestMalformedReplyThatFailsAllAssignsComesFirst(t *testing.T) {
	out := kafkaRun(t, pollWitness())
	out.History = append(out.History, history.Op{Index: 2, Process: 1, Type: history.Invoke, F: "assign"},
		history.Op{Index: 3, Process: 1, Type: history.Info, F: "assign", Error: json.RawMessage(`"malformed reply"`)})
	out.Results.Stats.Valid = checker.Invalid
	out.Results.Stats.ByF = map[string]checker.Counts{"assign": {Valid: checker.Invalid}}
	explained(t, out).hasNoRule().hasOrder("failed requests, *").
		states("assign", "malformed reply", "key 8")
}

func TestASilentNodeIsExplainedByWhereItsGoroutinesWait(t *testing.T) {
	silence := checker.Problem{Node: "n0", Kind: cluster.KindSilence, Text: "stopped replying at 0.5 s.", Stack: []string{
		"n0: 2 goroutines wait at main.go:31 [chan receive]", "n1: 1 goroutine waits at main.go:9 [sleep]"}}
	out := outcomeOf(t, checker.Results{Problems: []checker.Problem{silence}}, nil)
	explained(t, out).hasOrder("*").states("n0", silence.Text, "main.go:31 [chan receive]").omits("main.go:9")
}

func TestProblemsWithTheSameTimeAreNotOrdered(t *testing.T) {
	out := outcomeOf(t, checker.Results{Problems: []checker.Problem{
		{Node: "n0", Kind: "malformed line", Text: "printed a line that is not a message.", First: time.Second},
		{Node: "n0", Kind: checker.Exit, Text: "exited during the run with exit status 2.", First: time.Second},
	}}, nil)
	explained(t, out).hasOrder("*, exit n0").states(out.Results.Problems[0].Text, "n0", "1.000 s")
}

func TestRequestsThatAllFailAreMentionedOnlyIfTheyFailedBeforeAnExit(t *testing.T) {
	for exit, want := range map[time.Duration]string{
		time.Second:          "failed requests, *",
		2 * time.Millisecond: "*",
	} {
		h, messages := echoed(`{"type":"error","code":13,"in_reply_to":1}`)
		out := outcomeOf(t, checker.Results{Problems: []checker.Problem{{Node: "n0", Kind: checker.Exit, First: exit}}}, h, messages...)
		out.Results.Stats.Valid = checker.Invalid
		out.Results.Stats.ByF = map[string]checker.Counts{"echo": {Valid: checker.Invalid}}
		r := explained(t, out).hasOrder(want)
		if exit == time.Second {
			r.states("echo", `{"type":"error"`, "n0", "1.000 s")
		} else {
			r.states("n0", "0.002 s").omits("echo")
		}
	}
}

func TestSilenceAndIgnoredOutputPrecedeALaterAnomaly(t *testing.T) {
	for _, c := range []struct {
		problem checker.Problem
		want    string
	}{
		{checker.Problem{Kind: cluster.KindSilence, Text: "stopped replying.", Stack: []string{"n1: 9 goroutines wait at main.go:49"}}, "main.go:49"},
		{checker.Problem{Kind: "malformed line", Text: "printed a line that is not a message.", Line: "debug"}, "debug"},
	} {
		c.problem.Node, c.problem.First = "n1", time.Millisecond
		out := kafkaRun(t, pollWitness(), c.problem)
		out.Run.Tolerated = []checker.Problem{{Node: "n0", Kind: "second reply", Text: "sent a duplicate reply."}} // It is harmless.
		explained(t, out).hasOrder(c.problem.Kind+" n1, *").states("n1", c.problem.Text, c.want, "key 8").omits("duplicate")
	}
}

func TestUnansweredFinalReadIsExplainedByWhereGoroutinesWait(t *testing.T) {
	out := outcomeOf(t, checker.Results{}, history.History{
		{Index: 0, Type: history.Invoke, F: "add"},
		{Index: 1, Type: history.Info, F: "add", Error: json.RawMessage(`"net-timeout"`)},
		{Index: 2, Time: time.Second, Type: history.Invoke, Process: 1, F: "read", Final: true},
		{Index: 3, Time: 6 * time.Second, Type: history.Info, Process: 1, F: "read", Final: true, Error: json.RawMessage(`"net-timeout"`)},
	}, `1000 send 0 c2 n0 {"type":"read","msg_id":1}`, `1000 recv 0 c2 n0`)
	out.Run.Hang.Stack = []string{"n1: 1 goroutine waits at main.go:9", "n0: 3 goroutines wait at main.go:31"}
	explained(t, out).hasNoRule().states("n0", "1.000 s", "main.go:31")
}

func TestUnansweredRequestsFollowAnAnomaly(t *testing.T) {
	out := kafkaRun(t, pollWitness())
	out.Run.Unanswered = "2 requests were never answered"
	out.Run.Hang = testbench.Hang{Nodes: []string{"n1"}, Stack: []string{"n1: 2 goroutines wait at main.go:9"}}
	explained(t, out).hasNoRule().hasOrder("*, unanswered").
		states("key 8", "2 requests", "n1", "main.go:9")
}

func TestLateReplyIsExplainedByWhatHappenedMeanwhile(t *testing.T) {
	late := checker.Problem{Node: "n0", Kind: "unknown address", Text: "replied to client c2, which had already closed.",
		Line: `{"src":"n0","dest":"c2","body":{"in_reply_to":1}}`, First: 6 * time.Second}
	rejected := func(at int, key string) []string {
		return storeAccess(at, "n0", `"type":"cas","key":"`+key+`"`, `"type":"error","code":22`)
	}
	out := outcomeOf(t, checker.Results{Problems: []checker.Problem{late}}, nil, slices.Concat(rejected(1, "other"),
		[]string{`2 send 1 c2 n0 {"type":"add","msg_id":1}`}, rejected(3, "k"), rejected(5999, "k"), rejected(7000, "other"))...)
	explained(t, out).hasNoRule().omits(`"other"`).
		states(`"add"`, "0.002 s", `"code":22`, "0.003 s", `"code":22`, "5.999 s")
}

func TestASecondReplyToAClosedClientIsNotBlamedOnADelay(t *testing.T) {
	late := checker.Problem{Node: "n0", Kind: "unknown address", Text: "replied to client c2, which had already closed.",
		Line: `{"src":"n0","dest":"c2","body":{"in_reply_to":1}}`, First: time.Second}
	out := outcomeOf(t, checker.Results{Problems: []checker.Problem{late}}, nil, `2 send 0 c2 n1 {"type":"add","msg_id":1}`,
		`3 send 1 lin-kv n0 {"type":"error","code":22,"in_reply_to":1}`, `4 send 2 n1 c2 {"type":"add_ok","in_reply_to":1}`)
	explained(t, out).hasNoRule().states("0.002 s", "n1", "0.004 s")
}

func TestWitnessThatIsOnlyAFindingDoesNotExplainTheVerdict(t *testing.T) {
	out := kafkaRun(t, pollWitness())
	out.History[1].Type, out.History[1].Error = history.Fail, json.RawMessage(`"txn-conflict"`)
	out.Results.Workload, out.Results.Availability.Valid = &checker.Unparsed{Valid: checker.Valid}, checker.Invalid
	explained(t, out).omits(pollWitness().Note).omits("could not determine").states("availability", "txn-conflict")

	out.Results.Availability.Valid = checker.Valid
	explained(t, out).states(pollWitness().Note)

	out.Results.Problems = []checker.Problem{{Node: "n0", Kind: cluster.KindSilence, Text: "stopped replying.", First: time.Second}}
	explained(t, out).omits(pollWitness().Note).states("n0 stopped replying.")
}

func TestMessageWithoutATypeIsNamedIfNoCauseIsKnown(t *testing.T) {
	out := kafkaRun(t, pollWitness())
	out.Run.Tolerated = []checker.Problem{{Node: "n0", Kind: "untyped message", Text: "sent n1 a message without a type."}}
	explained(t, out).states(pollWitness().Note, "In addition, n0 sent n1 a message without a type.")
}
