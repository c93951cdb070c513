// Command ticket is an example of a program that has its own service and workload, and offers all of eddy's
// subcommands. It is explained in docs/node.md.
package main

import (
	"errors"

	"github.com/spf13/pflag"

	"eddy/actor/node"
	"eddy/cli"
	"eddy/cli/service"
)

func main() {
	cli.Main(service.Service{
		Workload: newWorkload(),
		Short:    "Issues increasing numbers",
		Flags:    flags,
	})
}

// flags declares what eddy serve has after the name of the service.
func flags(set *pflag.FlagSet) service.Build {
	ahead := set.Int("ahead", 0, "how many numbers a node reserves in advance; above 0, numbers are not issued in increasing order")
	return func() (node.Service, error) {
		if *ahead < 0 {
			return nil, errors.New("--ahead is negative: it must be 0 or above")
		}
		return tickets{ahead: *ahead}.serve, nil
	}
}
