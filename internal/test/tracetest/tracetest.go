// Package tracetest creates the files of runs for use in tests.
package tracetest

import (
	"os"
	"path/filepath"
	"testing"

	"eddy/trace"
)

// RunOf writes the given log of each node and the journal to a temporary directory, and opens it as a run.
func RunOf(t *testing.T, logs map[string]string, journal string) *trace.Run {
	t.Helper()
	dir := t.TempDir()
	if err := os.Mkdir(filepath.Join(dir, "node-logs"), 0o755); err != nil {
		t.Fatal(err)
	}

	write := func(name, text string) {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	for node, text := range logs {
		write("node-logs/"+node+".log", text)
	}
	if journal != "" {
		write("messages.jsonl", journal)
	}

	r, err := trace.Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	return r
}
