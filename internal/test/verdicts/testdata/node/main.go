// Command node is a node that makes the mistake which its flag names.
package main

import (
	"flag"
	"os"

	"eddy/actor/node"
	"eddy/internal/test/verdicts/testdata/mistakes"
)

func main() {
	mistake := flag.String("mistake", "", "the mistake to make")
	flag.Parse()
	if node.Run(mistakes.Service(*mistake), node.Options{}) != nil {
		os.Exit(1)
	}
}
