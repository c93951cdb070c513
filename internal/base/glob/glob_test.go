//go:build unix

package glob

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
)

func TestNameOfTheDirectoryMakesNoDifference(t *testing.T) {
	t.Chdir(t.TempDir())
	names := []string{"a", "[a]", "*", "?", `\a`, "[", "my course [2027]", "caf\xe9", "."}
	for _, dir := range names {
		if err := os.MkdirAll(filepath.Join(dir, "logs"), 0o755); err != nil {
			names = slices.DeleteFunc(slices.Clone(names), func(name string) bool { return name == "caf\xe9" })
			continue // macOS rejects a name that is not UTF-8.
		}
		for _, file := range []string{"n1.log", "n0.log", "n0.txt"} {
			if err := os.WriteFile(filepath.Join(dir, "logs", file), nil, 0o644); err != nil {
				t.Fatal(err)
			}
		}
	}

	for _, dir := range append(names, "", "a/", "a/../a") {
		want := []string{filepath.Join(dir, "logs", "n0.log"), filepath.Join(dir, "logs", "n1.log")}
		if got := In(dir, "logs/*.log"); !slices.Equal(got, want) {
			t.Errorf("in %q: got %q, want %q", dir, got, want)
		}
	}
	if got := In("missing", "*"); got != nil {
		t.Errorf("a missing directory has %q", got)
	}
}

func TestWildcardMatchesADirectoryWithAnyName(t *testing.T) {
	dir := t.TempDir()
	want := filepath.Join(dir, "run [1]", "history.edn")
	if err := os.MkdirAll(want, 0o755); err != nil {
		t.Fatal(err)
	}
	if got := In(dir, "*/history.*"); !slices.Equal(got, []string{want}) {
		t.Errorf("got %q, want %q", got, want)
	}
}
