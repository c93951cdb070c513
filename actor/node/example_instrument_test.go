package node_test

import (
	"fmt"
	"strings"
	"time"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"

	"eddy/actor"
	"eddy/actor/node"
)

func ExampleInstrument() {
	n := maelstrom.NewNode()
	n.Stdin = strings.NewReader(`{"src":"c1","dest":"n1","body":{"type":"init","msg_id":1,"node_id":"n1"}}`)
	var sys *actor.System
	n.Handle("init", func(maelstrom.Message) error {
		sys = actor.NewSystem(n.ID(), actor.Live(), node.Instrument()) // Spawn the node's actors under sys.
		return nil
	})
	err := n.Run()
	fmt.Println(err, sys.Stop(time.Minute))
	// Output:
	// {"src":"n1","dest":"c1","body":{"in_reply_to":1,"type":"init_ok"}}
	// <nil> <nil>
}
