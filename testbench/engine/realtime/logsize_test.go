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
		log, err := openLog(path, 2<<20)
		if err != nil {
			t.Fatal(err)
		}
		log.copy(strings.NewReader(text), nil)
		if want := int64(1 << 20); text == "last\n" && log.cut != want {
			t.Errorf("%d bytes were cut, want %d", log.cut, want)
		}
	}
	text, err := os.ReadFile(path)
	if err != nil || len(text) > 2<<20 || !strings.HasPrefix(string(text), "first\n") || !strings.HasSuffix(string(text), "\n[eddy: 1 MiB omitted here]\nlast\n") {
		t.Errorf("%d bytes, %v, ending in %q", len(text), err, text[max(0, len(text)-60):])
	}
}

func TestLogKeepsItsLastLines(t *testing.T) {
	log, err := openLog(filepath.Join(t.TempDir(), "n0.log"), 0)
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

func TestLogsOfTracedNodesAreNotCut(t *testing.T) {
	for _, o := range []testbench.Options{{Args: []string{"--trace", "full"}}, {Env: []string{"EDDY_TRACE=full"}}} {
		if o.StoreBytesMax = 1; logBytesMax(&o) != 0 {
			t.Errorf("%+v", o)
		}
	}
}
