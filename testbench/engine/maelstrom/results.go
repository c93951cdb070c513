package maelstrom

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"eddy/internal/model"
	"eddy/internal/text/jepsenlog"
	"eddy/testbench"
	"eddy/testbench/engine/internal/prerequisites"
	"eddy/testbench/goroutines"
	"eddy/testbench/stored"
	"eddy/trace"
	"eddy/workload/checker"
	"eddy/workload/history"
	"eddy/workload/report"
)

// judge checks a run in Maelstrom's store as the other engines do, and replaces out with the outcome.
func judge(out *testbench.Outcome, store string, run testbench.Run) {
	if w, err := out.Options.Workloads.Named(out.Options.Workload); err == nil {
		rewordErrors(w, run.History)
		run.History = w.MarkAltered(run.History)
	}
	net := addMistakes(&run, &out.Options, store)
	run.Races = goroutines.RacesIn(out.Meta.Dir)
	run.LostInPartition = model.LostInPartition(func() *model.Run { return modelOf(store, run.History, &out.Options) })
	*out = testbench.Judge(out.Options, run, out.Meta)
	out.Results.Net = net
}

// modelOf returns the model of a test in Maelstrom's store, whose files have not been converted yet. It has no messages
// if they cannot be read; writeFiles reports that.
func modelOf(store string, h history.History, o *testbench.Options) *model.Run {
	run, files := new(trace.Run), make(stored.Memory)
	paths, _ := journalFiles(store)
	if recording, err := stored.NewRecordingTo(files.Create, o.StoreBytesMax); err == nil && len(paths) > 0 {
		_, err = recordTest(recording, paths, h, time.Duration(o.LatencyMs)*time.Millisecond, announcedStart(store))
		if errors.Join(err, recording.Close()) == nil {
			run, _ = trace.Held(files.Texts(), nil)
		}
	}
	return model.Of(run, h, o.NodeOf(), "Maelstrom")
}

// readFinished reads a run for which Maelstrom has results. Eddy's checker also checks the history, and the worse of
// the two verdicts applies. An imported run keeps Maelstrom's verdict, because its options may be unknown.
func readFinished(out *testbench.Outcome, imported bool) error {
	store := resultsDir(out.Meta.Dir)
	theirs, warnings, err := readResults(filepath.Join(store, "results.edn"), &out.Options)
	if err != nil {
		return err
	}
	defer keep(out, "latest", true) // Even a run that cannot be checked has messages.
	h, err := history.ReadFile(filepath.Join(store, "history.edn"))
	if err != nil {
		out.History, out.Err = h, err
		return err
	}
	if !imported {
		warnings = append(warnings, rateWarning(h, &out.Options)...)
	}
	judge(out, store, testbench.Run{History: h, Warnings: warnings})
	warn := func(format string, args ...any) {
		out.Meta.Warnings = append(out.Meta.Warnings, fmt.Sprintf(format, args...))
	}
	ours, checked := out.Results, theirs.Workload != nil
	if !checked {
		theirs.Workload = ours.Workload
	}
	switch {
	case out.Err != nil && (!checked || out.Options.Strict):
		return out.Err
	case out.Err != nil:
		warn("The verdict is only Maelstrom's. According to Eddy's checker, %v.", out.Err)
		theirs.Latencies = checker.LatenciesOf(h)
		out.Results, out.Err = theirs, nil
	case theirs.Valid > ours.Valid || imported && checked && theirs.Valid != ours.Valid:
		warn("The verdict is Maelstrom's. That of Eddy's checker is %v; docs/verdicts.md lists the differences.", ours.Valid)
		theirs.Latencies, theirs.Problems, theirs.StrictFindings = ours.Latencies, ours.Problems, ours.StrictFindings
		theirs.Overloads = ours.Overloads
		out.Results = theirs
	case checked && theirs.Valid != ours.Valid:
		warn("Maelstrom's own verdict is %v. Eddy's checks are stricter; docs/verdicts.md lists the differences.", theirs.Valid)
	}
	out.Results.Net = cmp.Or(theirs.Net, ours.Net)
	out.Results.Untested = out.Untested
	return nil
}

