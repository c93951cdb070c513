package builtin

import (
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"eddy/internal/base/setting"
	"eddy/internal/cli/nodeflags"
)

// principal lists the settings that characterise a protocol. The others are minor unless a flag sets them.
var principal = strings.Fields("strategy topology ack acks read write latency interval window batch refresh")

// resolver returns the Resolve function of a service.
func resolver(newConfig func() configuration) func([]string, setting.Cluster) setting.Setup {
	return func(args []string, in setting.Cluster) (setup setting.Setup) {
		config := newConfig()
		flags := pflag.NewFlagSet("resolve", pflag.ContinueOnError)
		flags.ParseErrorsAllowlist.UnknownFlags = true
		configFlags(flags, config)
		_ = flags.Parse(args) // The caller has checked the arguments.
		noteGivenAge(flags, config)

		setup.Values = config.Settings().Resolve(in.Nodes, flags.Changed)
		for i, v := range setup.Values {
			setup.Values[i].Minor = !flags.Changed(v.Name) && !slices.Contains(principal, v.Name)
		}

		setup.PairBytes = pairBytes(config, setup)

		// The remaining flags are those that every node has, such as --trace.
		for _, v := range nodeflags.Values(args) {
			if flags.Lookup(v.Name) == nil {
				setup.Values = append(setup.Values, v)
			}
		}

		if needed, known := setting.Convergence(config.Settings(), in); known && needed > in.Recovery {
			setup.RecoveryNeeded = needed
		}
		return setup
	}
}
