// Package gossip implements the services broadcast and g-set: a set of values that only grows. Clients add values
// through any node, and every node gets them.
//
// [Broadcast] and [GSet] return the services, and a [Config] selects the strategy. The default is batch, but challenge
// 3d, which task test-broadcast runs, uses paced. docs/broadcast.md describes what each strategy costs and which faults
// it survives.
//
// The actors have message types instead of the methods of actor.Own, because the store passes every message that it
// does not handle itself to an interchangeable strategy.
//
// # The path of a value in challenge 3d
//
// The 25 nodes form a star: n0 is the hub, and the others are its leaves. The hub has these actors:
//
//	stdin -> gossip                  the set; serves clients
//	          |- gossip/link/n7      what n7 has acknowledged; sends and retransmits -> stdout
//	          |- gossip/link/n9
//	          `- gossip/ticker       when the window, which is the hub's batch interval, ends
//
// A leaf has only gossip and gossip/link/n0. It needs no ticker, because it has no schedule of its own: its link sets a
// timer for each batch, from the times that the hub reports.
//
//  1. A client sends a value to the leaf n7. In one step, its actor gossip replies (store.add), adds the value to the
//     set, and gives the link to the hub a snapshot of the set (Coordinator.Add).
//  2. That link waits until a message would arrive just before the hub's window ends (Link.scheduleBatch). It then
//     sends all values that the hub is missing (Link.sendPending).
//  3. On the hub, gossip adds them to its set, and passes the rest of the message to gossip/link/n7
//     (Coordinator.Receive).
//  4. The ticker ends the window, and gossip wakes all links (Coordinator.expireWindow). Each sends its leaf the values
//     that the leaf is missing, with the acknowledgement of the leaf's own batch (flush.apply).
//  5. On each leaf, gossip adds the values (Coordinator.Receive). The link acknowledges them with its next batch, or
//     alone after --ack-delay (Link.scheduleAck).
//
// Without --data, skip the calls of storage on this path: they write nothing, and run their callbacks immediately.
//
// If a message is lost, the set still has its values, and the sender's link has not seen them acknowledged. A leaf's
// link retransmits them soon after the hub's acknowledgement was due, and the hub's link after --retry. Either does so
// earlier if a later message makes the receiver report a gap. The link adds a ping, and if that gets no pong either, it
// notifies gossip, which looks for another route. After three retries, the link stops retransmitting, but keeps pinging
// and sends each new value once. When the peer replies again, the two compare what they have, and send what is missing.
//
// These files contain that path:
//
//	store.go                       the actor gossip, which leaves the exchange with peers to a strategy
//	paced.go                       the strategy; spawns the links and the ticker
//	internal/star/doc.go           the protocol in brief
//	internal/star/coordinator.go   its part in the actor gossip
//	internal/star/command.go       the messages between that actor and a link
//	internal/star/link.go          the actor gossip/link/n7
//	internal/star/retry.go         what a link does about a lost message; detector.go has its states
//
// The timing of the batches is in windows.go for the hub, and in pacer.go for a leaf. The transcripts in
// internal/star/testdata/cluster show the protocol at work.
//
// # Storage, recovery and other strategies
//
// Every strategy has the actor gossip, and spawns a link when it first needs one. A node has a ticker only if it sends
// at intervals of its own: with push-pull every node, with paced a node that has leaves, and with batch a node that has
// several neighbours or a --leaf-interval. CONTRIBUTING.md shows how to add a strategy.
//
//	service.go         spawns the store, and routes messages to it
//	replica.go         the set that the store provides, except with paced
//	storage.go         keeps the values in the journal; record.go is its format
//	handover.go        hands the set to other nodes during an orderly stop
//	strategies.go      what a strategy implements, and the table of all strategies
//	topology.go        the table of topologies
//	convergence.go     how long a value can take to reach every node, from the rows of both tables
//
//	pushpull.go        push-pull, the shortest strategy: which peers it chooses, and when
//	pushpull_link.go   its messages and its actor gossip/link/n7, which a new strategy can reuse
//
//	relay.go           flood, origin, detour and batch: when they offer values to their links
//	relaypeers.go      which links they have
//	relayreceive.go    how they handle the messages of peers
//	relayaudit.go      what they do about a node that is lost
//	internal/relay     the actor gossip/link/n7 of these strategies
//
// The links in the packages star and relay are deterministic state machines, and the transcripts in their testdata show
// them at work. Package eddy/internal/servicekit/link runs them as actors.
//
// # Writing a strategy
//
// The log store.set.Log holds the values in the order in which the node learned them, and store.set.learn adds a peer's
// values. Acknowledge those only when its callback reports no error. It records an origin of your choice for each
// value, and batchEnd tells how many values fit into a message. To keep a run reproducible, take time and randomness
// from the actor's context, and never send while ranging over a map. Adapt your copy of pushPullConvergence, which
// estimates how long a value can take to reach every node; Eddy warns if --recovery is shorter.
//
// The tests check what a row of strategies.go claims in Survives:
//
//   - NetworkFaults: in fixed runs with a minute of partition, loss, pause or full mailboxes, all values arrive and the
//     cluster falls silent.
//   - DiskLoss: the strategy keeps the whole contract of package eddy/internal/test/durability, so a node that returns
//     with older data or none catches up.
//   - NodeLoss, or LeafLoss with a hub: the other nodes converge if one is lost for good.
//   - The flag data: a value that a node has acknowledged survives a kill, and still reaches all nodes.
//
// All strategies of a service share its flags, so name an existing flag in your row instead of declaring it again.
// Default must have the type of the field. go test ./internal/test/strategies finds a flag that is missing or
// misspelled in a row.
//
// # State
//
// Each entry names a piece of state, the type that holds it, the actor that owns it, and what wakes that actor.
//
//	set        the values, in the order in which the node learned them
//	           journaledSet, or star.Coordinator
//	           gossip
//	           client requests, messages from peers, ticks, completed journal writes
//
//	due        with push-pull: which peers may be missing values
//	           pushPull
//	           gossip
//	           new values, ticks, replies from links
//
//	route      with paced: which node is the hub, which peers are leaves, and which nodes are missing
//	           route.Router in star.Coordinator
//	           gossip
//	           messages from peers, reports from links, timers
//
//	windows    with paced: the current window, and how much of each peer's history has arrived
//	           star.Coordinator
//	           gossip
//	           messages from peers, reports from links, ticks
//
//	acks       what a peer has acknowledged, and what must be retransmitted
//	           pushPullLink, relay.Link with cumulative or each, or star.Link
//	           gossip/link/n7
//	           new values, ticks and the peer's messages, all from the store; timers
//
//	restarts   except with paced: each peer's last incarnation; which values it is missing after a restart
//	           relay.RestartDetector in relayer; comparison in relay.Link; or pushPullLink
//	           gossip; gossip/link/n7
//	           the peer's messages; timers
//
//	timing     when the peer sends its batches, so that a leaf can send just before
//	           rhythm in relay.Link, or the pacer in star.Link
//	           gossip/link/n7
//	           the peer's batches
//
//	schedule   when the current interval or window ends
//	           the ticker of package actor
//	           gossip/ticker, and gossip/ticker/hubs for the links between the hubs of clusters
//	           the store's request for the next tick, a timer
//
//	hand-over  during an orderly stop: which peers have confirmed the set; what each of them is missing
//	           handOver; relay.HandOver
//	           gossip; gossip/handover/n7
//	           the node's polls, the peers' replies, timers
//
//	journal    with --data: the values
//	           package journal; storage
//	           journal; gossip
//	           new values, a timer after a failed write
//
// # Batch and paced
//
// With long intervals, batch and paced send the same messages once a leaf knows when its hub sends. With paced, the
// first batch tells it when the next one leaves. With batch, a leaf compares the times of three batches to find out
// whether latencies vary, and until then it sends each value immediately. This is why batch needs more messages than
// paced; docs/performance.md compares them.
//
// A leaf that compared only two batches would save a few messages. But it would too often mistake varying latencies for
// steady ones, and then its values would miss a batch and arrive a whole interval later.
//
// # Costs
//
// On two shared cores, a new value takes 1.4 µs at any size of the set, and a read of 100,000 values 0.3 ms:
//
//	go test -run '^$' -bench 'Broadcast|Read' ./gossip
//
// # Repairs with paced
//
// After a kill or a pause of the hub, every value reaches all running nodes within 2.3 s, or within 4.2 s after the
// kill of one hub among 1,000 nodes:
//
//	go test ./gossip -v -full -run 'HubFails|Adopted'
//
// With the following command and each shape of partition, the worst seed needs 1.83 messages per operation, and the p95
// of the excess latency is at most 2.0 s:
//
//	eddy sim broadcast --node-count 25 --rate 100 --time-limit 20 --latency 100 --seed 1 --seeds 20 --stalls off \
//	  --nemesis partition --partition-duration 10s --nemesis-interval 5 --partition-shapes majorities-ring \
//	  -- --strategy paced
//
// # Guarantees
//
//   - A node acknowledges a value, to a client or to a peer, only when the value is in its set. With a journal, the
//     value is on its disk too, except that paced acknowledges a peer's values without waiting for the disk.
//   - With acknowledgements, every value reaches every node despite loss, duplication, reordering, pauses and
//     partitions, and with any capacity and overflow policy of the mailboxes.
//   - A node that restarts with all, some or none of its values gets the missing ones, and passes on those that only it
//     has. No acknowledgement is trusted after a restart: the nodes compare their sets or, with paced, version vectors.
//     With push-pull, they exchange all values again.
//   - A node that stops in an orderly way compares its set with those of two reachable peers, whatever the topology,
//     and sends them what is missing. The first comparison hashes each value once, on both nodes.
//   - Except with paced and push-pull, a node logs a neighbour that does not reply.
//   - With paced, values also take indirect paths while links are cut or hubs are down; see package
//     eddy/internal/servicekit/route.
//   - Without a journal, a kill or a panic of the store loses the values that no other node has. A panic of a link
//     loses nothing.
//
// With cumulative acknowledgements, a simulation checks after every step that whatever a link counts as acknowledged,
// its peer has or had (invariants.go).
//
// # Limits
//
// Values are any JSON, compared by canonical form. A read copies the encoded set. The cost of adding a value does not
// depend on the size of the set.
//
// Values for an absent peer wait in the set. A link has at most 16 MiB of them in flight, and messages stay within
// --line-max. If more than 16 KiB are unacknowledged, they may still be in flight on a slow link, so the sender pings
// its peer before it retransmits. The retransmission timeout follows the measured round trips if they are steadily
// longer. With --data, a peer's message that finds the journal's queue full is acknowledged only when it is
// retransmitted.
//
// Frequent batches have a price in Maelstrom's network, where a client's request waits behind them: about 27 ms in
// challenge 3d. Maelstrom also reads the hub's output slowly in the first seconds of a run, which can raise the maximum
// latency by a few hundred milliseconds. On two cores that have other work, that can still miss the target of 3d.
//
// With paced, only a hub waits for --retry. Its other timeouts follow the measured round trips, so --retry-max has no
// effect.
//
// If a hub fails after sending its last batch to only some leaves, nobody notices until the next write, because an idle
// cluster sends nothing.
//
// With --ack each, a peer retransmits every unacknowledged message at least once in --retry-max, until it has measured
// longer round trips.
//
// Some limits depend on the topology or the acknowledgements:
//
//   - With the clusters topology, except with paced, all hubs are linked, and the nodes of a cluster wait for their hub
//     if it fails.
//   - With the given topology, a node that restarts without a topology message sends to all others.
//   - With --ack each, a node that resumes after a pause acknowledges every retransmission that has piled up, in one
//     burst.
//
// With paced:
//
//   - Timeouts are at least 300 ms.
//   - A node relays only over links that work in both directions. Over a one-way link, values pass only between a node
//     and its usual hub.
//   - In a star of more than 256 nodes, only the first 32 nodes relay.
//   - With the clusters topology, each hub is linked only to the first hub, and a node looks for a relay only in its
//     own cluster and among the hubs. If few links are intact, finding them can take minutes.
//   - Peers ignore a node whose node list is reordered.
//
// With push-pull:
//
//   - A node contacts only two neighbours per interval, even if they are unreachable. So values spread slowly through
//     the hub of a large star, and while most nodes are down.
//   - Each value crosses every link about once, so bytes and memory grow with the square of a mesh's size. Above about
//     100 nodes, choose --topology grid.
//   - A link has at most --batch-bytes in flight. Its timeout does not follow the round trips, and values are
//     retransmitted only when the peer reports a gap.
package gossip
