package maelstrom

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"eddy/internal/text/jepsenlog"
	"eddy/testbench"
	"eddy/testbench/stored"
	"eddy/workload/report"
)

// Import converts a run in Maelstrom's own store into the files that Eddy's commands read, and writes them to a new
// directory. It does not modify the original. The options should match the run's, as far as they are known. A run
// that has no results, because it was interrupted or is still in progress, is imported as an interrupted run. If
// Maelstrom aborted the run before it had a history, the outcome's Err field holds the reason.
func Import(from, to string, options testbench.Options, meta report.Meta) testbench.Outcome {
	out := newOutcome(options, meta, to)
	if out.Err = linkStore(from, to); out.Err != nil {
		return out
	}

	if hasResults(to) {
		out.Err = readFinished(&out, true)
	} else if isCrash, err := readCrashed(&out); isCrash {
		out.Err = err
	} else if out.Err = aborted(&out, from); out.Err != nil {
		out.History, _ = loggedHistory(from) // The reason for the abort matters more than an error.
		keep(&out, "current", false)
	} else {
		out.Err = readUnfinished(&out)
	}
	return out
}

// Check checks the run in dir, which is in Maelstrom's own store, as [Run] checks its runs. It writes no files. The
// verdict comes from Eddy's checker alone, so the options may ask for other checks than the run's did.
//
// run holds the history, which is nil if Maelstrom has written none. The outcome is then that of an interrupted run,
// or has the reason why Maelstrom aborted the run.
func Check(dir string, run testbench.Run, options testbench.Options, meta report.Meta) testbench.Outcome {
	out := newOutcome(options, meta, dir)
	if run.History == nil {
		if out.Err = aborted(&out, dir); out.Err == nil {
			run, out.Err = loggedRun(dir)
		}
		if out.Err != nil {
			return out
		}
	}

	if warning := uncheckedWarning(dir); warning != "" {
		run.Warnings = append(run.Warnings, warning)
	}
	judge(&out, dir, run)
	if out.Err != nil {
		out.Meta.Warnings = meta.Warnings // The others assume that the workload and the options are right.
		return out
	}

	theirs, _, err := readResults(filepath.Join(dir, "results.edn"), &out.Options)
	if err != nil || out.Interrupted {
		return out
	}
	out.Results.Net = cmp.Or(theirs.Net, out.Results.Net)
	if theirs.Workload != nil && theirs.Valid != out.Results.Valid {
		const warning = "Maelstrom's own verdict, with the options of the run, is %v. " +
			"docs/verdicts.md lists the differences between the checkers."
		out.Meta.Warnings = append(out.Meta.Warnings, fmt.Sprintf(warning, theirs.Valid))
	}
	return out
}

// Convert writes the files that Eddy's commands read, for an outcome of [Check], to a new directory. That becomes the
// outcome's directory. An error names Maelstrom's files by their original paths.
func Convert(out *testbench.Outcome, to string) error {
	from := out.Meta.Dir
	if err := linkStore(from, to); err != nil {
		return err
	}

	out.Meta.Dir = to
	if err := writeFiles(out, "current", true); err != nil {
		return errors.New(strings.ReplaceAll(err.Error(), currentDir(to), from))
	}
	return nil
}

// linkStore gives the new directory to the layout of a run of [Run], with links to the run in Maelstrom's own store.
// The link to the log marks a run that was started with Maelstrom's command line.
func linkStore(from, to string) error {
	from, err := filepath.Abs(from)
	return errors.Join(err,
		os.MkdirAll(filepath.Join(to, "store"), 0o755),
		os.Mkdir(filepath.Join(to, stored.LogDir), 0o755),
		os.Symlink(from, resultsDir(to)),
		os.Symlink(from, currentDir(to)),
		os.Symlink(filepath.Join(from, jepsenlog.File), filepath.Join(to, jepsenlog.File)))
}
