package counter_test

import (
	"sync/atomic"
	"testing"
	"time"

	"eddy/counter"
	"eddy/internal/test/testruns"
	"eddy/internal/test/testscale"
	"eddy/simtest"
	"eddy/testbench"
	workload "eddy/workload/counter"
)

// nonCrashFaults lists the faults that preserve a node's memory.
var nonCrashFaults = []string{"partition", "loss", "duplicate", "reorder", "latency", "pause"}

// minAdds is the number of adds that must succeed for a run to be meaningful.
const minAdds = 5

func TestNetworkFaultsAndPausesLoseNoAdds(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]counter.Config{
		"star":                   {},
		"mesh":                   {Topology: "mesh", Interval: 500 * time.Millisecond},
		"seq-kv":                 {Strategy: counter.Store},
		"seq-kv, owners":         {Strategy: counter.Store, Read: counter.FromOwners},
		"seq-kv, max age":        {Strategy: counter.Store, MaxAge: 300 * time.Millisecond, AgeGiven: true},
		"seq-kv, behind":         {Strategy: counter.Store, Write: counter.Behind},
		"seq-kv, behind, owners": {Strategy: counter.Store, Write: counter.Behind, Read: counter.FromOwners},
		"seq-kv, behind, no age": {Strategy: counter.Store, Write: counter.Behind, AgeGiven: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			seeds := int(testscale.Size(1, 2, 15, 100))
			var starved atomic.Int64
			for _, signed := range []bool{false, true} {
				service, judged := counter.GCounter(c), workload.G()
				if signed {
					service, judged = counter.PNCounter(c), workload.PN()
				}
				simtest.Run(t, simtest.Cluster{
					StrictActors: true,
					Service:      service, Workload: judged, Faults: nonCrashFaults,
					Options: func(o *testbench.Options) {
						testruns.Vary(o)
						if c.Read == counter.FromOwners { // Reads block the clients during most faults, which leaves few adds.
							o.TimeLimit *= 2
						}
					},
					Seeds: seeds, SeedOffset: testscale.Offset(),
					Also: func(out *testbench.Outcome) error {
						if out.Results.Stats.ByF["add"].OKCount < minAdds {
							starved.Add(1)
						}
						return nil
					},
				})
			}
			// A seed's faults may block its few clients for most of the run, so only the sweep must be meaningful.
			if runs := int64(2 * seeds); starved.Load() > runs/20 {
				t.Errorf("in %d of %d runs, fewer than %d adds succeeded", starved.Load(), runs, minAdds)
			}
		})
	}
}

func TestKillsLoseNoAddsWithWriteThrough(t *testing.T) {
	t.Parallel()
	for name, read := range map[string]counter.Reading{"store": counter.FromStore, "owners": counter.FromOwners} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var lost atomic.Int64
			simtest.Run(t, simtest.Cluster{
				StrictActors: true,
				Service:      counter.PNCounter(counter.Config{Strategy: counter.Store, Read: read}),
				Workload:     workload.PN(), Faults: append([]string{"kill"}, nonCrashFaults...), Options: testruns.Vary,
				Seeds: int(testscale.Size(1, 8, 25, 100)), SeedOffset: testscale.Offset(),
				Also: func(out *testbench.Outcome) error {
					lost.Add(out.Run.Net.Harm.LostWithNode)
					return nil
				},
			})
			if lost.Load() == 0 {
				t.Error("no message was lost with a killed node")
			}
		})
	}
}
