package actor_test

import (
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"eddy/actor"
)

// recordKeeper is an observer that keeps the records of a live system.
type recordKeeper struct {
	mu      sync.Mutex
	records []actor.Record
}

func (k *recordKeeper) Record(r *actor.Record) {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.records = append(k.records, *r)
}

func (k *recordKeeper) ofKind(kind actor.RecordKind) []actor.Record {
	k.mu.Lock()
	defer k.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(k.records), func(r actor.Record) bool { return r.Kind != kind })
}

func spawnStage(sys *actor.System, name string, f func(int), options ...actor.Option) actor.Ref[int] {
	return actor.Spawn(sys, name, func(*actor.Context[int]) actor.Actor[int] {
		return actor.Func[int](func(_ *actor.Context[int], n int) { f(n) })
	}, options...)
}

func TestWatchdogWarnsOfGrowingBacklog(t *testing.T) {
	// The actor handles 1,000 messages a second.
	for _, test := range []struct {
		name     string
		capacity int
		batches  []int // the number of messages that are sent in each second
		want     int
	}{
		{"steady growth", 64, slices.Repeat([]int{3000}, 14), 1},
		{"sawtooth", 64, slices.Repeat([]int{7000, 0, 0}, 4), 1},
		{"growth after a recovery", 64, slices.Concat([]int{2000, 0, 0}, slices.Repeat([]int{3000}, 7)), 1},
		{"burst", 64, []int{20000}, 0},
		{"burst over three seconds", 64, []int{2000, 9000, 9000}, 0},
		{"small backlog", 64, slices.Repeat([]int{1200}, 10), 0},
		{"within the capacity", 50000, slices.Repeat([]int{3000}, 8), 0},
	} {
		t.Run(test.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var seen recordKeeper
				sys := actor.NewSystem("app", actor.Live(), actor.WithObserver(&seen))
				handle := func(int) { time.Sleep(time.Millisecond) }
				slow := spawnStage(sys, "slow", handle, actor.Capacity(test.capacity))
				time.Sleep(time.Second / 2)
				for _, batch := range test.batches {
					for n := range batch {
						slow.Send(n)
					}
					time.Sleep(time.Second + time.Millisecond) // This keeps the batches apart from the watchdog's rounds.
				}
				time.Sleep(time.Minute)
				if err := sys.Stop(time.Second); err != nil {
					t.Error(err)
				}

				warnings := seen.ofKind(actor.RecordBacklog)
				if len(warnings) != test.want {
					t.Fatalf("got the warnings %v, want %d", warnings, test.want)
				}
				for _, r := range warnings {
					if r.Path != "slow" || r.Count <= 10000 {
						t.Errorf("got %d messages for %q, want over 10000 for slow", r.Count, r.Path)
					}
					text := r.Err.Error()
					if !strings.Contains(text, "actor slow") || !strings.Contains(text, "WhenFull") {
						t.Errorf("got %q, want the actor and a remedy", text)
					}
				}
			})
		})
	}
}
