// Package runscmd implements eddy runs, which lists, compares and prunes the runs in a store, and the [Server] that
// shows them in a browser.
package runscmd

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"eddy/internal/base/prose"
	"eddy/internal/cli/cmdline"
	"eddy/internal/cli/command"
	"eddy/internal/cli/help"
	"eddy/internal/cli/outfile"
	"eddy/internal/cli/program"
	"eddy/internal/cli/rundir"
	"eddy/internal/recheck"
	"eddy/internal/stored"
	"eddy/internal/stored/ending"
	"eddy/internal/stored/model"
	"eddy/workload/history"
	"eddy/workload/report"
)

// runsCommand holds the flags of eddy runs and its subcommands.
type runsCommand struct {
	program *program.Program
	store   string
	json    string
	web     bool
	server  Server
}

// Command returns the command eddy runs. Its subcommands get their help from pages.
func Command(p *program.Program, pages help.Pages) *cobra.Command {
	c := &runsCommand{program: p}
	cmd := &cobra.Command{Args: rejectUnknown, RunE: c.run}

	cmd.PersistentFlags().StringVar(&c.store, "store", stored.DefaultStore, "`directory` in which runs are stored")
	outfile.Var(cmd.Flags(), &c.json, "json", outfile.JSON, "write the list to this `file`; use - for standard output")
	cmd.Flags().BoolVar(&c.web, "web", false, "show the runs in the browser")
	c.server.Declare(cmd.Flags())

	cmd.AddCommand(pages.Describe("runs-compare", c.compare()), pages.Describe("runs-prune", c.prune()))
	return cmd
}

// rejectUnknown rejects any argument of eddy runs, because it does not name a subcommand.
func rejectUnknown(_ *cobra.Command, args []string) error {
	if len(args) == 0 {
		return nil
	}
	return fmt.Errorf("runs %s: unknown command%s, or omit the command to list all runs",
		args[0], prose.Suggest(args[0], []string{"compare", "prune"}))
}

// run lists the runs, or serves their pages.
func (c *runsCommand) run(cmd *cobra.Command, _ []string) error {
	flags := cmd.Flags()
	if _, err := outfile.Prepare(flags); err != nil {
		return err
	}
	hasAddress := flags.Changed("port") || flags.Changed("host")
	if hasAddress && !c.web {
		return errors.New("--port and --host require --web")
	}

	if c.web {
		c.server.Program = c.program
		c.server.Store = c.store
		c.server.First = program.Command(nil) + " test " + c.program.Workloads.Names()[0]
		return c.server.Run()
	}

	all, err := c.stored()
	if err != nil {
		return err
	}
	if c.json != "" {
		return outfile.WriteJSON(c.json, rowsOf(all))
	}
	return listRuns(os.Stdout, c.store, all)
}

// stored returns the runs in the store, oldest first.
func (c *runsCommand) stored() ([]stored.Entry, error) {
	store := stored.New(c.store, c.program.Workloads)
	names, err := store.Names()
	if errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("there is no store %s: use --store to specify the directory of stored runs", c.store)
	}
	if err != nil {
		return nil, err
	}

	all := make([]stored.Entry, len(names))
	for i, name := range names {
		all[i] = store.Run(name)
	}
	return all, nil
}

// rowsOf returns the list of runs in the form that --json writes.
func rowsOf(all []stored.Entry) []map[string]any {
	rows := []map[string]any{}
	for _, r := range all {
		if r.Figures == nil {
			r.Figures = map[string]float64{}
		}
		rows = append(rows, map[string]any{
			"run":       r.Name,
			"directory": r.Dir,
			"workload":  r.Workload,
			"verdict":   r.Verdict,
			"reason":    r.Reason,
			"caveats":   append([]string{}, r.Caveats...),
			"figures":   r.Figures,
			"flags":     r.Flags,
		})
	}
	return rows
}

