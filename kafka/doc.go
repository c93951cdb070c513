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
// A link's full mailbox loses a peer's message, which the peer retransmits, or delays a batch by a window. After a panic
// in a link, the two nodes send each other what they are missing, as after a restart, and sends that were being
// forwarded over that link may time out. After a panic in the broker, it restarts empty or, with a journal, the node
// exits.
//
// # Reading order
//
// Start with broker.go, which holds the actor kafka and the interface of a strategy; service.go spawns that actor. Then
// read either internal/stored, which is the shorter, or internal/replicated. Neither imports the other. Each of these
// packages imports only later ones:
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
// # Limits
//
// Negative offsets, requests that are missing a field, and values that do not fit into a message to a peer get error
// 12. A node that has started and cannot reach enough peers replies with error 11; internal/replicated/recovery.go has
// the rules and their limits. So does a node whose journal is from another history; see arbiter.go there. Any other
// request that cannot be completed before its client gives up gets error 0, a timeout, and may have taken effect.
//
// An empty node delays its reply to init by up to 2.2 s while it waits for its peers. If no majority of nodes shares
// one history, all starting nodes reject requests.
//
// In a poll's reply, each key that has entries gets at least one, unless the whole reply would then exceed both
// --poll-bytes and 1 MiB. In that case, the keys take turns as the consumer advances. An entry that exceeds the limit
// is returned alone. With cas and fallback, keys that a poll cannot read from lin-kv within a second come from the
// node's cache. Links retransmit entries after --retry, or later if the measured round trips are longer.
package kafka
