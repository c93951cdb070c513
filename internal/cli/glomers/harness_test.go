package glomers

import (
	"github.com/spf13/pflag"

	"eddy/cli/service"
	"eddy/internal/cli/program"
	"eddy/internal/cli/workers"
	"eddy/internal/test/eddytest"
)

// eddy is the program with all built-in services.
var eddy = eddytest.Program()

// newProgram returns a program as the command builds it.
func newProgram(services []service.Service, serves string) (*program.Program, error) {
	return program.New(services, serves, func(flags *pflag.FlagSet) { workers.DeclareCluster(flags) })
}
