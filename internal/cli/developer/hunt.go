package developer

import (
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"eddy/internal/cli/command"
	"eddy/internal/cli/outfile"
	"eddy/internal/cli/program"
	"eddy/internal/cli/progress"
	"eddy/internal/sweeps/search"
	"eddy/testbench"
	"eddy/workload/report"
)

type huntCommand struct {
	program     *program.Program
	searches    []string
	bugs        []string
	repetitions int
	seeds       int
	limit       time.Duration // CPU time limit for each hunt
	seed        uint64
	csv, read   string
	quiet       bool
}

// newHuntCommand returns the command hunt, which measures how quickly each search strategy finds deliberate bugs.
func newHuntCommand(p *program.Program) *cobra.Command {
	c := &huntCommand{program: p}
	cmd := &cobra.Command{
		ValidArgsFunction: c.program.CompleteWorkload,
		RunE:              func(cmd *cobra.Command, args []string) error { return c.run(cmd.Flags(), args) },
	}

	flags := cmd.Flags()
	flags.StringSliceVar(&c.searches, "search", search.Names(), "search `strategies`, comma-separated")
	flags.StringSliceVar(&c.bugs, "bug", nil, "comma-separated `bugs` to test (default: all)")
	flags.IntVar(&c.repetitions, "repetitions", 20, "hunts per bug and strategy")
	flags.DurationVar(&c.limit, "cpu-limit", 3*time.Second, "stop a hunt after this much CPU time")
	flags.IntVar(&c.seeds, "seeds", 0, "stop a hunt after `n` runs; 0 means no limit")
	flags.Uint64Var(&c.seed, "seed", 1, "first seed of the first hunt")
	outfile.Var(flags, &c.csv, "csv", outfile.CSV, "write the hunts to this `file`")
	flags.StringVar(&c.read, "read", "", "print the results in a `file` written by --csv, without running anything")
	flags.BoolVar(&c.quiet, "quiet", false, "do not show progress")
	return cmd
}

func (c *huntCommand) check(flags *pflag.FlagSet) error {
	switch {
	case c.repetitions < 1:
		return fmt.Errorf("--repetitions %d: expected at least 1", c.repetitions)
	case c.seeds < 0:
		return fmt.Errorf("--seeds %d: expected 0 or more", c.seeds)
	case c.limit <= 0:
		return fmt.Errorf("--cpu-limit %v: expected a positive time, such as 3s", c.limit)
	case c.read != "" && flags.Changed("csv"):
		return errors.New("--read cannot be used with --csv: it runs nothing, so there are no results to write")
	}

	for _, name := range c.searches {
		if _, err := search.New(name, testbench.Options{}); err != nil {
			return err
		}
	}
	return nil
}

func (c *huntCommand) run(flags *pflag.FlagSet, args []string) error {
	if err := c.check(flags); err != nil {
		return err
	}
	if c.read != "" {
		hunts, err := readHunts(c.read)
		if err != nil {
			return fmt.Errorf("--read %w", err)
		}
		PrintHunts(os.Stdout, hunts)
		return nil
	}

	bugs, err := Bugs(c.program, args, c.bugs)
	if err != nil {
		return err
	}
	reports, err := outfile.Prepare(flags)
	if err != nil {
		return err
	}

	shown, release := progress.Watched(c.quiet)
	defer release()
	shown.Show(progress.Bar(0, len(bugs)*len(c.searches), "bugs and strategies"))
	plan := Hunts{Searches: c.searches, Repetitions: c.repetitions, Seeds: c.seeds, Limit: c.limit, First: c.seed}
	hunts := plan.Run(shown.Context, bugs, func(pairs, of int) {
		shown.Show(progress.Bar(pairs, of, "bugs and strategies"))
	})
	shown.Clear()

	if len(hunts) > 0 {
		PrintHunts(reports, hunts)
	}
	if err := outfile.Write(c.csv, func(w io.Writer) error { return WriteHunts(w, hunts) }); err != nil {
		return err
	}

	switch {
	case shown.Interrupted():
		fmt.Fprintf(reports, "\ninterrupted after %s\n", report.Plural(len(hunts), "hunt", "hunts"))
		return command.ExitStatus(testbench.ExitCouldNot)
	case slices.ContainsFunc(hunts, func(h Hunt) bool { return h.Bug == NoBug && h.Found }):
		return command.ExitStatus(1)
	}
	return nil
}