// listRuns prints a table of runs.
func listRuns(to io.Writer, store string, all []stored.Entry) error {
	table := [][]string{{
		"run", "verdict", "operations", "messages per op",
		"stable ms: median", "max",
		"request ms: median", "p99", "flags",
	}}
	for i := range all {
		r := &all[i]
		flags := cmdline.Shell(r.Flags)
		if flags == "" && r.Engine == "" && !r.Foreign {
			flags = stored.RunFile + " is missing: the flags are unknown"
		}
		table = append(table, []string{
			r.Name, verdictOf(r), r.Figure(stored.Operations), r.Figure(stored.MessagesPerOp),
			r.Figure(stored.StableMedianMs), r.Figure(stored.StableMaxMs),
			r.Figure(stored.RequestMedianMs), r.Figure(stored.RequestP99Ms), flags,
		})
	}

	for _, line := range report.Aligned(table) {
		fmt.Fprintln(to, line)
	}
	for _, line := range caveatLines(all...) {
		fmt.Fprintln(to, line)
	}

	_, err := fmt.Fprintf(to, "\n%s in %s\n", report.Plural(len(all), "run", "runs"), store)
	return err
}

// verdictOf returns the verdict of a run for a table. If the run has no metrics, it adds the reason. An asterisk refers
// to the [caveatLines].
func verdictOf(r *stored.Entry) string {
	verdict := r.Verdict
	if r.Figures == nil && r.Reason != "" {
		verdict += ": " + r.Reason
	}
	if len(r.Caveats) > 0 {
		verdict += " *"
	}
	return verdict
}

// caveatLines returns the footnotes of a table of runs, after an empty line. It returns nil if no verdict has caveats.
func caveatLines(runs ...stored.Entry) (lines []string) {
	for _, r := range runs {
		if len(r.Caveats) > 0 {
			lines = append(lines, "* "+r.Name+": "+strings.Join(r.Caveats, "; "))
		}
	}
	if lines == nil {
		return nil
	}
	return slices.Insert(lines, 0, "")
}

// compare returns the command eddy runs compare.
func (c *runsCommand) compare() *cobra.Command {
	return &cobra.Command{
		Args: command.Exactly(2, "two runs", "eddy runs lists them"),
		RunE: func(_ *cobra.Command, args []string) error {
			var runs [2]stored.Entry
			for i, name := range args {
				run, err := c.named(name)
				if err != nil {
					return err
				}
				runs[i] = run
			}
			return c.compareRuns(os.Stdout, &runs[0], &runs[1])
		},
	}
}

// named returns the run with the given directory, or with the given name in the store.
func (c *runsCommand) named(name string) (stored.Entry, error) {
	for _, dir := range []string{name, filepath.Join(c.store, name)} {
		real, err := filepath.EvalSymlinks(dir)
		if err == nil && stored.IsRun(real) {
			return c.entryOf(real), nil
		}
	}
	return stored.Entry{}, fmt.Errorf("%s: no such directory, and no such run in the store %s; "+
		"eddy runs lists the stored runs", name, c.store)
}

// entryOf returns the entry of the run in dir. Like the pages, it checks a run of Maelstrom that has ended without
// a verdict.
func (c *runsCommand) entryOf(dir string) stored.Entry {
	store := stored.New(c.store, c.program.Workloads)
	entry := store.At(dir)
	needsChecker := entry.Verdict == stored.NotJudged || model.Open(dir).Ending().Kind == ending.CheckerThrew
	if !needsChecker || !recheck.IsForeign(dir) {
		return entry
	}

	files, remove, err := rundir.WithEddyFiles(c.program, dir, rundir.Records)
	if err != nil {
		command.Warn([]string{report.OneLine(err.Error()) + "."})
		return entry
	}
	defer remove()

	checked := store.At(files)
	checked.Dir = dir
	return checked
}

