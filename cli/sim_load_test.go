package cli

import (
	"testing"
	"time"

	"eddy/internal/cli/bench"
	"eddy/internal/cluster/action"
	"eddy/internal/engine/realtime"
	"eddy/internal/test/eddytest"
	"eddy/testbench"
	"eddy/workload/history"
)

// One client sends to a node that can handle 100 requests per second. A closed loop would slow down and measure 10 ms.
func TestOpenLoopLatencyIncludesTheWaitForAFreeClient(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		rate        float64
		least, most time.Duration
	}{{20, 10 * time.Millisecond, 50 * time.Millisecond}, {200, time.Second, 5 * time.Second}} {
		o := testbench.Defaults(eddy.Workloads)
		o.Workload, o.NodeCount, o.Rate, o.TimeLimit, o.OpenLoop = "echo", 1, c.rate, 4*time.Second, true
		o.Overrides = []string{"echo:service-time=10ms"}
		if l := eddytest.Simulation(t, o, "").Run().Run.Load; l == nil || l.P99 < c.least*9/10 || l.P99 > c.most || l.PerSecond > 101 {
			t.Errorf("at %v requests per second: %+v", c.rate, l)
		}
	}
}

// The first sends wait for a node that is paused during a part of the warm-up, which begins at 300 ms.
func TestOpenLoopLatencyLeavesOutTheWarmUp(t *testing.T) {
	t.Parallel()
	o := testbench.Defaults(eddy.Workloads)
	o.Workload, o.NodeCount, o.Concurrency, o.Rate, o.TimeLimit, o.OpenLoop = "kafka", 3, "30", 500, time.Second, true
	var err error
	if o.Actions, err = action.Parse("310ms pause n0; 360ms resume n0"); err != nil {
		t.Fatal(err)
	}
	out := eddytest.Simulation(t, o, "").Run()
	invoked, slowest := map[int]time.Duration{}, time.Duration(0)
	for _, op := range out.History {
		if op.Type == history.Invoke {
			invoked[op.Process] = op.Time
		} else if op.Type == history.OK && op.F == "send" {
			slowest = max(slowest, op.Time-invoked[op.Process])
		}
	}
	if l := out.Run.Load; slowest < 20*time.Millisecond || l.Max > 10*time.Millisecond || l.PerSecond < 450 {
		t.Errorf("the slowest send took %v, and the load is %+v", slowest, l)
	}
}

func TestLoadTestLeavesOutTheFirstElection(t *testing.T) {
	t.Parallel()
	for workload, strategy := range map[string]string{"lin-kv": "", "txn-list-append": "", "kafka": "--strategy raft"} {
		for _, nodes := range []int{1, 3} {
			for _, waits := range []bool{false, true} {
				o := testbench.Defaults(eddy.Workloads)
				o.Workload, o.NodeCount, o.Concurrency, o.Rate, o.TimeLimit = workload, nodes, "20n", 200, time.Second
				o.Seed, o.OpenLoop, o.LoadTest = 1, true, waits
				out := eddytest.Simulation(t, o, strategy+" --latency 50ms").Run()
				if l := out.Run.Load; (out.ExitStatus() == 0 && l.Max < 100*time.Millisecond) != waits {
					t.Errorf("%s on %d nodes, LoadTest %v: exit status %d, %+v", workload, nodes, waits, out.ExitStatus(), l)
				}
			}
		}
	}
}

// BenchmarkLoadGenerator reports how many requests per second the test bench can drive through one echo node.
func BenchmarkLoadGenerator(b *testing.B) {
	o := testbench.Defaults(eddy.Workloads)
	o.Workload, o.NodeCount, o.Concurrency, o.Rate, o.TimeLimit, o.OpenLoop = "echo", 1, bench.ClientsOfCapacity, 1e6, 2*time.Second, true
	o.Bin, o.Args = eddytest.Executable(b), []string{"serve", "echo"}
	for b.Loop() {
		out := realtime.Run(o, realtime.Config{Store: b.TempDir()})
		if out.Err != nil {
			b.Fatal(out.Err)
		}
		b.ReportMetric(out.Run.Load.PerSecond, "ops/s")
		b.ReportMetric(out.Run.Load.GeneratorCPU, "generator-cpu-share")
	}
}
