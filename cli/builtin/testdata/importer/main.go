// This program uses the configuration of every service, and has no actor of its own.
package main

import (
	"os"

	"eddy/actor/node"
	"eddy/counter"
	"eddy/gossip"
	"eddy/internal/services/kv"
	"eddy/internal/services/lock"
	"eddy/internal/services/txn"
	"eddy/internal/services/txn/serial"
	"eddy/internal/services/uniqueids"
	"eddy/kafka"
	"eddy/kafka/raft"
)

func main() {
	services := []node.Service{
		counter.GCounter(counter.Config{}), gossip.Broadcast(gossip.Config{}), kafka.Service(kafka.Config{}),
		raft.Service(raft.Config{}), kv.Service(kv.Config{}), lock.Service(lock.Config{}), txn.Service(txn.Config{}),
		serial.Service(serial.Config{}), uniqueids.Service(uniqueids.Config{}),
	}
	if node.Run(services[len(os.Args)], node.Options{}) != nil {
		os.Exit(1)
	}
}
