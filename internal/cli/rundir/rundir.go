// Package rundir finds the stored runs that a command line names. It resolves the link to the latest run, and
// converts a run in Maelstrom's own store to Eddy's files, so that all commands read such a run in the same way.
package rundir

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"eddy/internal/cli/cmdline"
	"eddy/internal/cli/command"
	"eddy/internal/cli/program"
	"eddy/internal/explain"
	"eddy/internal/explain/again"
	"eddy/internal/recheck"
	"eddy/internal/stored"
	"eddy/internal/stored/ending"
	"eddy/internal/stored/model"
	"eddy/testbench"
	"eddy/workload/checker"
	"eddy/workload/report"
)

// Chosen returns the paths that a command should read: its arguments, or else the newest run of the store. It warns
// if an argument is a link named latest although a newer run has begun.
func Chosen(store string, args []string) []string {
	if len(args) == 0 {
		return []string{stored.Newest(store)}
	}

	for i := range args {
		args[i] = OrNewest(args[i])
		path := filepath.Clean(args[i])
		newest := stored.Newest(filepath.Dir(path))
		if filepath.Base(path) == "latest" && newest != path {
			warning := fmt.Sprintf("%s is not the newest run: Maelstrom has since started %s.", path, newest)
			command.Warn([]string{warning})
		}
	}
	return args
}

// OrNewest returns path, unless it names a link "latest" that does not exist. Then it returns the store's newest run.
func OrNewest(path string) string {
	if _, err := os.Stat(path); err != nil && filepath.Base(path) == "latest" {
		return stored.Newest(filepath.Dir(filepath.Clean(path)))
	}
	return path
}

// NewChecker returns a checker for the run in a directory, or for the run of a history file.
func NewChecker(p *program.Program, path string) (*recheck.Checker, error) {
	return recheck.NewChecker(path, p.Workloads, func(flags []string) (testbench.Options, error) {
		if len(flags) == 0 || flags[0] != "test" {
			return testbench.Options{}, errors.New("the command is not test")
		}

		t, err := cmdline.ParseMaelstromTest(p.Workloads, flags[1:])
		if err == nil && t.Help {
			err = errors.New("the command has --help")
		}
		return t.Options, err
	})
}

// AddCause adds what went wrong first to the outcome of a failed run in Maelstrom's store. Eddy's own runs have it in
// their results. It returns an argument for eddy trace --follow, or "".
func AddCause(run *recheck.Checker, out *testbench.Outcome) (follow string) {
	isOwn := run.Meta.Engine == recheck.Engine && !recheck.IsForeign(run.Dir)
	if isOwn && out.Results.Cause == "" && again.NeedsCause(out) { // An earlier release's cause has been discarded.
		follow = explain.Of(run.Dir, out)
		out.Results.Cause = out.Meta.Cause
		return follow
	}

	// No operation is to blame for a verdict that is unknown because of an exception in a checker.
	isUnchecked := run.Ending().Kind == ending.CheckerThrew && out.Results.Verdict() == checker.Unknown
	if !run.HasJournal() || isUnchecked || !again.NeedsCause(out) {
		return ""
	}
	if err := run.Convert(out); err != nil {
		out.Meta.Warnings = append(out.Meta.Warnings,
			"The cause is unknown, because the run cannot be converted: "+report.OneLine(err.Error())+".")
		return ""
	}

	follow = explain.Of(run.Target, out)
	out.Results.Cause = out.Meta.Cause
	return follow
}

// A View selects the results with which a run in Maelstrom's store is converted. Finding the cause takes time, so only
// the views that show it ask for it.
type View struct {
	rule     recheck.Rule
	hasCause bool
}

// These are the views of a run.
var (
	Records = View{rule: recheck.ListedVerdict}                 // shows no cause
	Page    = View{rule: recheck.ListedVerdict, hasCause: true} // agrees with the list of runs
	Report  = View{rule: recheck.EddysVerdict, hasCause: true}  // agrees with eddy check
)

// Convert writes Eddy's files for a run in Maelstrom's store. They are in the outcome's directory, unless the error
// says why there are none.
func Convert(run *recheck.Checker, view View) (testbench.Outcome, error) {
	out := run.Check(view.rule)
	if view.hasCause {
		AddCause(run, &out)
	}
	run.Keep(&out)

	if out.Err != nil && !Exists(filepath.Join(run.Target, stored.RunFile)) {
		return out, fmt.Errorf("%s is a run of Maelstrom that Eddy cannot read: %w", run.Dir, out.Err)
	}
	command.StoreError(&out)
	return out, nil
}

// WithEddyFiles returns a directory that holds Eddy's files for the run in dir. This is usually dir itself. A run that
// was started directly with Maelstrom is converted into a temporary directory, which remove deletes.
func WithEddyFiles(p *program.Program, dir string, view View) (files string, remove func(), err error) {
	if !recheck.IsForeign(dir) {
		return dir, func() {}, nil
	}

	run, err := NewChecker(p, dir)
	if err != nil {
		return "", nil, err
	}

	out, err := Convert(run, view)
	if err != nil {
		run.Close()
		return "", nil, err
	}
	if out.Err != nil {
		reason := strings.TrimSuffix(report.OneLine(ending.Brief(out.Err.Error())), ".")
		command.Warn([]string{fmt.Sprintf("%s has no verdict: %s.", dir, reason)})
	}
	return out.Meta.Dir, run.Close, nil
}

// Converted returns the model of a run or of some logs, and prints the warnings about its ending. It first converts a
// run in Maelstrom's own store. The caller must call release when it has finished reading.
func Converted(p *program.Program, view View, paths ...string) (run *model.Run, release func(), err error) {
	run = model.Open(paths...)
	release = func() {}
	if len(paths) == 1 {
		command.Warn(recheck.EndingWarnings(paths[0]))
		files, remove, err := WithEddyFiles(p, paths[0], view)
		if err != nil {
			fmt.Fprintf(os.Stderr, "warning: Only the node logs are shown. %s.\n", report.OneLine(err.Error()))
		} else {
			run = model.Open(files)
			release = remove
			command.Warn(recheck.MalformedWarnings(run))
		}
	}

	err = run.Err()
	if err != nil {
		release()
	}
	return run, release, err
}

// Results returns the results from which the report of a run is printed, or nil if the run has no verdict. path is the
// directory that the user has named, and converted the result of [Converted] for it.
func Results(p *program.Program, path string, converted *model.Run) *checker.Results {
	results, err := stored.Results(converted.Files().Dir, p.Workloads)
	if err != nil || results.Interrupted { // Logs whose results are missing or damaged can still be read.
		return nil
	}

	if recheck.IsForeign(path) { // The conversion has just checked it.
		return &results
	}

	// Only a run that Eddy has started under Maelstrom can be missing a cause that AddCause would find.
	mayFindCause := converted.Manifest().Engine == recheck.Engine
	needsCause := results.Verdict() != checker.Valid && results.Cause == "" && mayFindCause

	run, err := NewChecker(p, path)
	if err != nil {
		return &results
	}
	defer run.Close()
	if !needsCause && !run.IsOutdated(results) {
		return &results
	}

	out := run.Check(Report.rule)
	if out.Err != nil {
		return &results
	}
	AddCause(run, &out)
	return &out.Results
}

// Exists reports whether there is a file or a directory at path.
func Exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}
