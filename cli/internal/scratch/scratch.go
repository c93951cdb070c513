// Package scratch creates temporary directories. If the process that created one is killed, a later process removes it.
package scratch

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
)

// lockName is a file in each directory. The process that uses the directory holds a lock on it.
const lockName = ".eddy-lock"

// New makes a temporary directory whose name starts with "eddy-" and kind. It first removes the directories that killed
// processes have left. The caller must call remove.
func New(kind string) (dir string, remove func(), err error) {
	removeAbandoned()
	if dir, err = os.MkdirTemp("", "eddy-"+kind+"-"); err != nil {
		return "", nil, err
	}
	// The file gets its name after it is locked, so that nobody takes a new directory for an abandoned one.
	fresh := filepath.Join(dir, lockName+".new")
	file, err := os.Create(fresh)
	if err != nil {
		return "", nil, errors.Join(err, os.Remove(dir))
	}
	if tryLock(file) {
		_ = os.Rename(fresh, filepath.Join(dir, lockName)) // without the name, the directory only stays after a kill
	}
	return dir, func() { file.Close(); os.RemoveAll(dir) }, nil
}

func removeAbandoned() {
	entries, _ := os.ReadDir(os.TempDir())
	for _, entry := range entries {
		if !entry.IsDir() || !strings.HasPrefix(entry.Name(), "eddy-") {
			continue
		}
		dir := filepath.Join(os.TempDir(), entry.Name())
		if file := openLock(filepath.Join(dir, lockName)); file != nil {
			if tryLock(file) {
				_ = os.RemoveAll(dir) // the next run tries again
			}
			file.Close()
		}
	}
}
