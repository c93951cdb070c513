package counter_test

import (
	"fmt"
	"time"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/counter"
)

// Two simulated nodes each accept an add during a partition. A read includes both when the partition has ended. To
// serve on standard input and output instead, pass the service to [node.Run].
func Example() {
	service := counter.GCounter(counter.Config{})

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
	request("n0", `{"msg_id":1,"type":"add","delta":2}`)
	request("n1", `{"msg_id":2,"type":"add","delta":3}`)
	request("n0", `{"msg_id":3,"type":"read"}`)

	partitioned = false
	simulator.Run(5 * time.Second)
	request("n0", `{"msg_id":4,"type":"read"}`)
	// Output:
	// {"src":"n0","dest":"c1","body":{"type":"add_ok","in_reply_to":1}}
	// {"src":"n1","dest":"c1","body":{"type":"add_ok","in_reply_to":2}}
	// {"src":"n0","dest":"c1","body":{"type":"read_ok","in_reply_to":3,"value":2}}
	// {"src":"n0","dest":"c1","body":{"type":"read_ok","in_reply_to":4,"value":5}}
}
