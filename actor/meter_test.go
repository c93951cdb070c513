package actor_test

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"eddy/actor"
)

// These tests run live actors on the fake clock of package synctest, so the true times are known exactly.

// nap is a message whose handler sleeps.
type nap struct {
	name string
	time time.Duration
}

func (n nap) MessageType() string { return n.name }

func napper(*actor.Context[nap]) actor.Actor[nap] {
	return actor.Func[nap](func(_ *actor.Context[nap], n nap) { time.Sleep(n.time) })
}

// metered runs a program for a time, and returns the metrics of one actor for each second and for the rest.
func metered(t *testing.T, path string, length time.Duration, program func(*actor.System)) (all []actor.Metrics) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		metering := actor.MeterTo(time.Second, func(_ time.Duration, actors []actor.Metrics) {
			for _, m := range actors {
				if m.Path == path {
					all = append(all, m)
				}
			}
		})
		sys := actor.NewSystem("s", actor.Live(), actor.WithMetering(metering), metering.CloseWith)

		deadline := time.After(length)
		program(sys)
		<-deadline
		if err := sys.Stop(time.Minute); err != nil {
			t.Errorf("Stop returned %v, want nil", err)
		}
	})
	return all
}

func busyAndHandled(all []actor.Metrics) (text string) {
	for _, m := range all {
		text += fmt.Sprintf("[%v %d]", m.Busy, m.Handled)
	}
	return text
}

func TestMetricsCreditARunningHandlerToEachInterval(t *testing.T) {
	all := metered(t, "a", 3500*time.Millisecond, func(sys *actor.System) {
		ref := actor.Spawn(sys, "a", napper)
		ref.Send(nap{"short", 100 * time.Millisecond})
		time.Sleep(700 * time.Millisecond)
		ref.Send(nap{"long", 2500 * time.Millisecond})
	})

	if got, want := busyAndHandled(all), "[400ms 1][1s 0][1s 0][200ms 1]"; got != want {
		t.Errorf("busy and handled are %s, want %s", got, want)
	}
}

func TestMetricsShowTheTimeOfWorkersAndTheWaitForThem(t *testing.T) {
	const jobs, jobTime = 4, 400 * time.Millisecond
	all := metered(t, "pool/work/1", 1700*time.Millisecond, func(sys *actor.System) {
		actor.Spawn(sys, "pool", func(c *actor.Context[int]) actor.Actor[int] {
			for range jobs {
				work := func(context.Context) (int, error) {
					time.Sleep(jobTime)
					return 0, nil
				}
				actor.Do(c, work, func(actor.Answer[int]) int { return 0 })
			}
			return actor.Func[int](func(*actor.Context[int], int) {})
		}, actor.Workers(1))
	})

	if got, want := busyAndHandled(all), "[1s 2][600ms 2]"; got != want {
		t.Fatalf("busy and handled are %s, want %s", got, want)
	}
	if want := (jobs - 1) * jobTime; all[1].WaitMax != want {
		t.Errorf("the longest wait is %v, want %v", all[1].WaitMax, want)
	}
}

func TestMetricsDivideHandlerTimeByMessageType(t *testing.T) {
	all := metered(t, "a", 900*time.Millisecond, func(sys *actor.System) {
		ref := actor.Spawn(sys, "a", napper)
		for range 10 {
			ref.Send(nap{"fast", time.Millisecond})
			ref.Send(nap{"fast", time.Millisecond})
			ref.Send(nap{"slow", 30 * time.Millisecond})
		}
	})

	want := []actor.TypeMetrics{
		{Type: "slow", Handled: 10, Busy: 300 * time.Millisecond},
		{Type: "fast", Handled: 20, Busy: 20 * time.Millisecond},
	}
	if len(all) != 1 {
		t.Fatalf("got %+v, want one interval", all)
	}
	if all[0].Types == nil {
		t.Fatalf("got no types, want %v", want)
	}
	if got := *all[0].Types; !slices.Equal(got, want) {
		t.Errorf("the types are %v, want %v", got, want)
	}
}

func TestSampledHandlerTimesAreCloseAndTypesAreBounded(t *testing.T) {
	const (
		pairs     = 20_000
		slowTime  = 10 * time.Microsecond
		rareTypes = 1000   // Each has one message.
		typesMax  = 32 + 1 // The meter counts all further types in one entry.
	)
	all := metered(t, "a", 900*time.Millisecond, func(sys *actor.System) {
		ref := actor.Spawn(sys, "a", napper)
		for range pairs {
			ref.SendWait(nap{"slow", slowTime})
			ref.SendWait(nap{"fast", 0})
		}
		for i := range rareTypes {
			ref.SendWait(nap{fmt.Sprint(i), 0})
		}
	})

	types := *all[0].Types
	if types[0].Type != "slow" {
		t.Errorf("the types are %v, want slow first", types)
	}
	if share := float64(types[0].Busy) / float64(pairs*slowTime); share < 0.8 || share > 1.2 {
		t.Errorf("the first type was busy for %v, want %v ± 20%%", types[0].Busy, pairs*slowTime)
	}
	if len(types) > typesMax {
		t.Errorf("got %d types, want at most %d", len(types), typesMax)
	}
	if want := int64(2*pairs + rareTypes); all[0].Handled != want {
		t.Errorf("Handled is %d, want %d", all[0].Handled, want)
	}
}

