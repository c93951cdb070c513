// Package trust decides whether a program that a stored run names may be executed. The run may come from someone else,
// so the name is untrusted input, and so is every file that may have arrived with it.
package trust

import (
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"eddy/internal/stored"
	"eddy/internal/stored/model"
)

// Check returns an error if the program could have come with one of the runs. A run is the directory of a run, a
// directory of recordings, or a recording. A relative path is rejected unless [Remember] was called for the place to
// which it leads, because it finds whatever was unpacked next to the run.
func Check(program string, runs ...string) error {
	resolved, err := resolve(program)
	if err != nil {
		return fmt.Errorf("%q does not exist here", program)
	}
	if isRelative(program) && !remembered(resolved) {
		return fmt.Errorf("%q is a relative path, so the program could have come with the run", program)
	}

	for _, run := range runs {
		for _, dir := range deliveredWith(run) {
			if passesThrough(program, dir) || passesThrough(resolved, dir) {
				return fmt.Errorf("%q is in %s, so it could have come with the run", program, dir)
			}
		}
	}
	return nil
}

// isRelative reports whether the target of a path depends on the process that opens it. A path through /proc/self/cwd
// or /dev/fd is relative in effect.
func isRelative(path string) bool {
	clean := filepath.Clean(path)
	root, _, _ := strings.Cut(strings.TrimPrefix(clean, "/"), "/")
	isDevice := root == "dev" && !strings.HasPrefix(clean, "/dev/shm/")
	return !filepath.IsAbs(path) || root == "proc" || isDevice
}

func resolve(path string) (string, error) {
	path, err := filepath.EvalSymlinks(path)
	if err != nil || filepath.IsAbs(path) {
		return path, err
	}

	here, err := os.Getwd()
	if err == nil {
		here, err = filepath.EvalSymlinks(here)
	}
	return filepath.Join(here, path), err
}

// passesThrough reports whether dir is path or one of its parents. It compares files rather than names, which may
// differ in case.
func passesThrough(path, dir string) bool {
	target, err := os.Stat(dir)
	if err != nil {
		return false
	}

	for path, _ = filepath.Abs(path); ; path = filepath.Dir(path) {
		if info, err := os.Stat(path); err == nil && os.SameFile(info, target) {
			return true
		}
		if path == filepath.Dir(path) {
			return false
		}
	}
}

// deliveredWith returns the directories whose files may have arrived together with a run: its own, and its store.
func deliveredWith(run string) (dirs []string) {
	if slices.Contains([]string{"latest", "current"}, filepath.Base(run)) {
		dirs = append(dirs, filepath.Dir(filepath.Clean(run)))
	}

	dir, err := resolve(run)
	if err != nil {
		return dirs
	}
	if info, err := os.Stat(dir); err == nil && !info.IsDir() {
		dir = filepath.Dir(dir)
	}
	if filepath.Base(dir) == stored.RecordingDir && stored.IsRun(filepath.Dir(dir)) {
		dir = filepath.Dir(dir)
	}
	dirs = append(dirs, dir)

	parent := filepath.Dir(dir)
	made := model.Open(dir).Manifest() // Without a manifest, the other signs of a store remain.
	for _, store := range []string{parent, filepath.Dir(parent)} {
		_, noLink := os.Readlink(filepath.Join(store, "latest"))
		if noLink == nil || filepath.Base(store) == stored.DefaultStore {
			dirs = append(dirs, store)
		}
	}
	if filepath.Base(parent) == made.Workload && startsWithDigit(filepath.Base(dir)) { // STORE/WORKLOAD/TIME
		dirs = append(dirs, filepath.Dir(parent))
	}
	return dirs
}

func startsWithDigit(name string) bool { return name != "" && name[0] >= '0' && name[0] <= '9' }

// Remember notes in the user's cache that the user has named this program on a command line. If that fails, the user
// has to name it again.
func Remember(program string) {
	resolved, err := resolve(program)
	if err != nil {
		return
	}

	mark, err := markOf(resolved)
	if err == nil && os.MkdirAll(filepath.Dir(mark), 0o755) == nil {
		_ = os.WriteFile(mark, nil, 0o644)
	}
}

func remembered(resolved string) bool {
	mark, err := markOf(resolved)
	if err == nil {
		_, err = os.Stat(mark)
	}
	return err == nil
}

func markOf(resolved string) (string, error) {
	cache, err := os.UserCacheDir()
	name := fmt.Sprintf("%x", sha256.Sum256([]byte(resolved)))
	return filepath.Join(cache, "eddy", "named", name), err
}

// Error is the rejection of a program that a run names. The command that reports it adds how to name a program.
type Error struct {
	Program string
	Reason  error
}

func (e *Error) Error() string {
	return "the program that the run names is not executed: " + e.Reason.Error()
}
