// Command ownnode is a node on node.Run for the tests of eddy sim --bin. Its argument selects the service.
package main

import (
	"os"

	"eddy/actor/node"
	"eddy/cli/testdata/ownnode/services"
)

func main() {
	if node.Run(services.Named[os.Args[1]], node.Options{}) != nil {
		os.Exit(1)
	}
}
