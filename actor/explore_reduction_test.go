// These searches run in the simulator alone, so the race detector would only make them slower.

//go:build !race

package actor_test

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"hash/fnv"
	"maps"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"eddy/actor"
	"eddy/internal/test/testscale"
)

// drawnProgram is a small program whose actors choose their actions from a hash of all that has happened to them. Any
// difference in what an actor sees therefore shows in its history.
type drawnProgram struct {
	seed      uint64
	actions   []int // the kinds of actions that it uses
	refs      []actor.Ref[note]
	histories []*[]string
}

type note struct {
	text  string
	depth int // how many more generations of messages may follow
	reply actor.Reply[string]
}

type drawnActor struct {
	*drawnProgram
	c       *actor.Context[note]
	history *[]string
	timer   actor.Timer
}

type idlingActor struct{ *drawnActor }

func (a idlingActor) Idle() { a.remember("idle") }

func (a *drawnActor) remember(what ...any) { *a.history = append(*a.history, fmt.Sprint(what...)) }

func (a *drawnActor) Stopped() { a.remember("stopped") }

// The kinds of actions. They are drawn by number, so their order determines the program of a seed.
const (
	actionSend    = iota
	actionSendToo // makes a send twice as likely as another action
	actionAsk
	actionSetTimer
	actionCancelTimer
	actionStopSelf
	actionStopOther
	actionPanic
	actionWatch
	actionDo
	actionSpawn
	actionSendToSelf
	actionCleanup
	actionTicker
	actionSetLongTimer
	actionStopChild
	actionBurst

	kindsOfActions
	kindsOfSmallActions = actionTicker // the others take too many steps for an unreduced search
)

func (a *drawnActor) Receive(c *actor.Context[note], m note) {
	a.remember(m.text, "@", c.Elapsed())

	h := fnv.New64a()
	fmt.Fprint(h, *a.history)
	random := rand.New(rand.NewPCG(a.seed, h.Sum64()))
	defer m.reply.Send(c.Path())
	if m.depth == 0 {
		return
	}

	derived := func(what ...any) note { return note{text: fmt.Sprint(what...), depth: m.depth - 1} }
	for range 1 + random.IntN(2) {
		next := derived(c.Path(), len(*a.history))
		to := a.refs[random.IntN(len(a.refs))]
		soon := time.Duration(random.IntN(4)) * 40 * time.Millisecond

		switch a.actions[random.IntN(len(a.actions))] {
		case actionSend, actionSendToo:
			a.remember(to.Send(next))
		case actionAsk:
			build := func(r actor.Reply[string]) note {
				next.reply = r
				return next
			}
			actor.Ask(c, to, soon, build, func(reply actor.Answer[string]) note {
				return note{text: fmt.Sprint(reply.Value, reply.Err != nil)}
			})
		case actionSetTimer:
			a.timer = c.After(soon, next)
		case actionCancelTimer:
			a.remember(a.timer.Cancel())
		case actionStopSelf:
			c.Stop()
		case actionStopOther:
			a.remember(to.Stop())
		case actionPanic:
			panic("drawn")
		case actionWatch:
			actor.Watch(c, to, func(e actor.Ended) note {
				return note{text: fmt.Sprint("ended ", e.Path, e.Err != nil)}
			})
		case actionDo:
			work := func(context.Context) (int, error) { return 0, nil }
			actor.Do(c, work, func(actor.Answer[int]) note { return next })
		case actionSpawn:
			a.remember("child")
			actor.Spawn(c, fmt.Sprint(len(*a.history)), func(*actor.Context[note]) actor.Actor[note] {
				to.Send(next)
				return actor.Func[note](func(*actor.Context[note], note) {})
			})
		case actionSendToSelf:
			a.remember(c.Self().Send(next))
		case actionCleanup:
			c.Cleanup(func() { a.remember("cleanup", to.Send(note{text: "cleaned"})) })
		case actionTicker:
			a.remember("ticker")
			name := fmt.Sprint(len(*a.history))
			ticker := actor.SpawnTicker(c, name, 400*time.Millisecond, note{text: "tick"}, to, to)
			if soon == 0 {
				ticker.Stop()
			}
		case actionSetLongTimer: // Only a wait before the second of two such timers can swap them.
			a.timer = c.After(500*time.Millisecond+soon, note{text: next.text})
		case actionStopChild:
			a.spawnChild(random, to).Stop()
		case actionBurst:
			for range 3 {
				a.remember(to.Send(note{text: next.text}))
			}
		}
	}
}

// The kinds of children. A kind without a name only stops.
const (
	childReusesName = iota
	childPanicsAlone
	childPanicsForAll
	childPanics
	childSendsInCleanup
	childSendsInCleanupToo
	childPanicsInCleanup

	kindsOfChildren = 10
)

