package maelstrom

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestRunWithoutResultsNamesItsCause(t *testing.T) {
	dir := t.TempDir()
	stderr := filepath.Join(dir, "n1.log")
	if err := os.WriteFile(stderr, []byte("panic: full\n\ngoroutine 1 [running]:\nmain.add()\n\t/src/store.go:44 +0x2\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	const broke = "ERROR main - jepsen.cli Oh jeez, I'm sorry, Jepsen broke. Here's why:\n"
	stack := strings.Repeat("\n\tat jepsen.core.invoke(core.clj:1)", 50)
	crashed := broke + "clojure.lang.ExceptionInfo: Node n1 crashed with exit status 2. Before crashing, it wrote to STDOUT:\n\n" +
		"{}\n\nAnd to STDERR:\n\nValueError: quoted\n\nFull STDERR logs are available in "
	for log, want := range map[string]string{
		crashed + stderr + stack:                            "n1 exited during the run with exit status 2 (panic: full, at store.go:44)",
		crashed + stderr + ".missing" + stack:               "exit status 2 (ValueError: quoted)",
		broke + "java.io.IOException: no such file" + stack: "\njava.io.IOException: no such file",
		"Killed": "the last lines",
	} {
		if err := os.WriteFile(filepath.Join(dir, OutputFile), []byte(log), 0o644); err != nil {
			t.Fatal(err)
		}
		got := noResults(dir, ending{status: "exit status 255", lastLines: "the last lines"}).Error()
		if !strings.Contains(got, want) || strings.Contains(got, "core.clj") {
			t.Errorf("got %q, want %q without the stack", got, want)
		}
	}
}
