//go:build check

package stability

import (
	"math/rand/v2"
	"testing"
	"time"

	"eddy/internal/base/setting"
	"eddy/internal/cluster/action"
	"eddy/internal/cluster/nemesis"
	"eddy/internal/test/strategies"
	"eddy/testbench"
	"eddy/workload"
)

// hardScenarios has a scenario for each part of the claim [setting.NetworkFaults]. The requests stop long before a
// fault ends, so no later request makes up for a value that the strategy has given up.
var hardScenarios = []struct {
	name, actions string
	change        func(o *testbench.Options)
}{
	{name: "partition", actions: "1s cut n0,n1 n2,n3,n4"},
	{name: "large cluster", actions: "1s cut n0,n1,n2,n3,n4,n5 n6,n7,n8,n9,n10,n11", change: func(o *testbench.Options) {
		o.NodeCount = 12
	}},
	{name: "isolated hub", actions: "1s cut n0 n1,n2,n3,n4"},
	{name: "one-way partition", actions: "1s deafen n3,n4 n0,n1,n2"},
	{name: "pause", actions: "4s pause n0,n3"},
	{name: "loss", change: func(o *testbench.Options) {
		o.Nemesis, o.Faults.Loss = []string{nemesis.FaultLoss}, nemesis.RateOptions{Rate: 0.5, Duration: o.TimeLimit}
	}},
	{name: "full mailboxes", change: func(o *testbench.Options) {
		o.Rate, o.Stalls, o.Overrides = 100, "random,bursts=4", []string{"**:mailbox=1,overflow=drop-newest"}
	}},
}

// A few drawn runs seldom have a long fault, so each row also gets these fixed ones.
func TestClaimsInHardScenarios(t *testing.T) {
	for _, row := range strategies.Surviving(setting.NetworkFaults) {
		if row.IsRaft() { // See TestRaftAtTheLimitsIsValid.
			continue
		}
		for _, hard := range hardScenarios {
			t.Run(row.Workload+"/"+row.Name+"/"+hard.name, func(t *testing.T) {
				s := scenario{strategy: strategyOf(row)}
				service, load := s.start(rand.New(rand.NewPCG(1, 0)), false)
				o := testbench.Defaults(workload.Workloads{load})
				o.Seed, o.NodeCount, o.Rate, o.LatencyMs, o.Stalls = 1, 5, 20, 20, "off"
				// The recovery is longer than the idle time, which the recorder would otherwise take for it.
				o.TimeLimit, o.Recovery = 65*time.Second, settleTime+settleLatencies*20*time.Millisecond+silence
				var err error
				if o.Actions, err = action.Parse(hard.actions + "; 5s idle 60s; 64s end"); err != nil {
					t.Fatal(err)
				}
				if hard.change != nil {
					hard.change(&o)
				}
				s.service, s.options = service, o
				check(t, s)
			})
		}
	}
}
