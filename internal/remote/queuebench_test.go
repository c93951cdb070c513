//go:build unix && check

package remote

import (
	"context"
	"encoding/json"
	"fmt"
	"syscall"
	"testing"
	"time"
)

// idle is a set of jobs that finish immediately, so that only the cost of coordination remains.
type idle struct{}

func (idle) Do(job int) json.RawMessage      { return json.RawMessage("1") }
func (idle) GiveUp(int, int) json.RawMessage { return json.RawMessage("0") }

// BenchmarkRanges sends single-job ranges from the coordinator to workers and back. It measures the throughput that the
// coordinator and the server could offer remote workers, reduced by the CPU time that the local workers take.
func BenchmarkRanges(b *testing.B) {
	for _, workers := range []int{1, 2, 4, 16} {
		b.Run(fmt.Sprintf("workers=%d", workers), func(b *testing.B) {
			s, err := StartServer(ServerOptions{Listen: "127.0.0.1:0"})
			if err != nil {
				b.Fatal(err)
			}
			defer s.Close()
			ctx, cancel := context.WithCancel(context.Background())
			ended := make(chan error)
			for i := range workers {
				c, err := Connect(Access{URL: s.URL()})
				if err != nil {
					b.Fatal(err)
				}
				defer c.Close()
				go func() {
					_, err := c.Work(ctx, Worker{Name: fmt.Sprint(i), Build: testBuild, Cores: 4, Log: func(string) {},
						Prepare: func(json.RawMessage) (Jobs, error) { return idle{}, nil }})
					ended <- err
				}()
			}
			c, err := Connect(Access{URL: s.URL()})
			if err != nil {
				b.Fatal(err)
			}
			defer c.Close()
			b.ResetTimer()
			used := cpuTime()
			err = c.RunSweep(Sweep{Format: format, Build: testBuild, Jobs: b.N, Batch: 1}, "", SweepHandler{
				Result:   func(int, json.RawMessage) (bool, error) { return true, nil },
				Progress: func(SweepStatus) bool { return true }, Log: func(string) {}, Started: func(string) {},
			})
			b.StopTimer()
			if err != nil {
				b.Fatal(err)
			}
			b.ReportMetric(float64(b.N)/b.Elapsed().Seconds(), "ranges/s")
			b.ReportMetric(float64((cpuTime()-used).Microseconds())/float64(b.N), "cpu-µs/range")
			cancel()
			for range workers {
				if err := <-ended; err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}

// cpuTime returns the CPU time of this process, which unlike elapsed time does not depend on the machine's other
// load.
func cpuTime() time.Duration {
	var used syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &used) // cannot fail for RUSAGE_SELF
	return time.Duration(used.Utime.Nano() + used.Stime.Nano())
}
