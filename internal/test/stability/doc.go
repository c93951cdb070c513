// Package stability tests gossip, counter and kafka over the whole space of their settings. Each seed draws a service,
// a strategy, a cluster, a network, faults and mailbox settings, and the run must have these properties:
//
//   - The workload's checker finds it valid.
//   - After the last fault and request, every node returns to its usual parent, and the cluster falls silent.
//   - In no second do the nodes send more messages than a bound that is linear in the size of the cluster. A router's
//     pongs have their own bound: one for each ping or probe. So do a resumed node's replies to what arrived during its
//     pause. The acknowledgement of a message that waited behind a slower one counts in the second in which that
//     message was due. Strategies in which all nodes talk to each other are linear in the number of pairs.
//
// Each row of a strategy table also gets fixed scenarios with long faults; see claims_test.go.
//
// Further seeds draw small internal limits, slow links and faulty disks, also for Raft; see limits_test.go.
//
// The gate runs a sample. After a change to a protocol, run more:
//
//	go test -tags check ./internal/test/stability -runs 1000
//	go test -tags check ./internal/test/stability -runs 1000 -v -run 'Drawn/^17$'  # one seed, with its settings and message counts
//	go test -tags check ./internal/test/stability -runs 300 -run Claims/broadcast/push-pull  # one row of a strategy table
package stability
