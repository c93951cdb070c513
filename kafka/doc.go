// Package kafka implements Maelstrom's workload kafka: an append-only log for each key, whose messages have increasing
// offsets, and a committed offset for each log.
//
// [Service] returns the service. A [Config] selects the strategy, which decides where the logs are stored and which
// node assigns offsets. docs/kafka.md describes what each strategy costs and which faults it survives.
//
// The actors have message types instead of the methods of actor.Own, because the broker passes its messages on to an
// interchangeable strategy, and most strategies are in other packages.
//
// # The path of a send in challenge 5c
//
// Challenge 5c, which task test-kafka runs, uses the default strategy [Leaderless]. Every node keeps every log, and has
// these actors, with a link for each other node:
//
//	stdin -> kafka                 the broker: the logs and their offsets; serves clients
//	          |- kafka/link/n1     what n1 has acknowledged; sends and retransmits -> stdout
//	          `- kafka/ticker      when a window, which is the batch interval, ends
//
// There is no hub, so every node has a ticker for its own windows. Node i of n uses only the offsets that equal i
// modulo n, so the nodes need no coordination, and a log's offsets have gaps.
//
//  1. A client sends a message to n0 (Strategy.Send). The broker gives it an offset that only n0 may use
//     (leaderlessAssigner.assign), adds the entry to the log, queues it for each peer, and replies (Strategy.append).
//  2. The ticker ends the window. The broker adds a promise, which is an offset up to which n0 will assign no more
//     entries (replication.endWindow), and hands each link the items for its peer: entries, commits and promises
//     (Peers.Flush).
//  3. The link numbers the items, sends them, and keeps them until they are acknowledged (batch.apply).
//  4. On n1, the broker passes the message to kafka/link/n0 (Peers.Receive), which reports the new items back, once and
//     in order (receivedFrame.apply). The broker adds the entry to its log (Strategy.applyItem), and replies with a
//     promise of its own in its next window.
//  5. A poll on any node returns the entries up to the smallest promise of all nodes, so it never skips one
//     (leaderlessAssigner.pollBound).
//
// Strategy is here the type in internal/replicated. Without --data, skip its arbiter, its saver and the stamps, which
// concern only journals; disk.save then runs its callback immediately. Two more parts can wait for a second reading:
// startup holds requests until a node has reached its peers, and watchdog notices absent peers.
//
// If a message is lost, the sender's link retransmits its items after --retry, or earlier if a later message makes the
// receiver report a gap. The receiver's link holds back the items after the gap, including their promises. So polls
// return older entries meanwhile, while sends still succeed. If a link's queue overflows or its peer restarts, the link
// discards its items, and the broker sends what is missing from its logs.
//
// These files contain that path:
//
//	internal/replicated/leaderless.go    the offsets and the promises, which are the whole idea
//	broker.go                            the actor kafka, and the interface of a strategy
//	internal/replicated/clients.go       the requests of clients
//	internal/replicated/replication.go   which items go to which peer
//	internal/exchange/peers.go           the broker's queues; spawns the links and the ticker
//	internal/exchange/link.go            the actor kafka/link/n1
//	internal/replicated/peers.go         the items that arrive from peers
//
// The package comment of eddy/internal/servicekit/link describes the acknowledgements and retransmissions. They are
// implemented by Receive and Due in its file link.go.
//
// # Storage, recovery and other strategies
//
// service.go opens the journal and spawns the broker. Links and the ticker are spawned when they are first needed, so
// the local and cas strategies have neither.
//
// A link's full mailbox loses a peer's message, which the peer retransmits, or delays a batch by a window. After a
// panic in a link, the two nodes send each other what they are missing, as after a restart, and sends that were being
// forwarded over that link may time out. After a panic in the broker, it restarts empty or, with a journal, the node
// exits.
//
// The package comment of internal/replicated lists its files for the journal and for recovery. It and internal/stored
// do not import each other, and each of these packages imports only later ones:
//
//	raft                  the strategy raft, a service of its own that shares only internal/protocol
//	internal/replicated   the strategies leaderless, owner and local, in which every node keeps every log
//	internal/stored       the strategies cas and fallback, in which lin-kv keeps the logs
//	internal/exchange     the links and the ticker; delivers items to peers, and forwards messages to a key's owner
//	internal/pending      requests whose replies wait for lin-kv or another node
//	internal/msglog       the entries of one key, as a data structure
//	internal/history      the history to which a journal belongs, as a data structure
//	internal/mailbox      the broker's message type, and the clients' requests; mailbox/kafka names that type in traces
//	internal/protocol     the wire format of these requests
//
// # State
//
// The broker owns the state of its strategy, the items that wait for a link, and the pending requests. Each link owns
// its peer's acknowledgements. The packages replicated, stored and exchange list their state, and what wakes its owner.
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
// keeps the logs, that committed offsets never decrease and that no entry appears behind a poll.
//
// # Costs
//
// On two shared cores, one node takes 640,000 sends of 100 bytes per second, 7 times as many as with Maelstrom's
// library. A million of them, which are 95 MiB, need 229 MiB of memory. The slowest 16 sends take 27 ms, whether 100 MB
// or 1 GB are on disk:
//
//	go test -run '^$' -bench Sends -benchtime 1x ./kafka
//	go test -run '^$' -bench Memory -benchtime 1x ./kafka
//	TMPDIR=/dev/shm go test -run '^$' -bench Stored -benchtime 1x ./kafka
//
// # Limits
//
// Negative offsets, requests that are missing a field, and values that do not fit into a message to a peer get error
// 12. A node that cannot serve after its start, as described below, replies with error 11. Any other request that
// cannot be completed before its client gives up gets error 0, a timeout, and may have taken effect.
//
// A poll returns at most --poll-count entries and --poll-bytes bytes, divided evenly among its keys. Each key that has
// entries gets at least one, unless the whole reply would then exceed both --poll-bytes and 1 MiB. In that case, the
// keys take turns as the consumer advances, so poll until the reply is empty. An entry that exceeds the limit is
// returned alone. With cas and fallback, keys that a poll cannot read from lin-kv within a second come from the node's
// cache.
//
// A starting node must reach a majority, which takes about eight messages to and from each peer, and rejects requests
// if it cannot reach enough peers; internal/replicated/recovery.go has the rules and their limits. An empty node delays
// its reply to init by up to 2.2 s while it waits for its peers.
//
// A node whose journal is from another history rejects requests too, and so do all starting nodes if no majority shares
// one history; see internal/replicated/arbiter.go. After a restore, a send may reuse an offset from the newer backup of
// a node that is still down. The late node then either rejects requests, or serves its own entry and logs "an offset
// was assigned twice". Replacing that node keeps the send and discards the backup's entry.
//
// Links retransmit entries after --retry, or later if the measured round trips are longer. If latencies vary by more
// than --window, batches overtake each other. Reporting and filling the gaps costs up to about one more message per
// window and peer.
//
// With leaderless and owner, a node asks the others for the entries of a peer that seems absent. That timeout is three
// times --retry and at least 2 s, and does not follow the round trips, so --retry must be long enough for them.
// Otherwise, a node may take each healthy peer for absent once after the last write, which costs about the timeout and
// five latencies each time. Nothing is lost, but the time until the cluster falls silent grows with the number of nodes
// and with the latency, and can reach minutes.
package kafka
