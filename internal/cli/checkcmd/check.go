// Package checkcmd implements eddy check, which checks a stored run or a history file again. It finds the history and
// the workload that the arguments name; package recheck gives the verdict.
package checkcmd

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"eddy/internal/base/glob"
	"eddy/internal/base/setting"
	"eddy/internal/base/shell"
	"eddy/internal/cli/command"
	"eddy/internal/cli/outfile"
	"eddy/internal/cli/program"
	"eddy/internal/cli/progress"
	"eddy/internal/cli/rundir"
	"eddy/internal/recheck"
	"eddy/internal/stored/ending"
	"eddy/testbench"
	"eddy/workload/checker"
	"eddy/workload/report"
)

// searchMiBMax is the largest allowed value of --search-memory, 1 TiB.
const searchMiBMax = 1 << 20

// checkCommand holds the flags of eddy check.
type checkCommand struct {
	program      *program.Program
	availability string
	models       []string
	strict       bool
	lenient      bool
	searchMiB    int
	searchTime   time.Duration
	json         string
}

// Command returns the command eddy check.
func Command(p *program.Program) *cobra.Command {
	c := &checkCommand{program: p}
	cmd := &cobra.Command{
		ValidArgsFunction: c.program.CompleteWorkload,
		RunE:              func(cmd *cobra.Command, args []string) error { return c.run(cmd.Flags(), args) },
	}

	flags := cmd.Flags()
	flags.StringVar(&c.availability, "availability", "",
		"`fraction` of operations that must succeed, such as 0.99, or total")
	flags.StringSliceVar(&c.models, "consistency-models", nil, "transactions: `models` to check, comma-separated")
	flags.BoolVar(&c.strict, "strict", false,
		"also fail for findings, such as nodes that make no progress (docs/verdicts.md)")
	flags.BoolVar(&c.lenient, "lenient", false, "allow most of what Maelstrom overlooks (docs/verdicts.md)")
	flags.IntVar(&c.searchMiB, "search-memory", 1024,
		"lin-kv: memory limit in `MiB` for checking one key; beyond it, the verdict is unknown")
	flags.DurationVar(&c.searchTime, "search-time", 0, "lin-kv: `time` limit for checking one key; 0 means no limit")
	outfile.Var(flags, &c.json, "json", outfile.JSON,
		"also write the results to this `file`; use - for standard output")
	return cmd
}

// run checks the run or the history that args name, and prints its report.
func (c *checkCommand) run(flags *pflag.FlagSet, args []string) error {
	run, err := Open(c.program, args)
	if err != nil {
		return err
	}
	defer run.Close()

	reports, err := outfile.Prepare(flags, run.Dir, run.HistoryFile)
	if err != nil {
		return err
	}
	if c.searchMiB < 1 || c.searchMiB > searchMiBMax {
		return fmt.Errorf("--search-memory is %d: expected a size from 1 to %d MiB", c.searchMiB, searchMiBMax)
	}
	if c.searchTime < 0 {
		return fmt.Errorf("--search-time is %v: expected a time such as 1m, or 0 for no limit", c.searchTime)
	}

	c.override(flags, run)
	out := Check(run)
	if out.Err != nil {
		_ = report.CouldNotRun(reports, setting.Flags(out.Err), out.Meta)
		status := command.ExitStatus(testbench.ExitCouldNot)
		if run.Ending().Kind != ending.CouldNotStart {
			return status // The arguments or the files are wrong, so there is no run to give a verdict on.
		}
		return command.Outputs{JSON: c.json}.Keep(status, resultsWithoutOperations(&out))
	}

	if err := report.Terminal(reports, out.Results, out.Meta); err != nil {
		return err
	}
	return command.Outputs{JSON: c.json}.Keep(command.StatusError(out.ExitStatus()), out.Results)
}

// resultsWithoutOperations returns the results of a run that could not start. They have the keys of any other results,
// because scripts read those.
func resultsWithoutOperations(out *testbench.Outcome) checker.Results {
	results := testbench.Check(out.Options, testbench.Run{}, report.Meta{}).Results
	results.Valid = checker.Unknown
	results.Net = nil // The messages of the setup have not been counted.
	results.Unjudged = ending.Brief(setting.Flags(out.Err).Error())
	return results
}

// override applies the flags of the command to a run. They take precedence over its own options.
func (c *checkCommand) override(flags *pflag.FlagSet, run *recheck.Checker) {
	if flags.Changed("consistency-models") {
		run.Options.ConsistencyModels = c.models
	}
	if flags.Changed("availability") {
		run.Options.Availability = c.availability
	}
	if flags.Changed("lenient") {
		run.Options.Lenient = c.lenient
		run.Options.Strict = run.Options.Strict && !c.lenient
	}
	if flags.Changed("strict") {
		run.Options.Strict = c.strict
		run.Options.StrictActors = c.strict // as in the simulator
	}

	run.SearchBytes = c.searchMiB << 20
	run.SearchTime = c.searchTime
}

