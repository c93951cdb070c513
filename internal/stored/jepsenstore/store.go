// Package jepsenstore decodes the files that Maelstrom leaves for one test: how far it got, its results, and the
// journal of its messages. It runs no checker and needs none of the test's options, so a list of runs can afford it.
// Package recheck builds on it.
package jepsenstore

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"slices"

	"eddy/internal/logformat/jepsenlog"
	"eddy/internal/workloadkit/runfiles"
	"eddy/workload/checker"
	"eddy/workload/history"
)

// These are the names of the files in the directory of a test.
const (
	ResultsFile = "results.edn"
	HistoryFile = "history.edn"
)

// These are the paths of Maelstrom's links to its tests, relative to the directory in which it runs. Maelstrom sets the
// first when a test starts, and the second when the test has results.
var (
	CurrentLink = filepath.Join("store", "current")
	LatestLink  = filepath.Join("store", "latest")
)

// Stage says how far Maelstrom got with a test. Package ending derives the ending of the run from it.
type Stage int

// These are the stages of a test.
const (
	Checked     Stage = iota // it has results
	NodeExited               // it has a history, which Maelstrom has not checked because a node exited
	CrashedLate              // it has a history, but Maelstrom itself crashed after the last operation
	Aborted                  // an exception ended it before its operations were complete
	Unchecked                // it has a history, and Maelstrom was interrupted or is still checking it
	Unfinished               // it has no history, because Maelstrom was interrupted or is still running
)

// Test is the directory of one test in Maelstrom's store. It is not safe for concurrent use.
type Test struct {
	Dir string

	// These are nil until they are needed.
	crash   *loggedCrash
	results *resultsFile
}

// IsTest reports whether dir is a test in Maelstrom's store, and so has none of Eddy's files.
func IsTest(dir string) bool {
	t := Test{Dir: dir}
	if t.has(runfiles.ManifestFile) {
		return false
	}
	onlyJepsensResults := !t.has(runfiles.ResultsFile) && t.has(ResultsFile)
	return onlyJepsensResults || jepsenlog.Exists(dir)
}

// loggedCrash is what the log of a test says about an exception that has ended it.
type loggedCrash struct {
	exception string
	afterRun  bool
	exit      *jepsenlog.Exit
}

// Stage returns how far the test got. It reads the log only if the test has no results.
func (t *Test) Stage() Stage {
	if t.has(ResultsFile) {
		return Checked
	}

	logged := t.readCrash()
	hasHistory := t.has(HistoryFile) || t.has(HistoryFile+".gz")
	isExit := func(p checker.Problem) bool { return p.Kind == checker.Exit }
	switch {
	case hasHistory && (logged.exit != nil || slices.ContainsFunc(t.InnerProblems(), isExit)):
		return NodeExited
	case hasHistory && logged.afterRun:
		return CrashedLate
	case logged.exception != "":
		return Aborted
	case hasHistory:
		return Unchecked
	}
	return Unfinished
}

// Exception returns the exception that has ended the test, or "".
func (t *Test) Exception() string { return t.readCrash().exception }

// Exit returns the exit of a node that the exception reports, or nil.
func (t *Test) Exit() *jepsenlog.Exit { return t.readCrash().exit }

func (t *Test) readCrash() *loggedCrash {
	if t.crash == nil {
		exception, afterRun := jepsenlog.Crash(t.Dir)
		t.crash = &loggedCrash{exception, afterRun, jepsenlog.ExitIn(exception, t.Dir)}
	}
	return t.crash
}

// InnerProblems returns the problems that the program in Maelstrom's place has stored, if that is `eddy maelstrom`.
func (t *Test) InnerProblems() []checker.Problem { return runfiles.ReadResults(t.Dir).Problems }

// LoggedHistory reconstructs the history from the log, for a test that has none.
func (t *Test) LoggedHistory() (history.History, error) {
	entries, first, err := jepsenlog.Operations(t.Dir)
	isEmpty := err == nil && first.IsZero()
	if isEmpty || errors.Is(err, os.ErrNotExist) {
		return nil, nil // Maelstrom was still starting.
	}
	if err != nil {
		return nil, err
	}

	h, err := history.Read(bytes.NewReader(entries), filepath.Join(t.Dir, jepsenlog.File))
	if start := jepsenlog.Start(t.Dir); !start.IsZero() {
		for i := range h {
			h[i].Time += first.Sub(start)
		}
	}
	return h, err
}

func (t *Test) has(name string) bool {
	_, err := os.Stat(filepath.Join(t.Dir, name))
	return err == nil
}
