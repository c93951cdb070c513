// Package cli provides the eddy command as a library. Call [Main] with one or more [Service] values to build a program
// that offers eddy's subcommands for those services. [Run] does the same without exiting.
//
// The package only dispatches. It has the table of the subcommands, and their help pages in the directory help. The
// subcommands themselves are in the packages below internal/cli. They connect the services, whose protocols are
// implemented in their own packages, to the test bench.
//
// When eddy sim --bin builds a program, the program is only a node, so it gets no command other than serve.
package cli

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"eddy/cli/service"
	"eddy/internal/base/setting"
	"eddy/internal/cli/serve"
	"eddy/workload/report"
)

// Service describes a kind of node and the workload that tests it.
type Service = service.Service

// Main runs the command line of a program that offers the given services, and exits with the status that [Run] returns.
// Eddy's own services are in package [eddy/cli/builtin].
func Main(services ...Service) { os.Exit(Run(arguments(), services...)) }

// Run executes one command line and returns the exit status: 0 for success or a valid run, 1 for an invalid run, and 2
// if the command could not run. A program with one service, no arguments and messages on stdin serves them.
func Run(args []string, services ...Service) int { return run(args, services) }

// exitStatus prints the error of the named program, unless a node has already logged it, and returns the exit status.
func exitStatus(program string, err error) int {
	switch {
	case err == nil:
		return 0
	case errors.Is(err, serve.ErrLogged):
		return 1
	}

	fmt.Fprintf(os.Stderr, "%s: %s\n", filepath.Base(program), report.Printable(setting.Flags(err).Error()))
	return 2
}
