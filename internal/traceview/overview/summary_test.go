package overview_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"eddy/internal/stored/model"
	"eddy/internal/test/tracetest"
	"eddy/internal/traceview/overview"
	"eddy/internal/traceview/timeline"
	"eddy/trace"
	"eddy/workload/checker"
)

func TestSummaryCountsAndPointsAtWhatStandsOut(t *testing.T) {
	s, err := overview.Summarise(model.Of(tracetest.Story(t, tracetest.StoryJournal)))
	if err != nil {
		t.Fatal(err)
	}
	if s.Records != 18 || len(s.Nodes) != 3 || s.Messages != 3 || s.Ops != 1 || s.Lost["loss"] != 1 || s.Lost["partition"] != 1 {
		t.Errorf("%d records, %d nodes, %d messages, %d ops, lost %v", s.Records, len(s.Nodes), s.Messages, s.Ops, s.Lost)
	}
	var links overview.ActorSummary
	for _, a := range s.Actors {
		if a.Path == "gossip/link/*" {
			links = a
		}
	}
	if links.Actors != 2 || links.Handled != 3 || links.Deepest != 2 || links.Retries != 1 || links.WaitMax != 40 {
		t.Errorf("the links are %+v", links)
	}
	if len(s.Retriers) != 1 || s.Retriers[0].Src != "n1" || s.Retriers[0].Dest != "n2" {
		t.Errorf("retriers: %+v", s.Retriers)
	}
	if s.Missed != 1 || len(s.Missing) != 1 || s.Missing[0].Value != "7" || strings.Join(s.Missing[0].Without, " ") != "n3" {
		t.Errorf("missing: %+v", s.Missing)
	}
	if j := s.Missing[0]; j.Took != 1000 || len(j.Path) != 2 || j.Path[0].Node != "n1" || j.Path[1].Node != "n2" || len(s.Slowest) > 0 || s.Slowest == nil {
		t.Errorf("a value that is missing on n3 has the path %+v, and the slowest values are %+v", j.Path, s.Slowest)
	}
	var text bytes.Buffer
	if err := s.WriteText(&text); err != nil || !strings.Contains(text.String(), "value 7 is missing on n3") {
		t.Errorf("want \"value 7 is missing on n3\", got the error %v and:\n%s", err, text.String())
	}
}

func TestNoMoreIsKeptThanActorsLinksAndValuesNeed(t *testing.T) {
	var log strings.Builder
	for i := range 20_000 {
		fmt.Fprintf(&log, `{"time":%d,"event":"receive","node":"n1","actor":"gossip","type":"gossip","id":"n2/%d","depth":1,"waited_ns":%d,"clock":%d}`+"\n", 1000+i, i, i, i)
	}
	s, err := overview.Summarise(model.Of(tracetest.RunOf(t, map[string]string{"n1": log.String()}, "")))
	if err != nil || s.Records != 20_000 || len(s.Actors) != 1 {
		t.Fatalf("got %+v, %v, want 20,000 records of one actor", s, err)
	}
	for _, q := range []struct{ got, want time.Duration }{{s.Actors[0].WaitP50, 10_000}, {s.Actors[0].WaitP99, 19_800}} {
		if q.got > q.want || q.got < q.want*87/100 {
			t.Errorf("a quantile of %v is told as %v", q.want, q.got)
		}
	}
}

func TestUntracedRunIsSummarisedFromItsMessages(t *testing.T) {
	s, err := overview.Summarise(model.Of(tracetest.Gossiped(t)))
	if err != nil {
		t.Fatal(err)
	}
	if len(s.Nodes) != 3 || s.Messages != 4 || s.Missed != 1 || s.Cause == nil || s.Cause.Kind != timeline.NotRepeated || s.Cause.Src != "n1" || s.Cause.Dest != "n3" {
		t.Errorf("%d nodes, %d messages, %d missed, cause %+v", len(s.Nodes), s.Messages, s.Missed, s.Cause)
	}
	var text strings.Builder
	if err := s.WriteText(&text); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"The nodes recorded nothing", "value 77 is missing on n3: n1 sent it to n3 at 0.006 s (message n1:7), but the message was lost in a partition. n1 never retransmitted it to n3"} {
		if !strings.Contains(text.String(), want) {
			t.Errorf("no %q in\n%s", want, text.String())
		}
	}
}

