package overview_test

import (
	"strings"
	"testing"

	"eddy/internal/stored/model"
	"eddy/internal/test/tracetest"
	"eddy/internal/traceview/slowest"
	"eddy/internal/traceview/timeline"
	"eddy/trace"
)

// sampledRun returns a run whose messages are sampled from 150 ms on. Until then, n0 has received the value 1 and has
// sent a request to n1. Only the history shows the error that the client got, and the value 2.
func sampledRun(t *testing.T) *trace.Run {
	t.Helper()
	run := tracetest.Untraced(t, `0 send 0 n1 n0 {"type":"hello"}`,
		`100 send 1 c1 n0 {"type":"broadcast","message":1,"msg_id":1}`, `100 recv 1 c1 n0`,
		`140 send 2 n0 n1 {"type":"ping","msg_id":1}`, `140 recv 2 n0 n1`, `150 sampled 0 - -`)

	const history = `{"index":0,"time":100000000,"type":"invoke","process":0,"f":"broadcast","value":1}
{"index":1,"time":200000000,"type":"info","process":0,"f":"broadcast","value":1,"error":["crash","no"]}
{"index":2,"time":300000000,"type":"invoke","process":1,"f":"broadcast","value":2}
{"index":3,"time":300000000,"type":"ok","process":1,"f":"broadcast","value":2}
`
	return withFiles(t, run, map[string]string{"history.jsonl": history})
}

const sampled = "only a sample of the messages was recorded from 0.150 s on"

func expectNoPhrases(t *testing.T, text string, phrases ...string) {
	t.Helper()
	for _, phrase := range phrases {
		if strings.Contains(text, phrase) {
			t.Errorf("want no %q in:\n%s", phrase, text)
		}
	}
}

func TestFollowConcludesNothingFromMessagesThatWereNotRecorded(t *testing.T) {
	for subject, want := range map[string]string{
		"1":    "value 1 is known to be on 1 of 2 nodes\n  not known to be on n1: " + sampled,
		"2":    "not known to be on n0, n1: " + sampled,
		"c1/1": "does not show whether it got a reply",
		"c1/9": "Steps may be missing, because " + sampled,
	} {
		story, err := timeline.Follow(model.Of(sampledRun(t)), subject)
		if err != nil {
			t.Fatal(err)
		}

		var text strings.Builder
		if err := story.WriteText(&text); err != nil {
			t.Fatal(err)
		}
		expectPhrases(t, text.String(), want)
		expectNoPhrases(t, text.String(), "missing on", "never", "got no reply")
	}
}

func TestSummaryConcludesNothingFromMessagesThatWereNotRecorded(t *testing.T) {
	_, text := summarise(t, sampledRun(t))
	expectPhrases(t, text, "Counts may be too low, because "+sampled, "reply not recorded",
		"1 of 2 operations got an error or no reply")
	expectNoPhrases(t, text, "missing on", "no reply is recorded", "no result")
}

func TestSlowestConcludesNothingFromMessagesThatWereNotRecorded(t *testing.T) {
	found, err := slowest.Find(model.Of(sampledRun(t)), 1, trace.Filter{})
	if err != nil {
		t.Fatal(err)
	}

	var text strings.Builder
	if err := found.WriteText(&text); err != nil {
		t.Fatal(err)
	}
	expectPhrases(t, text.String(), sampled)
	expectNoPhrases(t, text.String(), "had no reply", "received a reply")
}
