package model

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"eddy/internal/logformat/logtimes"
	"eddy/internal/test/tracetest"
	"eddy/trace"
)

func TestLogLinesHaveTheTimesAtWhichTheyWereWritten(t *testing.T) {
	writes := []string{
		"starting\n\n", `{"time":1000,"event":"spawn","node":"n0","actor":"set"}` + "\nin two ", "pieces\r\n",
		`{"level":"warn","time":1500,"msg":"slow"}` + "\n", "[eddy: 3 MiB omitted here]\n", "after the gap\n",
	}
	log := ""
	for _, text := range writes {
		log += text
	}
	run := tracetest.RunOf(t, map[string]string{"n0": log, "n1": "no times\n"}, "")
	now := time.Duration(0)
	times := logtimes.NewWriter(run.Dir, "n0", func() time.Duration { now += ms; return now })
	for _, text := range writes {
		_, _ = times.Write([]byte(text))
	}
	times.Flush()
	lines := func() (all []string) {
		err := Of(run).LogLines(func(l LogLine) error {
			at := l.At.String()
			if l.At == Forever {
				at = "?"
			}
			all = append(all, fmt.Sprintf("%s:%d %s %s %.13s", l.Node, l.Number, at, l.Level, l.Text))
			return nil
		})
		if err != nil {
			t.Fatal(err)
		}
		return all
	}
	want := []string{"n0:1 1ms  starting", "n0:4 3ms  in two pieces", `n0:5 500ns warn {"level":"war`, "n0:6 ?  [eddy: 3 MiB ", "n0:7 ?  after the gap", "n1:1 ?  no times"}
	if got := lines(); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	if err := os.WriteFile(filepath.Join(run.Dir, "log-times", "n0.txt"), []byte("1000000 2\nnonsense\n5 -1\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	if got := lines(); got[0] != want[0] || got[1] != "n0:4 ?  in two pieces" {
		t.Errorf("with a damaged file of times, got %q", got)
	}
}

func TestTruncatedTimesOfLogLinesAreRefinedInAllViews(t *testing.T) {
	writes := []struct {
		text string
		at   time.Duration
	}{
		{`{"time":1767225600000000000,"event":"spawn","node":"n0","actor":"set"}`, 0},
		{"plain", 100 * ms},
		{`{"level":"info","time":"2026-01-01T00:00:00Z","msg":"seconds"}`, 700 * ms},
		{`{"level":"info","time":"2026-01-01T00:00:00.8Z","msg":"milliseconds"}`, 800*ms + ms/2},
		{`{"level":"info","time":"2026-01-01T00:00:01Z","msg":"buffered"}`, 9000 * ms},
	}
	log := ""
	for _, w := range writes {
		log += w.text + "\n"
	}
	run := tracetest.RunOf(t, map[string]string{"n0": log}, "")
	for _, w := range writes {
		times := logtimes.NewWriter(run.Dir, "n0", func() time.Duration { return w.at })
		_, _ = times.Write([]byte("\n"))
		times.Flush()
	}
	var inTable, inListing []time.Duration
	err := errors.Join(
		Of(run).LogLines(func(l LogLine) error { inTable = append(inTable, l.At); return nil }),
		run.MergedWithLogLines(func(e *trace.Record) error { inListing = append(inListing, e.At); return nil }))
	if want := []time.Duration{100 * ms, 700 * ms, 800*ms + ms/2, 2000 * ms}; err != nil || !slices.Equal(inTable, want) || !slices.Equal(inListing[1:], want) {
		t.Errorf("got %v and %v with the error %v, want both to end with %v", inTable, inListing, err, want)
	}
}
