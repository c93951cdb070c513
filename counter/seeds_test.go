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
				service := counter.GCounter(c)
				load := workload.G()
				if signed {
					service = counter.PNCounter(c)
					load = workload.PN()
				}

				simtest.Run(t, simtest.Cluster{
					StrictActors: true,
					Service:      service, Workload: load, Faults: nonCrashFaults,
					Options: func(o *testbench.Options) {
						testruns.Vary(o)
						// Reads block the clients during most faults, which leaves few adds.
						if c.Read == counter.FromOwners {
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
			runs := int64(2 * seeds)
			if maxStarved := runs / 20; starved.Load() > maxStarved {
				t.Errorf("fewer than %d adds succeeded in %d of %d runs, want at most %d such runs",
					minAdds, starved.Load(), runs, maxStarved)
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
				Workload:     workload.PN(), Options: testruns.Vary,
				Faults: append([]string{"kill"}, nonCrashFaults...),
				Seeds:  int(testscale.Size(1, 8, 25, 100)), SeedOffset: testscale.Offset(),
				Also: func(out *testbench.Outcome) error {
					lost.Add(out.Run.Net.Harm.LostWithNode)
					return nil
				},
			})

			if lost.Load() == 0 {
				t.Error("no message was lost with a killed node, want at least one")
			}
		})
	}
}
