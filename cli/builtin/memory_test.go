package builtin

import (
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"eddy/internal/base/setting"
	"eddy/internal/cli/cmdline"
	"eddy/internal/test/testscale"
	"eddy/testbench"
	"eddy/testbench/engine/sim"
	"eddy/workload/report"
)

// A size that is too large would reject runs that fit. The test is not parallel, because it measures the heap.
func TestPairBytesAreLowerBounds(t *testing.T) {
	testscale.CheckOnly(t)
	all := cmdline.Services(Services())
	for _, line := range []string{
		"broadcast --strategy origin",
		"broadcast --strategy detour",
		"broadcast --strategy flood --topology mesh",
		"g-set --topology mesh",
		"g-counter --topology mesh",
		"kafka",
		"kafka --strategy owner",
		"kafka --strategy cas",
		"kafka --strategy fallback",
		"kafka --strategy raft",
		"txn-rw-register",
		"txn-rw-register --strategy writes",
		"txn-list-append",
		"lin-kv", // lock has the same Raft, and a final phase that takes long.
	} {
		words := strings.Fields(line)
		served, err := all.Named(words[0])
		if err != nil {
			t.Fatal(err)
		}

		// The second difference is free of the memory that is constant, or linear in the nodes.
		const step = 25
		peak := func(nodes int) int { return peakHeap(t, all, words[0], words[1:], nodes) }
		measured := (peak(3*step) - 2*peak(2*step) + peak(step)) / (2 * step * step)
		stated := served.Resolve(words[1:], setting.Cluster{Nodes: step}).PairBytes
		t.Logf("%s: %d bytes for each pair; stated are %d", line, measured, stated)
		if stated == 0 || stated > measured {
			t.Errorf("%s: the stated size is %d bytes, want one from 1 to %d", line, stated, measured)
		}
	}
}

// peakHeap returns the largest live heap that it finds during the cheapest run of a cluster.
func peakHeap(t *testing.T, all cmdline.Services, workload string, args []string, nodes int) (peak int) {
	o := testbench.Defaults(all.Workloads())
	o.Workload = workload
	o.NodeCount = nodes
	o.Concurrency = "2n"
	o.Rate = 0
	o.TimeLimit = time.Millisecond
	o.Recovery = 0
	isRaft := workload == "lin-kv" || workload == "txn-list-append" || slices.Contains(args, "raft")
	if !isRaft {
		o.Loss = 1
	}
	s, err := all.Simulation("eddy", o, args, report.Meta{})
	if err != nil {
		t.Fatal(err)
	}
	session, err := sim.Begin(s.Options, s.Config(nil))
	if err != nil {
		t.Fatal(err)
	}
	defer session.Close()

	for steps, more := 0, true; more; steps++ {
		more = session.Step()
		if steps%(nodes*nodes) == 0 || !more {
			var stats runtime.MemStats
			runtime.GC()
			runtime.ReadMemStats(&stats)
			peak = max(peak, int(stats.HeapAlloc))
		}
	}
	return peak
}
