package cli

import (
	"eddy/cli/builtin"
	"eddy/cli/program"
)

// eddy is the program with all built-in services.
var eddy = func() *program.Program {
	p, err := newProgram(builtin.Services(), "")
	if err != nil {
		panic(err)
	}
	return p
}()
