package stored

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"io"
	"os"
	"path/filepath"
	"time"

	"eddy/internal/logformat/jepsenlog"
	"eddy/internal/stored/actorevents"
	"eddy/internal/stored/ending"
	"eddy/internal/stored/jepsenstore"
	"eddy/internal/stored/model"
	"eddy/internal/workloadkit/caveat"
	"eddy/internal/workloadkit/exits"
	"eddy/internal/workloadkit/faults"
	"eddy/internal/workloadkit/runfiles"
	"eddy/trace"
	"eddy/workload"
	"eddy/workload/checker"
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
	Reason  string // explains the verdict in a few words, or how a run without one has ended
	Cause   string // a sentence that describes what went wrong first, or why the run could not run; empty if unknown

	// Caveats holds the clauses that qualify the verdict; see package [caveat].
	Caveats []string

	// Figures holds the metrics of the run, by name.
	Figures map[string]float64

	Reached time.Duration // time of the last recorded operation of a run that is [Running]
}

// These are the verdicts of runs that have no results. If the results cannot be read, the verdict is the error message
// instead.
const (
	Running   = "running"
	NotJudged = "not judged"
)

// At reads the run in dir, which need not belong to this store.
func (s *Store) At(dir string) Entry {
	run, results, err := s.read(dir)
	switch {
	case err == nil:
		run.setResults(results)
		run.Caveats = caveat.OfStored(results, model.Open(dir).Manifest().Warnings)
	case errors.Is(err, os.ErrNotExist):
		run.describeEnding(model.Open(dir).Ending())
	default:
		run.Verdict = err.Error()
	}
	return run
}

// describeEnding completes the entry of a run that has no results.
func (r *Entry) describeEnding(end ending.Ending) {
	r.Verdict = NotJudged
	r.Cause = ending.Brief(end.Error)

	switch end.Kind {
	case ending.Running:
		r.Verdict = Running
		r.Reached = reached(r.Dir)
	case ending.Interrupted:
		r.Reason = "interrupted"
	case ending.CouldNotStart:
		r.Reason = end.Clause()
		if end.Error == "" {
			r.Reason = "aborted by Maelstrom"
		}
	}

	if end.Test == nil || end.Test.Exit() == nil {
		return
	}
	r.Reason = report.Clip(report.Printable(end.Test.Exit().Node)) + " crashed"

	// An exit makes a run invalid whatever its history says, so that need not be read.
	if end.Kind == ending.Finished && r.Engine == "" {
		r.Judged = true
		r.Foreign = true
		r.Verdict = checker.Invalid.String()
	}
}

// Results reads the results of the run in dir, which may belong to any store.
func Results(dir string, workloads workload.Workloads) (checker.Results, error) {
	_, results, err := New("", workloads).read(dir)
	return results, err
}

// read reads the results of a run, and the options that were stored with it.
func (s *Store) read(dir string) (run Entry, results checker.Results, err error) {
	run = Entry{
		Name:     nameOf(dir),
		Dir:      dir,
		Workload: filepath.Base(filepath.Dir(dir)),
		Began:    startOf(filepath.Base(dir)),
	}

	m := model.Open(dir)
	known, err := m.HasManifest()
	if err != nil {
		return run, results, err
	}
	if known {
		made := m.Manifest()
		run.Workload = cmp.Or(made.Workload, run.Workload)
		run.Engine = made.Engine
		run.Flags = made.Flags
	} else {
		run.Flags = LoggedFlags(dir)
	}

	decode := func(text json.RawMessage) (checker.Results, error) {
		return new(checker.Checker).Decode(run.Workload, text)
	}
	if w, err := s.workloads.Named(run.Workload); err == nil {
		decode = w.Decode
	}

	text, err := runfiles.ResultsText(dir)
	switch {
	case errors.Is(err, os.ErrNotExist):
		test := jepsenstore.Test{Dir: dir}
		theirs, err := test.Results(decode)
		run.Foreign = err == nil
		return run, theirs.Shown(), err
	case err != nil:
		return run, results, err
	case len(bytes.TrimSpace(text)) == 0:
		return run, results, errors.New(ResultsFile + " is empty: run eddy check to check the history again")
	}

	results, err = decode(text)
	if problems, changed := exits.Upgrade(results.Problems); changed {
		results.Problems = problems
		results.Cause = "" // It rests on the same guesses.
	}
	return run, results, err
}

func (r *Entry) setResults(results checker.Results) {
	r.Judged = true
	r.Verdict = results.Verdict().String()
	r.Reason = report.Reasons(results)
	r.Cause = results.Cause
	if results.Interrupted {
		r.Verdict = "interrupted"
	}
	r.Figures = metricsOf(results)
}

// ActorProblems describes the runtime events of the actors of the run in dir, such as panics, restarts and rejected
// messages. It reads them from the logs of the nodes. The result is the value of [report.Meta.Actors].
func ActorProblems(dir string) []string { return actorevents.Read(dir, time.Time{}).Lines() }

// Report writes the report of a run, in the form in which it was printed when the run finished.
func (s *Store) Report(to io.Writer, dir string) error {
	run, results, err := s.read(dir)
	m := model.Open(dir)
	reason := m.Ending().Error
	if err != nil && reason == "" {
		return err
	}

	meta := report.Meta{Workload: run.Workload, Engine: run.Engine, Flags: run.Flags, Actors: ActorProblems(dir)}
	if known, _ := m.HasManifest(); known {
		meta.NodeOf = m.NodeOf()
		meta.Warnings = m.Manifest().Warnings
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

// reached returns the time of the last complete line in the run's history, or 0 if it is unknown.
func reached(dir string) time.Duration {
	lines := bytes.Split(tail(filepath.Join(dir, HistoryFile), 64<<10), []byte("\n"))
	var last struct {
		Time time.Duration `json:"time"`
	}
	if len(lines) < 2 || json.Unmarshal(lines[len(lines)-2], &last) != nil {
		return 0
	}
	return last.Time
}

func tail(path string, bytesMax int64) []byte {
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
