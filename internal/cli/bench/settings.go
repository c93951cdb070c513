package bench

import (
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"eddy/internal/cli/cmdline"
	"eddy/internal/cli/command"
)

// warnOfUnused prints the warnings of the benchmark. A flag of the test gets one if it has no effect on any row. A flag
// of the nodes gets one for each strategy that ignores it.
func (c *Command) warnOfUnused(flags *pflag.FlagSet) {
	topologies := c.options.Topology
	for _, a := range c.trial.Axes {
		if f := flags.Lookup(a.Flag); a.OfTest && f != nil {
			f.Changed = true
			if a.Flag == "topology" {
				topologies = strings.Join(a.Values, ",")
			}
		}
	}
	all := slices.Concat(
		c.meta.Warnings,
		cmdline.Unused(c.program.Workloads, flags, &c.options),
		cmdline.UnusedOfAxes(flags, c.trial.Axes, &c.options),
	)

	rows := 0
	unusedIn := make(map[string]int) // the number of rows that have each warning
	var ofTest []string
	for _, r := range c.trial.Rows {
		if r.Skipped != "" {
			continue
		}
		rows++

		p := c.all.At(r.Values)
		ofTest = slices.Concat(
			command.UnusedInBench(flags, &p.Options, c.engine),
			c.task.UnusedDiskLatency(&p.Options, p.NodeArgs),
			c.task.UnusedTopology(flags, &p.Options, topologies, p.NodeArgs),
		)
		for _, text := range ofTest {
			unusedIn[text]++
		}

		if p.Options.Bin == "" {
			nodes, _ := c.program.Services.Parse(p.Options.Workload, p.NodeArgs) // The row is valid.
			all = appendNew(all, nodes.Warnings)
		}
	}

	inAllRows := slices.DeleteFunc(ofTest, func(text string) bool { return unusedIn[text] < rows })
	command.Warn(appendNew(all, inAllRows))
}

// appendNew appends the texts that a list does not contain yet.
func appendNew(list, texts []string) []string {
	return append(list, slices.DeleteFunc(texts, func(text string) bool { return slices.Contains(list, text) })...)
}
