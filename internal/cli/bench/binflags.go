package bench

import (
	"strings"

	"github.com/spf13/pflag"

	"eddy/internal/base/prose"
	"eddy/internal/bench/ranking"
	"eddy/internal/cli/cmdline"
	"eddy/internal/cli/flagset"
	"eddy/internal/cli/vet"
)

// withBin returns the arguments that repeat the sweep with the package in dir as its --bin. The service's flags that
// --vary would then give to the test, or reject as misspelt, become one axis of configurations.
func (c *Command) withBin(flags *pflag.FlagSet, args, settings []string, dir string) []string {
	var axes []ranking.Axis
	merged := -1 // the index of the configurations in axes
	for _, a := range c.vary {
		a = redactedAxis(a)
		resemblesTestFlag := flags.Lookup(a.Flag) != nil || prose.Misspelt(a.Flag, flagset.Names(flags)) != ""
		needsConfig := a.Flag == ranking.Configurations || resemblesTestFlag
		if a.OfTest || !needsConfig {
			axes = append(axes, a)
			continue
		}

		if merged < 0 {
			merged = len(axes)
			axes = append(axes, ranking.Axis{Flag: ranking.Configurations, Values: []string{""}})
		}
		axes[merged].Values = combined(axes[merged].Values, a)
	}

	repeated := append([]string{"bench"}, c.arguments(args, settings, axes, nil)...)
	return vet.WithBin(repeated, dir, c.options.Workload, c.commonNodeArgs())
}

// combined returns every combination of one of the configurations with a value of the axis.
func combined(configurations []string, a ranking.Axis) (all []string) {
	for _, configuration := range configurations {
		for _, value := range a.Values {
			words := append(strings.Fields(configuration), cmdline.AxisArguments(a, value)...)
			all = append(all, strings.Join(words, " "))
		}
	}
	return all
}
