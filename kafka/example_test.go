package kafka_test

import (
	"fmt"
	"time"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/kafka"
)

// Two simulated nodes append to one log during a partition, n0 at even offsets and n1 at odd ones. A poll returns
// nothing until the partition has ended, because it could otherwise skip an entry. To serve on standard input and
// output instead, pass the service to [node.Run].
func Example() {
	service := kafka.Service(kafka.Config{})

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
	request("n0", `{"msg_id":1,"type":"send","key":"k","msg":"a"}`)
	request("n1", `{"msg_id":2,"type":"send","key":"k","msg":"b"}`)
	request("n0", `{"msg_id":3,"type":"poll","offsets":{"k":0}}`)

	partitioned = false
	simulator.Run(5 * time.Second)
	request("n0", `{"msg_id":4,"type":"poll","offsets":{"k":0}}`)
	// Output:
	// {"src":"n0","dest":"c1","body":{"type":"send_ok","in_reply_to":1,"offset":2}}
	// {"src":"n1","dest":"c1","body":{"type":"send_ok","in_reply_to":2,"offset":1}}
	// {"src":"n0","dest":"c1","body":{"type":"poll_ok","in_reply_to":3,"msgs":{}}}
	// {"src":"n0","dest":"c1","body":{"type":"poll_ok","in_reply_to":4,"msgs":{"k":[[1,"b"],[2,"a"]]}}}
}
