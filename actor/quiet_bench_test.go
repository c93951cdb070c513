//go:build unix

package actor_test

import (
	"fmt"
	"sync"
	"syscall"
	"testing"
	"time"

	"eddy/actor"
)

// These benchmarks mostly wait, so they report the CPU time of the process. Run them with -benchtime 1x.

// BenchmarkQuiet sends each actor a message every two seconds, so that each falls into another round of the watchdog.
func BenchmarkQuiet(b *testing.B) {
	const (
		passes = 2
		bursts = 100 // in each pass
	)
	withQuietActors(b, func(_ *actor.System, all []actor.Ref[int], handled *sync.WaitGroup) (operations int) {
		for range passes {
			handled.Add(len(all))
			for i, ref := range all {
				ref.Send(0)
				if i%(len(all)/bursts) == 0 {
					time.Sleep(2 * time.Second / bursts)
				}
			}
			handled.Wait()
		}
		return passes * len(all)
	})
}

// BenchmarkStopQuiet stops a system of idle actors.
func BenchmarkStopQuiet(b *testing.B) {
	withQuietActors(b, func(sys *actor.System, all []actor.Ref[int], _ *sync.WaitGroup) (operations int) {
		if err := sys.Stop(time.Minute); err != nil {
			b.Fatal(err)
		}
		return len(all)
	})
}

// withQuietActors reports the CPU time that work takes for each of its operations, in systems of several sizes.
func withQuietActors(b *testing.B, work func(*actor.System, []actor.Ref[int], *sync.WaitGroup) (operations int)) {
	for _, n := range []int{10_000, 100_000} {
		for _, mode := range []struct {
			name   string
			option actor.Option
		}{{"on-demand", actor.OnDemand()}, {"own-goroutine", actor.OwnGoroutine()}} {
			b.Run(fmt.Sprint(n, "/", mode.name), func(b *testing.B) {
				for b.Loop() {
					sys := actor.NewSystem("quiet", actor.Live())
					all, handled := spawnQuiet(sys, n, mode.option)

					before := processTime(b)
					operations := work(sys, all, handled)
					b.ReportMetric(float64(processTime(b)-before)/float64(operations), "cpu-ns/op")
					if err := sys.Stop(time.Minute); err != nil {
						b.Fatal(err)
					}
				}
				b.ReportMetric(0, "ns/op")
			})
		}
	}
}

// spawnQuiet returns n actors that the watchdog has seen idle. They count each message in handled.
func spawnQuiet(sys *actor.System, n int, option actor.Option) (all []actor.Ref[int], handled *sync.WaitGroup) {
	handled = new(sync.WaitGroup)
	construct := func(*actor.Context[int]) actor.Actor[int] {
		return actor.Func[int](func(*actor.Context[int], int) { handled.Done() })
	}
	for i := range n {
		all = append(all, actor.Spawn(sys, fmt.Sprint("session/", i), construct, option))
	}

	time.Sleep(3 * time.Second)
	return all, handled
}

func processTime(b *testing.B) time.Duration {
	var usage syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &usage); err != nil {
		b.Fatal(err)
	}
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}
