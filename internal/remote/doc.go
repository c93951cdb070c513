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
// # Rules for operators
//
// "eddy help nats" (cli/help/topics/nats.txt) has the subjects, the permissions that they need, the guarantees of the
// key-value services, and the conditions under which a replaced node exits. Change that page together with the code.
package remote
