// Package built gives tests the executables of Go programs. All packages share one cache, so a program is linked once.
package built

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"eddy/internal/base/gobuild"
	"eddy/internal/test/inputs"
)

// Program builds the main package in dir for this machine. It returns an executable that has the name of dir, and is
// alone in a temporary directory.
func Program(t testing.TB, dir string) string {
	t.Helper()
	inputs.Module()
	dir, err := filepath.Abs(dir)
	if err != nil {
		t.Fatal(err)
	}
	cache, err := os.UserCacheDir()
	if err != nil {
		cache = t.TempDir()
	}

	target := gobuild.Target{
		Name:  "for this machine",
		Paths: true, // With -trimpath, the go command would compile every library again.
		Quiet: true,
		Cache: filepath.Join(cache, "eddy", "programs"),
	}
	program, err := target.Build(dir)
	if err != nil {
		t.Fatal(err)
	}
	return Named(t, program, filepath.Base(dir))
}

// Named returns the path of a link or a copy of an executable, in a new temporary directory.
func Named(t testing.TB, executable, name string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), name)
	if os.Link(executable, path) == nil {
		return path
	}

	// The two paths are on different file systems. The copy is written by cp rather than by this process, because a
	// child process of another test could inherit the open file, and a file that is open for writing cannot be
	// executed.
	if out, err := exec.Command("cp", executable, path).CombinedOutput(); err != nil {
		t.Fatalf("copy %s: %v\n%s", name, err, out)
	}
	return path
}