// spawnChild spawns an actor that terminates at its first message. It may fail, send a last message, or reuse a name.
func (a *drawnActor) spawnChild(random *rand.Rand, to actor.Ref[note]) actor.Ref[note] {
	a.remember("child")
	name := fmt.Sprint(len(*a.history))
	kind := random.IntN(kindsOfChildren)

	opts := []actor.Option{actor.Restarts(0, time.Hour)}
	switch kind {
	case childReusesName:
		name = "reused"
	case childPanicsAlone:
		opts = append(opts, actor.EndsAlone())
	case childPanicsForAll:
		opts = []actor.Option{actor.OneForAll()}
	}

	return actor.Spawn(a.c, name, func(c *actor.Context[note]) actor.Actor[note] {
		switch kind {
		case childSendsInCleanup, childSendsInCleanupToo:
			c.Cleanup(func() { to.Send(note{text: c.Path()}) })
		case childPanicsInCleanup:
			c.Cleanup(func() { panic(c.Path()) })
		}
		return actor.Func[note](func(c *actor.Context[note], _ note) {
			switch kind {
			case childPanicsAlone, childPanicsForAll, childPanics:
				panic(c.Path())
			}
			c.Stop()
		})
	}, opts...)
}

// runDrawnFamily is like runDrawn, for a program in which children terminate while their parent does something else.
func runDrawnFamily(sim *actor.Simulator, seed uint64) string {
	random := rand.New(rand.NewPCG(seed, 1))
	first := []int{actionSend, actionStopSelf, actionPanic, actionStopChild}[random.IntN(4)]
	p := &drawnProgram{seed: seed, actions: []int{first, random.IntN(kindsOfActions)}}
	sys := actor.NewSystem("s", sim, actor.WithObserver(nil))
	opts := []actor.Option{actor.EndsAlone(), actor.Restarts(random.IntN(2), time.Hour)}
	if random.IntN(5) == 0 {
		opts = append(opts, actor.StopInReverse())
	}

	var history []string
	var children []actor.Ref[note]
	idles := random.IntN(5) == 0
	count := 1 + random.IntN(3)
	sim.Run(0)
	parent := actor.Spawn(sys, "parent", func(c *actor.Context[note]) actor.Actor[note] {
		a := &drawnActor{drawnProgram: p, c: c, history: &history}
		a.remember("start")
		for len(children) < count {
			children = append(children, a.spawnChild(random, c.Self()))
		}
		if idles {
			return idlingActor{a}
		}
		return a
	}, opts...)
	p.refs = append(p.refs, parent)
	sim.Run(0)

	var results []any
	for _, child := range children[:random.IntN(len(children)+1)] {
		results = append(results, child.Send(note{}))
	}
	for range random.IntN(3) {
		results = append(results, parent.Send(note{text: "work", depth: random.IntN(2)}))
	}

	if random.IntN(4) > 0 {
		sim.Run(time.Second)
	}
	timeout := []time.Duration{50 * time.Millisecond, time.Second, time.Second, time.Second}[random.IntN(4)]
	err := sys.Stop(timeout)
	return fmt.Sprint(results, history, err)
}

// The sizes of a drawn program.
const (
	smallProgram = false
	largeProgram = true
)

// runDrawn runs the program of a seed, and returns the histories of its actors and of the test.
func runDrawn(sim *actor.Simulator, seed uint64, large bool) string {
	random := rand.New(rand.NewPCG(seed, 0))
	p := &drawnProgram{seed: seed, actions: []int{actionSend}}
	for range 3 {
		p.actions = append(p.actions, random.IntN(kindsOfSmallActions))
	}
	if large {
		p.actions = p.actions[2:]
		for range 2 {
			p.actions = append(p.actions, kindsOfSmallActions+random.IntN(kindsOfActions-kindsOfSmallActions))
		}
	}

	sys := actor.NewSystem("s", sim, actor.WithObserver(nil))
	for i := range 2 + random.IntN(2) {
		sim.Run(0)
		history := new([]string)
		idles := random.IntN(4) == 0
		opts := []actor.Option{actor.EndsAlone(), actor.Restarts(random.IntN(2), time.Hour)}
		if random.IntN(3) == 0 || large {
			policies := []actor.Overflow{actor.Reject, actor.DropOldest, actor.Wait, actor.Grow, actor.Grow}
			capacity := 1 + random.IntN(2)
			opts = append(opts, actor.Capacity(capacity), actor.WhenFull(policies[random.IntN(len(policies))]))
		}
		if random.IntN(3) == 0 {
			opts = append(opts, actor.Backoff(30*time.Millisecond, time.Second))
		}

		p.histories = append(p.histories, history)
		p.refs = append(p.refs, actor.Spawn(sys, fmt.Sprint("a", i), func(c *actor.Context[note]) actor.Actor[note] {
			a := &drawnActor{drawnProgram: p, c: c, history: history}
			a.remember("start")
			if idles {
				return idlingActor{a}
			}
			return a
		}, opts...))
	}

	var outcome strings.Builder
	printHistories := func() {
		for _, h := range p.histories {
			fmt.Fprintln(&outcome, *h)
		}
	}

	if random.IntN(4) > 0 {
		sim.Run(0)
	}
	fmt.Fprintln(&outcome, p.refs[0].Send(note{text: "first", depth: 1 + random.IntN(2)}))
	second := note{text: "second", depth: 1}
	switch random.IntN(4) {
	case 0:
		_, err := actor.Call(p.refs[1], 50*time.Millisecond, func(r actor.Reply[string]) note {
			second.reply = r
			return second
		})
		fmt.Fprintln(&outcome, errors.Is(err, actor.ErrTimeout), err != nil)
		printHistories()
		if random.IntN(2) == 0 {
			return outcome.String()
		}
	case 1:
		fmt.Fprintln(&outcome, p.refs[1].SendWait(second))
		if large {
			fmt.Fprintln(&outcome, p.refs[0].Send(note{text: "third"}))
		}
	case 2:
		fmt.Fprintln(&outcome, p.refs[1].Send(second))
	}

	sim.Run(time.Second)
	if large && random.IntN(4) == 0 {
		fmt.Fprintln(&outcome, sys.Stop(time.Second))
	}
	printHistories()
	return outcome.String()
}

