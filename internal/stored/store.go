// Package stored reads the runs in a store directory, whether Eddy or Maelstrom wrote them.
//
// [Store.Names] lists the runs without opening their files. [Store.Run] reads one run and caches it until its files
// change, so that a page with thousands of runs is cheap to reload.
//
// # Details of the files
//
// In run.json, started is the wall-clock start time, and sizes lets eddy trace and eddy check notice a truncated
// history or messages.jsonl. The key prefix marks a traced rerun that covers only the start of its run.
// [eddy/internal/workloadkit/runfiles.Manifest] lists all keys.
//
// The directory traced-start holds such a rerun. eddy top uses it, and eddy trace shows the actors' records if it is
// given that directory. Only the run itself shows that something never happened.
//
// messages.jsonl shortens some bodies. Client requests over 64 KiB, except the first of each type, have body_bytes
// instead of their content. Replies with a long list have body_bytes and only the new elements. Once the history and
// messages reach --store-max, only one message in 1,000 is recorded.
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

	"eddy/internal/logformat/jepsenlog"
	"eddy/internal/stored/jepsenstore"
	"eddy/workload"
)

// Store is a directory of runs. It may be used by one goroutine at a time.
type Store struct {
	dir       string
	workloads workload.Workloads
	runs      map[string]remembered // cache of runs, keyed by name
}

// New returns the store in dir, which need not exist yet.
func New(dir string, workloads workload.Workloads) *Store {
	return &Store{dir: dir, workloads: workloads, runs: make(map[string]remembered)}
}

// Dir returns the store's directory.
func (s *Store) Dir() string { return s.dir }

// Names returns the names of all runs, in the form workload/time, oldest first. It ignores files that are not runs. If
// the directory does not exist, the error wraps [os.ErrNotExist].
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
		return cmp.Or(
			a.at.Compare(b.at),
			cmp.Compare(path.Base(a.name), path.Base(b.name)),
			cmp.Compare(a.name, b.name),
		)
	})
	names := make([]string, len(all))
	for i, r := range all {
		names[i] = r.name
	}
	return names, nil
}

// startOf parses the start time of a run from the name of its directory. Maelstrom uses the same format as [NewRunDir].
// For any other name, startOf returns the zero time.
func startOf(name string) time.Time {
	const form = "20060102T150405.000Z0700"
	at, err := time.Parse(form, name)
	if err != nil { // The name may have a suffix, such as -2 for the second run in that millisecond.
		at, _ = time.Parse(form, name[:max(0, strings.LastIndexByte(name, '-'))])
	}
	return at
}

// These are the names of the files that Jepsen writes.
const (
	jepsenResults = jepsenstore.ResultsFile
	jepsenHistory = jepsenstore.HistoryFile
	jepsenLog     = jepsenlog.File
)

// IsRun reports whether dir contains any of the files of a run.
func IsRun(dir string) bool {
	files := []string{HistoryFile, LogDir, ResultsFile, jepsenHistory, jepsenLog, jepsenResults}
	return slices.ContainsFunc(files, func(name string) bool {
		_, err := os.Stat(filepath.Join(dir, name))
		return err == nil
	})
}

// remembered is a cached run, together with the state of its files at the time when it was read.
type remembered struct {
	run   Entry
	files [3]stamp
}

// stamp holds the file attributes that are used to detect a change.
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

// Run reads the run with the given name. If the run's files are missing or damaged, its verdict describes the problem.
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

// Named is like [Store.Run] for a name supplied by a user. It returns an error if the store has no such run.
func (s *Store) Named(name string) (Entry, error) {
	names, err := s.Names()
	if err != nil {
		return Entry{}, err
	}
	if !slices.Contains(names, name) {
		return Entry{}, fmt.Errorf("there is no run %s in the directory %s", name, s.dir)
	}
	return s.Run(name), nil
}
