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
			t.Error(err)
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
	all := metered(t, "pool/work/1", 1700*time.Millisecond, func(sys *actor.System) {
		actor.Spawn(sys, "pool", func(c *actor.Context[int]) actor.Actor[int] {
			for range 4 {
				work := func(context.Context) (int, error) { time.Sleep(400 * time.Millisecond); return 0, nil }
				actor.Do(c, work, func(actor.Answer[int]) int { return 0 })
			}
			return actor.Func[int](func(*actor.Context[int], int) {})
		}, actor.Workers(1))
	})
	if got, want := busyAndHandled(all), "[1s 2][600ms 2]"; got != want || all[1].WaitMax != 1200*time.Millisecond {
		t.Errorf("busy and handled are %s, want %s and a wait of 1.2 s: %+v", got, want, all)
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
		{Type: "slow", Handled: 10, Busy: 300 * time.Millisecond}, {Type: "fast", Handled: 20, Busy: 20 * time.Millisecond},
	}
	if len(all) != 1 || all[0].Types == nil || !slices.Equal(*all[0].Types, want) {
		t.Errorf("got %+v, want the types %v", all, want)
	}
}

func TestSampledHandlerTimesAreCloseAndTypesAreBounded(t *testing.T) {
	const pairs = 20_000
	all := metered(t, "a", 900*time.Millisecond, func(sys *actor.System) {
		ref := actor.Spawn(sys, "a", napper)
		for range pairs {
			ref.SendWait(nap{"slow", 10 * time.Microsecond})
			ref.SendWait(nap{"fast", 0})
		}
		for i := range 1000 {
			ref.SendWait(nap{fmt.Sprint(i), 0})
		}
	})
	types := *all[0].Types
	if share := float64(types[0].Busy) / float64(pairs*10*time.Microsecond); types[0].Type != "slow" || share < 0.8 ||
		share > 1.2 || len(types) > 33 || all[0].Handled != 2*pairs+1000 {
		t.Errorf("%d messages, with the types %v", all[0].Handled, types)
	}
}

func TestMeteringSurvivesAPanicInMessageType(t *testing.T) {
	all := metered(t, "a", time.Millisecond, func(sys *actor.System) {
		actor.Spawn(sys, "a", func(*actor.Context[*nap]) actor.Actor[*nap] {
			return actor.Func[*nap](func(*actor.Context[*nap], *nap) {})
		}).Send(nil)
	})
	if len(all) != 1 || all[0].Handled != 1 || all[0].Restarts != 0 {
		t.Errorf("got %+v", all)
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
	sim, records := actor.NewSimulator(1), new(workRecords)
	var calls []actor.MessageID
	ref := actor.Spawn(actor.NewSystem("s", sim, actor.WithTracing(actor.TraceTo(records, 1))), "pool", func(*actor.Context[bool]) actor.Actor[bool] {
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
		if took += r.Took; r.Kind == actor.RecordReceive {
			waits, causes = append(waits, r.Waited), append(causes, r.Cause)
		}
	}
	if !slices.Equal(waits, []time.Duration{0, time.Second, 2 * time.Second}) || took != 3*time.Second || !slices.Equal(causes, calls) {
		t.Errorf("the jobs waited %v, took %v, and have the causes %v instead of %v", waits, took, causes, calls)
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
	all := metered(t, "a", 900*time.Millisecond, func(sys *actor.System) {
		ref := actor.Spawn(sys, "a", napper)
		for range 4 {
			for range 10_000 {
				ref.SendWait(nap{"fast", time.Microsecond})
			}
			ref.SendWait(nap{"rare", 100 * time.Millisecond})
		}
		ref.SendWait(nap{"fast", time.Microsecond})
	})
	if types := *all[0].Types; types[0].Type != "rare" && types[0].Type != "(not timed)" || types[0].Busy < 100*time.Millisecond {
		t.Errorf("the types are %v", types)
	}
}
