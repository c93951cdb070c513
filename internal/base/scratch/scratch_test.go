//go:build unix

package scratch

import (
	"os"
	"path/filepath"
	"testing"
)

func TestNewRemovesOnlyAbandonedDirectories(t *testing.T) {
	parent := t.TempDir()
	t.Setenv("TMPDIR", parent)
	inUse, remove, err := New("test")
	if err != nil {
		t.Fatal(err)
	}
	abandoned, foreign := filepath.Join(parent, "eddy-bench-1"), filepath.Join(parent, "eddy-test-2")
	for dir, file := range map[string]string{abandoned: lockName, foreign: "notes"} {
		if err := os.Mkdir(dir, 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(filepath.Join(dir, file), nil, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	_, removeNext, err := New("test")
	if err != nil {
		t.Fatal(err)
	}
	defer removeNext()
	exists := func(dir string) bool { _, err := os.Stat(dir); return err == nil }
	if !exists(inUse) || !exists(foreign) || exists(abandoned) {
		t.Errorf("in use: %v, foreign: %v, abandoned: %v", exists(inUse), exists(foreign), exists(abandoned))
	}
	if remove(); exists(inUse) {
		t.Error("remove has left the directory")
	}
}
