package cli

import (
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

	"eddy/cli/cmdline"
	"eddy/cli/internal/command"
	"eddy/cli/program"
	"eddy/cli/progress"
	"eddy/internal/faults"
	"eddy/internal/model"
	"eddy/internal/setting"
	"eddy/testbench"
	"eddy/testbench/stored"
	"eddy/workload/checker"
	"eddy/workload/history"
	"eddy/workload/report"
)

// searchMiBMax is the largest allowed value of --search-memory, 1 TiB.
const searchMiBMax = 1 << 20

type checkCommand struct {
	program      *program.Program
	options      checker.Options
	availability string
	json         string
	searchMiB    int
}

func (c *checkCommand) cobra() *cobra.Command {
	cmd := described("check", &cobra.Command{
		ValidArgsFunction: c.program.CompleteWorkload,
		RunE:              func(cmd *cobra.Command, args []string) error { return c.run(cmd.Flags(), args) },
	})
	flags := cmd.Flags()
	flags.StringVar(&c.availability, "availability", "", "`fraction` of operations that must succeed, such as 0.99, or total")
	flags.StringSliceVar(&c.options.ConsistencyModels, "consistency-models", nil, "transactions: `models` to check, comma-separated")
	flags.BoolVar(&c.options.Strict, "strict", false, "also fail for violations that Maelstrom's checkers ignore (docs/verdicts.md)")
	flags.IntVar(&c.searchMiB, "search-memory", 1024, "lin-kv: memory limit in `MiB` for checking one key; beyond it, the verdict is unknown")
	flags.DurationVar(&c.options.SearchTime, "search-time", 0, "lin-kv: `time` limit for checking one key; 0 means no limit")
	flags.StringVar(&c.json, "json", "", "also write the results to this `file`; use - for standard output")
	return cmd
}

func (c *checkCommand) run(flags *pflag.FlagSet, args []string) error {
	name, path, err := c.toCheck(args)
	if err != nil {
		return err
	}
	reports, err := cmdline.PrepareOutputs(flags, "json")
	if err != nil {
		return err
	}
	if c.searchMiB < 1 || c.searchMiB > searchMiBMax {
		return fmt.Errorf("--search-memory is %d: expected a size from 1 to %d MiB", c.searchMiB, searchMiBMax)
	}
	if c.options.SearchTime < 0 {
		return fmt.Errorf("--search-time is %v: expected a time such as 1m, or 0 for no limit", c.options.SearchTime)
	}
	c.options.SearchBytes = c.searchMiB << 20

	out, err := c.check(flags, name, path)
	if err != nil {
		return err
	}
	if out.Err != nil {
		_ = report.CouldNotRun(reports, setting.Flags(out.Err), out.Meta)
		return command.ExitStatus(testbench.ExitCouldNot)
	}
	if err := report.Terminal(reports, out.Results, out.Meta); err != nil {
		return err
	}
	return command.Outputs{JSON: c.json}.Keep(command.StatusError(out.ExitStatus()), out.Results)
}

// check checks the history at path, with as much of its run as the directory holds.
func (c *checkCommand) check(flags *pflag.FlagSet, workload, path string) (out testbench.Outcome, err error) {
	shown := progress.New(false)
	defer shown.Clear()
	shown.Show("checking " + path)
	defer limitMemory(path)()

	if c.isReviewable(path) {
		return c.checkMaelstromRun(flags, workload, path), nil
	}

	dir := filepath.Dir(path)
	made, known, err := stored.ReadManifest(dir)
	if err != nil {
		return out, err
	}
	if !known {
		made, known = cmdline.AsLogged(c.program.Workloads, dir)
	}
	if known {
		c.asChecked(flags, &made)
		c.options.LostInPartition = model.LostInPartition(func() *model.Run { return modelOf(dir) })
	}

	out.Results, out.Meta, out.Err = c.checkHistory(workload, path, c.options, c.availability)
	out.Meta.NodeOf = c.options.NodeOf
	if known {
		out.Meta.Actors = stored.Mishaps(dir)
	}
	return out, nil
}

// asChecked restores the options with which the run was originally checked. Flags on the command line take precedence.
func (c *checkCommand) asChecked(flags *pflag.FlagSet, made *stored.Manifest) {
	if !flags.Changed("consistency-models") {
		c.options.ConsistencyModels = made.ConsistencyModels
	}
	if !flags.Changed("availability") {
		c.availability = made.Availability
	}
	if !flags.Changed("strict") {
		c.options.Strict = made.Strict
	}
	c.options.Interrupted = made.Interrupted
	c.options.Stopped, c.options.Unfinished = made.Stopped, made.Unfinished
	c.options.NodeOf = made.Layout().NodeOf()
	c.options.Latency = time.Duration(made.LatencyMs) * time.Millisecond
	if made.KillsForget {
		c.options.KillsForget = c.options.NodeOf
	}
}

// historyFiles lists the names of a run's history, starting with the best format.
var historyFiles = []string{"history.jsonl", "history.edn", "history.edn.gz", "history.jsonl.gz", "history.txt"}

