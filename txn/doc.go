// Package txn implements Maelstrom's txn-rw-register workload, in which transactions read and write keys. [Service]
// returns the service for a [Config], which selects the [Strategy].
//
// The node that receives a transaction executes it immediately, without contacting other nodes, so the service stays
// available in any partition.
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
//	links       what each peer has acknowledged (package link)
//	            store
//	            txn
//	            peer messages, a timer when a message is due
//
//	journal     with --data: the registers, and which transactions of each peer they include (resume.go)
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
// A peer that has restarted, or has missed more than Config.QueueMax items, is sent all registers in a single item.
// With a journal, it is sent only the registers written since the last transaction that it received from this node
// (resume.go). If a node receives a write made by its own earlier incarnation, it also sends all registers to its other
// peers, because they may be missing that write.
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
// With a journal, acknowledged transactions survive kills. Without one, a killed node recovers the writes that its
// peers had received. Its other writes are lost, and the nodes may not converge.
package txn
