// Package kafka implements Maelstrom's workload kafka: an append-only log for each key, whose messages have increasing
// offsets, and a committed offset for each log.
//
// [Service] returns the service. A [Config] selects the strategy, which decides where the logs are stored and which
// node assigns offsets. docs/kafka.md describes what each strategy costs and which faults it survives.
//
// # Actors
//
// Links and the ticker are spawned when they are first needed, so the local and cas strategies have neither.
//
//	stdin -> kafka                 the broker: the logs and their offsets; serves clients
//	          |- kafka/link/n7     tracks n7's acknowledgements; sends and retransmits -> stdout
//	          `- kafka/ticker      when a window ends
//
// The broker collects items for each peer, and hands them to the link when the window ends. It keeps them until the
// link has reported that it has them, because the link's mailbox may drop a batch. A frame from a peer passes through
// the broker to the link, which reports the new items back in order. The replication protocol and the links are
// deterministic state machines, and the transcripts in testdata show example exchanges.
//
// # Reading order
//
//	broker.go       the actor kafka, and the interface of a strategy
//	peers.go        spawns the links and the ticker, and collects the items of a window
//	link.go         the actor kafka/link/n7
//	pending.go      requests whose replies wait for lin-kv or another node
//	forward.go      messages that are forwarded to the owner of their key; ownership.go chooses the owner
//
//	replicated.go   the strategies leaderless, owner and local, in which every node keeps every log
//	replication.go  which items go to which peer; transfer.go brings a peer up to date
//	recovery.go     when a node that has started may assign offsets; startup.go delays its requests until then
//	watchdog.go     notices absent peers; conflict.go notices entries that differ
//	assigner.go     how each of these strategies assigns offsets
//	offsets.go      the clock, the end of each log, and the committed offsets
//	replica.go      this node's copy of the logs; log.go is one log
//	held.go         sends that are acknowledged when every node has them
//	disk.go         the journal, and which of its records are still needed; saver.go writes what peers send
//
//	stored.go       the strategies cas and fallback, in which lin-kv keeps the logs
//	storedlog.go    the requests for one such log; chain.go is its format, and trim.go drops its oldest chunks
//	seek.go         finds the end of a long log, and reads the skipped chunks for polls
//
// # State
//
// Each entry names a piece of state, the type that holds it, the actor that owns it, and what wakes that actor.
//
//	logs       the entries of each key, the clock and the committed offsets (leaderless, owner, local)
//	           replica, offsets
//	           kafka
//	           client requests, reports from links, completed journal reads and writes
//
//	promises   what each peer has promised and been promised, and the transfer to it
//	           replication
//	           kafka
//	           reports from links, ticks
//
//	chains     this node's cached copy of each key's log in lin-kv (cas, fallback)
//	           storedLog
//	           kafka
//	           client requests, reports from links, replies from lin-kv
//
//	acks       a peer's incarnation, and the items that it has not acknowledged
//	           peerLink
//	           kafka/link/n7
//	           batches and the peer's frames, both from the broker; a timer
//
//	schedule   when the current window ends
//	           the ticker of package actor
//	           kafka/ticker
//	           the broker's request for a tick, a timer
//
//	requests   clients that wait for lin-kv or a peer
//	           pendingRequests, heldSends, startup
//	           kafka
//	           replies from lin-kv, reports from links, timers
//
//	journal    with --data: the records on the disk, and which of them are still needed
//	           package journal; disk, saver
//	           journal; kafka
//	           appends and reads by the broker
//
// # Guarantees
//
// A message is appended only once, even if the network loses, duplicates or reorders messages: links number the items
// between nodes, and each message in lin-kv has a sequence number from its node. An offset holds one message, which is
// the same on every node. A poll returns a log's entries in order and skips none. Committed offsets never decrease. An
// idle cluster sends no messages. Values are any JSON and keep their spelling, except for white space. Keys are any
// string.
//
// A simulation checks after every step that a peer has received what its link counts as acknowledged and, unless lin-kv
// keeps the logs, that committed offsets never decrease and that no entry appears behind a poll (invariants.go).
//
// # Limits
//
// Negative offsets, requests that are missing a field, and values that do not fit into a message to a peer get error
// 12. A node that has started and cannot reach enough peers replies with error 11; recovery.go has the rules and their
// limits. Any other request that cannot be completed before its client gives up gets error 0, a timeout, and may have
// taken effect.
package kafka
