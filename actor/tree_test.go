package actor_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"eddy/actor"
	"eddy/internal/test/testscale"
)

// actorChain returns the constructor of a chain of actors, each the child of the previous one. bottom constructs the
// last.
func actorChain(levels int, bottom actor.Constructor[int]) actor.Constructor[int] {
	return func(c *actor.Context[int]) actor.Actor[int] {
		if levels == 2 {
			actor.Spawn(c, "c", bottom)
		} else {
			actor.Spawn(c, "c", actorChain(levels-1, bottom))
		}
		return idle{}
	}
}

// idle ignores all messages.
type idle struct{}

func (idle) Receive(*actor.Context[int], int) {}

func newIdle(*actor.Context[int]) actor.Actor[int] { return idle{} }

func TestDeepAndWideIdleTreesStopCleanly(t *testing.T) {
	for name, tree := range map[string]actor.Constructor[int]{
		"1,000 levels": actorChain(1000, newIdle),
		"10,000 children": func(c *actor.Context[int]) actor.Actor[int] {
			for i := range 10_000 {
				actor.Spawn(c, fmt.Sprint("c", i), newIdle)
			}
			return idle{}
		},
	} {
		t.Run(name, func(t *testing.T) {
			onBoth(t, func(t *testing.T, on actor.Executor) {
				sys := actor.NewSystem("n1", on)
				grown := actor.Spawn(sys, "r", tree)
				if d := grown.Send(1); d != actor.Accepted {
					t.Fatalf("a message to the tree is %v, want accepted", d)
				}
				if err := sys.Stop(time.Minute); err != nil {
					t.Errorf("Stop returned %.200v, want nil", err)
				}
			})
		})
	}
}

func TestHungErrorNamesOnlyTheBusyDescendant(t *testing.T) {
	t.Parallel()
	sys := actor.NewSystem("n1", actor.Live())
	hanging := make(chan struct{})
	release := make(chan struct{})
	defer close(release)

	levels := 200
	actor.Spawn(sys, "c", actorChain(levels, func(c *actor.Context[int]) actor.Actor[int] {
		c.Self().Send(1)
		return actor.Func[int](func(*actor.Context[int], int) {
			close(hanging)
			<-release
		})
	}))
	<-hanging

	timeout := 2 * time.Second
	began := sys.Elapsed()
	err := sys.Stop(timeout)
	waited := sys.Elapsed() - began

	var hung *actor.HungError
	if !errors.As(err, &hung) {
		t.Fatalf("Stop returned %v, want a HungError", err)
	}
	if want := strings.Repeat("c/", levels-1) + "c"; !slices.Equal(hung.Paths, []string{want}) {
		t.Errorf("%d paths are named, the first %d long, want the last level alone, %d long",
			len(hung.Paths), len(hung.Paths[0]), len(want))
	}
	if hung.Within > waited {
		t.Errorf("the error reports a wait of %v, want at most the %v that the stop took", hung.Within, waited)
	}
	if least := timeout * 9 / 10; hung.Within < least {
		t.Errorf("the error reports a wait of %v, want at least %v", hung.Within, least)
	}
}

func TestSecondStopShortensDeadlineOfTree(t *testing.T) {
	w := actor.NewSimulator(1)
	sys := actor.NewSystem("n1", w)
	actor.Spawn(sys, "c", actorChain(5, func(c *actor.Context[int]) actor.Actor[int] {
		neverIdle := func(c *actor.Context[int], _ int) { c.Self().Send(1) }
		spawnWith(c, "busy", neverIdle, actor.ServiceTime(time.Millisecond)).Send(1)
		return actor.Func[int](func(*actor.Context[int], int) {})
	}))

	sys.BeginStop(time.Hour)
	w.Run(0)
	expectHung(t, sys.Stop(time.Second), "c/c/c/c/c/busy")
	if w.Elapsed() > time.Second {
		t.Errorf("the second stop took %v, want at most its timeout of 1s", w.Elapsed())
	}
}

func TestStoppedDeliveryIsNeverHandled(t *testing.T) {
	rounds := testscale.Seeds(10, 10, 100)
	for policy, name := range map[actor.Overflow]string{
		actor.Reject:     "reject",
		actor.DropNewest: "drop newest",
		actor.DropOldest: "drop oldest",
		actor.Wait:       "wait",
	} {
		t.Run(name, func(t *testing.T) {
			for range rounds {
				handled := make(map[int]bool) // belongs to the actor until the system has stopped
				sys := actor.NewSystem("s", actor.Live())
				a := actor.Spawn(sys, "a", func(*actor.Context[int]) actor.Actor[int] {
					return actor.Func[int](func(_ *actor.Context[int], n int) { handled[n] = true })
				}, actor.WhenFull(policy), actor.Capacity(4))

				const senders = 3
				rejections := make(chan int, senders)
				for s := range senders {
					go func() {
						for n := s; ; n += senders {
							if a.Send(n) == actor.Stopped {
								rejections <- n
								return
							}
						}
					}()
				}

				a.Stop()
				var rejected []int
				for range senders {
					rejected = append(rejected, <-rejections)
				}
				if err := sys.Stop(time.Minute); err != nil {
					t.Fatalf("Stop returned %v, want nil", err)
				}

				for _, n := range rejected {
					if handled[n] {
						t.Fatalf("message %d was handled, although its Send returned Stopped", n)
					}
				}
			}
		})
	}
}