// toCheck returns the workload and the path of the history file that the arguments specify. For a run that Maelstrom
// has left without a history, the path is the run's directory.
func (c *checkCommand) toCheck(args []string) (workload, path string, err error) {
	if len(args) == 0 || len(args) > 2 {
		return "", "", fmt.Errorf("expected a workload and a history, such as broadcast history.edn, or the directory of a run; found %d arguments", len(args))
	}
	path = chosenRuns("", args[len(args)-1:])[0]
	info, err := os.Stat(path)
	switch {
	case err != nil && len(args) == 2:
		return args[0], path, nil // The error is reported when the file is read.
	case err != nil:
		return "", "", fmt.Errorf("there is no run or history %s: eddy runs lists the stored runs", path)
	case !info.IsDir() && len(args) == 1:
		return "", "", fmt.Errorf("check %s: specify the workload before the history, one of %s", path, strings.Join(c.program.Workloads.Names(), ", "))
	case !info.IsDir():
		return args[0], path, nil
	}
	dir, err := resolve(path)
	if err != nil {
		return "", "", err
	}
	if workload, err = c.workloadOf(dir); err != nil {
		return "", "", fmt.Errorf("check %s: %w", path, err)
	}
	if len(args) == 2 {
		workload = args[0]
	} else if runs, _ := filepath.Glob(filepath.Join(dir, "latest")); len(runs) > 0 {
		return "", "", fmt.Errorf("check %s: this is a store of runs: specify one of them, such as %s", path, filepath.Join(path, "latest"))
	} else if runs, _ := filepath.Glob(filepath.Join(dir, "*", "history.*")); len(runs) > 0 {
		return "", "", fmt.Errorf("check %s: this is a directory of runs: specify one of them, such as %s", path, filepath.Join(path, filepath.Base(filepath.Dir(runs[len(runs)-1]))))
	} else if !slices.Contains(c.program.Workloads.Names(), workload) {
		return "", "", fmt.Errorf("check %s: its parent directory %q is not the name of a workload: specify the workload first", path, workload)
	}
	for _, name := range historyFiles {
		if exists(filepath.Join(dir, name)) {
			return workload, filepath.Join(dir, name), nil
		}
	}
	if isMaelstromRun(dir) && exists(filepath.Join(dir, stored.LogDir)) { // Jepsen itself has no node-logs.
		return workload, dir, nil
	}
	for _, binary := range []string{"test.jepsen", "jepsen.history"} {
		if exists(filepath.Join(dir, binary)) {
			return "", "", fmt.Errorf("check %s: the directory has only %s, Jepsen's binary format, which eddy cannot read: expected history.edn or history.txt, which Jepsen writes at the end of a run", path, binary)
		}
	}
	return "", "", fmt.Errorf("check %s: no history in this directory: expected history.jsonl, history.edn or history.txt", path)
}

// workloadOf returns the workload that is recorded in a run's run.json or in Maelstrom's log. Without either, it
// returns the name of the run's parent directory.
func (c *checkCommand) workloadOf(dir string) (string, error) {
	made, known, err := stored.ReadManifest(dir)
	if err != nil || known {
		return made.Workload, err
	}
	if made, known := cmdline.AsLogged(c.program.Workloads, dir); known {
		return made.Workload, nil
	}
	return filepath.Base(filepath.Dir(dir)), nil
}

// memoryMin is the memory that a check may use before it collects garbage more often. It suffices for a million
// operations.
const memoryMin = 960 << 20

// limitMemory sets a soft memory limit in proportion to the size of the history file, to keep the check's peak memory
// low. It does nothing if GOMEMLIMIT has already set a limit. The limit applies to the whole process until lift is called.
func limitMemory(path string) (lift func()) {
	info, err := os.Stat(path)
	if err != nil || debug.SetMemoryLimit(-1) != math.MaxInt64 {
		return func() {}
	}
	debug.SetMemoryLimit(max(memoryMin, 3*info.Size()-memoryMin/2))
	return func() { debug.SetMemoryLimit(math.MaxInt64) }
}

func (c *checkCommand) checkHistory(workload, path string, options checker.Options, availability string) (checker.Results, report.Meta, error) {
	meta := report.Meta{Workload: workload}
	goal, err := checker.ParseAvailability(availability)
	if err != nil {
		return checker.Results{}, meta, err
	}
	run, err := readHistory(path)
	if err != nil {
		return checker.Results{}, meta, err
	}
	meta.Faults = run.History.Faults().Lines(faults.LinesInReport)
	meta.Warnings = append(run.Warnings, missingFromHistory(path)...)

	record := recordOf(path, c.program.Workloads)
	options.Problems, _ = record.problems(options.Strict)
	options.Availability = goal
	options.Interrupted = options.Interrupted || run.Interrupted
	results, err := c.program.Workloads.Check(workload, run.History, options)
	if err != nil {
		return results, meta, err
	}

	record.addTo(&results, options.Strict)
	meta.Cause = results.Cause
	return results, meta, nil
}

// readHistory returns a run with the history at path, and a warning for each assumption about it.
func readHistory(path string) (run testbench.Run, err error) {
	run.History, run.Warnings, err = history.ReadFileSharing(path)
	if cut, ok := errors.AsType[*history.TruncatedError](err); ok && cut.Last && len(run.History) > 0 {
		// A full disk or a kill truncated the file. The earlier lines are intact, but later operations may be missing.
		run.Warnings = append(run.Warnings,
			"The last line of the history is truncated, so the run is treated as interrupted at that point.")
		run.Interrupted = true
		return run, nil
	}
	return run, err
}
