package trace_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"eddy/internal/logformat/logline"
	"eddy/internal/logformat/logtimes"
	"eddy/internal/test/tracetest"
	"eddy/trace"
)

// exchange is the journal of n0, in the notation of [tracetest.Untraced]. Its message to n1 is lost, as is one from n2.
var exchange = []string{
	`10 send 0 c1 n0 {"type":"add","msg_id":1}`, `10 recv 0 c1 n0`,
	`20 send 1 n0 n1 {"type":"gossip"}`, `21 lost 1 n0 n1 partition`,
	`22 send 2 n2 n0 {"type":"gossip"}`, `23 lost 2 n2 n0 partition`,
	`30 send 3 c2 n0 {"type":"add","msg_id":1}`, `30 recv 3 c2 n0`,
	`31 send 4 c3 n0 {"type":"add","msg_id":1}`, `31 recv 4 c3 n0`,
	`40 send 5 n0 c2 {"type":"add_ok","in_reply_to":1}`,
	`50 send 6 c1 n0 {"type":"add","msg_id":2}`, `50 recv 6 c1 n0`,
	`60 send 7 n0 c1 {"type":"add_ok","in_reply_to":2}`,
}

// repetitions holds the lines in which Maelstrom's library logs those messages, by their IDs.
var repetitions = map[string]string{
	"0": `Received {c1 n0 {"type":"add","msg_id":1}}`,
	"1": `Sent {"src":"n0","dest":"n1","body":{"type":"gossip"}}`,
	"3": `Received {c2 n0 {"type":"add","msg_id":1}}`,
	"4": `Received {c3 n0 {"type":"add","msg_id":1}}`,
	"5": `Sent {"src":"n0","dest":"c2","body":{"in_reply_to":1,"type":"add_ok"}}`,
	"6": `Received {c1 n0 {"type":"add","msg_id":2}}`,
	"7": `Sent {"src":"n0","dest":"c1","body":{"in_reply_to":2,"type":"add_ok"}}`,
	"8": `Received {c1 n0 {"type":"add","msg_id":3}}`, // The journal has ended before it.
}

// runWithLog returns a run with the journal [exchange]. Each word of log is a key of [repetitions] or a plain line. If a
// word ends in @N, the test bench has read its line after N ms.
func runWithLog(t *testing.T, log string) *trace.Run {
	t.Helper()
	dir := tracetest.Untraced(t, exchange...).Dir
	times := logtimes.NewWriter(dir, "n0", nil)
	var text strings.Builder
	for word := range strings.FieldsSeq(log) {
		word, ms, isTimed := strings.Cut(word, "@")
		if line, known := repetitions[word]; known {
			word = line
		}
		text.WriteString(word + "\n")

		if at, _ := time.ParseDuration(ms + "ms"); isTimed {
			times.Add(1, logtimes.Written{At: at})
		} else {
			times.Skip(1)
		}
	}
	times.Flush()

	_ = os.Mkdir(filepath.Join(dir, trace.LogDir), 0o755)
	if err := os.WriteFile(filepath.Join(dir, trace.LogDir, "n0.log"), []byte(text.String()), 0o644); err != nil {
		t.Fatal(err)
	}
	run, err := trace.Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	return run
}

// timingFormats describes a line by its text, and its time in ms.
var timingFormats = map[logline.Timing]string{
	logline.Recorded: "%s=%d", logline.Inferred: "%s~%d", logline.Untimed: "%[1]s?",
}

func TestRepeatedMessagesPlaceTheOtherLines(t *testing.T) {
	for _, c := range []struct{ name, log, want string }{
		{"every message", "a 0 b 1 c 3 4 d 5 6 e 7 f", "a~10 b~10 c~20 d~31 e~50 f~60"},
		{"a message waits in the input", "0 1 3 5 a 4 b", "a~40 b~40"},
		{"concurrent handlers log out of order", "0 1 4 a 3 b 5 6 c", "a~31 b~31 c~50"},
		{"a message is logged twice", "0 0 a 1 1 b 3 c", "a~10 b~20 c~30"},
		{"a killed node never reads some", "0 1 a 6 b 7 c", "a~20 b~50 c~60"},
		{"only the input is logged", "0 a 3 4 b", "a~10 b~31"},
		{"only the output is logged", "a 1 b 5 c", "a? b? c?"},
		{"no message is logged", "a b", "a? b?"},
		{"the journal ends early", "0 1 3 4 5 6 7 a 8 b", "a~60 b?"},
		{"the test bench reads the log late", "0 a@25 1 3 b@35 4 5", "a=20 b=35"},
		{"the test bench reads the output late", "0 1 a@15", "a=20"},
		{"a send that is not logged is no bound", "0 a@25 3", "a=25"},
	} {
		describe := func(to *[]string) func(e *trace.Record) error {
			return func(e *trace.Record) error {
				if !e.Log.IsListed() {
					return nil
				}
				*to = append(*to, fmt.Sprintf(timingFormats[e.Log.Timing], e.LogText(), e.At.Milliseconds()))
				return nil
			}
		}

		run := runWithLog(t, c.log)
		var merged, visited []string
		if err := run.MergedWithAllLines(describe(&merged)); err != nil {
			t.Fatal(err)
		}
		if _, err := run.Visit(trace.Visitor{Line: describe(&visited)}); err != nil {
			t.Fatal(err)
		}
		if want := strings.Fields(c.want); !slices.Equal(merged, want) || !slices.Equal(visited, want) {
			t.Errorf("%s: merged %v and visited %v, want %v", c.name, merged, visited, want)
		}
	}
}

