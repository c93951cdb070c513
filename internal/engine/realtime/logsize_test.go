package realtime

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"eddy/testbench"
)

func TestLogOverTheLimitKeepsItsStartAndItsEnd(t *testing.T) {
	path := filepath.Join(t.TempDir(), "n0.log")
	for _, text := range []string{"first\n" + strings.Repeat("x", 2<<20-6), "last\n"} { // two incarnations
		log, err := openLog(path, &testbench.Options{StoreBytesMax: 2 << 20})
		if err != nil {
			t.Fatal(err)
		}
		log.copy(strings.NewReader(text), nil)
		if want := int64(1 << 20); text == "last\n" && log.limit.Cut != want {
			t.Errorf("%d bytes were cut, want %d", log.limit.Cut, want)
		}
	}
	text, err := os.ReadFile(path)
	if err != nil || len(text) > 2<<20 || !strings.HasPrefix(string(text), "first\n") || !strings.HasSuffix(string(text), "\n[eddy: 1 MiB omitted here]\nlast\n") {
		t.Errorf("%d bytes, %v, ending in %q", len(text), err, text[max(0, len(text)-60):])
	}
}

func TestLogKeepsItsLastLines(t *testing.T) {
	log, err := openLog(filepath.Join(t.TempDir(), "n0.log"), &testbench.Options{})
	if err != nil {
		t.Fatal(err)
	}
	from, to := io.Pipe()
	go func() {
		for i := range 5000 {
			fmt.Fprintf(to, "line %d\n\n", i)
		}
		to.Close()
	}()
	shown := 0
	log.copy(from, func(string) { shown++ })
	if got := log.last.Lines(10); shown != 10_000 || len(got) != 10 || got[len(got)-1] != "line 4999" {
		t.Errorf("%d lines shown, the last are %q", shown, got)
	}
}

func TestTraceEndsAtTheLimitWithoutAGapAndOtherLinesContinue(t *testing.T) {
	const record, metrics = `{"time":1,"event":"receive"}` + "\n", `{"time":2,"event":"metrics"}` + "\n"
	for _, o := range []testbench.Options{{Args: []string{"--trace", "full"}}, {Env: []string{"EDDY_TRACE=full"}}} {
		path := filepath.Join(t.TempDir(), "n0.log")
		o.StoreBytesMax = 1 << 20
		log, err := openLog(path, &o)
		if err != nil {
			t.Fatal(err)
		}
		// The reader hides WriteTo, so that the lines arrive in pieces.
		log.copy(struct{ io.Reader }{strings.NewReader(strings.Repeat(record, 100_000) + metrics + record + "panic")}, nil)
		text, err := os.ReadFile(path)
		trace, rest, _ := strings.Cut(string(text), `{"level":"warn"`)
		if err != nil || len(text) > 1<<20 || len(trace) < 1<<19 || strings.ReplaceAll(trace, record, "") != "" || !strings.HasSuffix(rest, "--store-max\"}\n"+metrics+"panic") {
			t.Errorf("%d bytes, %v, ending in %.200q", len(text), err, rest)
		}
	}
}
