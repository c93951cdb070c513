package developer

import (
	"fmt"
	"os"
	"slices"

	"github.com/spf13/cobra"

	"eddy/internal/cli/command"
	"eddy/internal/cli/program"
	"eddy/internal/cli/progress"
	"eddy/testbench"
)

type mutateCommand struct {
	program *program.Program
	bugs    []string
	seeds   int
	seed    uint64
	quiet   bool
}

// mutateSeedsMax limits --seeds so that the number of runs per bug fits in an int. The table is printed only after the
// last run.
const mutateSeedsMax = 10_000_000

// newMutateCommand returns the command mutate, which shows the faults under which each deliberate bug is noticed.
func newMutateCommand(p *program.Program) *cobra.Command {
	c := &mutateCommand{program: p}
	cmd := &cobra.Command{
		Args:              command.Exactly(1, "one service", "for example eddy mutate kafka"),
		ValidArgsFunction: c.program.CompleteWorkload,
	}

	cmd.Flags().IntVar(&c.seeds, "seeds", 10, "runs per bug and fault")
	cmd.Flags().Uint64Var(&c.seed, "seed", 1, "first seed")
	cmd.Flags().StringSliceVar(&c.bugs, "bug", nil, "comma-separated `bugs` to test (default: all)")
	cmd.Flags().BoolVar(&c.quiet, "quiet", false, "do not show progress")

	cmd.RunE = func(_ *cobra.Command, args []string) error {
		if c.seeds < 1 {
			return fmt.Errorf("--seeds %d: expected at least 1", c.seeds)
		}
		if c.seeds > mutateSeedsMax {
			return fmt.Errorf("--seeds %d: expected at most %d for each bug and fault", c.seeds, mutateSeedsMax)
		}

		bugs, err := Bugs(c.program, args, c.bugs)
		if err != nil {
			return err
		}
		return c.run(bugs)
	}
	return cmd
}

func (c *mutateCommand) run(bugs []Bug) error {
	shown, release := progress.Watched(c.quiet)
	defer release()

	tried := Mutations{Seeds: c.seeds, First: c.seed}
	faults := faults(bugs)
	var rows []Noticed
	for i, b := range bugs {
		shown.Show(progress.Bar(i, len(bugs), "bugs"))
		row := tried.Notice(shown.Context, b, faults)
		if shown.Interrupted() {
			break
		}
		rows = append(rows, row)
	}
	shown.Clear()

	if len(rows) > 0 {
		tried.Print(os.Stdout, faults, rows)
	}
	if shown.Interrupted() {
		fmt.Printf("\ninterrupted after %d of %d bugs\n", len(rows), len(bugs))
		return command.ExitStatus(testbench.ExitCouldNot)
	}

	// A bug that no fault reveals is a failure, and so is a failed run without a bug.
	isUnexpected := func(n Noticed) bool { return n.Any() == (n.Bug == NoBug) }
	if slices.ContainsFunc(rows, isUnexpected) {
		return command.ExitStatus(1)
	}
	return nil
}
