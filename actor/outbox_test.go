package actor_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"eddy/actor"
	"eddy/internal/actorkit/schedule"
)

// idleCounter counts the calls of Idle that come while its own message is in flight.
type idleCounter struct {
	to             actor.Ref[int]
	pending, early *int
}

func (a idleCounter) Receive(c *actor.Context[int], n int) {
	*a.pending = n
	if n > 0 {
		a.to.Send(0)
		c.Self().Send(0)
	}
}

func (a idleCounter) Idle() { *a.early += *a.pending }

// heldPrograms check the guarantees that holding a send back could break.
var heldPrograms = map[string]func(*actor.Simulator) error{
	"Ended follows the messages": func(sim *actor.Simulator) error {
		return inOrder(sim, 4, func(sys *actor.System, sink actor.Ref[int], watch func(actor.Ref[int])) {
			source := spawnHandler(sys, "source", func(c *actor.Context[int], _ int) {
				sink.Send(1)
				sink.Send(2)
				sink.Send(3)
				c.Stop()
			})
			source.Send(0)
			watch(source)
		})
	},

	"a child's message follows what its parent has sent before": func(sim *actor.Simulator) error {
		return inOrder(sim, 3, func(sys *actor.System, sink actor.Ref[int], _ func(actor.Ref[int])) {
			spawnHandler(sys, "parent", func(c *actor.Context[int], _ int) {
				sink.Send(1)
				sink.Send(2)
				actor.Spawn(c, "child", func(*actor.Context[int]) actor.Actor[int] {
					sink.Send(3)
					return &account{}
				})
			}).Send(0)
		})
	},

	"a timer follows what its actor has sent itself before": func(sim *actor.Simulator) error {
		return inOrder(sim, 3, func(sys *actor.System, sink actor.Ref[int], _ func(actor.Ref[int])) {
			spawnHandler(sys, "a", func(c *actor.Context[int], n int) {
				sink.Send(n)
				if n == 1 {
					c.Self().Send(2)
					c.After(0, 3)
				}
			}).Send(1)
		})
	},

	"the reply to a Call follows what was sent before": func(sim *actor.Simulator) error {
		return inOrder(sim, 3, func(sys *actor.System, sink actor.Ref[int], _ func(actor.Ref[int])) {
			server := spawnHandler(sys, "server", func(_ *actor.Context[actor.Reply[int]], r actor.Reply[int]) {
				sink.Send(1)
				sink.Send(2)
				r.Send(3)
			})
			n, _ := actor.Call(server, time.Minute, identity)
			sink.Send(n)
		})
	},

	"held messages count against the capacity": func(sim *actor.Simulator) (err error) {
		var results []actor.Delivery
		spawnHandler(actor.NewSystem("s", sim), "a", func(c *actor.Context[int], n int) {
			for range n {
				results = append(results, c.Self().Send(0))
			}
		}, actor.Capacity(2), actor.WhenFull(actor.Reject)).Send(3)
		sim.Run(time.Minute)
		if want := []actor.Delivery{actor.Accepted, actor.Accepted, actor.Rejected}; !slices.Equal(results, want) {
			return fmt.Errorf("the sends returned %v, want %v", results, want)
		}
		return nil
	},

	"an actor with a message on its way to itself is not idle": func(sim *actor.Simulator) error {
		sys := actor.NewSystem("s", sim)
		var pending, early int
		to := collector(sys, "sink", new([]int))
		actor.Spawn(sys, "a", func(*actor.Context[int]) actor.Actor[int] {
			return idleCounter{to, &pending, &early}
		}).Send(1)
		sim.Run(time.Minute)
		if early > 0 {
			return fmt.Errorf("got %d early calls of Idle, want 0", early)
		}
		return nil
	},
}

// inOrder runs a program that must send the numbers from 1 to last to a sink. After watch, the termination of that
// actor counts as the last number.
func inOrder(
	sim *actor.Simulator, last int, program func(sys *actor.System, sink actor.Ref[int], watch func(actor.Ref[int])),
) error {
	sys := actor.NewSystem("s", sim)
	var got []int
	var watched actor.Ref[int]
	sink := spawnHandler(sys, "sink", func(c *actor.Context[int], n int) {
		if n > 0 {
			got = append(got, n)
		} else {
			actor.Watch(c, watched, func(actor.Ended) int { return last })
		}
	})

	program(sys, sink, func(target actor.Ref[int]) {
		watched = target
		sink.Send(0)
	})
	sim.Run(time.Minute)

	if len(got) != last {
		return fmt.Errorf("the sink got %v, want %d numbers", got, last)
	}
	if !slices.IsSorted(got) {
		return fmt.Errorf("the sink got %v, want ascending numbers", got)
	}
	return nil
}

// stalling returns a simulator that stalls actors at half of all opportunities.
func stalling(seed uint64) *actor.Simulator {
	sim := actor.NewSimulator(seed)
	random := rand.New(rand.NewPCG(seed, 0))
	schedule.Of(sim).Stall(func(_, _ string) time.Duration { return time.Duration(random.IntN(2) * random.IntN(1000)) })
	return sim
}

func TestHeldSendsKeepTheGuarantees(t *testing.T) {
	for name, program := range heldPrograms {
		t.Run(name, func(t *testing.T) {
			actor.Explore(t, actor.Bounds{}, program)
			for seed := range uint64(200) {
				if err := program(stalling(seed)); err != nil {
					t.Fatalf("with the stalls of seed %d: %v", seed, err)
				}
			}
		})
	}
}

func TestOnlyAStallLetsOthersRunBetweenTwoSends(t *testing.T) {
	const seeds = 100
	failures := 0
	for seed := range uint64(seeds) {
		if err := overtaking(actor.NewSimulator(seed)); err != nil {
			t.Fatalf("seed %d without stalls: %v", seed, err)
		}
		if overtaking(stalling(seed)) != nil {
			failures++
		}
	}
	if failures == 0 || failures == seeds {
		t.Errorf("a message was overtaken with %d of %d seeds, want some but not all", failures, seeds)
	}
}