func TestPanicsAreNamedWithoutATrace(t *testing.T) {
	const line = `{"level":"error","time":1000000200,"event":"panic","actor":"kafka/log","error":"actor kafka/log panicked: boom","stack":"x"}` + "\n"
	s, err := overview.Summarise(model.Of(tracetest.RunOf(t, map[string]string{"n1": line + line}, "")))
	if err != nil || len(s.Panics) != 1 || s.Panics[0].Count != 2 || s.Panics[0].Node != "n1" {
		t.Fatalf("got %+v, %v, want one panic on n1, counted twice", s, err)
	}
	var text bytes.Buffer
	if err := s.WriteText(&text); err != nil || !strings.Contains(text.String(), "actor kafka/log panicked: boom (2 times)") {
		t.Errorf("want the panic of kafka/log, counted twice, got the error %v and:\n%s", err, text.String())
	}
}

// The actors of n1 and n2 record what they handle, but not what they learn.
func TestValuesOfATracedRunAreFollowedByItsMessages(t *testing.T) {
	records := map[string]string{
		"n1": `"time":1000,"event":"receive","actor":"stdin","type":"broadcast","id":"c1/5","src":"c1","clock":1,"body":{"type":"broadcast","msg_id":5,"message":7}`,
		"n2": `"time":3000001000,"event":"receive","actor":"stdin","type":"gossip","id":"n1/3","src":"n1","clock":4,"body":{"type":"gossip","values":[7]}`,
	}
	run := tracetest.Told(t, records, `{"time":0,"type":"send","id":1,"src":"c1","dest":"n1","body":{"type":"broadcast","msg_id":5,"message":7}}
{"time":0,"type":"recv","id":1,"src":"c1","dest":"n1"}
{"time":2900000000,"type":"send","id":3,"src":"n1","dest":"n2","body":{"type":"gossip","values":[7],"eddy":"n1/3@3"}}
{"time":3000000000,"type":"recv","id":3,"src":"n1","dest":"n2"}
`)
	run.Values = []string{"message"}
	s, err := overview.Summarise(model.Of(run))
	if err != nil || len(s.Slowest) != 1 || s.Slowest[0].Took != 3*time.Second || len(s.Slowest[0].Path) != 2 {
		t.Errorf("got %+v, %v, want one slow value that took 3s in 2 steps", s.Slowest, err)
	}
}

func TestUnreadableLogIsNotCalledUntraced(t *testing.T) {
	run, err := trace.Held(map[string][]byte{trace.LogDir + "/n0.log": []byte("{\n  \"time\": 1\n}\n")}, nil)
	if err != nil {
		t.Fatal(err)
	}
	s, err := overview.Summarise(model.Of(run))
	if err != nil {
		t.Fatal(err)
	}
	var text strings.Builder
	if err := s.WriteText(&text); err != nil || !strings.Contains(text.String(), "a JSON object on one line") {
		t.Errorf("want the advice that a record is a JSON object on one line, got the error %v and:\n%s", err, &text)
	}
}

func TestRequestWithoutReplyStandsOut(t *testing.T) {
	const journal = `{"time":1,"type":"send","id":1,"src":"n0","dest":"n1","body":{"type":"ping","msg_id":1}}
{"time":2,"type":"recv","id":1,"src":"n0","dest":"n1"}
{"time":3,"type":"send","id":2,"src":"n1","dest":"n0","body":{"type":"ping_ok","in_reply_to":1}}
{"time":4,"type":"lost","id":2,"src":"n1","dest":"n0","why":"loss"}
{"time":4,"type":"send","id":9,"src":"n0","dest":"n1","body":{"type":"ping","msg_id":1}}
{"time":5,"type":"send","id":3,"src":"n0","dest":"n1","body":{"type":"ping","msg_id":2}}
{"time":6,"type":"recv","id":3,"src":"n0","dest":"n1"}
{"time":7,"type":"send","id":4,"src":"n1","dest":"n0","body":{"type":"error","code":11,"in_reply_to":2}}
{"time":9,"type":"recv","id":4,"src":"n1","dest":"n0"}
`
	s, err := overview.Summarise(model.Of(tracetest.RunOf(t, nil, journal)))
	if err != nil || len(s.Requests) != 1 {
		t.Fatalf("got %+v, %v, want one kind of request", s, err)
	}
	if r := s.Requests[0]; r.Dest != "n1" || r.Type != "ping" || r.Sent != 2 || r.Retransmitted != 1 || r.Unanswered != 1 || r.Errors["11"] != 1 || r.Max != 4 {
		t.Errorf("the requests are %+v", r)
	}
	var text bytes.Buffer
	if err := s.WriteText(&text); err != nil || !strings.Contains(text.String(), "no reply is recorded for 1 request") {
		t.Errorf("want a note that no reply is recorded for 1 request, got the error %v and:\n%s", err, text.String())
	}
}