var drawnPrograms = flag.Int("programs", 0,
	"number of programs on which to compare the reduced search with the unreduced one")

// The limits of the two searches that are compared.
const (
	reducedRuns   = 400
	unreducedRuns = 1500
)

// finalStates explores a drawn program. finished is false if the search has reached its bounds.
func finalStates(
	t *testing.T, bounds actor.Bounds, run func(*actor.Simulator) string,
) (found map[string]bool, orders int, finished bool) {
	found = make(map[string]bool)
	var inner tester
	result := actor.Explore(&inner, bounds, func(sim *actor.Simulator) error {
		found[run(sim)] = true
		return nil
	})

	if inner.Failed() {
		if !strings.HasPrefix(inner.errors[0], "deadlock") {
			t.Fatalf("Explore reported %q, want a deadlock or no error", inner.errors[0])
		}
		found = map[string]bool{"deadlock": true}
	}
	return found, result.Orders, !strings.Contains(result.NotCovered, "random orders")
}

func TestTheReducedSearchReachesTheSameFinalStates(t *testing.T) {
	var programs, compared, varied, saved int
	for seed := range uint64(cmp.Or(*drawnPrograms, int(testscale.Size(40, 40, 40, 150)))) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			programs++
			run := func(sim *actor.Simulator) string { return runDrawn(sim, seed, smallProgram) }
			reduced, few, finished := finalStates(t, actor.Bounds{Runs: reducedRuns}, run)
			if !finished {
				return
			}

			all, many, finished := finalStates(t, actor.Bounds{Unreduced: true, Runs: unreducedRuns}, run)
			if reduced["deadlock"] && !finished {
				return
			}
			for outcome := range all { // Even an incomplete search must find nothing else.
				if !reduced[outcome] {
					t.Fatalf("the reduced search, with %d orders, has missed:\n%s", few, outcome)
				}
			}

			if !finished {
				return
			}
			if !maps.Equal(reduced, all) {
				t.Fatalf("the reduced search has %d final states, and the unreduced one %d", len(reduced), len(all))
			}

			compared++
			varied += min(len(all)-1, 1)
			saved += min(many-few, 1)
		})
	}

	t.Logf("%d of %d programs were compared in full; %d have several final states, and the reduction saved runs in %d",
		compared, programs, varied, saved)
	if varied < programs/8 {
		t.Errorf("%d programs have several final states, want at least %d", varied, programs/8)
	}
	if saved < programs/8 {
		t.Errorf("the reduction saved runs in %d programs, want at least %d", saved, programs/8)
	}
}

// These programs are too large for an unreduced search, so simple and random orders stand in for it.
func TestTheReducedSearchReachesTheFinalStatesOfSamples(t *testing.T) {
	for name, program := range map[string]func(*actor.Simulator, uint64) string{
		"large":  func(sim *actor.Simulator, seed uint64) string { return runDrawn(sim, seed, largeProgram) },
		"family": runDrawnFamily,
	} {
		var programs, varied int
		for seed := range uint64(cmp.Or(*drawnPrograms/2, int(testscale.Size(20, 20, 20, 30)))) {
			t.Run(fmt.Sprint(name, seed), func(t *testing.T) {
				programs++
				run := func(sim *actor.Simulator) string { return program(sim, seed) }
				reduced, orders, finished := finalStates(t, actor.Bounds{Runs: reducedRuns}, run)
				if !finished || reduced["deadlock"] {
					return
				}

				sampled, _, _ := finalStates(t, actor.Bounds{Unreduced: true, Steps: 1, Runs: unreducedRuns}, run)
				for outcome := range sampled {
					if !reduced[outcome] {
						t.Fatalf("the reduced search, with %d orders, has missed:\n%s", orders, outcome)
					}
				}
				varied += min(len(sampled)-1, 1)
			})
		}

		t.Logf("%s: %d of %d programs were compared and have several final states", name, varied, programs)
		if varied < programs/8 {
			t.Errorf("%s: %d programs have several final states, want at least %d", name, varied, programs/8)
		}
	}
}
