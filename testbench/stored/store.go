// Package stored reads the runs in a store directory, whether Eddy or Maelstrom wrote them.
//
// [Store.Names] lists the runs without opening their files. [Store.Run] reads one run and caches it until its files
// change, so that a page with thousands of runs is cheap to reload.
package stored

import (
	"cmp"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"eddy/workload"
)

// Store is a directory of runs. It may be used by one goroutine at a time.
type Store struct {
	dir       string
	workloads workload.Workloads
	runs      map[string]remembered // by name
}

// New returns the store in a directory, which need not exist yet.
func New(dir string, workloads workload.Workloads) *Store {
	return &Store{dir: dir, workloads: workloads, runs: make(map[string]remembered)}
}

// Dir is the directory of the store.
func (s *Store) Dir() string { return s.dir }

// Names returns the names of all runs, workload/time, the oldest first. It ignores other files. If the directory does
// not exist, the error is [os.ErrNotExist].
func (s *Store) Names() ([]string, error) {
	workloads, err := os.ReadDir(s.dir)
	if err != nil {
		return nil, fmt.Errorf("read the store: %w", err)
	}
	type started struct {
		name string
		at   time.Time
	}
	var all []started
	for _, w := range workloads {
		if !w.IsDir() {
			continue
		}
		runs, err := os.ReadDir(filepath.Join(s.dir, w.Name()))
		if err != nil {
			return nil, fmt.Errorf("read the store: %w", err)
		}
		for _, r := range runs {
			name := path.Join(w.Name(), r.Name())
			_, known := s.runs[name]
			switch {
			case !r.IsDir(), !known && !IsRun(filepath.Join(s.dir, w.Name(), r.Name())):
				continue
			case !known:
				s.runs[name] = remembered{}
			}
			all = append(all, started{name, startOf(r.Name())})
		}
	}
	slices.SortFunc(all, func(a, b started) int {
		return cmp.Or(a.at.Compare(b.at), cmp.Compare(path.Base(a.name), path.Base(b.name)), cmp.Compare(a.name, b.name))
	})
	names := make([]string, len(all))
	for i, r := range all {
		names[i] = r.name
	}
	return names, nil
}

// startOf returns when a run began, from the name of its directory: Maelstrom's names have the same form as those of
// [testbench.NewRunDir]. It is zero for other names.
func startOf(name string) time.Time {
	const form = "20060102T150405.000Z0700"
	at, err := time.Parse(form, name)
	if err != nil { // it may end in -2, for the second run of that millisecond
		at, _ = time.Parse(form, name[:max(0, strings.LastIndexByte(name, '-'))])
	}
	return at
}

// Files that Jepsen writes.
const (
	jepsenResults = "results.edn"
	jepsenHistory = "history.edn"
	jepsenLog     = "jepsen.log"
)

// IsRun reports whether a directory has files of a run.
func IsRun(dir string) bool {
	return slices.ContainsFunc([]string{HistoryFile, LogDir, ResultsFile, jepsenHistory, jepsenLog, jepsenResults}, func(name string) bool {
		_, err := os.Stat(filepath.Join(dir, name))
		return err == nil
	})
}

// remembered is a run as it was read, and what its files were then.
type remembered struct {
	run   Entry
	files [3]stamp
}

// stamp tells whether a file has changed.
type stamp struct {
	changed time.Time
	bytes   int64
}

func stamps(dir string) (files [3]stamp) {
	for i, name := range []string{RunFile, ResultsFile, jepsenResults} {
		if info, err := os.Stat(filepath.Join(dir, name)); err == nil {
			files[i] = stamp{info.ModTime(), info.Size()}
		}
	}
	return files
}

// Run reads a run by its name. A run whose files are missing or damaged has the reason as its verdict.
func (s *Store) Run(name string) Entry {
	dir := filepath.Join(s.dir, filepath.FromSlash(name))
	files := stamps(dir)
	if known, ok := s.runs[name]; ok && known.files == files && known.run.Judged {
		return known.run
	}
	run := s.At(dir)
	run.Name = name
	s.runs[name] = remembered{run, files}
	return run
}

func nameOf(dir string) string {
	return path.Join(filepath.Base(filepath.Dir(dir)), filepath.Base(dir))
}

// Named is [Store.Run] for a name that a user gives.
func (s *Store) Named(name string) (Entry, error) {
	names, err := s.Names()
	if err != nil {
		return Entry{}, err
	}
	if !slices.Contains(names, name) {
		return Entry{}, fmt.Errorf("run %s not found in the store %s", name, s.dir)
	}
	return s.Run(name), nil
}
