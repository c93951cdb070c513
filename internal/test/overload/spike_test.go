//go:build check

package overload

import (
	"fmt"
	"testing"
	"time"

	"eddy/internal/cluster/network"
	"eddy/testbench/engine/sim"
)

// The services have their default flags, with which the replicas could send more than the leader or a link can carry.
func TestRaftServesDuringASpikeAndRecovers(t *testing.T) {
	const begin, end, calmRate = 6 * time.Second, 14 * time.Second, 20
	linKV, kafka := subject{workload: "lin-kv"}, subject{workload: "kafka", flags: "--strategy raft"}
	for name, c := range map[string]struct {
		subject
		nodes       int
		serviceTime time.Duration
		bandwidth   int64
		goodput     float64 // per second of the spike
	}{
		"lin-kv with a slow leader": {linKV, 9, 2 * time.Millisecond, 0, 300},
		"lin-kv with slow links":    {linKV, 3, 0, 30_000, 40},
		"kafka with a slow leader":  {kafka, 9, 2 * time.Millisecond, 0, 200},
		"kafka with slow links":     {kafka, 3, 0, 30_000, 300},
	} {
		t.Run(name, func(t *testing.T) {
			s := scenario{ // With this seed, lin-kv's slow links also cause an election.
				subject: c.subject, seed: 3, nodes: c.nodes, latencyMs: 5, distribution: network.Constant,
				serviceTime: c.serviceTime, overrides: []string{"stdout:service-time=0s"},
			}
			service, o := s.build(t)
			o.Bandwidth = c.bandwidth
			seen := newRequests(&o)
			from, to := end+2*seen.timeout, end+2*seen.timeout+5*time.Second
			o.OpenLoop, o.Rate, o.Concurrency, o.TimeLimit = false, calmRate, fmt.Sprint(540/c.nodes, "n"), time.Minute
			o.Actions = parse(t, fmt.Sprintf("%v rate 600; %v rate %d", begin, end, calmRate))
			config := sim.Simulation{Options: o, Actors: sim.Actors{Service: service}}.Config(nil)
			s.runUntil(t, o, config, &operationCounter{requests: seen, to: to + seen.timeout})
			goodput := seen.goodput(begin, end)
			_, recovered := seen.offered(from, to)
			t.Logf("%.0f requests are served per second, and %.0f %% two timeouts after the spike", goodput, 100*recovered)
			if goodput < c.goodput || recovered < minRecovered {
				t.Errorf("want %v requests per second, and then %.0f %%", c.goodput, 100*minRecovered)
			}
		})
	}
}
