// Package replicated implements the kafka strategies in which every node keeps every log: leaderless, owner and local.
// It owns this node's copy of the logs, the protocol that replicates them, and the journal. A service calls [Open] for
// the [Storage], and the broker passes that to [New]. The replication protocol is a deterministic state machine, and
// the transcripts in testdata show example exchanges.
//
// # Reading order
//
//	leaderless.go   how every node assigns offsets by itself, and how far a poll may read
//	clients.go      handles the requests of clients; replicated.go connects the parts of the strategy
//	peers.go        handles the items from peers; item.go lists their types
//	assigner.go     how owner and local assign offsets; forwarded.go recognizes a message that is forwarded twice
//	offsets.go      the clock, the end of each log, and the committed offsets
//	replica.go      this node's copy of the logs; invariants.go checks it in simulations
//	replication.go  which items go to which peer; transfer.go brings a peer up to date
//	recovery.go     when a node that has started may assign offsets; startup.go delays its requests until then
//	arbiter.go      keeps nodes of different histories apart; foreign.go rejects the requests of such a node
//	handover.go     what a stopping node waits for, and what remains only on it
//	watchdog.go     notices absent peers; conflict.go and sample.go notice entries that differ
//	held.go         sends that are acknowledged when every node has them
//	disk.go         the journal, and which of its records are still needed; storage.go restores the state from it
//	saver.go        writes what peers send
//
// # State
//
// The broker owns all state. Each entry names a piece of it, the types that hold it, and what wakes the broker for it.
//
//	logs       the entries of each key, the clock and the committed offsets
//	           replica, offsets
//	           client requests, reports from links, completed journal reads and writes
//
//	promises   what each peer has promised and been promised, and the transfer to it
//	           replication
//	           reports from links, ticks
//
//	history    with --data: the incarnations of all nodes, and which peers share them
//	           arbiter
//	           reports from links, completed journal writes, a timer
//
//	requests   clients that wait for peers
//	           heldSends, startup
//	           reports from links, timers
//
//	records    with --data: which records are still needed; the actor journal owns the files
//	           disk, saver
//	           completed journal writes, a timer
//
// # Rollbacks
//
// Restoring a cluster from backups can reuse offsets. The cluster records the rollback only once some node has caught
// up with all its peers, which cannot happen while one of them is down. Until then, a node that returns with its
// directory from before the rollback is accepted, and its abandoned entries may share offsets with newer ones.
//
// A majority that starts from older backups cannot tell that from a restart while the other nodes are down, so it
// accepts sends. If a node then starts from a newer backup, its further writes may all belong to incarnations that the
// majority knows and has not sealed. The histories then do not conflict, and the nodes merge their logs. If both sides
// have assigned an offset, each keeps its own entry, and conflict.go logs an error.
package replicated
