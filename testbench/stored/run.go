package stored

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	"eddy/internal/faults"
	"eddy/internal/runfiles"
	"eddy/internal/storedrun/jepsenstore"
	"eddy/internal/text/jepsenlog"
	"eddy/internal/text/textfile"
	"eddy/testbench/internal/mishap"
	"eddy/trace"
	"eddy/workload"
	"eddy/workload/checker"
	"eddy/workload/history"
	"eddy/workload/report"
)

// Entry summarises a stored run for a listing.
type Entry struct {
	Name     string // the run's path within the store, in the form workload/time
	Dir      string
	Workload string
	Began    time.Time // zero if the directory's name does not contain a time
	Engine   string    // empty for a run that was started directly with Maelstrom
	Flags    []string  // the command line that started the run; nil if unknown
	Foreign  bool      // the verdict is from Maelstrom's files, because the run has no results of Eddy

	Judged  bool   // the run has results, or a node has exited under Maelstrom
	Verdict string // valid, invalid, unknown, interrupted, running, or why there are no results
	Reason  string // explains the verdict in a few words, or why Maelstrom aborted a run that has none
	Cause   string // a sentence that describes what went wrong first, or why the run could not run; empty if unknown
	Figures map[string]float64

	Reached time.Duration // time of the last recorded operation of a run that is [Running]
}

// These are the verdicts of runs that have no results. If the results cannot be read, the verdict is the error message
// instead.
const (
	Running   = "running"
	NotJudged = "not judged"
)

// runningWithin is how recently a run without results must have written to a file to count as still running. A test
// writes once a second, except while idle nodes are recovering from the last fault.
const runningWithin = 30 * time.Second

// At reads the run in dir, which need not belong to this store.
func (s *Store) At(dir string) Entry {
	run, results, err := s.read(dir)
	switch {
	case err == nil:
		run.judged(results)
	case errors.Is(err, os.ErrNotExist):
		s.describeEnding(&run)
	default:
		run.Verdict = err.Error()
	}
	return run
}

// causeRunesMax limits the length of the error of a run in [Entry.Cause].
const causeRunesMax = 400

// describeEnding completes the entry of a run that has no results.
func (s *Store) describeEnding(run *Entry) {
	run.Verdict = NotJudged
	run.Cause = errorInBrief(storedError(run.Dir))

	test := jepsenstore.Test{Dir: run.Dir}
	switch {
	case test.Exit() != nil:
		run.Reason = report.Clip(report.Printable(test.Exit().Node)) + " crashed"
	case test.Exception() != "":
		run.Reason = "aborted by Maelstrom"
	case run.Cause == "" && s.goesOn(run.Dir):
		run.Verdict = Running
		run.Reached = reached(run.Dir)
	}

	// An exit makes a run invalid whatever its history says, so that need not be read.
	if run.Engine == "" && test.Ending() == jepsenstore.NodeExited {
		run.Judged = true
		run.Foreign = true
		run.Verdict = checker.Invalid.String()
	}
}

// errorInBrief returns the first line of an error, together with the later lines if it introduces them.
func errorInBrief(text string) string {
	if first, _, _ := strings.Cut(text, "\n"); !strings.HasSuffix(first, ":") {
		text = first
	}
	return report.ClipRunes(strings.Join(strings.Fields(text), " "), causeRunesMax)
}

// storedError returns the content of the run's [ErrorFile], or "" if it has none.
func storedError(dir string) string {
	text, _ := textfile.ReadFile(filepath.Join(dir, ErrorFile), textfile.ReportBytesMax)
	return report.Printable(strings.TrimSpace(string(text)))
}

// Results reads the results of the run in dir, which may belong to any store.
func Results(dir string, workloads workload.Workloads) (checker.Results, error) {
	_, results, err := New("", workloads).read(dir)
	return results, err
}

