package trace

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"
)

func TestWatcherWaitsForMaelstromToAnnounceTheStart(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "20231114T221300.000Z")
	write := func(name, text string) {
		t.Helper()
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	for name, texts := range map[string][2]string{
		RunFile:      {`{"engine":"Maelstrom"}`, `{"engine":"Maelstrom","started":"2023-11-14T22:13:21Z"}`},
		"jepsen.log": {"", "2023-11-14 22:13:21,000{GMT}\tINFO\t[jepsen test runner] jepsen.core: Relative time begins now\n"},
	} {
		if err := os.MkdirAll(filepath.Join(dir, LogDir), 0o755); err != nil {
			t.Fatal(err)
		}
		write(name, texts[0])
		write(LogDir+"/n0.log", `{"time":1700000000000000000,"event":"receive","node":"n0","actor":"stdin","type":"init"}`+"\n")
		w, err := Watch(dir)
		if err != nil {
			t.Fatal(err)
		}
		var times []time.Duration
		for range 2 {
			if err := w.Poll(func(e *Record) { times = append(times, e.At) }, func(*MetricsLine) {}); err != nil {
				t.Fatal(err)
			}
			write(name, texts[1])
		}
		if !slices.Equal(times, []time.Duration{-time.Second}) {
			t.Errorf("%s: the record has the times %v, want -1s", name, times)
		}
		if err := os.Remove(filepath.Join(dir, name)); err != nil {
			t.Fatal(err)
		}
	}
}
