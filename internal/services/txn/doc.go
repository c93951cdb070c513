// Package txn implements Maelstrom's txn-rw-register workload, in which transactions read and write keys. [Service]
// returns the service for a [Config], which selects the [Strategy].
//
// The node that receives a transaction executes it immediately, without contacting other nodes, so the service stays
// available in any partition.
//
// The store has a message type instead of the methods of actor.Own, because it logs its decisions after every message,
// which Receive does in one place.
//
// # State
//
// Each node has one actor with state, the store (store.go), and a ticker that ends its windows (schedule.go). Each
// entry below lists a piece of state, its owner, the owner's actor path, and the messages that wake that actor.
//
//	registers   the value with the latest timestamp for each key (registers.go)
//	            store
//	            txn
//	            client transactions, writes from peers
//
//	clock       the Lamport clock: at least the time of every write seen
//	            store
//	            txn
//	            client transactions, writes from peers
//
//	versions    which transactions the registers include (versions.go), and which of them may need relaying (relay.go)
//	            store
//	            txn
//	            client transactions, peer messages, a timer when a confirmation is overdue
//
//	links       what each peer has acknowledged (package link), and the catch-ups in progress (catchup.go)
//	            store
//	            txn
//	            peer messages, a timer when a message is due
//
//	journal     with --data: the registers and the versions (replica.go)
//	            package journal; the store
//	            journal, txn
//	            new writes, completed journal writes
//
// # Replication
//
// The store gives the writes of a transaction a Lamport timestamp and sends them to every peer in batches. For each
// key, the write with the latest timestamp wins, regardless of the order of arrival (registers.go). Nodes that have
// received the same writes therefore have the same state.
//
// A peer that has restarted, or has missed more than Config.QueueMax items or 8 MiB, is sent the registers that its
// version vector does not cover (catchup.go). If a node is lost or cut off, the peers that have its transactions pass
// them on (relay.go).
//
// # Strategies
//
//   - [Transactions]: other nodes apply a transaction's writes atomically, in the order in which its node executed it.
//     This provides read atomic isolation: there are no aborted or intermediate reads, no partly visible transactions,
//     and a transaction that reads a key twice sees the same value. A client that stays with one node never sees a key
//     revert to an older value. Without coordination, however, no strategy can prevent lost updates, write skew or
//     stale reads. Reads are not causally consistent either: a transaction may become visible before another one whose
//     writes it read.
//   - [Writes]: each write is sent in its own message. This provides read uncommitted isolation: other nodes see
//     intermediate writes (G1b) and partial transactions. The Lamport timestamps still prevent dirty writes (G0).
//   - [Local]: nodes send nothing. A single node is strictly serializable. Several nodes never converge, and each logs
//     a warning.
//
// # Durability
//
// With a journal, acknowledged transactions survive the kill of all nodes. With or without one, a transaction that has
// reached a second node survives the loss of either. A node that starts with an empty or older disk contacts its peers
// by itself, and serves stale reads until it has caught up. An orderly stop loses nothing if the node can reach a peer
// (handover.go). A journal from another history is merged: for each key, the later write wins on all nodes.
//
// Timestamps contain a random incarnation, so they are never reused. The Lamport clock starts at the wall clock, so the
// writes of such a node win over the ones that it has lost. If its wall clock is behind the last start of any node,
// they may lose until it has caught up, but all nodes still agree on the winner.
package txn
