// Package lock implements a lock service with leases and fencing tokens on the replicated log of package
// [eddy/internal/services/kv]. [Service] returns the service for a [Config]. Clients send acquire, renew and release
// requests.
//
// The actor has a message type instead of the methods of actor.Own, because each request travels with its command
// through the log, and its type then turns the outcome into the reply.
//
// # Structure
//
// Each node has one actor, locks, in addition to its replica of the log:
//
//	acquire, renew, release -> locks -> replica (package kv) <-> replicas of the other nodes
//
// # State
//
// Each entry lists a piece of state, its owner, the owner's actor path, and the messages that wake that actor.
//
//	table       the holder of each lock, and the last token
//	            the store of package kv, on which table.go executes the commands
//	            replica
//	            committed entries
//
//	held        leases that blocked a request, and when this node first saw each of them
//	            locks (service.go)
//	            locks
//	            acquire, renew and release, and their outcomes
//
// Only the table is replicated. Times stay local to a node, so the clocks of two nodes are never compared.
//
// # Guarantees
//
// A lock has at most one holder at a time. Each holder gets a fencing token, and tokens increase monotonically across
// all locks. A resource that remembers the highest token it has seen can therefore reject a holder whose lease has
// expired (see Gray and Cheriton 1989 on leases, and Burrows 2006 on Chubby's sequencers).
//
// The holder counts the time-to-live from when it sent its request. Nodes count from when they first saw the lease,
// which is later, and wait 10% longer. A lock therefore never has two holders as long as clock rates differ by less
// than 10%. If a holder dies, the lock becomes free 1.1 times the time-to-live after another client first requests it.
//
// Expiring a lease takes no extra message. The next acquire command names the lease that its node saw expire, and the
// state machine grants the lock if it is still held under that lease.
//
// # Errors
//
// Error code 22 means that another client holds the lock, or that the token in a renew or release request is not the
// current one. Code 12 means that the time-to-live is not between 1 ms and one hour, that the token is not a number,
// or that the client has used the msg_id for another request.
package lock
