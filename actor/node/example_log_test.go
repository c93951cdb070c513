package node_test

import (
	"fmt"
	"io"
	"strings"

	"go.uber.org/zap"
	"go.uber.org/zap/zaptest/observer"

	"eddy/actor"
	"eddy/actor/node"
)

// The records of a node can go through the program's own logger. This one keeps them in memory.
func ExampleTraceOptions() {
	core, entries := observer.New(zap.InfoLevel)
	logger := zap.New(core)

	options := node.Options{Log: logger, Trace: node.TraceOptions{Mode: node.TraceFull, ToLog: true}}
	options.In = strings.NewReader(
		`{"src":"c0","dest":"n1","body":{"type":"init","msg_id":1,"node_id":"n1","node_ids":["n1"]}}`)
	options.Out = io.Discard
	if err := node.Run(func(*node.Node) error { return nil }, options); err != nil {
		fmt.Println(err)
	}

	for _, e := range entries.FilterFieldKey("body").FilterMessage("send").All() {
		fmt.Println(e.Message, e.ContextMap()["type"], "to", e.ContextMap()["dest"])
	}
	// Output: send init_ok to c0
}

// A node that is not traced logs its decisions, if its logger accepts the level info.
func ExampleNode_RecordDecision() {
	type announcement struct {
		Leader string `json:"leader"`
	}
	type request = node.Request[announcement, node.None]
	serve := func(n *node.Node) error {
		node.Handle(n, "announce", actor.Spawn(n, "follower", func(*actor.Context[request]) actor.Actor[request] {
			leader := ""
			return actor.Func[request](func(_ *actor.Context[request], r request) {
				n.RecordDecision("leader", "", leader, r.Body.Leader)
				leader = r.Body.Leader
			})
		}), func(r request) request { return r })
		return nil
	}

	const input = `{"src":"c0","dest":"n1","body":{"type":"init","msg_id":1,"node_id":"n1","node_ids":["n1","n2","n3"]}}
{"src":"n2","dest":"n1","body":{"type":"announce","leader":"n2"}}
{"src":"n2","dest":"n1","body":{"type":"announce","leader":"n2"}}
{"src":"n3","dest":"n1","body":{"type":"announce","leader":"n3"}}
`
	core, entries := observer.New(zap.InfoLevel)
	options := node.Options{In: strings.NewReader(input), Out: io.Discard, Log: zap.New(core)}
	if err := node.Run(serve, options); err != nil {
		fmt.Println(err)
	}

	for _, e := range entries.FilterMessage("decision").All() {
		fields := e.ContextMap()
		fmt.Println(fields["about"], "changed from", fields["old"], "to", fields["new"])
	}
	// Output:
	// leader changed from none to n2
	// leader changed from n2 to n3
}