func TestSummaryCountsFormattedErrorsAndShowsARareOne(t *testing.T) {
	const source = "source=/home/user/go/src/github.com/someone/solutions/of/gossip-glomers/challenges/unique-ids/main.go:9"
	line := func(message string) string { return fmt.Sprintf(`{"level":"ERROR","time":5,"msg":%q}`+"\n", message) }
	var log strings.Builder
	for i := range 1200 {
		log.WriteString(line(fmt.Sprint("could not reserve block ", i)))
	}
	for word := range strings.FieldsSeq("one two three four five") {
		log.WriteString(strings.Repeat("level=ERROR "+source+` msg="the peer is slow in step `+word+`"`+"\n", 2))
	}
	log.WriteString(line("the table is corrupt"))

	run, err := trace.Held(map[string][]byte{trace.LogDir + "/n0.log": []byte(log.String())}, nil)
	if err != nil {
		t.Fatal(err)
	}
	s, text := summarise(t, run)
	for _, want := range []string{
		"0 warnings and 1,211 errors", "error: could not reserve block 0 (1,200 times on n0",
		`error: source=main.go:9 msg="the peer is slow in step five" (twice on n0)`, "error: the table is corrupt (once",
		"and 2 other messages",
	} {
		if !strings.Contains(text, want) {
			t.Errorf("the summary does not have %q:\n%s", want, text)
		}
	}

	counts := make(map[string]int)
	for _, row := range s.Logged {
		counts[row.Message] += row.Count
	}
	for message, want := range map[string]int{"could not reserve block 7": 1, "the table is corrupt": 1, "": 210} {
		if counts[message] != want {
			t.Errorf("the summary in JSON counts %q %d times, want %d", message, counts[message], want)
		}
	}
}

func TestWarningsAndErrorsStandOutAndShortWaitsDoNot(t *testing.T) {
	const record = `{"time":1000000000,"event":"receive","node":"n1","actor":"set","type":"add","id":"c1/1","depth":2,"waited_ns":31000}` + "\n"
	line := func(level, message string) string {
		return fmt.Sprintf(`{"level":%q,"time":2000000000,"msg":%q}`+"\n", level, message)
	}
	for want, logs := range map[string]map[string]string{
		"What stands out\n  nothing\n\n(?s:.*)\nThe commonest kinds of log line, with an example of each\n" +
			"  once on n1: info: ready\n  --event log lists the lines, and --grep searches them.\n$": {"n1": record + line("info", "ready")},
		"What stands out\n  the logs have 3 warnings and 1 error:\n    error: broken \\(once on n2, from 1.000 s\\)\n" +
			"    warn: slow \\(3 times on n1, n2, from 1.000 s\\)\n    --level warn lists the lines.\n\n": {
			"n1": record + line("warn", "slow") + line("warn", "slow"), "n2": line("WARN", "slow") + line("ERROR", "broken"),
		},
	} {
		s, err := overview.Summarise(model.Of(tracetest.RunOf(t, logs, "")))
		if err != nil {
			t.Fatal(err)
		}
		var text strings.Builder
		if err := s.WriteText(&text); err != nil {
			t.Fatal(err)
		}
		if !regexp.MustCompile(want).MatchString(text.String()) {
			t.Errorf("the summary does not match %q:\n%s", want, &text)
		}
	}
}

