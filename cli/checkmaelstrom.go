package cli

import (
	"path/filepath"
	"slices"

	"github.com/spf13/pflag"

	"eddy/cli/internal/scratch"
	"eddy/cli/program"
	"eddy/internal/text/jepsenlog"
	"eddy/testbench"
	"eddy/testbench/engine/maelstrom"
	"eddy/testbench/explain"
	"eddy/testbench/explain/again"
	"eddy/testbench/stored"
	"eddy/workload/checker"
	"eddy/workload/history"
	"eddy/workload/report"
)

// isReviewable reports whether path stands for a whole run in Maelstrom's own store, so that [maelstrom.Check] applies.
// That compares the history with the messages, for which it needs the exact times of history.edn and the run's options.
// The directory of a run without a history needs neither.
func (c *checkCommand) isReviewable(path string) bool {
	if name := filepath.Base(path); name != "history.edn" && name != "history.edn.gz" {
		return isMaelstromRun(path)
	}
	dir := filepath.Dir(path)
	_, known := loggedOptions(c.program, "", stored.LoggedFlags(dir))
	return known && isMaelstromRun(dir)
}

// checkMaelstromRun checks a run in Maelstrom's own store as eddy test checks its runs under Maelstrom. path is the
// run's history, or its directory if it has none.
func (c *checkCommand) checkMaelstromRun(flags *pflag.FlagSet, workload, path string) testbench.Outcome {
	dir := path
	var run testbench.Run
	if !jepsenlog.Exists(path) {
		dir = filepath.Dir(path)
		var err error
		if run, err = readHistory(path); err != nil {
			return testbench.Outcome{Err: err, Meta: report.Meta{Workload: workload}}
		}
		if run.History == nil {
			run.History = history.History{}
		}
	}

	dir = fromWorkingDir(dir)
	logged := stored.LoggedFlags(dir)
	options, _ := loggedOptions(c.program, workload, logged)
	options.Workload = workload
	c.override(flags, &options)

	meta := report.Meta{Flags: logged, NodeOf: options.NodeOf(), Actors: stored.Mishaps(dir)}
	out := maelstrom.Check(dir, run, options, meta)
	if again.NeedsCause(&out) {
		addCause(&out)
	}
	out.Meta.Next = []report.Step{{Purpose: "messages", Command: program.Command([]string{"trace", dir})}}
	if run.History == nil { // Maelstrom stores the messages together with the history.
		out.Meta.Next = nil
	}
	return out
}

// override applies the flags of the command to the options of a run.
func (c *checkCommand) override(flags *pflag.FlagSet, o *testbench.Options) {
	if flags.Changed("consistency-models") {
		o.ConsistencyModels = c.options.ConsistencyModels
	}
	if flags.Changed("availability") {
		o.Availability = c.availability
	}
	o.Strict = c.options.Strict

	// A test has no options for the search, so the checkers get the limits directly.
	o.Workloads = slices.Clone(o.Workloads)
	for i := range o.Workloads {
		check := o.Workloads[i].Checker.Check
		o.Workloads[i].Checker.Check = func(h history.History, pairs history.Pairing,
			options checker.Options) (checker.WorkloadResults, []checker.Witness, error) {
			options.SearchBytes = c.options.SearchBytes
			options.SearchTime = c.options.SearchTime
			return check(h, pairs, options)
		}
	}
}

// addCause adds what went wrong first to an outcome of [maelstrom.Check]. Finding it needs Eddy's files, which are
// temporary, so the outcome keeps referring to Maelstrom's.
func addCause(out *testbench.Outcome) {
	converted := *out
	temporary, remove, err := scratch.New("import")
	if err == nil {
		defer remove()
		err = maelstrom.Convert(&converted, filepath.Join(temporary, "run"))
	}
	if err != nil {
		out.Meta.Warnings = append(out.Meta.Warnings,
			"The cause is unknown, because the run cannot be converted: "+report.OneLine(err.Error())+".")
		return
	}

	follow := explain.Of(converted.Meta.Dir, &converted)
	out.Meta.Cause = converted.Meta.Cause
	out.Results.Cause = converted.Meta.Cause
	if follow != "" {
		out.Meta.Commands = []string{program.Command([]string{"trace", out.Meta.Dir, "--follow", follow})}
	}
}

// fromWorkingDir returns a path relative to the working directory if it lies below that. It resolves links, because
// store/latest may name another run by the time that a suggested command is used.
func fromWorkingDir(path string) string {
	resolved, err := resolve(path)
	if err != nil {
		return path
	}
	working, err := resolve(".")
	if err != nil {
		return resolved
	}
	if relative, err := filepath.Rel(working, resolved); err == nil && filepath.IsLocal(relative) {
		return relative
	}
	return resolved
}

// resolve returns the absolute path without links.
func resolve(path string) (string, error) {
	absolute, err := filepath.Abs(path)
	if err != nil {
		return "", err
	}
	return filepath.EvalSymlinks(absolute)
}
