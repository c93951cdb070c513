package cli

import (
	"testing"
	"time"

	"eddy/testbench"
	"eddy/testbench/engine/realtime"
)

// One client sends to a node that can handle 100 requests per second. A closed loop would slow down and measure 10 ms.
func TestOpenLoopLatencyIncludesTheWaitForAFreeClient(t *testing.T) {
	for _, c := range []struct {
		rate        float64
		least, most time.Duration
	}{{20, 10 * time.Millisecond, 50 * time.Millisecond}, {200, time.Second, 5 * time.Second}} {
		o := testbench.Defaults(eddy.Workloads)
		o.Workload, o.NodeCount, o.Rate, o.TimeLimit, o.OpenLoop = "echo", 1, c.rate, 4*time.Second, true
		o.Overrides = []string{"echo:service-time=10ms"}
		if l := simulated(t, o, "").Run().Run.Load; l == nil || l.P99 < c.least*9/10 || l.P99 > c.most || l.PerSecond > 101 {
			t.Errorf("at %v requests per second: %+v", c.rate, l)
		}
	}
}

// BenchmarkLoadGenerator reports how many requests per second the test bench can have one echo node serve.
func BenchmarkLoadGenerator(b *testing.B) {
	o := testbench.Defaults(eddy.Workloads)
	o.Workload, o.NodeCount, o.Concurrency, o.Rate, o.TimeLimit, o.OpenLoop = "echo", 1, clientsOfCapacity, 1e6, 2*time.Second, true
	o.Bin, o.Args = eddyProgram(b), []string{"serve", "echo"}
	for b.Loop() {
		out := realtime.Run(o, realtime.Config{Store: b.TempDir()})
		if out.Err != nil {
			b.Fatal(out.Err)
		}
		b.ReportMetric(out.Run.Load.PerSecond, "ops/s")
		b.ReportMetric(out.Run.Load.GeneratorCPU, "generator-cpu-share")
	}
}