// n1 forwards each value to the hub n0, which pushes it to n2 in the given form. A client reads n2 a second later.
func runThroughHub(t *testing.T, push string) *trace.Run {
	var journal strings.Builder
	id := 0
	for v := range 5 {
		for _, m := range []struct {
			ms              int
			src, dest, body string
		}{
			{0, "c1", "n1", `"type":"broadcast","msg_id":V,"message":V`}, {1, "n1", "n0", `"type":"broadcast","message":V`},
			{50, "n0", "n2", push}, {999, "c2", "n2", `"type":"read","msg_id":V`},
			{1000, "n2", "c2", `"type":"read_ok","in_reply_to":V,"messages":[V]`},
		} {
			id++
			head := fmt.Sprintf(`{"time":%d,"id":%d,"src":%q,"dest":%q`, (2000*v+m.ms)*1e6, id, m.src, m.dest)
			fmt.Fprintf(&journal, "%s,\"type\":\"send\",\"body\":{%s}}\n%[1]s,\"type\":\"recv\"}\n", head, strings.ReplaceAll(m.body, "V", fmt.Sprint(v)))
		}
	}
	run := tracetest.RunOf(t, nil, journal.String())
	var history strings.Builder
	for process := range 3 {
		fmt.Fprintf(&history, `{"index":%d,"type":"invoke","process":%d,"f":"read","time":11000000000,"final?":true}`+"\n", 2*process, process)
		fmt.Fprintf(&history, `{"index":%d,"type":"ok","process":%d,"f":"read","value":[0,1,2,3,4],"time":11000000000,"final?":true}`+"\n", 2*process+1, process)
	}
	return withFiles(t, run, map[string]string{
		trace.HistoryFile: history.String(), trace.RunFile: `{"nodes":3,"concurrency":"1n","values":["message"]}`,
	})
}