// read reads the results of a run, and the options that were stored with it.
func (s *Store) read(dir string) (run Entry, results checker.Results, err error) {
	run = Entry{Name: nameOf(dir), Dir: dir, Workload: filepath.Base(filepath.Dir(dir)), Began: startOf(filepath.Base(dir))}
	made, known, err := ReadManifest(dir)
	if err != nil {
		return run, results, err
	}
	if known {
		run.Workload, run.Engine, run.Flags = cmp.Or(made.Workload, run.Workload), made.Engine, made.Flags
	} else {
		run.Flags = LoggedFlags(dir)
	}
	text, err := runfiles.ResultsText(dir)
	if errors.Is(err, os.ErrNotExist) {
		text, err = history.ReadResultsFile(filepath.Join(dir, jepsenResults))
		run.Foreign = err == nil
	}
	if err != nil {
		return run, results, err
	}
	if len(bytes.TrimSpace(text)) == 0 {
		return run, results, errors.New(ResultsFile + " is empty: run eddy check to check the history again")
	}

	w, err := s.workloads.Named(run.Workload)
	if err != nil {
		results, err = (&checker.Checker{}).Decode(run.Workload, text)
		return run, results, err
	}
	results, err = w.Decode(text)
	if run.Foreign && results.Valid == checker.Unknown { // A checker that only draws plots may have failed.
		others, _, err := jepsenstore.DecodeResults(w, text)
		if err == nil && others.Workload != nil {
			return run, others, nil
		}
	}
	return run, results, err
}

func (r *Entry) judged(results checker.Results) {
	r.Judged, r.Verdict, r.Reason, r.Cause = true, results.Valid.String(), report.Reasons(results), results.Cause
	if results.Interrupted {
		r.Verdict = "interrupted"
	}
	r.Figures = figuresOf(results)
}

// Mishaps returns the value of [report.Meta.Actors] for the run in dir, from the logs of its nodes.
func Mishaps(dir string) []string { return mishap.InRun(dir) }

// Report writes the report of a run, in the form in which it was printed when the run finished.
func (s *Store) Report(to io.Writer, dir string) error {
	run, results, err := s.read(dir)
	reason := storedError(dir)
	if err != nil && reason == "" {
		return err
	}

	meta := report.Meta{Workload: run.Workload, Engine: run.Engine, Flags: run.Flags, Actors: Mishaps(dir)}
	if made, known, _ := ReadManifest(dir); known {
		meta.NodeOf = made.Layout().NodeOf()
		meta.Warnings = made.Warnings
	}
	if err != nil {
		return report.CouldNotRun(to, errors.New(reason), meta)
	}

	meta.Cause = results.Cause
	meta.Interrupted = results.Interrupted
	// The results do not depend on the history, so they are shown even if it is missing or damaged.
	ops, _ := (&trace.Run{History: filepath.Join(dir, HistoryFile)}).Faults()
	meta.Faults = ops.Faults().Lines(faults.LinesInReport)
	return report.Terminal(to, results, meta)
}

// goesOn reports whether the run in dir, which has no results, is still being written. A run's manifest marks it as
// interrupted until it finishes.
func (s *Store) goesOn(dir string) bool {
	if made, known, err := ReadManifest(dir); err != nil || known && !made.Interrupted {
		return false
	}
	for _, name := range []string{HistoryFile, MessagesFile, jepsenLog, "."} {
		if info, err := os.Stat(filepath.Join(dir, name)); err == nil && time.Since(info.ModTime()) < runningWithin {
			return true
		}
	}
	return false
}

// reached returns the time of the last complete line in the run's history, or 0 if it is unknown.
func reached(dir string) time.Duration {
	lines := bytes.Split(end(filepath.Join(dir, HistoryFile), 64<<10), []byte("\n"))
	var last struct {
		Time time.Duration `json:"time"`
	}
	if len(lines) < 2 || json.Unmarshal(lines[len(lines)-2], &last) != nil {
		return 0
	}
	return last.Time
}

func end(path string, bytesMax int64) []byte {
	file, err := os.Open(path)
	if err != nil {
		return nil
	}
	defer file.Close()
	if info, err := file.Stat(); err == nil && info.Size() > bytesMax {
		_, _ = file.Seek(-bytesMax, io.SeekEnd)
	}
	text, _ := io.ReadAll(io.LimitReader(file, bytesMax))
	return text
}

// LoggedFlags returns the command line that Jepsen logs at the start of a test.
func LoggedFlags(dir string) []string { return jepsenlog.Arguments(dir) }
