// Package ending decides how a stored run has ended. A list of runs can afford that, because it reads no history and no
// journal, and needs none of the run's options.
package ending

import (
	"os"
	"path/filepath"
	"strings"

	"eddy/internal/base/textfile"
	"eddy/internal/logformat/crash"
	"eddy/internal/stored/jepsenstore"
	"eddy/internal/workloadkit/runfiles"
	"eddy/workload/report"
)

// Kind is one of the ways in which a run can end.
type Kind int

// These are all the endings.
const (
	Finished      Kind = iota // the operations are complete, although nobody may have checked them
	CheckerThrew              // like Finished, but Maelstrom's checker for the workload threw an exception
	CouldNotStart             // an error ended the run before it had a history that can be checked
	Interrupted               // a signal ended the run
	Running                   // the run has not ended yet
)

// ErrorFile is the name of the file that says why a run of Eddy could not run.
const ErrorFile = "error.txt"

// Ending says how a run has ended.
type Ending struct {
	Kind Kind
	// Error is the content of the [ErrorFile]. It is empty for a test in Maelstrom's store, whose log has the reason.
	Error string
	// Test is the test of Maelstrom that the run is or contains, or nil.
	Test *jepsenstore.Test

	isBare bool // the directory has neither run.json nor Maelstrom's log, so it may be any copy of some logs
}

// Of returns the ending of the run in dir, for package model. manifest is nil if the run has none. A directory that
// says nothing else counts as finished.
func Of(dir string, manifest *runfiles.Manifest) Ending {
	if jepsenstore.IsTest(dir) {
		return OfTest(&jepsenstore.Test{Dir: dir})
	}

	e := Ending{isBare: manifest == nil}
	isInterrupted := !e.isBare && manifest.Interrupted // A run is marked as interrupted until it finishes.
	if !e.isBare {
		e.Test = innerTest(dir)
	}
	hasResults := exists(filepath.Join(dir, runfiles.ResultsFile))
	if !hasResults {
		text, _ := textfile.ReadFile(filepath.Join(dir, ErrorFile), textfile.ReportBytesMax) // Most runs have none.
		e.Error = report.Printable(strings.TrimSpace(string(text)))
	}
	mayBeRunning := !hasResults && (isInterrupted || e.isBare)

	switch {
	case e.Error != "":
		e.Kind = CouldNotStart
	case mayBeRunning && isAlive(dir):
		e.Kind = Running
	case isInterrupted:
		e.Kind = Interrupted
	case e.Test != nil && e.Test.CheckerThrew():
		e.Kind = CheckerThrew
	}
	return e
}

// innerTest returns the test that Maelstrom has run in the directory of a run of Eddy, or nil.
func innerTest(dir string) *jepsenstore.Test {
	for _, link := range []string{jepsenstore.LatestLink, jepsenstore.CurrentLink} {
		if path := filepath.Join(dir, link); exists(path) {
			return &jepsenstore.Test{Dir: path}
		}
	}
	return nil
}

// OfTest returns the ending of a test in Maelstrom's store.
func OfTest(test *jepsenstore.Test) Ending {
	e := Ending{Test: test}
	stage := test.Stage()
	mayBeRunning := stage == jepsenstore.Unchecked || stage == jepsenstore.Unfinished

	switch {
	case stage == jepsenstore.Aborted:
		e.Kind = CouldNotStart
	case mayBeRunning && isAlive(test.Dir) && logGoesOn(test.Dir):
		e.Kind = Running
	case stage == jepsenstore.Unfinished:
		e.Kind = Interrupted
	case test.CheckerThrew():
		e.Kind = CheckerThrew
	}
	return e
}

// IsUnfinished reports whether the run is known to be running or interrupted.
func (e Ending) IsUnfinished() bool { return !e.isBare && (e.Kind == Running || e.Kind == Interrupted) }

// Clause describes the ending in words that follow the name of the run. It returns "" for a run that simply finished.
func (e Ending) Clause() string {
	switch {
	case e.Kind == CouldNotStart:
		return "could not run"
	case e.Kind == CheckerThrew:
		return "was not fully checked by Maelstrom, whose checker failed"
	case !e.IsUnfinished():
		return ""
	case e.Kind == Running:
		return "is still running"
	}
	return "was interrupted"
}

// briefRunesMax limits the length of the result of [Brief].
const briefRunesMax = 400

// Brief returns the error of a run on one line. The later lines are included only if the first introduces them, and a
// stack trace is reduced to its reason.
func Brief(text string) string {
	first, rest, _ := strings.Cut(text, "\n")
	if !strings.HasSuffix(first, ":") {
		rest = ""
	}

	var lines []string
	for line := range strings.Lines(rest) {
		lines = append(lines, strings.TrimSpace(line))
	}
	whole := strings.Join(strings.Fields(first+" "+rest), " ")
	if reason := crash.Reason(crash.Condense(lines)); reason != "" && len(whole) > briefRunesMax {
		whole = first + " " + reason
	}
	return report.ClipRunes(whole, briefRunesMax)
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}
