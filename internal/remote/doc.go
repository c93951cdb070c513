// Package remote runs Eddy on more than one machine, using NATS with JetStream. Only this package and its subpackages
// import NATS. Payloads are lines and JSON values, which this package does not interpret.
//
// # Sweeps
//
// A [Sweep] is a set of independent jobs. [Conn.RunSweep] divides it into ranges and coordinates them: each core of
// each connected worker ([Conn.Work]) requests one range at a time and returns its results. If a worker is silent for
// too long, its ranges are reassigned. The results of each range are counted only once.
//
// The server stores the results, so that an interrupted sweep can be resumed.
//
// A sweep carries the fingerprint of the program that started it ([Build]), and workers that run a different build
// reject it.
//
// # Test benches
//
// [Conn.OpenBench] finds the workers that run nodes of a test as processes ([Conn.RunProcesses]), and connects their
// pipes to the test bench. If NATS loses a node's input or output, or a worker is silent for 10 seconds, the test stops
// with "could not run".
//
// # Clusters
//
// [Conn.RunNode] connects a node to its cluster. The node's messages are NATS messages, its key-value services are
// backed by a JetStream bucket, and any NATS client can send it requests (see package [eddy/remote/client]).
// The services use the bucket eddy_nodes. Both lin-kv and seq-kv are linearizable, even with a cluster of three
// servers. In lww-kv, the last write wins, and with three servers a read may return an old value while the leader
// changes. Each timestamp from lin-tso is greater than all earlier ones. Requests that get no reply are not retried.
// While the server is unreachable, the services reply with error 11, which means that the request had no effect.
//
// Client requests, replies and each value in these services are limited by the server's max_payload, unlike the
// messages between nodes; docs/many-machines.md has the sizes.
//
// # Costs
//
// On two shared cores, a request and its reply take 337 µs over NATS and 32 µs over pipes, and nodes exchange 80,000
// messages per second. A write to lin-kv takes 0.22 ms on one server, 0.39 ms with sync_interval: always, and 0.51 ms
// on three servers:
//
//	go test -tags check ./internal/remote -run '^$' -bench 'Echo|Messages|Store' -benchtime 3000x
//
// # Subjects and permissions
//
// Subjects begin with "eddy.", streams with "EDDY_", and buckets with "eddy_":
//
//	eddy.CLUSTER.NODE            client requests to a node
//	eddy.CLUSTER.NODE.SENDER     messages between nodes
//	eddy.CLUSTER.NODE.?          checks that only one process has each ID
//	eddy.inbox.>                 replies
//	eddy.bench.>, eddy.notice.*  tests and sweeps
//
// On your own server, a user with full access needs these subjects:
//
//	eddy.>  $JS.>  $KV.eddy_sweeps.>  $KV.eddy_nodes.>  $O.eddy_programs.>
//
// To restrict node n1 of the cluster demo to its own name, give its user only these permissions:
//
//	publish                  eddy.demo.*.n1  eddy.demo.*.?  eddy.inbox.>
//	subscribe                eddy.demo.n1  eddy.demo.n1.*  eddy.inbox.>
//	for a key-value service  $JS.API.>  $KV.eddy_nodes.demo.>
//
// # Replaced nodes
//
// After a second without contact to its server, a node holds its messages for another second, to find out whether it
// has been replaced. On a starved machine or a very slow link, such gaps can follow each other, and the node then
// serves nothing. After a quicker reconnection, it holds them for 0.2 s. These times grow with the round trip to the
// server. With a NATS cluster, a node whose peers are all down looks for them before it passes messages on, which takes
// up to four round trips each time.
//
// A replaced node exits without handing anything over. Until the servers have dropped their routes to the lost machine,
// its node may not notice in time that it has reconnected, which is why a replacement must wait. A node's first request
// to the key-value services waits up to 15 s for its new server to get a copy of them.
//
// A replaced node that is cut off may still acknowledge writes, which stay on its disk. When it returns, it is only
// sure to exit in time if:
//
//   - the replacement started at least 10 s after the loss, and later than the old node by the two machines' clocks;
//   - the replacement and a peer have been in contact for 2 s, and both reply while the old node holds its messages.
//     Until they reply, the old node keeps serving, and if it has restarted, it may keep its ID.
package remote
