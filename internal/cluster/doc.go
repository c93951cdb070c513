// Package cluster tracks the nodes and clients of a run, and the findings about them.
//
// A [Cluster] is used only on the goroutine of its run. Each of its parts owns some of the state:
//
//   - the nodes: whether each is up, paused or killed
//   - Clients: the connections, each with at most one pending request
//   - Setup: the init and topology requests, which are also sent after a restart
//   - Inspector: validates the nodes' output and passes it to the network
//   - Findings: errors made by nodes
//   - Silence: nodes that stopped replying
//   - Unanswered: individual requests that got no reply
//   - Ending: whether the run is over, and the reason if it could not be completed
//
// A [Review] applies the same checks to a finished run of the real Maelstrom.
//
// The network and the faults are in subpackages that do not depend on this package, and Maelstrom's services are in
// package kvservice. This package imports packages workload and report, and no other layer of the test bench.
package cluster
