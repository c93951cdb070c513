// Package kv implements a linearizable key-value store replicated by Raft. [Service] returns the service for
// Maelstrom's lin-kv workload, configured by a [Config].
//
// The same log can replicate other data. [Transactions] serves the transactions of a custom [StateMachine] to clients,
// and [Replicate] and [Execute] let a service's own actors submit commands to one.
//
// The replica has a message type instead of the methods of actor.Own, because it checks its deadlines and advances Raft
// after every message, which Receive does in one place.
//
// # Structure
//
// Each node has one main actor, the replica (replica.go). It drives go.etcd.io/raft, which is a state machine without
// goroutines, clocks or I/O. The replica feeds it messages and ticks, and then saves, sends and applies its output, in
// that order. The replica's parts are state machines of the same kind, and each owns its state:
//
//	requests.go    requests that go through the log: proposed until applied, and replied to once
//	flights.go     the proposals in flight, which show how far the leader lags
//	reads.go       reads that bypass the log: they wait for a read index, or use a lease
//	members.go     add_member and remove_member requests that wait for other nodes
//	state.go       applies the log to the store and to the cluster configuration
//	compaction.go  when to take a snapshot, and the actor that builds snapshots of a large store
//	download.go    transfers a large snapshot in chunks that the follower requests
//	election.go    when to campaign, and when to withhold votes
//	leader.go      which follower needs a message now, and which can wait
//	outbox.go      queues messages to peers until they are due; pacer.go limits how often they are sent
//
// Other parts are packages in the directory internal, which never import this one:
//
//	kvstore     the replicated state: keys, values, and the last requests of each client
//	raftlog     the log in memory and on disk
//	membership  the cluster configuration and its next change; raftid defines the IDs in it
//	exchange    the messages between replicas
//	bootstrap   agreement on the initial members if nodes have no disk
//	recovery    whether a journal is empty, outdated or from another history, and how its node returns
//
// The replica's own code is in start.go, in receive.go for messages from peers, in ready.go for the library's output,
// and in handover.go for an orderly stop. It reaches the bootstrap or the recovery through one interface, in join.go. A
// roll call (rollcall.go) finds the running peers, to confirm a stopping node's log and to check that a removal leaves
// a majority.
//
// # State
//
// Each entry lists a piece of state, its owner, the owner's actor path, and the messages that wake that actor.
//
//	store       keys, values, and the last requests of each client
//	            state, a part of the replica
//	            replica
//	            peer messages and completed journal writes, both of which commit entries
//
//	log         entries, the last snapshot, the history, the term, the vote and the raft ID
//	            storage, a part of the replica
//	            replica
//	            client requests, peer messages
//
//	members     the voters, the learners, and the nodes that ask to join
//	            membership, a part of the replica
//	            replica
//	            add_member, remove_member, peer messages
//
//	reports     the peers' states at this node's start, and how far each peer has advanced since
//	            recovery, a part of the replica
//	            replica
//	            peer messages, a tick every Config.Latency
//
//	waiting     client requests that have no reply yet
//	            requests and reads, parts of the replica
//	            replica
//	            client requests, committed entries, a tick every Config.Latency
//
//	timeouts    when to campaign, and when each follower's next message is due
//	            election and leader, parts of the replica
//	            replica
//	            a tick every Config.Latency, peer messages
//
//	file        the log on disk
//	            journal (package eddy/actor/node/journal)
//	            journal
//	            records from the replica
//
// # Guarantees
//
// Every key is linearizable, whichever node a client contacts. Keys and values may be any JSON, and are compared by
// value. A follower forwards a request to the leader, and replies once it has applied the request itself. A request is
// applied at most once, however often it is proposed. Its client and msg_id identify it: a duplicate gets the first
// result, and another request with the same ones gets error 12. After error 11, 12, 20 or 22, the request did not take
// effect and never will. After error 0 or 13, or if there is no reply, it may have taken effect or may still do so.
//
// With a disk, a killed node restarts with everything that it acknowledged. Without one, or if its peers show that its
// journal is empty or outdated, it rejoins as a learner with a new Raft ID, and becomes a voter once it has caught up.
// One of two members with disks keeps its ID instead, and continues in a later term. If a majority loses its data, all
// nodes reject requests: permanently without disks, and otherwise until [Config.Recover] is set.
//
// A node whose journal has committed entries of another history, such as a backup from before a rollback, keeps them
// and rejects requests, while the majority continues. A new member counts towards the majority only once it has caught
// up, and a removal is proposed only if a majority of the remaining voters replies to the node that received it.
// Otherwise the removal fails with error 11, and removing the last member fails with error 22.
//
// In an orderly stop, a node replies to its admitted requests, and a leader passes on its leadership. The node reports
// that nothing remains only if another member confirms its log during the stop. That member may be stopping too, but
// only if it has a disk.
//
// # Limits
//
// Requests are rejected when too many are pending. A node does not start if its journal is corrupt. After a failed
// sync, a replica stays silent until the node restarts.
//
// Only nodes listed in init can become members, and a node without a disk cannot join peers that all have one. A
// cluster without --data forms only once all members have connected.
//
// --latency determines the interval between heartbeats. Raise it for links below about 20 kB/s, which heartbeats and
// their replies would fill.
//
// An outdated journal looks intact if every peer that has the missing entries is unreachable for five election
// timeouts. A majority may then continue without those entries. A peer that returns and knows that they were committed
// rejects all requests, and reports the reason. docs/lin-kv.md has the exact conditions.
//
// Leaders of earlier releases do not draw their terms. Two histories that both come from such leaders may therefore be
// distinguishable only while both nodes have the last command of the shorter one in their logs.
//
// # Costs
//
// On two shared cores, a new key takes 38 µs of CPU time among 50,000 keys, and 39 µs among 1,000,000. With --data and
// 64 writes at a time, it takes 20 µs among 100,000 keys, and 30 µs among 1,000,000:
//
//	go test -run '^$' -bench NewKeys -benchtime 1x ./cli/builtin
//	TMPDIR=/dev/shm go test -run '^$' -bench StoredKeys -benchtime 1x ./cli/builtin
//
// With a latency of 10 ms, failover takes about 300 ms. An idle cluster needs about 500 ms, because its leader sends
// fewer heartbeats; --silence 5 keeps the normal heartbeat rate. On SIGTERM, a leader passes on its leadership, which
// pauses writes for about 90 ms.
//
// # Catching up
//
// A follower that has missed too many entries downloads a snapshot, one chunk per round trip. Chunks grow from 32 KiB
// to --batch-bytes, but stay small if round trips vary by more than a quarter of the election timeout, and each lost
// one costs up to a second. So 20 MB take about 8 s at a latency of 150 ms, and two minutes at latencies from 0 to 200
// ms. Raising --latency lets the chunks grow. A trace shows the messages raft_fetch and raft_chunk. The follower may
// never catch up in these cases:
//
//   - A download takes longer than the cluster needs to write as many bytes as the store holds. The leader has then
//     replaced the snapshot. Until then it postpones the next one, even with --snapshot-every.
//   - The link is too slow for the log. If the majority needs the follower, writes that take a quarter of the bandwidth
//     can already be too many, because the missed entries delay the heartbeats. The tests use up to a sixteenth.
//   - All of the leader's messages share one link of about 1 MB/s or less. The leader sends up to 8 MiB of missed
//     entries at full speed, which can stop the majority too, for seconds or for most of a minute.
//
// # Additions to the library
//
// docs/decisions/raft.md explains the choice of the library, the election clock and the leases.
//
// The library sends every message immediately. To batch them, leader.go and outbox.go hold some messages until the next
// one for the same node. To Raft, this looks like a network that is sometimes slow.
//
// The library's limits cover neither reads nor forwarded proposals, so each replica slows down while its own replies
// take longer than its fastest round trip (pacer.go, flights.go). This raises latencies if round trips or disk writes
// vary, and fails more requests while messages are reordered. While a spike saturates a slow link, few writes or none
// may succeed.
//
// Each Raft step saves its state as one record in the node's journal. Messages and entries that depend on the record
// wait until it is durable. After a failed sync, the replica stops participating until it restarts, because it must not
// promise anything that it cannot persist.
//
// A node takes a snapshot when its log has at least 1,000 new entries and is as large as the previous snapshot, so the
// cost of a write does not depend on the size of the store.
//
// A snapshot above 16 KiB has one way to travel: the follower downloads it, one chunk per round trip (download.go). It
// doubles the chunks while they occupy the link for less than a quarter of an election timeout, so heartbeats and
// entries pass between them. One message would reach a distant follower sooner, but stops the majority on a slow shared
// link. Parts that the leader pushes need a second mechanism for pacing and losses, and get no snapshot through a lossy
// link before the next one is due. The chunks of a key-value store have at least 32 KiB. With 1 KiB, varying round
// trips keep a follower behind for minutes, and with 64 KiB, a write waits for 0.8 s on a link of 500 kB/s. The entries
// after the snapshot are not paced. The limits that follow are listed above, and catchup_test.go derives a bound on the
// time to catch up.
//
// To recognize duplicates, the store keeps the IDs of each client's last 16 requests. Only the latest 4 MiB of results
// are kept; a duplicate of an earlier request gets error 13. Each ID has a 64-bit hash of the client's request in
// canonical form, so that another request under that ID gets error 12. The hash leaves out what a node adds to the
// command, such as the expired lease in an acquire. It decides only the reply, and never whether a command is executed,
// so replicas without it reach the same state. They treat every request under a used ID as a duplicate. Kafka needs no
// sessions, because it treats every request as a new one.
//
// While replies lag, the interval between batches grows up to a heartbeat. A write that would miss its deadline is not
// proposed, and gets error 11.
//
// A new member is a learner until it has caught up, and the reply to add_member waits up to three election timeouts for
// that. A node whose peers can prove that it has lost data rejoins with a new Raft ID, which needs a majority without
// it; one node of two keeps its ID instead. A node without a disk cannot distinguish its first start from a restart, so
// it asks the other nodes before it votes or acknowledges anything, and rejoins as a new member after a kill.
//
// If all nodes are restored and start without --recover, they wait for each other only if one backup shows that another
// node has restarted since that node's backup was taken. If a majority has continued without some writes, a node that
// returns with them has another data history, or discards them if it had not recorded that they were committed.
//
// Raft takes entries with the same term and index to be equal, which fails after a rollback. A cluster ID would not
// help, because the logs from before and after the rollback would share it. With a disk, a candidate therefore skips a
// random number of terms, which earlier releases accept. The journal keeps each term's range of entries, and nodes
// compare these ranges before they exchange Raft messages (internal/recovery).
//
// A member that misses the first start joins like one that has lost its disk, so it needs a majority without itself.
// Suppose that n1 is down and n2 starts empty. Neither n0 nor n2 can rule out that n2 has run before, and has committed
// writes with n1 alone. If they elected a leader, the loss of one disk would lose those writes.
package kv
