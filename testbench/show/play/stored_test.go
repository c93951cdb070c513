package play

import (
	"testing"

	"eddy/internal/text/logline"
	"eddy/trace"
)

func TestLogLeavesOutRecordsAndMetrics(t *testing.T) {
	for text, want := range map[string]bool{
		`{"level":"warn","event":"hung"}`: true,
		`plain text`:                      true,
		`{"event":"receive"}`:             false,

		`{"level":"info","event":"metrics","interval_ns":1000}`: false,
		`{"level":"info","event":"metrics","runtime":true}`:     false,
		`{"level":"info","event":"metrics","runtime":false}`:    true,
	} {
		if _, got := new(Stored).logLine([]byte(text)); got != want {
			t.Errorf("%s: shown is %v, want %v", text, got, want)
		}
	}
}

func TestLogShowsStampedLinesAsTheProgramWroteThem(t *testing.T) {
	s := &Stored{run: &recordedRun{trace: new(trace.Run)}}
	for _, text := range []string{"plain text", `{"msg":"no level"}`} {
		line, shown := s.logLine(logline.AppendStamped(nil, logline.Stamp{Time: 1, Node: "n0"}, text))
		if !shown || line.Text != text {
			t.Errorf("%s: shown is %v, with the text %q", text, shown, line.Text)
		}
	}
}
