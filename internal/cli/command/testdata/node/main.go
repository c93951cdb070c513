// Command node serves the workload that its first argument names. Unlike eddy, it builds as WebAssembly too, because it
// has no service on Raft.
package main

import (
	"flag"
	"os"

	"eddy/actor/node"
	"eddy/gossip"
	"eddy/internal/services/txn"
	"eddy/internal/services/uniqueids"
	"eddy/kafka"
)

func main() {
	var config gossip.Config
	flag.StringVar(&config.Journal.Dir, "data", "", "directory of the journal")
	flag.StringVar(&config.Topology, "topology", "", "topology of broadcast")
	strategy := flag.String("strategy", "", "strategy of unique-ids")
	_ = flag.CommandLine.Parse(os.Args[2:]) // It exits after an error.
	node.Run(map[string]node.Service{
		"broadcast":       gossip.Broadcast(config),
		"kafka":           kafka.Service(kafka.Config{}),
		"txn-rw-register": txn.Service(txn.Config{}),
		"unique-ids":      uniqueids.Service(uniqueids.Config{Strategy: uniqueids.Strategy(*strategy)}),
	}[os.Args[1]], node.Options{})
}
