package searches

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"

	"eddy/internal/cli/progress"
	"eddy/internal/sweeps"
	"eddy/testbench"
	"eddy/workload/checker"
	"eddy/workload/report"
)

// isNew returns a phrase that states whether the earlier sweep had failures of a group's kinds. It returns "" if there
// is no earlier sweep.
func isNew(g sweeps.Group, earlier []sweeps.Group) string {
	if earlier == nil {
		return ""
	}

	runs := 0
	for _, before := range earlier {
		if slices.Contains(g.Kinds, before.Kind) {
			runs += len(before.Seeds)
		}
	}
	if runs == 0 {
		return ", new"
	}
	return fmt.Sprintf(", still failing (%d of this kind before)", runs)
}

const (
	seedsShown = 8
	// reasonsMax is the maximum number of failures for which a sweep determines the reason. Each of them needs another
	// run with a full trace.
	reasonsMax = 50
	// groupsShrunk is the maximum number of failure groups for which a run is shrunk.
	groupsShrunk = 5
)

// PrintGroups prints each group of failures with the command that shrunk returns for it, and the kinds of earlier
// failures that are gone.
func PrintGroups(to io.Writer, groups, earlier []sweeps.Group, shrunk func(sweeps.Group) string) {
	if len(groups) > 0 {
		fmt.Fprintf(to, "\nFailures by kind and, where known, by what went wrong first:\n")
	}

	for i, g := range groups {
		runs := report.Plural(len(g.Seeds), "run", "runs")
		fmt.Fprintf(to, "  %s%s: %s\n", runs, isNew(g, earlier), report.OneLine(g.String()))
		printFirstSeeds(to, g.Seeds)
		if i < groupsShrunk {
			if command := shrunk(g); command != "" {
				fmt.Fprintf(to, "      %s\n", command)
			}
		}
	}

	for _, before := range earlier {
		hasKind := func(g sweeps.Group) bool { return slices.Contains(g.Kinds, before.Kind) }
		if !slices.ContainsFunc(groups, hasKind) {
			fmt.Fprintf(to, "  gone: %s (%d before)\n", report.OneLine(before.String()), len(before.Seeds))
		}
	}
}

// printFirstSeeds prints the first few seeds of a group, and the number of the others.
func printFirstSeeds(to io.Writer, seeds []uint64) {
	var shown []string
	for _, seed := range seeds[:min(seedsShown, len(seeds))] {
		shown = append(shown, fmt.Sprint(seed))
	}

	more := ""
	if n := len(seeds) - seedsShown; n > 0 {
		more = fmt.Sprintf(" and %d more", n)
	}
	fmt.Fprintf(to, "      seeds %s%s\n", strings.Join(shown, ", "), more)
}

// triage prints the failures of a --keep-going sweep by group, each with the command of a shrunk run.
func (c *Search) triage(
	b sweeps.Sweep, r *sweeps.Result, why map[uint64]string, earlier []sweeps.Group, shown *progress.Line,
) {
	ctx, cancel := context.WithTimeout(shown.Context, sweeps.ShrinkTimeMax) // one deadline for all groups
	defer cancel()

	PrintGroups(c.To.Out(), sweeps.Grouped(r.Failures, why), earlier, func(g sweeps.Group) string {
		s := b.Planned(g.Seeds[0])
		if c.NoShrink || strings.HasPrefix(why[g.Seeds[0]], checker.NotDeterministic) || ctx.Err() != nil {
			return s.Command()
		}
		smallest, _ := sweeps.Shrink(ctx, s, g.Kind, func(tries int, _ *testbench.Options) {
			shown.Show(fmt.Sprintf("shrinking seed %d: %d runs tried", g.Seeds[0], tries))
		})
		shown.Clear()
		return smallest.Command()
	})

	if len(r.Failures) > reasonsMax {
		fmt.Fprintf(c.To.Out(), "  Only the first %d failures were analysed to find their cause.\n", reasonsMax)
	}
}
