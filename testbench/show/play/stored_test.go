package play

import "testing"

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
