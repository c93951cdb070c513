package play

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"eddy/internal/logformat/logline"
	"eddy/internal/stored/model"
	"eddy/testbench"
	"eddy/trace"
	"eddy/workload/checker"
)

// In this run, which starts 7 s after 1970, n0 receives a message at 1 s and replies at 2 s.
const (
	storedManifest = `{"started":"1970-01-01T00:00:07Z"}`
	storedJournal  = `{"time":1000000000,"type":"send","id":0,"src":"c1","dest":"n0","body":{"type":"echo","msg_id":1}}
{"time":1000000000,"type":"recv","id":0,"src":"c1","dest":"n0"}
{"time":2000000000,"type":"send","id":1,"src":"n0","dest":"c1","body":{"type":"echo_ok","in_reply_to":1}}
{"time":2000000000,"type":"recv","id":1,"src":"n0","dest":"c1"}
`
)

// storedWith opens a run with the given logs of n0 and n1.
func storedWith(t *testing.T, n0, n1 string) *Stored {
	t.Helper()
	dir := t.TempDir()
	if err := os.Mkdir(filepath.Join(dir, trace.LogDir), 0o755); err != nil {
		t.Fatal(err)
	}
	for name, text := range map[string]string{
		trace.RunFile: storedManifest, trace.MessagesFile: storedJournal, "node-logs/n0.log": n0, "node-logs/n1.log": n1,
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}

	s, err := OpenStored("run", dir, testbench.Options{NodeCount: 2, Concurrency: "1"}, checker.Results{})
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// checkLog compares the log that is shown of a node at a time, and returns its note.
func checkLog(t *testing.T, s *Stored, node string, at time.Duration, want ...LogLine) (note string) {
	t.Helper()
	reply, err := s.look(node, int64(at))
	if err != nil {
		t.Fatal(err)
	}

	view := reply.(NodeView)
	if !slices.Equal(view.Log, want) {
		t.Errorf("the log of %s at %v is\n%+v, want\n%+v", node, at, view.Log, want)
	}
	return view.LogNote
}

func TestLogLeavesOutRecordsAndMetrics(t *testing.T) {
	s := storedWith(t, `{"level":"warn","time":8000000000,"event":"hung","actor":"a","for":3}
plain text
{"time":8000000000,"event":"receive","node":"n0","actor":"a"}
{"level":"info","time":8000000000,"event":"metrics","interval_ns":1000,"actors":[]}
{"level":"info","time":8000000000,"event":"metrics","interval_ns":1000,"actors":[],"runtime":true}
{"level":"info","time":8000000000,"event":"metrics","runtime":false}
`, "WARNING:root:of another node\n")

	checkLog(t, s, "n0", time.Second,
		LogLine{At: 1e9, Level: "warn", Text: "hung  actor a  for 3"},
		LogLine{At: untimed, Text: "plain text"},
		LogLine{At: 1e9, Level: "info", Text: "metrics"})
	checkLog(t, s, "n1", time.Second, LogLine{At: untimed, Level: "warn", Text: "of another node"})
	checkLog(t, s, "n0", 0, LogLine{At: untimed, Text: "plain text"})
}

func TestPlainLinesAndStackTracesAppearAtTheirInferredTime(t *testing.T) {
	s := storedWith(t, `2025/01/02 10:20:30 Received {c1 n0 {"type":"echo","msg_id":1}}
2025/01/02 10:20:30 ERROR no slot
goroutine 7 [running]:
main.main()
	/src/main.go:22 +0x1d
`, "")

	checkLog(t, s, "n0", time.Second-1)
	note := checkLog(t, s, "n0", time.Second,
		LogLine{At: 1e9, Level: "error", Text: "no slot"},
		LogLine{At: 1e9, Text: "goroutine 7 [running]:"},
		LogLine{At: 1e9, Text: "main.main()"},
		LogLine{At: 1e9, Text: "\t/src/main.go:22 +0x1d"})
	if note != model.InferredTimes {
		t.Errorf("the note is %q, want %q", note, model.InferredTimes)
	}
}

func TestLinesBeforeAndAfterTheRunCanBeReached(t *testing.T) {
	s := storedWith(t, `{"level":"warn","time":6000000000,"event":"early"}
{"level":"warn","time":60000000000,"event":"late"}
`, "")
	checkLog(t, s, "n0", 2*time.Second,
		LogLine{At: 0, Level: "warn", Text: "early"},
		LogLine{At: 2e9, Level: "warn", Text: "late"})
}

func TestOnlyTheLastLinesAreShown(t *testing.T) {
	var log strings.Builder
	var all []LogLine
	for i := range 2 * logLinesShown {
		fmt.Fprintln(&log, "line", i)
		all = append(all, LogLine{At: untimed, Text: fmt.Sprint("line ", i)})
	}
	checkLog(t, storedWith(t, log.String(), ""), "n0", 0, all[logLinesShown:]...)
}

func TestAStampedLineShowsItsOriginWithoutItsMark(t *testing.T) {
	stamped := logline.AppendStamped(nil, logline.Stamp{Time: 8e9, Node: "n0", Actor: "a", Cause: "c1/1"}, "hello")
	checkLog(t, storedWith(t, string(stamped)+"\n", ""), "n0", time.Second,
		LogLine{At: 1e9, Text: "hello  actor a  cause c1/1"})

	simulated := &pausedRun{logs: make(map[string][]LogLine)}
	simulated.log("n0", stamped)
	if got := simulated.logs["n0"][0].Text; strings.Contains(got, logline.PlainMark) {
		t.Errorf("a simulated run shows the mark: %q", got)
	}
}

func TestFieldsOfALogLineAreShownAsJSON(t *testing.T) {
	simulated := &pausedRun{logs: make(map[string][]LogLine)}
	const settings = `{"line-max":67108864,"peers":["<n1>"]}`
	simulated.log("n0", []byte(`{"event":"start","id":9007199254740993,"settings":`+settings+`}`))
	if got, want := simulated.logs["n0"][0].Text, "start  id 9007199254740993  settings "+settings; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
