// Package counter implements the services g-counter and pn-counter: a sum that all nodes share. Clients add to it and
// read it through any node.
//
// [GCounter] and [PNCounter] return the services, and a [Config] selects the strategy. Each node adds only to its own
// part of the sum, its shard, which is data and not an actor. A shard has two totals that only grow, one for additions
// and one for subtractions. So the larger of two states of a shard is the newer one, in whatever order they arrive.
//
// The actors have message types instead of the methods of actor.Own, because the two strategies handle the same
// requests, and the one on seq-kv holds requests of every type until it has loaded its shard.
//
// # The path of an add in challenge 4
//
// Challenge 4, which task test-counter runs, uses the default strategy [CRDT]. Each start of a node begins a new shard,
// and every node keeps every shard. The nodes form a star, in which n0 is the hub and the others are its leaves. Each
// node has these actors, with a link for each neighbour:
//
//	stdin -> counter                 the shards; serves clients
//	          |- counter/link/n1     which shards n1 has; sends and retransmits the others -> stdout
//	          `- counter/ticker      when an interval ends
//
// Leaves have a ticker too, because each node sends at its own intervals. Only a cluster of one node has none.
//
//  1. A client sends an add to the leaf n1 (add.applyToCRDT). Its actor counter adds the delta to its own shard
//     (saved.add), numbers that change (replica.setOwn), and replies.
//  2. The ticker ends the interval, and counter gives the link to the hub a snapshot of all shards (replica.tick).
//  3. The link sends the shards that have changed since the last change that the hub has acknowledged (crdtLink.send).
//  4. On the hub, counter keeps the larger state of each shard, and passes the rest of the message to counter/link/n1
//     (replica.receive).
//  5. At the hub's next tick, that link acknowledges the change, and the other links send the shard to their leaves
//     (batchDue.apply).
//  6. A read on any node returns the sum of the shards that this node has (read.applyToCRDT).
//
// Without --data, saved.add only updates the shard and runs its callback immediately. Skip the rest of saved.go, and
// crdtCounter.saveCopies.
//
// If a message is lost, the next one makes up for it, because each has the latest state of all unacknowledged shards.
// If the acknowledgement is overdue, the link sends those shards again, with a ping. If that gets no reply either, it
// notifies counter, which looks for another route. A duplicate changes nothing.
//
// These files contain that path:
//
//	service.go     spawns the actor counter, and routes requests to it
//	shard.go       one node's part of the sum
//	crdt.go        the actor counter; spawns the links and the ticker
//	saved.go       this node's own shard, with or without a journal
//	replica.go     the shards of all nodes
//	link.go        the actor counter/link/n1; linkstate.go names its states, and protocol.go is its wire format
//
// The replica and the links are deterministic state machines, and the transcripts in testdata show example exchanges.
//
// # Storage, recovery and the other strategy
//
//	tree.go        how a replica chooses other neighbours while links are cut
//	saved.go       keeps the shards in the journal
//	catchup.go     how a link exchanges many shards after a restart
//	resync.go      how the replica makes up for commands that the link's mailbox has dropped
//	handover.go    the orderly stop, for both strategies
//
// With [Store], each shard is a key in seq-kv that only its node writes, either before it acknowledges an add
// (write-through) or periodically (write-behind). A node has no links, and a ticker only for write-behind.
//
//	seqkv.go       the actor counter with Store, which writes this node's shard; spawns the ticker
//	peershards.go  how it reads the other nodes' shards
//	history.go     how it recognises a journal from another history
//
// # State
//
// Each entry names a piece of state, the type that holds it, the actor that owns it, and what wakes that actor.
//
//	shards     this node's part of the sum, and the other parts as last known
//	           replica in crdtCounter; or storeCounter and its peerShards
//	           counter
//	           client requests, messages from neighbours, ticks; with Store, replies from seq-kv and other nodes
//
//	route      with CRDT in a star: which nodes are neighbours; changes while links are cut or the hub is down
//	           route.Router in replica (tree.go)
//	           counter
//	           messages from peers, reports from links, timers
//
//	acks       with CRDT: a neighbour's incarnation, and which changes it has acknowledged
//	           crdtLink (link.go)
//	           counter/link/n1
//	           ticks and the neighbour's messages, both from counter; a timer
//
//	schedule   when the current interval ends
//	           the ticker of package actor
//	           counter/ticker
//	           a timer
//
//	journal    with --data: the adds that this node accepted and, with CRDT, its copies of all other shards
//	           package journal; saved (saved.go)
//	           journal; counter
//	           adds from clients, shards from neighbours, completed journal writes
//
// # Guarantees
//
//   - Eventually every node counts each acknowledged add exactly once, despite loss, duplication, reordering, pauses
//     and partitions. With write-through or --data, this includes kills. Otherwise a kill loses the adds of the last
//     interval that no other node has received.
//   - An add that has reached a second node or the store survives the loss of its node. A node that returns with an
//     empty or an older disk catches up, and its new adds count in full.
//   - An orderly stop loses nothing if the node can reach a peer whose disk works or, with Store, seq-kv.
//   - With CRDT, a journal from another history is merged, so the adds of both histories count. With Store, such a
//     journal changes no shard that the current history has marked; if it is larger, the node rejects requests.
//   - With [FromOwners], a read gets the shard from the store if a peer's reply takes longer than [Config.Patience].
//   - With CRDT, reads wait after every start, also in a new cluster, until the neighbours have replied to a handshake
//     or [Config.Patience] has passed. A node cannot tell its first start from a restart that lost its shards.
//   - Sums are exact. An add that would overflow 64 bits, as far as its node knows, gets error 22. Concurrent adds on
//     several nodes can still cause an overflow; reads then get error 22 until the sum is back in range.
//   - With CRDT, adds take indirect paths while links are cut, and a panic of a link loses nothing.
//   - An idle cluster sends nothing, unless a node is unreachable.
//
// With CRDT, a simulation checks after every step that no copy of a shard is ahead of its owner, and that a neighbour
// has what its link counts as acknowledged (invariants.go).
//
// # Limits
//
// A delta that is not a 64-bit integer, or is negative for a g-counter, gets error 12. If more than [Config.WaitingMax]
// requests wait for the store, further ones get error 11. docs/counters.md describes what each strategy costs.
//
// With CRDT:
//
//   - A star of n nodes sends at most 2(n-1) messages per interval, regardless of the request rate. A node that relays
//     for others forwards their shards immediately, which costs additional messages.
//   - In a majorities-ring partition, an add is visible on all nodes within three intervals plus 3 s.
//   - An unreachable neighbour is tried in every second interval, and a node that has never had a reply waits 5 s
//     before it looks for another route.
//   - With --data, each start of a node that then accepts an add leaves about 30 bytes in every journal.
package counter
