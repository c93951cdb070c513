//go:build unix

package wasi

import (
	"syscall"
	"testing"
	"time"

	"eddy/testbench"
	"eddy/workload/builtin"
)

// BenchmarkRun measures a 10-second run of five nodes at 50 operations per second, with five kinds of faults.
func BenchmarkRun(b *testing.B) {
	o := testbench.Defaults(builtin.Workloads())
	o.Workload, o.NodeCount, o.Rate, o.TimeLimit, o.LatencyMs = "broadcast", 5, 50, 10*time.Second, 20
	o.Nemesis, o.NemesisInterval = []string{"partition", "loss", "duplicate", "reorder", "pause"}, 3*time.Second
	p := program(b, "flood")
	before, messages := userTime(b), 0
	for b.Loop() {
		o.Seed++
		out := run(o, p)
		if out.Err != nil {
			b.Fatal(out.Err)
		}
		messages += out.Results.Net.All.MsgCount
	}
	// Wall-clock time is unreliable on a machine that is also doing other work.
	b.ReportMetric((userTime(b)-before).Seconds()/float64(b.N), "user-s/op")
	b.ReportMetric(float64(messages)/float64(b.N), "messages/op")
}

// userTime returns the user CPU time of this process.
func userTime(b *testing.B) time.Duration {
	var usage syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &usage); err != nil {
		b.Fatal(err)
	}
	return time.Duration(usage.Utime.Nano())
}
