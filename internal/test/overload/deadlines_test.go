//go:build check

package overload

import (
	"cmp"
	"testing"
	"time"

	"eddy/internal/cluster/network"
	"eddy/testbench/engine/sim"
)

func TestServicesReplyToEveryRequestInTimeDuringAFault(t *testing.T) {
	const cut, loss = "0s cut n0 n1,n2", "" // Only lost messages keep a store from replying.
	for _, c := range []struct {
		workload, flags, fault string
		timeout                time.Duration
	}{
		{"lin-kv", "", cut, 0},
		{"lin-kv", "--latency 700ms", cut, 0},
		{"lock", "", cut, 2 * time.Second},
		{"txn-list-append", "--strategy raft", cut, 0},
		{"txn-list-append", "--strategy chunks", loss, 2 * time.Second},
		{"kafka", "--strategy raft --latency 700ms", cut, 0},
		{"kafka", "--strategy owner", cut, 2 * time.Second},
		{"kafka", "--acks all", cut, 2 * time.Second},
		{"kafka", "--strategy fallback --patience 10s", cut, 0},
		{"kafka", "--strategy cas", loss, 2 * time.Second},
		{"g-counter", "--strategy seq-kv", loss, 0},
		{"g-counter", "--strategy crdt --patience 10s", cut, 0},
	} {
		t.Run(c.workload+" "+c.flags, func(t *testing.T) {
			s := scenario{workload: c.workload, flags: c.flags, seed: 1, nodes: 3, latencyMs: 5, distribution: network.Constant}
			service, o := s.build(t)
			o.OpenLoop, o.Concurrency, o.Rate, o.TimeLimit = false, "100n", 200, time.Minute
			if c.fault == loss {
				o.Loss = 0.8
			} else {
				o.Actions = parse(t, c.fault)
			}
			o.ClientTimeout = cmp.Or(c.timeout, o.ClientTimeout)
			seen := newRequests(&o)
			config := sim.Simulation{Options: o, Actors: sim.Actors{Service: service}}.Config(nil)
			s.runUntil(t, o, config, &operationCounter{requests: seen, to: 20 * time.Second})
			seen.expectReplies(t, func(q request) bool { return q.sent < 15*time.Second })
		})
	}
}
