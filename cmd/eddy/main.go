// Command eddy runs, tests and inspects Maelstrom nodes. It combines package cli with Eddy's built-in services,
// and with the commands for Eddy's own developers.
package main

import (
	"eddy/cli"
	"eddy/cli/builtin"
	"eddy/internal/cli/developer"
)

func main() {
	developer.Register()
	cli.Main(builtin.Services()...)
}
