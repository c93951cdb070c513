// Command ownnode is a node on node.Run for the tests of eddy sim --bin. Its argument selects the service.
package main

import (
	"os"
	"time"

	"eddy/actor/node"
	"eddy/cli/testdata/ownnode/services"
)

func main() {
	var options node.Options
	if os.Args[1] == "ids-reading-often" { // Metrics read the clock too.
		options.Metrics = 100 * time.Millisecond
	}

	if node.Run(services.Named[os.Args[1]], options) != nil {
		os.Exit(1)
	}
}
