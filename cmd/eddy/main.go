// Command eddy runs, tests and inspects Maelstrom nodes. It combines package cli with Eddy's built-in services.
package main

import (
	"eddy/cli"
	"eddy/cli/builtin"
)

func main() { cli.Main(builtin.Services()...) }