func TestALineIsPlacedByTheTimeThatItStates(t *testing.T) {
	const start = `{"started":"2025-01-02T10:00:00Z"}`
	times := strings.NewReplacer("<", "2025-01-02T11:00:0", ">", "+01:00|")
	for _, c := range []struct{ name, log, run, want string }{
		{"no message is logged", "<0.015>a b <0.055>c", start, "a=15 c=55 b?"},
		{"between the messages", "0 <0.015>a 1 3 4 5 <0.045>b", start, "a=15 b=45"},
		{"the messages correct it", "0 <0.009>a <0.021>b 1", start, "a=10 b=20"},
		{"a later line does not precede it", "0 <0.015>a b 1 c", start, "a=15 b~15 c~20"},
		{"the messages contradict it", "0 <5.000>a b 1", start, "a~10 b~10"},
		{"the test bench has noted the time", "<0.015>a@17", start, "a=17"},
		{"it is long before the run", "<0.015>a", `{"started":"2025-01-02T11:00:00Z"}`, "a?"},
		{"the start is unknown", "<0.015>a", "{}", "a?"},
	} {
		dir := runWithLog(t, times.Replace(c.log)).Dir
		if err := os.WriteFile(filepath.Join(dir, trace.RunFile), []byte(c.run), 0o644); err != nil {
			t.Fatal(err)
		}
		run, err := trace.Open(dir)
		if err != nil {
			t.Fatal(err)
		}

		var got []string
		err = run.MergedWithAllLines(func(e *trace.Record) error {
			if e.Log.IsListed() {
				text := e.LogText()
				got = append(got, fmt.Sprintf(timingFormats[e.Log.Timing], text[len(text)-1:], e.At.Milliseconds()))
			}
			return nil
		})
		if want := strings.Fields(c.want); err != nil || !slices.Equal(got, want) {
			t.Errorf("%s: got %v, %v; want %v", c.name, got, err, want)
		}
	}
}

func TestStampedLinesBoundTheOthers(t *testing.T) {
	stamped := func(text string, ms int64, cause string) string {
		return string(logline.AppendStamped(nil, logline.Stamp{Time: 1e9 + ms*1e6, Actor: "a", Cause: cause}, text))
	}
	log := strings.Join([]string{
		"starting",
		`{"time":1000000000,"event":"receive","node":"n0","actor":"stdin","type":"init","src":"c0"}`,
		stamped("a", 10, "c1/1"), "within", stamped("b", 11, "c1/1"),
		"between",
		stamped("c", 500, "c1/2"), `{"level":"info","time":"1970-01-01T00:00:01Z","msg":"rounded"}`,
	}, "\n")
	run := tracetest.RunOf(t, map[string]string{"n0": log + "\n"}, "\n")

	times := logtimes.NewWriter(run.Dir, "n0", nil)
	times.Add(1, logtimes.Written{At: 19 * time.Millisecond}) // The test bench has read the first line late.
	times.Flush()

	var got []string
	err := run.MergedWithAllLines(func(e *trace.Record) error {
		if e.Log.IsListed() {
			got = append(got, fmt.Sprint(e.Kind, "@", e.At.Milliseconds()))
		}
		return nil
	})
	want := strings.Fields("starting@10 a@10 within@10 b@11 c@500 rounded@500 between@0")
	if err != nil || !slices.Equal(got, want) {
		t.Errorf("got %v, %v; want %v", got, err, want)
	}
}

func TestTheSimulatorsTimeReplacesThatOfASkewedClock(t *testing.T) {
	run := tracetest.RunOf(t, map[string]string{"n0": `{"level":"warn","time":5,"msg":"slow"}` + "\n"}, "\n")
	times := logtimes.NewWriter(run.Dir, "n0", nil)
	times.Add(1, logtimes.Written{At: time.Minute, Rank: 1})
	times.Flush()

	var got time.Duration
	err := run.MergedWithLogLines(func(e *trace.Record) error {
		got = e.At
		return nil
	})
	if err != nil || got != time.Minute {
		t.Errorf("got %v, %v; want the time of the simulator", got, err)
	}
}