func TestMeteringSurvivesAPanicInMessageType(t *testing.T) {
	all := metered(t, "a", time.Millisecond, func(sys *actor.System) {
		actor.Spawn(sys, "a", func(*actor.Context[*nap]) actor.Actor[*nap] {
			return actor.Func[*nap](func(*actor.Context[*nap], *nap) {})
		}).Send(nil)
	})

	if len(all) != 1 {
		t.Fatalf("got %+v, want one interval", all)
	}
	if all[0].Handled != 1 {
		t.Errorf("Handled is %d, want 1", all[0].Handled)
	}
	if all[0].Restarts != 0 {
		t.Errorf("Restarts is %d, want 0", all[0].Restarts)
	}
}

// workRecords is a Tracer that keeps the records of the worker.
type workRecords []actor.Record

func (w *workRecords) Trail(string) actor.Trail { return w }
func (w *workRecords) Flush()                   {}

func (w *workRecords) Record(r *actor.Record) {
	if r.Type == "work" {
		*w = append(*w, *r)
	}
}

func TestTraceShowsTheWaitTheDurationAndTheCauseOfWork(t *testing.T) {
	sim := actor.NewSimulator(1)
	records := new(workRecords)
	sys := actor.NewSystem("s", sim, actor.WithTracing(actor.TraceTo(records, 1)))
	var calls []actor.MessageID
	ref := actor.Spawn(sys, "pool", func(*actor.Context[bool]) actor.Actor[bool] {
		return actor.Func[bool](func(c *actor.Context[bool], starts bool) {
			if starts {
				calls = append(calls, c.Message())
				work := func(context.Context) (int, error) { return 0, nil }
				actor.Do(c, work, func(actor.Answer[int]) bool { return false }, actor.Takes(time.Second))
			}
		})
	}, actor.Workers(1))

	for range 3 {
		ref.Send(true)
	}
	sim.Run(time.Minute)

	var waits []time.Duration
	var causes []actor.MessageID
	var took time.Duration
	for _, r := range *records {
		took += r.Took
		if r.Kind == actor.RecordReceive {
			waits = append(waits, r.Waited)
			causes = append(causes, r.Cause)
		}
	}

	if want := []time.Duration{0, time.Second, 2 * time.Second}; !slices.Equal(waits, want) {
		t.Errorf("the jobs waited %v, want %v", waits, want)
	}
	if took != 3*time.Second {
		t.Errorf("the jobs took %v, want 3s", took)
	}
	if !slices.Equal(causes, calls) {
		t.Errorf("the jobs have the causes %v, want %v", causes, calls)
	}
}

func ExampleMetering_CloseWith() {
	metering := actor.MeterTo(time.Hour, func(_ time.Duration, actors []actor.Metrics) {
		fmt.Println((*actors[0].Types)[0].Type, actors[0].Handled)
	})
	sys := actor.NewSystem("shop", actor.Live(), actor.WithMetering(metering), metering.CloseWith)
	actor.Spawn(sys, "till", func(*actor.Context[int]) actor.Actor[int] {
		return actor.Func[int](func(*actor.Context[int], int) {})
	}).Send(7)
	_ = sys.Stop(time.Minute) // reports the last interval
	// Output: int 1
}

func TestRareSlowHandlerIsNotBlamedOnTheSampledTypes(t *testing.T) {
	const rareTime = 100 * time.Millisecond
	all := metered(t, "a", 900*time.Millisecond, func(sys *actor.System) {
		ref := actor.Spawn(sys, "a", napper)
		for range 4 {
			for range 10_000 {
				ref.SendWait(nap{"fast", time.Microsecond})
			}
			ref.SendWait(nap{"rare", rareTime})
		}
		ref.SendWait(nap{"fast", time.Microsecond})
	})

	types := *all[0].Types
	if types[0].Type != "rare" && types[0].Type != "(not timed)" {
		t.Errorf("the types are %v, want rare or (not timed) first", types)
	}
	if types[0].Busy < rareTime {
		t.Errorf("the first type was busy for %v, want at least %v", types[0].Busy, rareTime)
	}
}
