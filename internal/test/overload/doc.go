// Package overload tests that nodes keep serving when they get more requests than they can handle. Each seed draws a
// service or a starter of eddy new, its strategy, a cluster, a latency, the slowest actor, a load from 0.5 to 10 times
// the capacity, and sometimes faults. The run must have these properties:
//
//   - The workload's checker finds it valid.
//   - No mailbox gets long.
//   - No reply comes after its client's timeout, and Eddy's services reply to every request.
//   - Two timeouts after the overload, the nodes serve nearly all requests again.
//
// The test also reports the goodput: the requests that are served in time, as a share of the capacity. Continuous
// integration runs a sample. After a change to a node's admission control or to a service, run more:
//
//	go test -tags check ./internal/test/overload -v -timeout 0 -run Drawn -runs 500
//	go test -tags check ./internal/test/overload -v -run Drawn -seed 17
//	EDDY_CHECK=1 go test -tags check ./internal/test/overload -v -run Table  # for the table below
//
// Another test checks the opposite. It draws programs and services whose actors are idle, with many clients, bursts,
// faults, and late and duplicate replies, and runs each with and without rejections. Admission must not make a run
// worse for more than 30 s. Requests that wait on purpose amid late replies, or for a store that is slower than their
// calls' timeout, are exempt from that, but not once their type is declared with MayWait. The time in which the network
// is too slow for Raft to keep a leader does not count.
//
//	go test -tags check ./internal/test/overload -v -timeout 0 -run Idle -runs 500
//
// A third test draws programs whose store stalls for 10 to 300 s, up to three times. At 70 % of the store's capacity,
// the nodes must recover after each stall, in a time that follows from its backlog:
//
//	go test -tags check ./internal/test/overload -v -timeout 0 -run Stall -runs 30
//
// # Limits behind a store
//
// docs/decisions/admission.md has the general limits of admission control. These apply to a node that waits for a
// store.
//
// After a store has stalled, it must first work off the calls that have piled up. At 70 % load, that takes about as
// long as the stall, and with node.DefaultRetry two to ten times as long. If nodes that get only a few requests per
// second retry their calls, the backlog may stay until the load falls.
//
//   - Behind a store that has several queues or loses many calls, the limit is repeatedly set and removed, and the
//     goodput is lower.
//   - A store that has no queue, but replies to most calls too late, looks like one with a backlog. Limits then keep
//     returning, and also reject requests whose calls would have succeeded.
//   - A limit never counts as helpful if the queue serves fewer than three requests per timeout.
//   - If an overloaded store dies, its limit stays for twelve timeouts.
//   - A long backlog needs several limits to drain, and between two of them, each node admits all requests until 32
//     have timed out. If those calls and their retries are about as many as the store serves during a limit, the
//     backlog stays until the load falls. At 70 % load with DefaultRetry and calls that wait 5 s, that happens below
//     about 6 requests per second and node. stall_test.go has the formula.
//
// # Goodput
//
// The command with -run Table prints the goodput after two timeouts of overload, as a share of the capacity. It exceeds
// 100 % where more requests form larger batches, or cheap ones displace expensive ones. docs/performance.md has the
// method.
//
//	service            service time  capacity per second  at twice that load  at ten times
//	broadcast, paced   10 ms         285                  101 %               101 %
//	g-counter, crdt    10 ms         295                  100 %               100 %
//	g-counter, seq-kv  10 ms         206                  140 %               126 %
//	kafka, leaderless  10 ms         238                  105 %               105 %
//	kafka, cas         10 ms         136                  87 %                113 %
//	kafka, raft        10 ms         117                  113 %               124 %
//	lin-kv             1 ms          1,591                116 %               142 %
//	broadcast starter  10 ms         140                  101 %               101 %
//	g-counter starter  10 ms         145                  100 %               98 %
//	kafka starter      10 ms         122                  112 %               113 %
//	lin-kv starter     2 ms          747                  91 %                99 %
//
// One timeout after the overload, all requests are served again, except with cas, which serves 95 % after ten times the
// load. Under overload it serves mostly polls, and few sends.
package overload
