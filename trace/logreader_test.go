package trace

import (
	"fmt"
	"strings"
	"testing"

	"eddy/internal/logformat/logline"
)

// linesOf describes the lines of a log that listings show.
func linesOf(t *testing.T, log string) (lines []string) {
	t.Helper()
	run, err := Held(map[string][]byte{LogDir + "/n0.log": []byte(log + "\n")}, nil)
	if err != nil {
		t.Fatal(err)
	}

	kinds := map[logline.Kind]string{logline.Plain: "plain", logline.Structured: "structured"}
	err = run.MergedWithAllLines(func(e *Record) error {
		if e.Log.IsListed() {
			lines = append(lines, fmt.Sprintf("%s|%s|%d|%s|%s|%s", kinds[e.Log.Kind], e.Log.Level, e.Time, e.Actor, e.Cause, e.LogText()))
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return lines
}

func TestStampedLinesKeepTheirKindLevelAndText(t *testing.T) {
	for _, c := range []struct {
		level      logline.Level
		text, want string
	}{
		{logline.NoLevel, `a "b"`, `plain||7|set|c1/2|a "b"`},
		{logline.Info, "INFO ready", "plain|info|7|set|c1/2|INFO ready"},
		{logline.Fatal, "full", "plain|fatal|7|set|c1/2|full"},
		{logline.NoLevel, `{"n":{"m":1}}`, `plain||7|set|c1/2|{"n":{"m":1}}`},
		{logline.NoLevel, `{}`, `plain||7|set|c1/2|{}`},
		{logline.NoLevel, `{"level":"warn","msg":"slow"}`, `plain|warn|7|set|c1/2|{"level":"warn","msg":"slow"}`},
		{logline.NoLevel, `{"level":"error","time":5,"msg":"full","n":1}`, `structured|error|7|set|c1/2|error: full n=1`},
		{logline.NoLevel, `{"time":5,"event":"send","node":"n9","actor":"a"}`, `plain||7|set|c1/2|{"time":5,"event":"send","node":"n9","actor":"a"}`},
	} {
		line := logline.AppendStamped(nil, logline.Stamp{Level: c.level, Time: 7, Node: "n0", Actor: "set", Cause: "c1/2"}, c.text)
		if got := strings.Join(linesOf(t, string(line)), "\n"); got != c.want {
			t.Errorf("%s: got %s, want %s", line, got, c.want)
		}
	}
}

// Release 6d4801d9 marked the lines of package log only with the name of a logger.
func TestUnmarkedStampsAreToldFromALoggerNamedLog(t *testing.T) {
	for fields, want := range map[string]string{
		`"level":"info","event":"ready","node":"n0","actor":"set"`: "plain||7|set||ready",
		`"level":"warn","event":"WARN slow n=1","node":"n0"`:       "plain|warn|7|||WARN slow n=1",
		`"level":"warn","event":"slow","node":"n0"`:                `structured|warn|7|||warn: slow logger="log"`,
		`"level":"info","event":"ready","node":"n0","n":1`:         `structured|info|7|||info: ready logger="log" n=1`,
	} {
		if got := strings.Join(linesOf(t, `{"time":7,"logger":"log",`+fields+"}"), "\n"); got != want {
			t.Errorf("%s: got %s, want %s", fields, got, want)
		}
	}
}

// A frame is recognised by the line that follows it, which may not be in the buffer yet.
func TestStackFramesAreRecognisedAcrossBuffers(t *testing.T) {
	frames := strings.Repeat("main.run\n\t/src/main.go:9\n", 3*readBytes/20)
	run, err := Held(map[string][]byte{LogDir + "/n0.log": []byte(frames + "done\n")}, nil)
	if err != nil {
		t.Fatal(err)
	}

	counts := make(map[string]int)
	_, err = run.Visit(Visitor{Line: func(e *Record) error {
		counts[fmt.Sprint(e.Log.IsListed(), " ", string(e.Log.Text))]++
		return nil
	}})
	if err != nil || len(counts) != 3 || counts["true done"] != 1 {
		t.Errorf("got %v, %v; want only the two lines of a frame, and done", counts, err)
	}
}

func TestLogsWithoutRecordsBeginAtTheirFirstLine(t *testing.T) {
	line := func(seconds int) []byte {
		return fmt.Appendf(nil, `{"level":"warn","ts":%d,"msg":"slow"}`+"\n", seconds)
	}
	run, err := Held(map[string][]byte{LogDir + "/n0.log": line(1735689602), LogDir + "/n1.log": line(1735689601)}, nil)
	if err != nil {
		t.Fatal(err)
	}
	if got, want := run.Start(), int64(1735689601e9); got != want {
		t.Errorf("the run starts at %d, want %d", got, want)
	}
}

func TestPlainLogsAreMergedByTheTimesThatTheyState(t *testing.T) {
	run, err := Held(map[string][]byte{
		LogDir + "/n0.log": []byte("2025-01-02T10:00:01.500Z second\n"),
		LogDir + "/n1.log": []byte("2025-01-02T11:00:01.000+01:00 first\n"),
	}, nil)
	if err != nil {
		t.Fatal(err)
	}

	var got []string
	err = run.MergedWithLogLines(func(e *Record) error {
		got = append(got, fmt.Sprint(e.Node, "@", e.At))
		return nil
	})
	if want := "n1@0s n0@500ms"; err != nil || strings.Join(got, " ") != want {
		t.Errorf("got %v, %v; want %s", got, err, want)
	}
}

func TestAMessageInJSONIsListedIfItHasFieldsOfItsOwn(t *testing.T) {
	line := func(message, fields string) string {
		const format = `{"time":5,"level":"INFO","caller":"node.go:%d","msg":%q,"service":"ids"%s}` + "\n"
		return fmt.Sprintf(format, len(message), message, fields)
	}
	const received, sent = `Received {c1 n0 {"type":"read"}}`, `Sent {"dest":"c1","body":{"type":"read_ok"}}`

	got := linesOf(t, line(received, "")+line(received, `,"reason":"stale"`)+line(sent, "")+line(received+" in {1}", ""))
	if len(got) != 2 || !strings.Contains(got[0], "stale") || !strings.Contains(got[1], "in {1}") {
		t.Errorf("got %q, want only the two lines that add to their message", got)
	}
}
