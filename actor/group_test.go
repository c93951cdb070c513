package actor_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"eddy/actor"
)

func newIdleShard(*actor.Context[int]) actor.Actor[int] {
	return actor.Func[int](func(*actor.Context[int], int) {})
}

// Programs store data by shard, so these owners must never change.
func TestOwnersAreFixed(t *testing.T) {
	sys := actor.NewSystem("s", actor.NewSimulator(1))
	for n, want := range map[int]string{3: "[0 2 2 1 2 2]", 256: "[0 59 68 214 233 235]"} {
		group := actor.SpawnShards(sys, fmt.Sprint(n), newIdleShard, actor.Shards(n))
		var owners []int
		for _, key := range []string{"", "0", "9", "12345", "kafka", "\xff\x00é"} {
			owners = append(owners, slices.Index(group, group.Owner(key)))
		}
		if got := fmt.Sprint(owners); got != want {
			t.Errorf("the owners among %d shards are %s, want %s", n, got, want)
		}
	}

	if !actor.Group[int](nil).Owner("a").IsZero() {
		t.Error("an empty group has an owner")
	}
}

func TestRegularKeysAreSpreadEvenly(t *testing.T) {
	const keys = 20_000
	const percentMin, percentMax = 85, 115 // a shard's keys, relative to an even share
	sys := actor.NewSystem("s", actor.NewSimulator(1))
	for _, n := range []int{2, 3, 4, 10, 16} {
		group := actor.SpawnShards(sys, fmt.Sprint(n), newIdleShard, actor.Shards(n))
		for _, format := range []string{"%d", "%d0", "%08x", "user%[1]d/cart%[1]d", "%d.json"} {
			counts := make([]int, n)
			for i := range keys {
				counts[slices.Index(group, group.Owner(fmt.Sprintf(format, i)))]++
			}

			if slices.Min(counts)*n < keys*percentMin/100 {
				t.Errorf("keys of the form %s: the shards have %v, want at least %d%% of an even share",
					format, counts, percentMin)
			}
			if slices.Max(counts)*n > keys*percentMax/100 {
				t.Errorf("keys of the form %s: the shards have %v, want at most %d%% of an even share",
					format, counts, percentMax)
			}
		}
	}
}

func TestShardsKeepTheOrderOfAKeyAndRestartAlone(t *testing.T) {
	type write struct {
		key string
		n   int
	}

	actor.Explore(t, actor.Bounds{}, func(sim *actor.Simulator) error {
		sys := actor.NewSystem("s", sim, actor.WithObserver(nil))
		handled := map[string]*[]int{"s/0": new([]int), "s/1": new([]int)}
		group := actor.SpawnShards(sys, "s", func(c *actor.Context[write]) actor.Actor[write] {
			return actor.Func[write](func(c *actor.Context[write], w write) {
				if w.n == 0 {
					panic("a bug")
				}
				*handled[c.Path()] = append(*handled[c.Path()], w.n)
			})
		}, actor.Shards(2))

		for _, w := range []write{{"a", 1}, {"b", 2}, {"a", 0}, {"b", 3}, {"a", 4}} {
			group.Owner(w.key).Send(w)
		}
		sim.Run(time.Second)

		stats := sys.Stats()
		got := fmt.Sprint(*handled["s/0"], *handled["s/1"], stats[0].Restarts, stats[1].Restarts)
		if want := "[1 4] [2 3] 1 0"; got != want {
			return fmt.Errorf("the messages and restarts are %s, want %s", got, want)
		}
		return nil
	})
}

func TestOverridesSetTheNumberOfShards(t *testing.T) {
	two := actor.Shards(2)
	fixed := actor.Fixed(actor.Shards(2), "the files are named after the shards")
	for _, c := range []struct {
		pattern  string
		option   actor.Option
		want     int
		rejected string
	}{
		{"p/log", two, 5, ""},
		{"p/l*", two, 5, ""},
		{"**", two, 5, ""},
		{"p/log/*", two, 2, ""},
		{"log", two, 2, ""},
		{"p/log", actor.Capacity(3), 5, ""},
		{"**", fixed, 2, ""},
		{"p/log", fixed, 2, "the number of shards of p/log is fixed: the files are named after the shards"},
	} {
		sim := actor.NewSimulator(1)
		var rejected rejectedOverrides
		sys := actor.NewSystem("s", sim, actor.WithOverride(c.pattern, actor.Shards(5)), actor.WithObserver(&rejected))

		var group actor.Group[int]
		actor.Spawn(sys, "p", func(parent *actor.Context[int]) actor.Actor[int] {
			group = actor.SpawnShards(parent, "log", newIdleShard, c.option)
			return newIdleShard(parent)
		})
		sim.Run(time.Second)

		if len(group) != c.want {
			t.Errorf("%s: got %d shards, want %d", c.pattern, len(group), c.want)
		}
		if got := strings.Join(rejected, ""); got != c.rejected {
			t.Errorf("%s: the rejection is %q, want %q", c.pattern, got, c.rejected)
		}
	}
}

type rejectedOverrides []string

func (r *rejectedOverrides) Record(e *actor.Record) {
	if e.Kind == actor.RecordOverrideRejected {
		*r = append(*r, e.Err.Error())
	}
}

func TestOverrideOfAGroupAppliesToEachShard(t *testing.T) {
	override := actor.WithOverride("log", actor.Capacity(1), actor.WhenFull(actor.DropNewest))
	sys := actor.NewSystem("s", actor.NewSimulator(1), override)
	for _, shard := range actor.SpawnShards(sys, "log", newIdleShard, actor.Shards(3)) {
		got := []actor.Delivery{shard.Send(1), shard.Send(2)}
		if want := []actor.Delivery{actor.Accepted, actor.Dropped}; !slices.Equal(got, want) {
			t.Errorf("%s: the sends returned %v, want %v", shard.Path(), got, want)
		}
	}
}

func TestMisuseOfShardsPanics(t *testing.T) {
	sys := actor.NewSystem("s", actor.NewSimulator(1))
	for want, misuse := range map[string]func(){
		"Shards(0): a group has between 1 and 256": func() { actor.Shards(0) },
		"Shards(257)":       func() { actor.Shards(257) },
		"needs SpawnShards": func() { actor.Spawn(sys, "a", newIdleShard, actor.Shards(2)) },
	} {
		func() {
			defer func() {
				if got := fmt.Sprint(recover()); !strings.Contains(got, want) {
					t.Errorf("the panic is %q, want %q", got, want)
				}
			}()
			misuse()
		}()
	}
}
