// Package star implements the protocol of the paced gossip strategy. The nodes form a star and synchronize their
// batches, so that in each batch interval (a window) a leaf sends one message to the hub and receives one, the fewest
// possible.
//
// Each node has a hub: the node with the lowest index that replies to it, or else the node itself. Hubs and their
// leaves therefore form a tree. A node passes each new value to all its neighbours in that tree except the one it came
// from: to its hub in one batch per window, timed by the pacer, and to its leaves when its own window closes. A hub
// that stops replying is replaced without a vote (failover.go).
//
// The protocol consists of two deterministic state machines, which have no clock, no randomness and no I/O:
//
//   - A [Coordinator], one per node, owns the values, the choice of the hub and the windows.
//   - A [Link], one per peer, owns that peer's acknowledgements, retransmissions and timing.
//
// Every message from a peer goes to the coordinator first, so that a link acknowledges only values that are in the set.
// The coordinator sends a link [Command]s, each with a snapshot of the coordinator's state, and the link replies with
// [Report]s. Both must be delivered exactly once and in order, but may be delayed.
//
// Package gossip runs each machine in an actor of its own. Package paced composes them into a single machine, and its
// testdata shows whole clusters at work.
//
// # Timing and failover
//
// Nodes share no clock, so each batch from the hub states, in the hub's time, when the window ends and when the leaf's
// last batch arrived. From this, a leaf learns when to send its next batch. If a batch is late anyway, the hub forwards
// its values in an extra message after 15 ms.
//
// If a batch stays unacknowledged for two windows plus 500 ms, the node pings its hub and all earlier nodes. A pong
// proves that messages pass in both directions, so failover also works in one-way partitions.
package star
