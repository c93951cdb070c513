package gobuild

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

func TestStrippingReplacesNoFlagOfTheUser(t *testing.T) {
	for flags, want := range map[string]string{
		"-v -tags=ldflags":        "-gcflags=all=-dwarf=false -ldflags=-w",
		"-v -ldflags=-X=main.v=1": "-gcflags=all=-dwarf=false",
		"-v --gcflags=-l":         "-ldflags=-w",
		"-gcflags=-l -ldflags=-s": "",
	} {
		if got := strings.Join(stripFlags(strings.Fields(flags)), " "); got != want {
			t.Errorf("GOFLAGS=%s: the added flags are %q, want %q", flags, got, want)
		}
	}
}

func TestProgramsForWindowsEndInExe(t *testing.T) {
	for system, want := range map[string]string{"windows": ".exe", "darwin": ""} {
		flags, suffix, err := Target{Env: []string{"GOOS=" + system, "GOFLAGS=-tags=a"}}.userFlags(".")
		if err != nil || suffix != want || len(flags) != 1 {
			t.Errorf("%s: suffix %q, flags %q, error %v", system, suffix, flags, err)
		}
	}
}

func TestOnlyABuildThatCompilesSomethingIsAnnounced(t *testing.T) {
	dir, cache := t.TempDir(), t.TempDir()
	build := func(main string) (isAnnounced bool, err error) {
		for name, text := range map[string]string{"go.mod": "module example.org/node\n", "main.go": main} {
			if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644); err != nil {
				t.Fatal(err)
			}
		}
		n := newNotice("")
		n.due = time.Now().Add(time.Hour)
		_, err = Target{Paths: true, Cache: cache, notice: n}.Build(dir)
		return n.timer != nil, err
	}
	for i, want := range []bool{true, false} {
		if got, err := build("package main\nfunc main() {}\n"); got != want || err != nil {
			t.Errorf("build %d: announced: %v, error: %v", i+1, got, err)
		}
	}
	// Nothing is linked after a compile error, and the error does not list the compiled packages.
	got, err := build("package main\nfunc main() { missing() }\n")
	if text := fmt.Sprint(err); !got || !strings.Contains(text, "undefined: missing") || strings.Contains(text, "\n  example.org/node\n") {
		t.Errorf("announced: %v, error: %v", got, err)
	}
}

func TestWorkspaceWithAnOlderGoGetsItsRemedy(t *testing.T) {
	dir := writeFiles(t, map[string]string{
		"go.work": "go 1.26.0\n\nuse .\n",
		"go.mod":  "module node\n\ngo 1.27.0\n",
		"main.go": "package main\nfunc main() {}\n",
	})
	_, err := Target{Cache: t.TempDir(), Env: []string{"GOWORK="}}.Build(dir)
	if !strings.Contains(fmt.Sprint(err), "run go work use in the module") {
		t.Errorf("got the error %v, want one with the remedy", err)
	}
}
