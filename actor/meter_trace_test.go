package actor_test

import (
	"context"
	"maps"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"eddy/actor"
)

// handlerCounts is a Tracer that counts the handlers of the actor "a" by their type.
type handlerCounts struct {
	mu     sync.Mutex
	byType map[string]int64
}

func (h *handlerCounts) Trail(string) actor.Trail { return h }
func (h *handlerCounts) Flush()                   {}

func (h *handlerCounts) Record(r *actor.Record) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if r.Path == "a" && r.ID.Of != "" && r.Kind != actor.RecordDrop {
		h.byType[r.Type]++
	}
}

// spawnWithEveryInput spawns the actor "a", which gets every kind of input. All its messages are m.
func spawnWithEveryInput[M any](sys *actor.System, m M) {
	type request = actor.Reply[int]
	replyAfter := func(name string, delay time.Duration) actor.Ref[request] {
		return actor.Spawn(sys, name, func(*actor.Context[request]) actor.Actor[request] {
			return actor.Func[request](func(_ *actor.Context[request], r request) {
				time.Sleep(delay)
				r.Send(1)
			})
		})
	}
	quick := replyAfter("quick", 0)
	slow := replyAfter("slow", 20*time.Millisecond)
	var gone actor.Ref[request]

	build := func(r request) request { return r }
	wrap := func(actor.Answer[int]) M { return m }
	ref := actor.Spawn(sys, "a", func(c *actor.Context[M]) actor.Actor[M] {
		// Each function gets a reply, a rejection, and a timeout that is followed by a late reply.
		for _, to := range []actor.Ref[request]{quick, gone, slow} {
			actor.Ask(c, to, 10*time.Millisecond, build, wrap)
			actor.AskFor(c, to, 10*time.Millisecond, build, func(actor.Answer[int]) {})
		}

		actor.Do(c, func(context.Context) (int, error) { return 0, nil }, wrap)
		c.After(time.Millisecond, m)

		// The first notice is cancelled while it is in the mailbox.
		actor.Watch(c, gone, func(actor.Ended) M { return m })
		actor.Unwatch(c, gone)
		actor.Watch(c, gone, func(actor.Ended) M { return m })
		return actor.Func[M](func(*actor.Context[M], M) {})
	}, actor.WhenFull(actor.DropOldest)) // With this policy, a tick arrives as a signal.

	ref.Send(m)
	ticker := actor.SpawnTicker(sys, "ticker", 3*time.Millisecond, m, ref)
	time.Sleep(4 * time.Millisecond)
	ticker.Stop()
}

func TestMetricsAndTraceCountEveryKindOfInputAlike(t *testing.T) {
	for _, c := range []struct {
		name  string
		spawn func(*actor.System)
		want  map[string]int64
	}{
		{
			"one type of message", func(sys *actor.System) { spawnWithEveryInput(sys, 0) },
			map[string]int64{"int": 3, "answer": 5, "refusal": 2, "worked": 1, "ended": 2, "tick": 1},
		},
		{
			"an interface", func(sys *actor.System) { spawnWithEveryInput[any](sys, "") },
			map[string]int64{"string": 8, "answer": 4, "refusal": 1, "ended": 1},
		},
		{
			"a MessageTyper", func(sys *actor.System) { spawnWithEveryInput(sys, nap{name: "own"}) },
			map[string]int64{"own": 8, "answer": 4, "refusal": 1, "ended": 1},
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			traced := &handlerCounts{byType: make(map[string]int64)}
			tracing := actor.TraceTo(traced, 1)
			tracing.Name("s:")

			for _, tracing := range []*actor.Tracing{tracing, nil} {
				m := meteredWith(t, tracing, c.spawn)
				measured := make(map[string]int64)
				var sum int64
				for _, of := range *m.Types {
					measured[of.Type] = of.Handled
					sum += of.Handled
				}

				if !maps.Equal(measured, c.want) {
					t.Errorf("traced %t: the metrics count %v, want %v", tracing != nil, measured, c.want)
				}
				if m.Handled != sum {
					t.Errorf("traced %t: Handled is %d, want the sum of the types, %d", tracing != nil, m.Handled, sum)
				}
			}

			if !maps.Equal(traced.byType, c.want) {
				t.Errorf("the trace counts %v, want %v", traced.byType, c.want)
			}
		})
	}
}

// meteredWith runs a program for a second, and returns the metrics of its actor "a". tracing may be nil.
func meteredWith(t *testing.T, tracing *actor.Tracing, program func(*actor.System)) (found actor.Metrics) {
	synctest.Test(t, func(t *testing.T) {
		metering := actor.MeterTo(time.Hour, func(_ time.Duration, actors []actor.Metrics) {
			for _, m := range actors {
				if m.Path == "a" {
					found = m
				}
			}
		})
		sys := actor.NewSystem("s", actor.Live(),
			actor.WithMetering(metering), metering.CloseWith, actor.WithTracing(tracing))

		program(sys)
		time.Sleep(time.Second)
		if err := sys.Stop(time.Minute); err != nil {
			t.Errorf("Stop returned %v, want nil", err)
		}
	})
	return found
}
