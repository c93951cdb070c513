package overview_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"eddy/internal/stored/model"
	"eddy/internal/test/tracetest"
	"eddy/internal/traceview/timeline"
	"eddy/trace"
	"eddy/workload/checker"
)

const interrupted = `{"values":["message"],"interrupted":true}`

// spreadRun returns a run of the nodes n0 to n2, in which n0 gets the values 1, 2 and so on, one every 100 ms. It sends
// each to the nodes that the corresponding argument lists.
func spreadRun(t *testing.T, receivers ...string) *trace.Run {
	t.Helper()
	lines := []string{`0 send 0 n1 n0 {"type":"hello"}`, `0 send 1 n2 n0 {"type":"hello"}`}
	deliver := func(ms int, src, dest, body string) {
		id := len(lines)
		lines = append(lines, fmt.Sprintf("%d send %d %s %s %s", ms, id, src, dest, body))
		lines = append(lines, fmt.Sprintf("%d recv %d %s %s", ms, id, src, dest))
	}

	for i, nodes := range receivers {
		value := i + 1
		deliver(100*value, "c1", "n0", fmt.Sprintf(`{"type":"broadcast","message":%d,"msg_id":%[1]d}`, value))
		deliver(100*value, "n0", "c1", fmt.Sprintf(`{"type":"broadcast_ok","in_reply_to":%d}`, value))
		for node := range strings.FieldsSeq(nodes) {
			deliver(100*value+1, "n0", node, fmt.Sprintf(`{"type":"gossip","message":%d}`, value))
		}
	}
	return tracetest.Untraced(t, lines...)
}

func expectPhrases(t *testing.T, text string, phrases ...string) {
	t.Helper()
	for _, want := range phrases {
		if !strings.Contains(text, want) {
			t.Errorf("%q is missing from:\n%s", want, text)
		}
	}
}

func TestCountOfMissingValuesIsTheTotalOfEachNode(t *testing.T) {
	_, text := summarise(t, spreadRun(t, "n1", "", "n1"))
	expectPhrases(t, text, "3 values are missing on n2: 1, 2, 3\n", "value 2 is missing on n1\n")
}

func TestSummaryNamesAbsentValuesInTheWordsOfFollow(t *testing.T) {
	run := withFiles(t, spreadRun(t, "n1 n2", "n2"), map[string]string{
		trace.RunFile:     interrupted,
		trace.ResultsFile: `{"problems":[{"node":"n2","kind":"exit","first_ns":102000000}]}`,
	})
	_, summary := summarise(t, run)

	for _, c := range []struct{ value, words string }{
		{"1", "not known to be on n2"},
		{"2", "missing on n2"},
		{"2", "not yet on n1"},
	} {
		expectPhrases(t, summary, "value "+c.value+" is "+c.words)

		story, err := timeline.Follow(model.Of(run), c.value)
		if err != nil {
			t.Fatal(err)
		}
		var text strings.Builder
		if err := story.WriteText(&text); err != nil {
			t.Fatal(err)
		}
		expectPhrases(t, text.String(), "  "+c.words+": ")
	}
}

func TestValueThatOnlyAHungNodeReceivedStandsOut(t *testing.T) {
	run := tracetest.Untraced(t, `0 send 0 n0 n1 {"type":"hello"}`, `0 send 1 n1 n0 {"type":"hello"}`,
		`50 send 2 c1 n0 {"type":"broadcast","message":8,"msg_id":1}`, `50 recv 2 c1 n0`)
	results := `{"problems":[{"node":"n0","kind":"silence","first_ns":50000000}]}`
	_, text := summarise(t, withFiles(t, run, map[string]string{trace.ResultsFile: results}))
	expectPhrases(t, text, "value 8 is missing on n1", "value 8 is not known to be on n0")
}

func TestMissingValueIsExplainedUnlessTheCauseExplainsSuchALoss(t *testing.T) {
	s, _ := summarise(t, spreadRun(t, "n1 n2", "n1"))
	const example = "value 2 is missing on n2: n0 received it at 0.200 s, but never sent it to n2"

	for cause, want := range map[string]bool{
		"The value 9 is missing on n1: n1 received it at 0.470 s, but lost it when it was killed.": true,
		"The value 9 never reached n1: n2 received it at 0.900 s, but never sent it to n1.":        false,
	} {
		s.Results = &checker.Results{Valid: checker.Invalid, Cause: cause}
		var text strings.Builder
		if err := s.WriteText(&text); err != nil {
			t.Fatal(err)
		}
		if got := strings.Contains(text.String(), example); got != want {
			t.Errorf("after %q, the example is shown: %t, want %t:\n%s", cause, got, want, &text)
		}
	}
}

func TestExitsAreCalledTheSameOnlyIfTheirErrorsAreEqual(t *testing.T) {
	for line, want := range map[string]string{"panic: slot 1": "; the same on n2", "panic: slot 2": "; similar on n2"} {
		results, err := json.Marshal(checker.Results{Problems: []checker.Problem{
			{Node: "n1", Kind: checker.Exit, Stderr: []string{"panic: slot 1"}},
			{Node: "n2", Kind: checker.Exit, Stderr: []string{line}},
		}})
		if err != nil {
			t.Fatal(err)
		}
		_, text := summarise(t, withFiles(t, spreadRun(t), map[string]string{trace.ResultsFile: string(results)}))
		expectPhrases(t, text, "panic: slot 1"+want)
	}
}

func TestPanicInAnUnfinishedRunHasItsSourceLine(t *testing.T) {
	const log = "panic: boom\n\ngoroutine 1 [running]:\nmain.main()\n\t/src/main.go:57 +0x1\n"
	run := tracetest.RunOf(t, map[string]string{"n2": log}, "")
	_, text := summarise(t, withFiles(t, run, map[string]string{trace.RunFile: interrupted}))
	expectPhrases(t, text, "the log of n2 has an uncaught error (panic: boom, at main.go:57)")
}
