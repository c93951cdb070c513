// Package kafka is the service of Maelstrom's workload kafka: append-only logs by key, whose messages have offsets that
// only grow, with committed offsets.
//
// # Structure
//
// Each node has one actor, the broker (path kafka). It serves clients and peers, and owns all logs of the node. A
// [Config] selects a strategy, which decides where logs are and who assigns offsets:
//
//	stored.go       lin-kv keeps the logs, with or without an owner for each key
//	replication.go  every node keeps every log, and knows what the peers have. One of three assigns offsets:
//	owner.go        the owner of the key
//	leaderless.go   every node, offsets of its own
//	local.go        the only node
//
// A strategy holds its parts as fields, and each part owns its state:
//
//	offsets.go      the clock, the end of each log, and what is committed
//	replica.go      this node's copy of the logs
//	transfer.go     what a peer is sent that missed entries
//	held.go         sends that are answered when every node has them
//	peers.go        links to the other nodes, and who owns a key
//	forward.go      messages forwarded to the owners of their keys
//	pending.go      requests whose replies wait for lin-kv or another node
//	disk.go         the journal, and which of its records are still needed
//	log.go          the entries of one log, or their places in the journal
//	storedlog.go    one log in lin-kv, and the requests that wait for it; trim.go drops its oldest chunks
//	chain.go        the text of such a log
//
// # State
//
// For each piece of state: what it is, who owns it, under which path, and what wakes that actor.
//
//	offsets     the clock, the end and the committed offset of each log
//	            offsets, a part of the broker
//	            kafka
//	            requests of clients, messages of peers, writes that the journal has done
//
//	logs        the entries of each key (strategies local, owner, leaderless)
//	            replica, a part of the broker
//	            kafka
//	            requests of clients, messages of peers, values that the journal has read
//
//	chains      what this node knows of each key's log in lin-kv (cas, fallback)
//	            storedLog, a part of the broker
//	            kafka
//	            requests of clients, messages of peers, replies of lin-kv
//
//	links       items that a peer has not acknowledged, and what it was promised
//	            peers and replication, parts of the broker
//	            kafka
//	            the timer of the window, messages of peers
//
//	requests    clients that wait for lin-kv, the disk or a peer
//	            pendingRequests, a part of the broker
//	            kafka
//	            replies of lin-kv and peers, a timer for each request
//
//	journal     the records on the disk, with --data, and which are still needed
//	            package journal; disk, a part of the broker
//	            journal, kafka
//	            records that the broker appends, and reads
//
// # Guarantees
//
// A message is appended only once, even if the network loses, repeats or reorders messages: links number the items
// between nodes, and each message in lin-kv has a number from its node. An offset holds one message, the same on every
// node. A poll shows a log's entries in order and skips none. Committed offsets never go back. A cluster without
// clients is silent. Values are any JSON and keep their spelling, except for white space; keys are any string.
//
// # Limits
//
// Offsets below 0 and requests without Maelstrom's fields get error 12. A request that cannot be answered before its
// client gives up gets error 0, a timeout; it may have taken effect. docs/kafka.md says what each strategy costs and
// survives.
package kafka
