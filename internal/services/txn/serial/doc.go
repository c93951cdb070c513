// Package serial executes strictly serializable transactions on lists, for Maelstrom's txn-list-append workload.
// [Service] returns the service for a [Config], which selects the [Strategy].
//
// The actor of the strategy chunks has a message type instead of the methods of actor.Own, because after every message
// it checks its deadlines and begins the next commit, which Receive does in one place.
//
// # Strategies
//
// Both strategies put all transactions into a total order:
//
//   - [Raft]: transactions go through the log of package kv, and every node executes them on its own copy of the lists.
//     A majority of the nodes must be able to reach each other.
//   - [Chunks]: the lists form an immutable tree in lww-kv, and lin-kv holds the ID of its root. A node executes
//     transactions on the current tree, writes the new tree nodes as one chunk, and commits with a compare-and-set on
//     the root, as Datomic does. A node is available whenever it can reach the stores, even immediately after a kill.
//     If several nodes commit concurrently, one succeeds and the others retry.
//
// # State
//
// Each entry lists a piece of state, its owner, the owner's actor path, and the messages that wake that actor.
//
//	lists       the lists of all keys (raft)
//	            the store of package kv, on which transaction.go executes
//	            replica
//	            committed entries
//
//	tree        the lists of all keys (chunks)
//	            lww-kv, and lin-kv for the id of the root; a node caches chunks (tree.go, chunk.go, cache.go)
//	            transactor
//	            replies from the stores
//
//	waiting     transactions that have no reply yet, and the commit in flight (chunks)
//	            transactor (transactor.go, request.go)
//	            transactor
//	            client transactions, replies from the stores, timers for the backoff and the next deadline
//
// # Guarantees
//
// Every transaction takes effect at most once, atomically, at some moment between its request and its reply. Keys and
// elements may be any JSON. After error 11, 12 or 30, the transaction did not take effect and never will. After error
// 0, or if there is no reply, it may have taken effect.
//
// # Limits
//
// A malformed transaction is rejected as a whole. Requests are rejected if too many are waiting, or if they would make
// a chunk longer than the line limit. Chunks that the tree no longer uses stay in lww-kv, which has no delete
// operation.
package serial
