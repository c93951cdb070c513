package services

import (
	"fmt"
	"runtime"
	"slices"
	"testing"
	"time"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/journal"
	"eddy/actor/node/nodetest"
	"eddy/counter"
	"eddy/internal/services/kv"
	"eddy/internal/services/uniqueids"
	"eddy/internal/test/eddytest"
	"eddy/internal/test/testscale"
	"eddy/kafka"
	"eddy/testbench/engine/sim"
	"eddy/workload/checker"
	"eddy/workload/history"
)

// Disk usage depends on how much data the service holds, not on how long it runs. In a long run with kills of all
// nodes, the longest journal in the second half is about as long as the longest in the first half.
func TestDisksStayShortInALongRun(t *testing.T) {
	t.Parallel()
	testscale.CheckOnly(t)
	small := journal.Options{Dir: "simulated", SnapshotBytes: 20_000, SegmentBytes: 20_000}
	for workload, service := range map[string]node.Service{
		"g-counter":  counter.GCounter(counter.Config{Journal: small}),
		"unique-ids": uniqueids.Service(uniqueids.Config{Strategy: uniqueids.Snowflake, Journal: small}),
		"lin-kv":     kv.Service(kv.Config{Data: "simulated", SnapshotEvery: 200}),
		"kafka":      kafka.Service(kafka.Config{Retention: 300, Journal: small}),
	} {
		t.Run(workload, func(t *testing.T) {
			t.Parallel()
			o := registers(1, 3, 50, "kill")
			length := time.Duration(testscale.Size(12, 12, 12, 60)) * time.Minute
			interval := length / 60 // between two measurements
			o.Workload, o.TimeLimit, o.NemesisInterval, o.Faults.Kill.Duration = workload, length, time.Minute, 2*time.Second
			o.Operations.KeyCount, o.Operations.MaxWritesPerKey = 4, 1_000_000
			s := eddytest.Simulation(t, o, "")
			disks := make(map[string]node.Disk)
			s.Actors.Service = func(n *node.Node) error {
				disks[n.ID()] = n.Disk()
				return service(n)
			}
			var longest []int
			c := s.Config(nil)
			c.Simulator = func(w *actor.Simulator) {
				var look func()
				look = func() {
					most := 0
					for _, d := range disks {
						most = max(most, d.(interface{ DiskBytes() int }).DiskBytes())
					}
					longest = append(longest, most)
					if w.Elapsed() < length {
						w.At(w.Elapsed()+interval, look)
					}
				}
				w.At(interval, look)
			}
			out := sim.Run(o, c)
			if out.Results.Valid == checker.Invalid || out.Results.Stats.OKCount < int(100_000*length.Hours()) {
				t.Errorf("%v, %d operations succeeded", out.Results.Valid, out.Results.Stats.OKCount)
			}
			t.Logf("%d operations; bytes of the longest journal over time: %v", out.Results.Stats.OKCount, longest)
			first, last := 0, 0
			for i, n := range longest {
				if duringKill(out.History, time.Duration(i+1)*interval) {
					continue // A kill may bring back a deleted segment, until the next start deletes it again.
				}
				if i < len(longest)/2 {
					first = max(first, n)
				} else {
					last = max(last, n)
				}
			}
			if len(longest) < 50 || last == 0 || last > first+first/4 {
				t.Errorf("the longest journal had %d bytes in the first half and %d in the last", first, last)
			}
		})
	}
}

// duringKill reports whether a killed node has yet to start again at the given time.
func duringKill(h history.History, at time.Duration) (killed bool) {
	for i := 0; i < len(h) && h[i].Time <= at; i++ {
		if h[i].F == "kill" || h[i].F == "start" {
			killed = h[i].F == "kill"
		}
	}
	return killed
}

// Memory and disk usage depend on how much data a service holds, not on how long it runs. The test simulates up to an
// hour at 25 operations per second, and kills all nodes every minute. The clients record nothing, so the heap belongs to
// the nodes. The test must not run in parallel with others, which would add to the heap.
func TestMemoryStaysFlatInALongRun(t *testing.T) {
	// Not parallel, because it observes the memory of the whole process.
	testscale.CheckOnly(t)
	minutes := int(testscale.Size(12, 12, 12, 60))
	small := journal.Options{Dir: "simulated", SnapshotBytes: 20_000, SegmentBytes: 20_000}
	for _, s := range []struct {
		workload string
		service  node.Service
		request  func(i int) string
	}{
		{"g-counter", counter.GCounter(counter.Config{Journal: small}), func(int) string { return `"type":"add","delta":1` }},
		{"unique-ids", uniqueids.Service(uniqueids.Config{Strategy: uniqueids.Snowflake, Journal: small}), func(int) string { return `"type":"generate"` }},
		{"lin-kv", kv.Service(kv.Config{Data: "simulated", SnapshotEvery: 200}), func(i int) string {
			return fmt.Sprintf(`"type":"write","key":%d,"value":%d`, i%10, i)
		}},
		{"kafka", kafka.Service(kafka.Config{Retention: 300, Journal: small}), func(i int) string {
			if i%100 == 0 {
				return `"type":"commit_offsets","offsets":{"0":1000000000000,"1":1000000000000,"2":1000000000000}`
			}
			return fmt.Sprintf(`"type":"send","key":"%d","msg":%d`, i%3, i)
		}},
	} {
		t.Run(s.workload, func(t *testing.T) {
			c := nodetest.Empty(t, 1, s.service)
			c.IDs = []string{"n0", "n1", "n2"}
			c.StartAll()
			var heaps, journals []int // in KiB, one entry per minute
			for minute := range minutes {
				for i := range 1500 {
					c.AskAs("c1", c.IDs[i%3], 0, s.request(1500*minute+i))
					c.Run(40 * time.Millisecond)
				}
				var m runtime.MemStats
				runtime.GC()
				runtime.ReadMemStats(&m)
				longest := 0
				for _, id := range c.IDs {
					longest = max(longest, c.Disks[id].Size())
					c.Kill(id)
				}
				c.StartAll()
				heaps, journals = append(heaps, int(m.HeapAlloc>>10)), append(journals, longest>>10)
			}
			t.Logf("KiB by the minute: heap %v, longest journal %v", heaps, journals)
			for _, curve := range [][]int{heaps, journals} {
				half := len(curve) / 2
				if first, last := slices.Max(curve[:half]), slices.Max(curve[half:]); last > first+max(first/4, 64) {
					t.Errorf("%d KiB in the last half, %d in the first", last, first)
				}
			}
		})
	}
}
