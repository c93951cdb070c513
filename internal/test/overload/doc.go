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
//	EDDY_CHECK=1 go test -tags check ./internal/test/overload -v -run Table  # for bench/README.md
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
package overload
