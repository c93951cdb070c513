package node_test

import (
	"fmt"
	"io"
	"strings"

	"go.uber.org/zap"
	"go.uber.org/zap/zaptest/observer"

	"eddy/actor/node"
)

// The records of a node can go through the program's own logger. This one keeps them in memory.
func ExampleTraceOptions() {
	core, entries := observer.New(zap.InfoLevel)
	logger := zap.New(core)

	options := node.Options{Log: logger, Trace: node.TraceOptions{Mode: node.TraceFull, ToLog: true}}
	options.In = strings.NewReader(`{"src":"c0","dest":"n1","body":{"type":"init","msg_id":1,"node_id":"n1","node_ids":["n1"]}}`)
	options.Out = io.Discard
	if err := node.Run(func(*node.Node) error { return nil }, options); err != nil {
		fmt.Println(err)
	}
	for _, e := range entries.FilterFieldKey("body").FilterMessage("send").All() {
		fmt.Println(e.Message, e.ContextMap()["type"], "to", e.ContextMap()["dest"])
	}
	// Output: send init_ok to c0
}
