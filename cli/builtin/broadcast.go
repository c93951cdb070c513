package builtin

import (
	"cmp"

	"github.com/spf13/pflag"

	"eddy/actor/node"
	"eddy/cli/service"
	"eddy/gossip"
	"eddy/workload/broadcast"
	"eddy/workload/gset"
)

// Broadcast returns the broadcast service, which delivers every value to every node.
func Broadcast() service.Service {
	s := service.Service{
		Workload: broadcast.New(),
		Short:    "Delivers every value to every node",
		Long:     helpWithStrategies("broadcast", new(gossip.Config)),
		Flags:    gossipFlags(gossip.Broadcast, gossip.Config.Check),
		Bugs:     gossipBugs,
		Hunt:     gossipHunt,
		Search:   gossipSearch,
		Best: map[string]service.Strategy{
			"3c": {Flags: []string{"--strategy", "paced"}, Default: true},
			"3d": pacedEvery("150ms"),
			"3e": pacedEvery("1s"),
		},
	}
	s.Resolve = resolveGossip
	return s
}

// pacedEvery returns the strategy paced with the given interval. A challenge's interval is far below the longest one
// that meets its latency targets, because a busy machine adds a few hundred milliseconds to the maximum.
func pacedEvery(interval string) service.Strategy {
	return service.Strategy{
		Flags:  []string{"--strategy", "paced", "--interval", interval},
		Timing: []string{"interval", "latency-target"},
	}
}

// GSet returns the g-set service, an eventually consistent grow-only set.
func GSet() service.Service {
	s := service.Service{
		Workload: gset.New(),
		Short:    "An eventually consistent grow-only set",
		Long:     helpWithStrategies("broadcast", new(gossip.Config)),
		Flags:    gossipFlags(gossip.GSet, gossip.CheckGSet),
		Bugs:     gossipBugs,
		Hunt:     gossipHunt,
		Search:   gossipSearch,
	}
	s.Resolve = resolveGossip
	return s
}

var gossipSearch = []string{"strategy=flood,origin,batch,paced", "topology=line,grid,tree:4,star", "interval=50ms..1s"}

var resolveGossip = resolver(func() configuration { return new(gossip.Config) })

func gossipFlags(
	build func(gossip.Config) node.Service, check func(gossip.Config) error,
) func(*pflag.FlagSet) service.Build {
	return func(flags *pflag.FlagSet) service.Build {
		var c gossip.Config
		given := configFlags(flags, &c)
		bugFlag(flags, gossipBugs, (*string)(&c.Bug), (*string)(&c.Journal.Bug))
		return func() (node.Service, error) { return build(c), cmp.Or(check(c), given()) }
	}
}