// Check checks a run with Eddy's checker alone, and completes the outcome for a report.
func Check(run *recheck.Checker) testbench.Outcome {
	shown := progress.New(false)
	defer shown.Clear()
	shown.Show("checking " + cmp.Or(run.HistoryFile, run.Dir))
	lift := limitMemory(run.HistoryFile)
	defer lift()

	out := run.Check(recheck.EddysVerdict)
	follow := rundir.AddCause(run, &out)
	if out.Meta.Dir == "" {
		return out
	}

	dir := fromWorkingDir(out.Meta.Dir)
	out.Meta.Dir = dir
	if follow != "" {
		out.Meta.Commands = []string{program.Command([]string{"trace", dir, "--follow", follow})}
	}
	if run.HasJournal() {
		out.Meta.Next = []report.Step{{Purpose: "messages", Command: program.Command([]string{"trace", dir})}}
	}
	return out
}

// Open opens the run or the history that the arguments specify.
func Open(p *program.Program, args []string) (*recheck.Checker, error) {
	if len(args) == 0 || len(args) > 2 {
		return nil, fmt.Errorf("expected a workload and a history, such as broadcast history.edn, "+
			"or the directory of a run; found %d arguments", len(args))
	}
	path := rundir.Chosen("", args[len(args)-1:])[0]
	hasWorkload := len(args) == 2

	info, err := os.Stat(path)
	isDir := err == nil && info.IsDir()
	switch {
	case hasWorkload: // A missing file is reported when it is read.
	case err != nil:
		return nil, fmt.Errorf("there is no run or history %s: eddy runs lists the stored runs", path)
	case !isDir:
		workloads := strings.Join(p.Workloads.Names(), ", ")
		return nil, fmt.Errorf("check %s: specify the workload before the history, one of %s", path, workloads)
	}

	location := path
	if isDir {
		location = fromWorkingDir(path)
	}
	run, err := rundir.NewChecker(p, location)
	if err == nil && hasWorkload {
		run.Options.Workload = args[0]
	} else if err == nil {
		err = requireOneRun(p, path, run)
	}
	if err == nil && isDir {
		err = requireHistory(run)
	}
	if err != nil {
		return nil, fmt.Errorf("check %s: %w", path, err)
	}
	return run, nil
}

// requireOneRun returns an error unless the directory at path is a single run of a known workload.
func requireOneRun(p *program.Program, path string, run *recheck.Checker) error {
	if _, err := os.Lstat(filepath.Join(run.Dir, "latest")); err == nil {
		latest := shell.Quote(filepath.Join(path, "latest"))
		return fmt.Errorf("this is a store of runs: specify one of them, such as %s", latest)
	}

	// A run may contain another one, such as its traced rerun.
	isRun := run.HistoryFile != "" || run.Meta.Engine != ""
	if histories := glob.In(run.Dir, "*/history.*"); len(histories) > 0 && !isRun {
		last := filepath.Base(filepath.Dir(histories[len(histories)-1]))
		return fmt.Errorf("this is a directory of runs: specify one of them, such as %s",
			shell.Quote(filepath.Join(path, last)))
	}

	if name := run.Options.Workload; !slices.Contains(p.Workloads.Names(), name) {
		return fmt.Errorf("its parent directory %q is not the name of a workload: specify the workload first", name)
	}
	return nil
}

// requireHistory returns an error if a directory has no history, unless the run's stored error or Maelstrom's log may
// explain why.
func requireHistory(run *recheck.Checker) error {
	hasMaelstromsLog := run.IsIncomplete() && run.Meta.Engine == recheck.Engine
	if run.HistoryFile != "" || hasMaelstromsLog || run.Ending().Kind == ending.CouldNotStart {
		return nil
	}

	for _, binary := range []string{"test.jepsen", "jepsen.history"} {
		if rundir.Exists(filepath.Join(run.Dir, binary)) {
			return fmt.Errorf("the directory has only %s, Jepsen's binary format, which eddy cannot read: "+
				"expected history.edn or history.txt, which Jepsen writes at the end of a run", binary)
		}
	}

	if end := run.Ending(); end.IsUnfinished() && run.Meta.Engine != "" {
		return fmt.Errorf("the run %s, and has no operations to check", end.Clause())
	}
	return errors.New("no history in this directory: expected history.jsonl, history.edn or history.txt")
}

// memoryMin is the memory that a check may use before it collects garbage more often. It suffices for a million
// operations.
const memoryMin = 960 << 20

// limitMemory sets a soft memory limit in proportion to the size of the history file, to keep the check's peak memory
// low. It does nothing if GOMEMLIMIT has already set a limit. The limit applies to the whole process until lift is
// called.
func limitMemory(path string) (lift func()) {
	info, err := os.Stat(path)
	if err != nil || debug.SetMemoryLimit(-1) != math.MaxInt64 {
		return func() {}
	}

	debug.SetMemoryLimit(max(memoryMin, 3*info.Size()-memoryMin/2))
	return func() { debug.SetMemoryLimit(math.MaxInt64) }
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
