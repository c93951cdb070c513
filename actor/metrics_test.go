package actor_test

import (
	"bytes"
	"fmt"
	"runtime/pprof"
	runtimetrace "runtime/trace"
	"strings"
	"testing"
	"time"

	"eddy/actor"
)

func ExampleMeterTo() {
	metering := actor.MeterTo(time.Hour, func(_ time.Duration, actors []actor.Metrics) {
		for _, m := range actors {
			fmt.Println(m.Path, "handled", m.Handled)
		}
	})
	sys := actor.NewSystem("shop", actor.Live(), actor.WithMetering(metering))
	till := actor.Spawn(sys, "till", func(*actor.Context[int]) actor.Actor[int] {
		return actor.Func[int](func(*actor.Context[int], int) {})
	})
	for price := range 3 {
		till.SendWait(price)
	}
	_ = sys.Stop(time.Minute)
	metering.Close() // reports the last interval
	// Output: till handled 3
}

func ExampleWithMetering() {
	metering := actor.MeterTo(time.Hour, func(_ time.Duration,
		actors []actor.Metrics) {
		fmt.Println(len(actors), "actors")
	})
	for _, name := range []string{"shop", "warehouse"} { // one report covers both systems
		sys := actor.NewSystem(name, actor.Live(), actor.WithMetering(metering))
		actor.Spawn(sys, name+"-door", func(*actor.Context[int]) actor.Actor[int] {
			return actor.Func[int](func(*actor.Context[int], int) {})
		})
		_ = sys.Stop(time.Minute)
	}
	metering.Close()
	// Output: 2 actors
}

func ExampleWithProfileLabels() {
	sys := actor.NewSystem("shop", actor.Live(), actor.WithProfileLabels(func() string { return "shop-1" }))
	actor.Spawn(sys, "till", func(*actor.Context[int]) actor.Actor[int] {
		var profile strings.Builder
		_ = pprof.Lookup("goroutine").WriteTo(&profile, 1)
		fmt.Println(strings.Contains(profile.String(), `labels: {"actor":"till", "node":"shop-1"}`))
		return actor.Func[int](func(*actor.Context[int], int) {})
	})
	_ = sys.Stop(time.Minute)
	// Output: true
}

// meteredSystem returns a system and a function that waits until the sums of an actor's reported metrics satisfy a
// condition.
func meteredSystem(t *testing.T) (*actor.System, func(path string, done func(sum actor.Metrics) bool) actor.Metrics) {
	reports := make(chan []actor.Metrics)
	over := make(chan struct{})
	metering := actor.MeterTo(20*time.Millisecond, func(_ time.Duration, actors []actor.Metrics) {
		select {
		case reports <- actors:
		case <-over:
		}
	})
	sys := actor.NewSystem("n1", actor.Live(), actor.WithMetering(metering), actor.WithObserver(nil))
	t.Cleanup(func() {
		close(over)
		_ = sys.Stop(time.Minute)
		metering.Close()
	})

	var sum actor.Metrics
	return sys, func(path string, done func(actor.Metrics) bool) actor.Metrics {
		t.Helper()
		for timeout := time.After(time.Minute); !done(sum); {
			select {
			case actors := <-reports:
				for _, m := range actors {
					if m.Path == path {
						m.Handled += sum.Handled
						m.Busy += sum.Busy
						m.Rejected += sum.Rejected
						m.Restarts += sum.Restarts
						m.WaitMax = max(m.WaitMax, sum.WaitMax)
						sum = m
					}
				}
			case <-timeout:
				t.Fatalf("the metrics stay at %+v, which does not satisfy the condition", sum)
			}
		}
		return sum
	}
}

func TestMetricsReportStuckActor(t *testing.T) {
	for name, options := range map[string][]actor.Option{"goroutine": nil, "on demand": {actor.OnDemand()}} {
		t.Run(name, func(t *testing.T) {
			sys, await := meteredSystem(t)
			entered := make(chan struct{})
			release := make(chan struct{})
			ref := actor.Spawn(sys, "slow", func(*actor.Context[string]) actor.Actor[string] {
				return actor.Func[string](func(_ *actor.Context[string], m string) {
					switch m {
					case "block":
						close(entered)
						<-release
					case "panic":
						panic(m)
					}
				})
			}, append(options, actor.Capacity(3), actor.WhenFull(actor.Reject))...)

			ref.SendWait("block")
			<-entered

			for _, m := range []string{"a", "b", "panic", "rejected", "rejected"} {
				ref.Send(m)
			}
			sent := time.Now()
			await("slow", func(m actor.Metrics) bool { return m.Stuck > 0 && m.Depth == 3 && m.Rejected == 2 })
			blocked := time.Since(sent)

			close(release)
			sum := await("slow", func(m actor.Metrics) bool {
				return m.Handled == 4 && m.Restarts == 1 && m.Stuck == 0 && m.Depth == 0
			})
			if sum.Busy < blocked {
				t.Errorf("Busy is %v, want at least %v", sum.Busy, blocked)
			}
			if sum.WaitMax < blocked {
				t.Errorf("WaitMax is %v, want at least %v", sum.WaitMax, blocked)
			}
			if sum.Rejected != 2 {
				t.Errorf("Rejected is %d, want 2", sum.Rejected)
			}
		})
	}
}

func TestMetricsCountAllMessagesUnderLoad(t *testing.T) {
	const messages = 100_000
	sys, await := meteredSystem(t)
	next := 0
	wrong := make(chan int, 1)
	ref := actor.Spawn(sys, "sink", func(*actor.Context[int]) actor.Actor[int] {
		return actor.Func[int](func(_ *actor.Context[int], m int) {
			if m != next && len(wrong) == 0 {
				wrong <- m
			}
			next++
		})
	})

	for i := range messages {
		ref.SendWait(i)
	}

	sum := await("sink", func(m actor.Metrics) bool { return m.Handled >= messages })
	if sum.Handled != messages {
		t.Errorf("Handled is %d, want %d", sum.Handled, messages)
	}
	if sum.WaitMax == 0 {
		t.Error("WaitMax is 0, want a positive wait")
	}
	if len(wrong) > 0 {
		t.Errorf("message %d arrived out of order", <-wrong)
	}
}

func TestHandlersHaveProfileLabelsAndRegions(t *testing.T) {
	var execution bytes.Buffer
	if err := runtimetrace.Start(&execution); err != nil {
		t.Skip("the execution tracer is in use:", err)
	}
	sys := actor.NewSystem("n1", actor.Live(), actor.WithProfileLabels(func() string { return "n7" }))

	for name, options := range map[string][]actor.Option{"labelled": nil, "labelled-on-demand": {actor.OnDemand()}} {
		profiles := make(chan string)
		actor.Spawn(sys, name, func(*actor.Context[int]) actor.Actor[int] {
			return actor.Func[int](func(*actor.Context[int], int) {
				var profile strings.Builder
				_ = pprof.Lookup("goroutine").WriteTo(&profile, 1)
				profiles <- profile.String()
			})
		}, options...).Send(1)
		if want := `{"actor":"` + name + `", "node":"n7"}`; !strings.Contains(<-profiles, want) {
			t.Errorf("no goroutine has the labels %s", want)
		}
	}

	_ = sys.Stop(time.Minute)
	runtimetrace.Stop()
	if !bytes.Contains(execution.Bytes(), []byte("labelled-on-demand")) {
		t.Error("the execution trace has no region of the actor")
	}
}
