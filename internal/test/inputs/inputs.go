// Package inputs declares the files that a test's subprocesses read.
//
// The go command reuses a test's result unless the test program has changed, or a file that the test process itself has
// opened. A test that builds a package or runs a script would therefore pass from the cache after these were broken.
// Call this package from a test function: the go command does not watch TestMain or initialisers.
package inputs

import (
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"eddy/internal/base/lazy"
)

// generated lists the directories that hold no sources.
var generated = []string{".git", "node_modules", "store", "target"}

// Declare makes the test's cached result depend on a file, or on all files below a directory, and returns the absolute
// path. It panics if the path cannot be read.
func Declare(path string) string {
	path, err := filepath.Abs(path)
	if err != nil {
		panic(err)
	}
	// For a directory that was read, the go command compares the size and modification time of every entry.
	err = filepath.WalkDir(path, func(name string, entry fs.DirEntry, err error) error {
		if name == path {
			return err
		}
		if entry.IsDir() && slices.Contains(generated, entry.Name()) {
			return filepath.SkipDir
		}
		return nil
	})
	if err != nil {
		panic(err)
	}
	return path
}

// Module declares all files of the module. It is for tests that build programs, which may import any package.
func Module() { declareModule() }

// packageDir is the directory of the tested package. A test may leave it.
var packageDir, _ = os.Getwd()

var declareModule = lazy.Of(func() string {
	for dir := packageDir; dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if _, err := os.Stat(filepath.Join(dir, "go.mod")); err == nil {
			return Declare(dir)
		}
	}
	return "" // The test program was started elsewhere, and so not by the go command.
})
