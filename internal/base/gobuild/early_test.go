package gobuild

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestOnlyABuildOfTheRuntimeIsCalledTheFirst(t *testing.T) {
	for compiled, isFirst := range map[string]bool{"example.org/node\n": false, "internal/goarch\nruntime\n": true} {
		n := newNotice(". for the simulator")
		n.quiet = true
		_, _ = n.Write([]byte(compiled))
		if got := n.compilesRuntime(); got != isFirst {
			t.Errorf("after compiling %q, the build is called the first: %v", compiled, got)
		}
	}
}

func TestEarlyCheckReportsOnlyErrorsThatEveryTargetHas(t *testing.T) {
	const caller = "package main\nfunc main() { missing() }\n"
	for name, c := range map[string]struct{ other, want string }{
		"typing error":  {"package main\n", "undefined: missing"},
		"correct":       {"package main\nfunc missing() {}\n", ""},
		"for simulator": {"//go:build faketime\n\npackage main\nfunc missing() {}\n", ""},
	} {
		dir := t.TempDir()
		for file, text := range map[string]string{"go.mod": "module node\n", "main.go": caller, "other.go": c.other} {
			if err := os.WriteFile(filepath.Join(dir, file), []byte(text), 0o644); err != nil {
				t.Fatal(err)
			}
		}

		err := Target{}.errorOnThisMachine(t.Context(), dir)
		if (err == nil) != (c.want == "") || err != nil && !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: got the error %v, want %q", name, err, c.want)
		}
	}
}
