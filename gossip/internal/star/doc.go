// Package star implements the protocol of the paced gossip strategy. The nodes form a star and synchronize their
// batches, so that in each batch interval (a window) a leaf sends one message to the hub and receives one, the fewest
// possible.
//
// Each node has a hub, which is its parent in the tree that a [route.Router] maintains. Without faults the tree is a
// star, or two levels of stars. A node passes each new value to all its neighbours in that tree except the one it came
// from: to its hub in one batch per window, timed by the pacer, and to its leaves when its own window closes. Values
// have unique IDs, so a node that gets a new neighbour exchanges version vectors with it, and sends only what it is
// missing.
//
// The protocol consists of two deterministic state machines, which have no clock, no randomness and no I/O:
//
//   - A [Coordinator], one per node, owns the values, the router and the windows.
//   - A [Link], one per peer, owns that peer's acknowledgements, retransmissions and timing.
//
// Every message from a peer goes to the coordinator first, so that a link acknowledges only values that are in the set.
// The coordinator sends a link [Command]s, each with a snapshot of the coordinator's state, and the link replies with
// [Report]s. Both arrive in order, but may be delayed. Commands may be lost, and a link may lose its state, if the
// host then calls [Coordinator.Resync].
//
// Package gossip runs each machine in an actor of its own. Package paced composes them into a single machine, and its
// testdata shows whole clusters at work.
//
// # Timing and failures
//
// Nodes share no clock, so each batch from the hub states, in the hub's time, when the window ends and when the leaf's
// last batch arrived. From this, a leaf learns when to send its next batch. If a batch is late anyway, the hub forwards
// its values in an extra message after 15 ms.
//
// A hub acknowledges a batch when its window closes. If that acknowledgement is overdue, the link retransmits the batch
// with a ping, and if the pong is overdue too, the router looks for another hub. With a latency of 100 ms, that is
// about 600 ms after the batch. A leaf may delay its acknowledgements, so a hub waits for Retry before it pings. The
// timeouts follow the round trips that the router has measured, and double with each ping that gets no pong. A send
// window (flight.go) limits the bytes that are unacknowledged. restart.go handles nodes that start or stop.
package star