// withFiles adds files to a run, and opens it again.
func withFiles(t *testing.T, run *trace.Run, files map[string]string) *trace.Run {
	t.Helper()
	for name, text := range files {
		if err := os.WriteFile(filepath.Join(run.Dir, name), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	run, err := trace.Open(run.Dir)
	if err != nil {
		t.Fatal(err)
	}
	return run
}

func TestValueThatAHubPassesOnHasAnExactTimeOrABound(t *testing.T) {
	for push, want := range map[string]string{`"type":"push","value":V`: "took 50 ms", `"type":"push","packed":"xV"`: "took at most 1.000 s"} {
		run := runThroughHub(t, push)
		s, text := summarise(t, run)
		if isBound := strings.Contains(want, "at most"); !strings.Contains(text, want) ||
			s.Slowest[0].AtMost != isBound || strings.Contains(text, "shows when 5 of 5 values") != isBound {
			t.Errorf("%s: want %q, marked as a bound only if it is one, got:\n%s", push, want, text)
		}
		if story, err := timeline.Follow(model.Of(run), "3"); err != nil || !strings.Contains(story.Conclusion[0], want) {
			t.Errorf("%s: got %q, %v, want a conclusion that contains %q", push, story.Conclusion, err, want)
		}
	}
}

func TestCrashAfterTheHistoryStandsOut(t *testing.T) {
	results, _ := json.Marshal(checker.Results{Valid: checker.Valid, LaterProblems: []checker.Problem{
		{Node: "n1", Kind: checker.Exit, First: 4 * time.Second, Stderr: []string{"panic: the lock file exists"}},
	}})
	s, text := summarise(t, withFiles(t, tracetest.Gossiped(t), map[string]string{trace.ResultsFile: string(results)}))
	if len(s.Crashes) != 1 || !strings.Contains(text, "What stands out\n  n1 at 4.000 s: panic: the lock file exists") {
		t.Errorf("got the crashes %+v, want only the panic of n1 at 4 s to stand out in:\n%s", s.Crashes, text)
	}
}

func summarise(t *testing.T, run *trace.Run) (*overview.Summary, string) {
	t.Helper()
	var text strings.Builder
	s, err := overview.Summarise(model.Of(run))
	if err == nil {
		err = s.WriteText(&text)
	}
	if err != nil {
		t.Fatal(err)
	}
	return s, text.String()
}

func TestActorsThatDifferByANodeOrANumberShareARow(t *testing.T) {
	logs := make(map[string]string)
	for node, paths := range map[string]string{"n1": "peer-n2 link2 sha256 pool/7 db/work/1", "n2": "peer-n1 link10 sha256 pool/8 n1.out"} {
		for path := range strings.FieldsSeq(paths) {
			logs[node] += fmt.Sprintf(`{"time":1,"event":"spawn","node":%q,"actor":%q}`+"\n", node, path)
		}
	}
	s, _ := summarise(t, tracetest.RunOf(t, logs, ""))
	got := ""
	for _, a := range s.Actors {
		got += fmt.Sprintf("%s %d, ", a.Path, a.Actors)
	}
	if got != "*.out 1, db/work/1 1, link* 2, peer-* 2, pool/* 2, sha256 2, " {
		t.Errorf("the rows are %s", got)
	}
}

func TestCallsThatTimedOutStandOut(t *testing.T) {
	records := map[string]string{"n0": `"time":1,"event":"send","actor":"stdout","type":"ping","id":"n0/1","dest":"n1","body":{"type":"ping","msg_id":1}
"time":5,"event":"timeout","actor":"rpc","about":"silent","peer":"n1","last":1
"time":6,"event":"timeout","actor":"set","type":"answer","id":"n0:2.1"
"time":9,"event":"receive","actor":"stdin","type":"ping_ok","id":"n1/1","src":"n1","body":{"type":"ping_ok","in_reply_to":1}`}
	for _, journal := range []string{"", `{"time":0,"type":"send","id":1,"src":"n0","dest":"n1","body":{"type":"ping","msg_id":1}}
{"time":4,"type":"send","id":2,"src":"n1","dest":"n0","body":{"type":"ping_ok","in_reply_to":1}}
{"time":8,"type":"recv","id":2,"src":"n1","dest":"n0"}
`} {
		s, text := summarise(t, tracetest.Told(t, records, journal))
		want := "  set: 1 call to other actors timed out\n  1 call timed out, including 1 of the 1 of type ping to n1\n    1 of them got a late reply\n"
		if r := s.Requests[0]; r.TimedOut != 1 || r.Late != 1 || !strings.Contains(text, want) {
			t.Errorf("got %+v, want 1 timeout, 1 late reply, and %q in:\n%s", r, want, text)
		}
	}
}

// The actor is busy for 0.7 s of the one second of load. Nine seconds later, a final read waits for long.
func TestTimesDescribeTheLoadAndCountsTheWholeRun(t *testing.T) {
	run := withFiles(t, tracetest.Told(t, map[string]string{"n0": `"time":1,"event":"receive","actor":"set","id":"c1/1","depth":1,"took_ns":700000000
"time":10000000000,"event":"receive","actor":"set","id":"c1/2","depth":9,"waited_ns":50000000,"took_ns":1000000`}, ""), map[string]string{
		trace.HistoryFile: `{"index":0,"type":"invoke","process":0,"f":"read","time":0}
{"index":1,"type":"ok","process":0,"f":"read","time":1000000000}
{"index":2,"type":"invoke","process":0,"f":"read","time":9900000000,"final?":true}
{"index":3,"type":"ok","process":0,"f":"read","time":10001000000,"final?":true}
`})
	s, text := summarise(t, run)
	if a := s.Actors[0]; a.Busy != 0.7 || a.WaitMax != 0 || a.Deepest != 1 || a.Handled != 2 || s.Handlers[0].Took != 701*time.Millisecond || s.Behind == nil {
		t.Errorf("got %+v, want an actor that is 70%% busy with 2 messages and no wait, a handler of 701ms, "+
			"and Behind set", s)
	}
	if !strings.Contains(text, "The bottleneck is n0 set") || strings.Contains(text, "waited up to") {
		t.Errorf("want n0 set as the bottleneck, and no waiting time, got:\n%s", text)
	}
}

// oneSecondOfLoad is a history whose load lasts from 0 to 1 s.
const oneSecondOfLoad = `{"index":0,"type":"invoke","process":0,"f":"read","time":0}
{"index":1,"type":"ok","process":0,"f":"read","time":1000000000}
`

func TestMessageTypesDescribeTheLoadAndKeepTheirTotals(t *testing.T) {
	s, text := summarise(t, withFiles(t, tracetest.Told(t, map[string]string{"n0": `"time":1,"event":"receive","actor":"set","type":"list","id":"c1/1","took_ns":300000000
"time":400000000,"event":"tick","actor":"set","type":"flush","id":"n0:2.1","took_ns":100000000
"time":2000000000,"event":"tick","actor":"set","type":"flush","id":"n0:2.2","took_ns":900000000
"time":3000000000,"event":"tick","actor":"set","type":"sweep","id":"n0:2.3","took_ns":800000000`}, ""), map[string]string{trace.HistoryFile: oneSecondOfLoad}))
	if h := s.Handlers[1]; len(s.Handlers) != 3 || h.Type != "flush" || h.Handled != 2 || h.Took != time.Second || h.Share != 0.25 || h.TookMax != 100*time.Millisecond {
		t.Errorf("got %+v, want 3 types, the second being flush with 2 messages, 1s in all, "+
			"a share of 0.25 and a maximum of 100ms", s.Handlers)
	}
	if !strings.Contains(text, "type list took 75.0 %") || !strings.Contains(strings.Join(strings.Fields(text), " "), "set flush 1 100 ms 25.0 %") || strings.Contains(text, "sweep") {
		t.Errorf("want 75 %% for list, 25 %% for flush, and no mention of sweep, got:\n%s", text)
	}
}

func TestPauseOfANodeMakesNoBottleneck(t *testing.T) {
	const pause = `{"index":2,"type":"info","process":"nemesis","f":"pause","time":1000000000}
{"index":3,"type":"info","process":"nemesis","f":"pause","value":{"n0":"paused"},"time":1000000000}
{"index":4,"type":"info","process":"nemesis","f":"resume","time":3000000000}
{"index":5,"type":"info","process":"nemesis","f":"resume","value":{"n0":"resumed"},"time":3000000000}
{"index":6,"type":"invoke","process":0,"f":"read","time":4100000000}
`
	const handler = `"time":1,"event":"spawn","actor":"set"
"time":999000000,"event":"receive","actor":"set","type":"add","id":"c1/1","took_ns":`
	for want, records := range map[string]map[string]string{
		`^No actor is a bottleneck: the busiest, n0 set, .* That includes 2.000 s in which a fault had paused n0\.$`: {"n0": handler + "2002000000"},
		`^  The bottleneck is n0 set: .* That includes 2.000 s in which a fault had paused n0\.$`:                    {"n0": handler + "3400000000", "n1": handler + "1"},
		`^  The bottleneck is n2 set`:               {"n0": handler + "2800000000", "n2": handler + "2500000000"},
		`^  The bottleneck is n1 set: .* at p99\.$`: {"n0": handler + "2002000000", "n1": handler + "1500000000"},
	} {
		_, text := summarise(t, withFiles(t, tracetest.Told(t, records, ""), map[string]string{trace.HistoryFile: oneSecondOfLoad + pause}))
		if !regexp.MustCompile("(?m)" + want).MatchString(text) {
			t.Errorf("want %s:\n%s", want, text)
		}
	}
}

// The request of c1 is in the history, and that of c2 belongs to the check for progress. Their calls time out later.
func TestTimeoutsOfTheCheckForProgressCountNowhere(t *testing.T) {
	var records, journal []string
	for i, ms := range []int{1, 2000} {
		fill := strings.NewReplacer("N", fmt.Sprint(i+1), "AT", fmt.Sprint(ms*1e6), "END", fmt.Sprint((ms+5000)*1e6), "R1", fmt.Sprint(2*i), "R2", fmt.Sprint(2*i+1)).Replace
		records = append(records, fill(`"time":AT,"event":"receive","actor":"rpc","type":"call","id":"n0:3.N","cause":"cN/1","from":"set"
"time":END,"event":"timeout","actor":"rpc","about":"silent","peer":"n1","last":N,"cause":"n0:3.N"
"time":END,"event":"timeout","actor":"set","type":"answer","id":"n0:2.N","cause":"cN/1"`))
		journal = append(journal, fill(`{"time":AT,"type":"send","id":R1,"src":"cN","dest":"n0","body":{"type":"read","msg_id":1}}
{"time":AT,"type":"send","id":R2,"src":"n0","dest":"n1","body":{"type":"ping","msg_id":N}}
`))
	}
	results, _ := json.Marshal(checker.Results{Valid: checker.Valid, Net: &checker.Net{All: checker.NetFigures{MsgCount: 2}}})
	first := `"time":1,"event":"spawn","actor":"set"` + "\n"
	s, text := summarise(t, withFiles(t, tracetest.Told(t, map[string]string{"n0": first + strings.Join(records, "\n")}, strings.Join(journal, "")),
		map[string]string{trace.HistoryFile: oneSecondOfLoad, trace.ResultsFile: string(results)}))
	if !strings.Contains(text, "  set: 1 call to other actors timed out\n") || !strings.Contains(text, "  1 call timed out") || s.Actors[1].Timeouts != 2 {
		t.Errorf("got the actors %+v, want 2 timeouts of the second, and only 1 of them in:\n%s", s.Actors, text)
	}
}
