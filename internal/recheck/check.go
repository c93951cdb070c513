package recheck

import (
	"errors"
	"fmt"
	"path/filepath"
	"slices"

	"eddy/internal/logformat/jepsenlog"
	"eddy/internal/stored/ending"
	"eddy/internal/stored/model"
	"eddy/testbench"
	"eddy/workload/checker"
)

// Check checks the run with its options, as every engine checks a run that has just ended. If there is no verdict, for
// example because Maelstrom has aborted the run, the outcome's Err field holds the reason.
func (r *Checker) Check(rule Rule) testbench.Outcome {
	out := testbench.Outcome{Options: r.Options, Meta: r.Meta}
	out.Meta.Workload = r.Options.Workload
	out.Meta.Actors = r.readLogs().Lines() // They may explain why a run has no verdict.
	h := r.readHistory()
	out.History = h.ops

	end := r.Ending()
	if end.Error != "" {
		out.Err = errors.New(end.Error)
		out.Meta.Warnings = r.storedWarnings()
		return out
	}

	// Eddy's checker can decide alone about any history that Maelstrom has written. After an abort, it does so only
	// under EddysVerdict.
	hasFailed := end.Kind == ending.CouldNotStart && rule != EddysVerdict
	isIncomplete := r.IsIncomplete() && (r.HistoryFile == "" || hasFailed)
	if isIncomplete && !r.Interrupted && end.Kind == ending.CouldNotStart {
		out.Err = r.abortError(&out)
		return out
	}
	if h.err != nil {
		out.Err = h.err
		return out
	}

	run := testbench.Run{History: h.ops, Interrupted: r.Interrupted || h.isCut || isIncomplete}
	run.LostInPartition = model.LostInPartition(r.modelWithHistory)
	run.Stored = &testbench.Stored{NodeOf: r.Meta.NodeOf, SearchBytes: r.SearchBytes, SearchTime: r.SearchTime}
	theirs := r.readMaelstromsResults()
	run.Warnings = r.warnings(&run, theirs, rule)

	var earlier earlierCheck
	var counts *checker.Net
	if r.test != nil {
		counts = r.addMistakes(&run)
	} else {
		earlier = r.readEarlierCheck()
		earlier.addMistakes(&run, &r.Options)
	}
	r.orderExits(run.Problems)
	run.Warnings = slices.Concat(r.loggedErrors(&run), run.Warnings)

	out = Conclude(r.Options, run, out.Meta, r.readLogs())
	out.Meta.Running = out.Interrupted && r.isRunning()
	out.Results.Net = counts
	if r.test == nil && out.Err == nil {
		earlier.addTo(&out)
	}
	rule.apply(&out, theirs, r.hasOptions())

	if out.Err == nil {
		r.warnOfLateness(&out)
	} else if rule == EddysVerdict {
		out.Meta.Warnings = r.Meta.Warnings // The others assume that the workload and the options are right.
	} else if i := slices.IndexFunc(run.Problems, isExit); i >= 0 {
		out.Err = fmt.Errorf("%s %s Also, %w", run.Problems[i].Node, run.Problems[i].Text, out.Err)
	}
	out.Meta.Warnings = withoutRepeats(out.Meta.Warnings)
	return out
}

// isRunning reports whether the run has not ended. A caller that has interrupted a test knows better than its files.
func (r *Checker) isRunning() bool {
	wasStopped := r.Interrupted && r.manifest == nil
	return r.Ending().Kind == ending.Running && !wasStopped
}

func isExit(p checker.Problem) bool { return p.Kind == checker.Exit }

// modelWithHistory returns the model of the run with the history that is being checked. It has no messages if the
// options are unknown.
func (r *Checker) modelWithHistory() *model.Run {
	run, _ := r.openModel()
	if !r.hasOptions() {
		run = model.Of(nil)
	}
	return run.WithHistory(r.readHistory().ops, r.Meta.NodeOf, r.Meta.Engine)
}

// abortError returns the reason why Maelstrom has aborted the test, and adds the warnings about its nodes to out.
func (r *Checker) abortError(out *testbench.Outcome) error {
	cause, err := r.ReviewAbort(out, r.test.Exception())
	if err != nil {
		return err
	}
	return fmt.Errorf("the test was aborted (its log is %s):\n%s", filepath.Join(r.Dir, jepsenlog.File), cause)
}
