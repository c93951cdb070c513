package builtin

import (
	"github.com/spf13/pflag"

	"eddy/actor/node"
	"eddy/cli/service"
	"eddy/counter"
	workload "eddy/workload/counter"
)

// GCounter returns the g-counter service, a grow-only counter.
func GCounter() service.Service {
	s := service.Service{
		Workload: workload.G(),
		Short:    "A counter that only grows",
		Long:     counterHelp(),
		Flags:    counterFlags(counter.GCounter),
		Bugs:     counterBugs,
		Hunt:     counterHunt,
		Search:   counterSearch,
	}
	s.Resolve = resolveCounter
	return s
}

// PNCounter returns the pn-counter service, a counter that can be incremented and decremented.
func PNCounter() service.Service {
	s := service.Service{
		Workload: workload.PN(),
		Short:    "A counter that can increase and decrease",
		Long:     counterHelp(),
		Flags:    counterFlags(counter.PNCounter),
		Bugs:     counterBugs,
		Hunt:     counterHunt,
		Search:   counterSearch,
	}
	s.Resolve = resolveCounter
	return s
}

var resolveCounter = resolver(func() configuration { return new(counter.Config) })

func counterHelp() string { return helpWithStrategies("counter", new(counter.Config)) }

var counterSearch = []string{"strategy=crdt,seq-kv", "topology=star,mesh", "interval=100ms..2s"}

func counterFlags(build func(counter.Config) node.Service) func(*pflag.FlagSet) service.Build {
	return func(flags *pflag.FlagSet) service.Build {
		var c counter.Config
		check := configFlags(flags, &c)
		bugFlag(flags, counterBugs, (*string)(&c.Bug), (*string)(&c.Journal.Bug))
		return func() (node.Service, error) {
			noteGivenAge(flags, &c)
			return build(c), check()
		}
	}
}

// noteGivenAge sets [counter.Config.AgeGiven], which has no flag, if the configuration is a counter's.
func noteGivenAge(flags *pflag.FlagSet, config configuration) {
	if c, isCounter := config.(*counter.Config); isCounter {
		c.AgeGiven = flags.Changed("max-age")
	}
}
