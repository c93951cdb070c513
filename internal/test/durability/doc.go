// Package durability tests all services and strategies against one contract:
//
//   - Whatever has reached a second node survives the loss of either.
//   - A node that returns with an empty or an older disk catches up by itself, even if no client sends a request.
//   - Such a node reuses no identity, offset, token, timestamp or sequence number. As long as it cannot ensure that, it
//     rejects requests and says why. It never diverges silently.
//   - A node whose journal is from another history converges, or it rejects requests, logs an error and keeps its files.
//   - An orderly stop loses nothing if the node can reach a peer.
//   - With --data, what a node has copied from its peers is as durable as its own data.
//   - When all nodes have caught up, they stop sending, except for Raft's heartbeats.
//
// The contract covers every kind of state: values, sums, registers, log entries, committed offsets, locks, fencing
// tokens and IDs. Without --data, every restart is the loss of a disk. The strategies that do not replicate (local)
// or do not retransmit (--ack none) are exempt.
//
// The strategies of gossip, counter and kafka are tested for what their own tables claim (claims_test.go).
//
// Each row of the table in contract_test.go is tested in three ways. The scenarios (scenarios_test.go) lose particular
// disks at particular moments, and compare every node with a model of the acknowledged writes (models_test.go). The
// seeds run the row's workload and its checker with the faults replace, restore, roll and retire, among partitions and
// message loss. The operations (operations_test.go) are random sequences of an operator's steps, such as orderly stops,
// backups and rollbacks of the whole cluster, and are checked with the models.
//
// Each row also runs at its limits: with small internal limits and faulty disks (limits_test.go), and over slow links
// (links_test.go). The gate runs a sample of their seeds.
//
// The rows of a service share 60 seeds in the gate, and 300 in .ci/run deep-services. These commands run more:
//
//	go test -tags check ./internal/test/durability -runs 300 -run 'Contract/kafka'  # 300 seeds for each row
//	go test -tags check ./internal/test/durability -runs 300 -run 'Contract/kafka/owner,disk/operations/^17$'  # one sequence
//	go test -tags check ./internal/test/durability -runs 300 -run SmallLimits
//	go test -tags check ./internal/test/durability -runs 100 -run SlowLinks
package durability
