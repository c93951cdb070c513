//go:build check

package released

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"eddy/internal/test/inputs"
	"eddy/internal/test/testscale"
)

// release is a line of commits.txt.
type release struct{ commit string }

// releases returns all releases, oldest first.
func releases(t *testing.T) (all []release) {
	t.Helper()
	inputs.Module()
	text, err := os.ReadFile("commits.txt")
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(string(text)) {
		if words := strings.Fields(line); len(words) > 0 && words[0] != "#" {
			all = append(all, release{words[0]})
		}
	}
	if len(all) == 0 {
		t.Fatal("commits.txt lists no commit")
	}
	return all
}

// source returns a directory with the source of the release. It lasts, so that Go's build cache serves later runs.
func (r release) source(t *testing.T) string {
	t.Helper()
	cache, err := os.UserCacheDir()
	if err != nil {
		t.Fatal(err)
	}
	dir := filepath.Join(cache, "eddy", "released", r.commit)
	if _, err := os.Stat(dir); err == nil {
		return dir
	}
	if exec.Command("git", "cat-file", "-e", r.commit).Run() != nil {
		if testscale.IsLong() {
			t.Fatalf("commit %s is missing: clone the repository with its whole history", r.commit)
		}
		t.Skipf("commit %s is missing in this copy of the repository", r.commit)
	}
	if err := os.MkdirAll(filepath.Dir(dir), 0o755); err != nil {
		t.Fatal(err)
	}
	unpacked, err := os.MkdirTemp(filepath.Dir(dir), r.commit+"-")
	if err != nil {
		t.Fatal(err)
	}
	archive := filepath.Join(unpacked, "source.tar")
	run(t, "../../..", "git", "archive", "-o", archive, r.commit)
	run(t, unpacked, "tar", "-xf", archive)
	if err := os.Remove(archive); err != nil {
		t.Fatal(err)
	}
	if os.Rename(unpacked, dir) != nil { // another test was faster
		_ = os.RemoveAll(unpacked)
	}
	return dir
}

// run runs a command in a directory and returns what it prints.
func run(t *testing.T, dir, name string, args ...string) string {
	t.Helper()
	command := exec.Command(name, args...)
	command.Dir = dir
	out, err := command.CombinedOutput()
	if err != nil {
		t.Fatalf("%s %s: %v\n%s", name, strings.Join(args, " "), err, out)
	}
	return string(out)
}
