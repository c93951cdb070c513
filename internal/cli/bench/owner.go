package bench

import (
	"fmt"
	"slices"

	"eddy/internal/bench/ranking"
	"eddy/internal/cli/cmdline"
)

// The nodes and the test can have flags of the same name, such as --latency and --topology. --vary then means the
// nodes' flag. But bench cannot see the flags of a program that --bin names, so there it means the test's flag, and
// only --config reaches the program's.

// hasNamesake reports whether the name of an axis of --vary may also be a flag of the other owner, which none of the
// placed axes varies.
func (c *Command) hasNamesake(a ranking.Axis, axes []ranking.Axis) bool {
	if a.OfTest {
		return c.options.Bin != ""
	}

	ofTest := ranking.Axis{Flag: a.Flag, Values: a.Values, OfTest: true}
	_, err := cmdline.PlaceAxes(c.program.Services, c.program.Workloads, &c.options, []ranking.Axis{ofTest})
	isVaried := slices.ContainsFunc(axes, func(b ranking.Axis) bool { return b.Flag == a.Flag && b.OfTest })
	return err == nil && a.Flag != ranking.Configurations && !isVaried
}

// nodesHave reports whether the nodes are known to have a flag of the given name.
func (c *Command) nodesHave(name string) bool {
	strategy, err := c.program.Services.Strategy(c.options.Workload)
	return err == nil && c.options.Bin == "" && strategy.Set.Lookup(name) != nil
}

func (c *Command) isAmbiguous(a ranking.Axis) bool {
	return slices.ContainsFunc(c.ambiguous, a.HasSameFlag)
}

// ownerNote says whose flag an ambiguous axis varies, and how to vary the other.
func ownerNote(a ranking.Axis) string {
	if !a.OfTest {
		return fmt.Sprintf("Varying the nodes' --%s. To vary the test's, use --vary-test.", a.Flag)
	}

	example := cmdline.Shell([]string{"--config", "--" + a.Flag + "=" + a.Values[0]})
	return fmt.Sprintf("Varying the test's --%s. If the program has such a flag too, give each of its values as in %s.",
		a.Flag, example)
}