// readResults reads results.edn, which has the result of each of Maelstrom's checkers. Jepsen turns an exception in any
// of them, even in one that only draws plots, into an unknown verdict for the whole run. readResults leaves such
// checkers out of the results and the verdict, and returns a warning for each. If the workload's checker is among them,
// or if the file cannot be read, the field Workload is nil.
func readResults(path string, o *testbench.Options) (r checker.Results, warnings []string, err error) {
	w, err := o.Workloads.Named(o.Workload)
	if err != nil {
		return r, nil, err
	}
	text, err := history.ReadResultsFile(path)
	if err != nil { // Maelstrom prints the field names of a reply as keywords, even if that is not valid EDN.
		return checker.Results{Valid: checker.Valid}, []string{fmt.Sprintf("The verdict is only Eddy's, because Maelstrom's cannot be read: %v.", err)}, nil
	}
	var parts map[string]json.RawMessage
	if err := json.Unmarshal(text, &parts); err != nil {
		return r, nil, fmt.Errorf("%s: %w", path, err)
	}
	verdict := checker.Valid
	for _, name := range slices.Sorted(maps.Keys(parts)) {
		var part struct {
			Valid checker.Verdict `json:"valid?"`
		}
		_ = json.Unmarshal(parts[name], &part) // A value that is not a checker's result has no verdict.
		if part.Valid == checker.Unknown {
			if message, threw := exceptionIn(parts[name]); threw {
				warnings = append(warnings, exceptionWarning(name, message, prerequisites.Remedy(string(parts[name]))))
				delete(parts, name)
				continue
			}
		}
		verdict = checker.Merge(verdict, part.Valid)
	}
	if text, err = json.Marshal(parts); err == nil {
		r, err = w.Decode(text)
	}
	if warnings != nil {
		r.Valid = verdict
	}
	if parts["workload"] == nil {
		r.Workload = nil
	}
	return r, warnings, err
}

// exceptionIn returns the message of the first exception in the result of a checker, which may consist of the results
// of other checkers. Older versions of Jepsen store an exception as a stack trace, and newer ones as a map.
func exceptionIn(result json.RawMessage) (message string, threw bool) {
	var fields map[string]json.RawMessage
	if json.Unmarshal(result, &fields) != nil {
		return "", false
	}
	if thrown := fields["error"]; thrown != nil && string(fields["valid?"]) == `"unknown"` {
		var chain struct {
			Via []struct{ Type, Message string }
		}
		if json.Unmarshal(thrown, &chain) == nil && len(chain.Via) > 0 {
			message = cmp.Or(chain.Via[0].Message, chain.Via[0].Type)
		} else if json.Unmarshal(thrown, &message) != nil {
			message = string(thrown)
		}
		message, _, _ = strings.Cut(strings.TrimSpace(message), "\n")
		return report.ClipRunes(message, exceptionRunesMax), true
	}
	for _, name := range slices.Sorted(maps.Keys(fields)) {
		if message, threw = exceptionIn(fields[name]); threw {
			break
		}
	}
	return message, threw
}

// exceptionRunesMax limits the length of an exception's message in a warning.
const exceptionRunesMax = 200

// exceptionWarning describes the exception that the named checker has thrown. The remedy may be empty.
func exceptionWarning(name, message, remedy string) string {
	effect := "The verdict does not depend on it."
	switch name {
	case "workload", "stats", "availability":
		effect = "Eddy's checker has taken its place."
	case "perf":
		effect, remedy = "It only draws plots, so the verdict does not depend on it.", cmp.Or(remedy, "Make sure that gnuplot is installed.")
	}
	return strings.TrimSpace(fmt.Sprintf("Maelstrom's %s checker failed (%s). %s %s", name, message, effect, remedy))
}

// readUnfinished reads a run for which Maelstrom has no results, because it was interrupted or is still running. The
// outcome has the metrics of the operations so far, and no verdict.
func readUnfinished(out *testbench.Outcome) (err error) {
	out.Interrupted, out.Meta.Interrupted = true, true
	run, store := testbench.Run{Interrupted: true}, currentDir(out.Meta.Dir)
	// Maelstrom writes the history after it has closed the journal. Until then, most of the journal is still buffered.
	run.History, err = history.ReadFile(filepath.Join(store, "history.edn"))
	hasJournal := err == nil
	if !hasJournal {
		if run, err = loggedRun(store); err != nil {
			return err
		}
	}
	judge(out, store, run)
	keep(out, "current", hasJournal)
	return out.Err
}

// loggedRun returns the operations of a test that Maelstrom has not finished.
func loggedRun(store string) (testbench.Run, error) {
	const warning = "Maelstrom did not finish, so the operations are from its log, with times in whole milliseconds, " +
		"and the messages are missing. Some operations were still pending, so values may appear to be lost."
	h, err := loggedHistory(store)
	return testbench.Run{Interrupted: true, History: h, Warnings: []string{warning}}, err
}

// loggedHistory reconstructs the history from the log of a run in Maelstrom's store.
func loggedHistory(dir string) (history.History, error) {
	entries, first, err := jepsenlog.Operations(dir)
	if errors.Is(err, os.ErrNotExist) || err == nil && first.IsZero() {
		return nil, nil // Maelstrom was still starting.
	} else if err != nil {
		return nil, err
	}
	h, err := history.Read(bytes.NewReader(entries), filepath.Join(dir, jepsenlog.File))
	if start := jepsenlog.Start(dir); !start.IsZero() {
		for i := range h {
			h[i].Time += first.Sub(start)
		}
	}
	return h, err
}
