//go:build eddysim || eddywasi

package cli

import (
	"os"

	"eddy/internal/cli/serve"
)

// This file replaces commandline.go when the simulator builds the program. The other commands import the engines,
// wazero and NATS, which take longer to compile than all that a node needs.

func arguments() []string { return os.Args[1:] }

func run(args []string, services []Service) int {
	return exitStatus(os.Args[0], serve.Main(services, args))
}
