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

// keepName is a file that marks a directory which must not be removed.
const keepName = ".eddy-keep"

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
	return dir, func() {
		file.Close()
		if _, err := os.Stat(filepath.Join(dir, keepName)); err != nil {
			os.RemoveAll(dir)
		}
	}, nil
}

// KeepIfNamed prevents the removal of a directory from [New] if err refers to a file in it, so that the user can still
// read that file. err may be nil.
func KeepIfNamed(dir string, err error) {
	if err != nil && strings.Contains(err.Error(), filepath.Base(dir)) {
		_ = os.WriteFile(filepath.Join(dir, keepName), nil, 0o644) // The error that is being reported matters more.
		_ = os.Remove(filepath.Join(dir, lockName))                // A directory without this file never counts as abandoned.
	}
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