// compareRuns prints the metrics of two runs, and warns of differences in their conditions.
func (c *runsCommand) compareRuns(to io.Writer, a, b *stored.Entry) error {
	table := [][]string{{"", a.Name, b.Name, "change"}, {"verdict", verdictOf(a), verdictOf(b), ""}}
	for _, f := range stored.Compare(a, b) {
		table = append(table, []string{f.Name, f.Before, f.After, f.Percent})
	}

	lines := []string{
		"flags of " + a.Name + ": " + cmdline.Shell(a.Flags),
		"flags of " + b.Name + ": " + cmdline.Shell(b.Flags),
		"",
	}
	lines = slices.Concat(lines, report.Aligned(table), caveatLines(*a, *b))
	for _, warning := range slices.Concat(recheck.EndingWarnings(a.Dir), recheck.EndingWarnings(b.Dir)) {
		lines = append(lines, "", "warning: "+warning)
	}

	if difference := c.faultsDiffer(a.Dir, b.Dir); difference != "" {
		lines = append(lines, "",
			"warning: The runs had different faults, which may explain the changes: "+difference+".",
			"To give two configurations the same faults, run eddy sim --same-world with the same seed.")
	}
	if clientsDiffer(a.Dir, b.Dir) {
		lines = append(lines, "",
			"warning: The clients sent different requests, which may explain the changes: only one run had",
			"--official-clients. Kafka's challenges set that flag, but did not in earlier releases.")
	}

	for _, line := range lines {
		if _, err := fmt.Fprintln(to, line); err != nil {
			return err
		}
	}
	return nil
}

// clientsDiffer reports whether exactly one of two simulations had --official-clients. Other runs do not store the
// flags that a challenge has set.
func clientsDiffer(dirA, dirB string) bool {
	const flag = "--official-clients"
	a := model.Open(dirA).Manifest()
	b := model.Open(dirB).Manifest()
	return len(a.Again) > 0 && len(b.Again) > 0 && slices.Contains(a.Again, flag) != slices.Contains(b.Again, flag)
}

// faultTimeSlack is the largest time difference at which two faults still count as the same. Real-time runs never have
// exactly equal times.
const faultTimeSlack = 100 * time.Millisecond

// faultsDiffer describes the first difference between the faults of two runs. It returns "" if there is none, or if a
// history cannot be read.
func (c *runsCommand) faultsDiffer(dirA, dirB string) string {
	var faults [2]history.History
	for i, dir := range []string{dirA, dirB} {
		run, err := rundir.NewChecker(c.program, dir)
		if err != nil {
			return ""
		}
		faults[i], err = run.Faults()
		if err != nil {
			return ""
		}
	}

	a, b := faults[0], faults[1]
	i := 0
	for i < min(len(a), len(b)) && isSameFault(a[i], b[i]) {
		i++
	}

	if i == len(a) && i == len(b) {
		return ""
	}
	return "the first has " + describeFirst(a[i:]) + ", but the second has " + describeFirst(b[i:])
}

// isSameFault reports whether two entries are the same fault, at about the same time.
func isSameFault(a, b history.Op) bool {
	return a.F == b.F && bytes.Equal(a.Value, b.Value) && (a.Time-b.Time).Abs() <= faultTimeSlack
}

// describeFirst describes the first of the remaining faults of a run.
func describeFirst(faults history.History) string {
	if len(faults) == 0 {
		return "no further fault"
	}
	f := faults[0]
	return fmt.Sprintf("%s %s at %s", report.Clip(f.F), report.ClipRunes(string(f.Value), 50), report.Seconds(f.Time))
}

// prune returns the command eddy runs prune.
func (c *runsCommand) prune() *cobra.Command {
	var keep int
	var dry bool
	cmd := &cobra.Command{
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if !cmd.Flags().Changed("keep") {
				return errors.New("--keep is missing: specify how many recent runs to keep, such as --keep 20")
			}
			if keep < 0 {
				return fmt.Errorf("--keep %d: expected 0 or more", keep)
			}

			all, err := c.stored()
			if err != nil {
				return err
			}
			return stored.Prune(os.Stdout, c.store, all, keep, dry)
		},
	}

	cmd.Flags().IntVar(&keep, "keep", 0, "`number` of runs to keep")
	cmd.Flags().BoolVar(&dry, "dry-run", false, "only list what would be deleted")
	return cmd
}
