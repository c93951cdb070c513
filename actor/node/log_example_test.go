package node_test

import (
	"os"

	"go.uber.org/zap"

	"eddy/actor/node"
)

// A node logs only warnings and errors, unless it gets a logger with a lower level.
func ExampleNewLog() {
	serve := func(n *node.Node) error {
		n.Log().Debug("starting", zap.Int("nodes", len(n.IDs())))
		return nil
	}
	log, flush := node.NewLog(os.Stderr, zap.DebugLevel)
	defer flush()
	err := node.Run(serve, node.Options{Log: log})
	if err != nil {
		log.Fatal("cannot serve", zap.Error(err))
	}
}
