package gossip_test

import (
	"fmt"
	"time"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/gossip"
)

// One of two simulated nodes accepts a value during a partition. The other gets it when the partition has ended. To
// serve on standard input and output instead, pass the service to [node.Run].
func Example() {
	service := gossip.Broadcast(gossip.Config{Dissemination: gossip.Paced})

	simulator := actor.NewSimulator(1)
	nodes := map[string]*node.Simulated{}
	partitioned := false
	network := func(line node.Line) {
		if line.Dest == "c1" {
			fmt.Printf("%s", line.Data)
		} else if peer := nodes[line.Dest]; peer != nil && !partitioned {
			simulator.At(simulator.Elapsed()+10*time.Millisecond, func() { peer.Feed(line.Data) })
		}
	}
	for _, id := range []string{"n0", "n1"} {
		nodes[id] = node.Simulate(simulator, id, service, network, node.Options{})
		const init = `{"src":"c0","dest":%q,"body":{"type":"init","node_id":%[1]q,"node_ids":["n0","n1"]}}`
		nodes[id].Feed(fmt.Appendf(nil, init, id))
	}
	request := func(id, body string) {
		nodes[id].Feed(fmt.Appendf(nil, `{"src":"c1","dest":%q,"body":%s}`, id, body))
		simulator.Run(500 * time.Millisecond)
	}
	simulator.Run(5 * time.Second) // The nodes find each other.

	partitioned = true
	request("n1", `{"msg_id":1,"type":"broadcast","message":7}`)
	request("n0", `{"msg_id":2,"type":"read"}`)

	partitioned = false
	simulator.Run(5 * time.Second)
	request("n0", `{"msg_id":3,"type":"read"}`)
	// Output:
	// {"src":"n1","dest":"c1","body":{"type":"broadcast_ok","in_reply_to":1}}
	// {"src":"n0","dest":"c1","body":{"type":"read_ok","in_reply_to":2,"messages":[]}}
	// {"src":"n0","dest":"c1","body":{"type":"read_ok","in_reply_to":3,"messages":[7]}}
}
