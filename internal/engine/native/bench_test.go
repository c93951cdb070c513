//go:build linux && check

package native

import (
	"syscall"
	"testing"
	"time"

	"eddy/internal/engine/guest"
	"eddy/testbench"
	"eddy/testbench/engine/sim"
	"eddy/workload/builtin"
)

// BenchmarkMessage runs five nodes that forward each value once, and reports the CPU time per message for both the
// test bench and the nodes.
func BenchmarkMessage(b *testing.B) {
	p, _ := habits(b)
	o := testbench.Defaults(builtin.Workloads())
	o.Workload, o.NodeCount, o.Rate, o.TimeLimit, o.LatencyMs = "broadcast", 5, 100, 20*time.Second, 20
	bench, nodes := usage(b, syscall.RUSAGE_SELF), usage(b, syscall.RUSAGE_CHILDREN)
	messages := 0
	for b.Loop() {
		o.Seed++
		nodes := guest.NewCluster(o.Nodes(), []guest.Executable{p}, guest.Config{Args: []string{"plain"}})
		out := sim.Run(o, nodes.Config())
		if out.Err != nil {
			b.Fatal(out.Err)
		}
		messages += out.Results.Net.All.MsgCount
	}
	b.ReportMetric(float64((usage(b, syscall.RUSAGE_SELF)-bench).Microseconds())/float64(messages), "bench-µs/message")
	b.ReportMetric(float64((usage(b, syscall.RUSAGE_CHILDREN)-nodes).Microseconds())/float64(messages), "nodes-µs/message")
}

func usage(b *testing.B, who int) time.Duration {
	var u syscall.Rusage
	if err := syscall.Getrusage(who, &u); err != nil {
		b.Fatal(err)
	}
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}
