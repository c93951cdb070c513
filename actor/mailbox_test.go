package actor_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"eddy/actor"
)

// gated is an actor that blocks on its first message until a gate opens, so that its mailbox can be filled.
type gated struct {
	entered  chan struct{}
	gate     chan struct{}
	received []int
}

func (g *gated) Receive(_ *actor.Context[numbered], m numbered) {
	if m.n == 0 {
		close(g.entered)
		<-g.gate
	}
	g.received = append(g.received, m.n)
	m.reply.Send(fmt.Sprint(g.received))
}

type numbered struct {
	n          int
	reply      actor.Reply[string]
	rejections chan<- error
}

func (m numbered) Refuse(cause error) {
	if m.rejections != nil {
		m.rejections <- cause
	}
}

// fillGated sends 0 to block the actor, and then sends 1 to 5 to its mailbox, which has capacity 3.
func fillGated(
	t *testing.T, policy actor.Overflow, rejections chan<- error,
) (deliveries string, ref actor.Ref[numbered], g *gated, sys *actor.System) {
	t.Helper()
	sys = actor.NewSystem("n1", actor.Live())
	g = &gated{entered: make(chan struct{}), gate: make(chan struct{})}
	ref = actor.Spawn(sys, "gated", func(*actor.Context[numbered]) actor.Actor[numbered] { return g },
		actor.Capacity(3), actor.WhenFull(policy))
	ref.Send(numbered{n: 0})
	<-g.entered

	var all []string
	for n := 1; n <= 5; n++ {
		all = append(all, ref.Send(numbered{n: n, rejections: rejections}).String())
	}
	return strings.Join(all, " "), ref, g, sys
}

func rejectedBy(sys *actor.System, path string) int {
	for _, s := range sys.Stats() {
		if s.Path == path {
			return s.Rejected
		}
	}
	return -1
}

func TestFullMailboxAppliesOverflowPolicy(t *testing.T) {
	for _, c := range []struct {
		policy     actor.Overflow
		deliveries string
		received   string
		notified   int
	}{
		{actor.Reject, "accepted accepted accepted rejected rejected", "[0 1 2 3]", 0},
		{actor.DropNewest, "accepted accepted accepted dropped dropped", "[0 1 2 3]", 0},
		{actor.DropOldest, "accepted accepted accepted accepted accepted", "[0 3 4 5]", 2},
	} {
		rejections := make(chan error, 5)
		deliveries, _, g, sys := fillGated(t, c.policy, rejections)
		if deliveries != c.deliveries {
			t.Errorf("policy %d: %s, want %s", c.policy, deliveries, c.deliveries)
		}

		close(g.gate)
		if n := rejectedBy(sys, "gated"); n != 2 {
			t.Errorf("policy %d: %d rejections counted, want 2", c.policy, n)
		}

		stop(t, sys)
		if received := fmt.Sprint(g.received); received != c.received {
			t.Errorf("policy %d: the actor received %s, want %s", c.policy, received, c.received)
		}
		if len(rejections) != c.notified {
			t.Errorf("policy %d: Refuse was called for %d messages, want %d", c.policy, len(rejections), c.notified)
		}
	}
}

func TestWaitPolicyBlocksSenders(t *testing.T) {
	const messages = 100
	onBoth(t, func(t *testing.T, on actor.Executor) {
		sys := actor.NewSystem("n1", on)
		defer stop(t, sys)
		var received []int
		sink := actor.Spawn(sys, "sink", func(*actor.Context[int]) actor.Actor[int] {
			return actor.Func[int](func(_ *actor.Context[int], n int) { received = append(received, n) })
		}, actor.Capacity(2), actor.WhenFull(actor.Wait))
		source := actor.Spawn(sys, "source", func(*actor.Context[query]) actor.Actor[query] {
			return actor.Func[query](func(_ *actor.Context[query], m query) {
				for n := range messages {
					if d := sink.Send(n); d != actor.Accepted {
						t.Errorf("message %d is %v, want accepted", n, d)
					}
				}
				m.reply.Send("sent")
			})
		})

		mustCall(t, source, "go")
		stop(t, sys)
		if len(received) != messages {
			t.Fatalf("the sink received %v, want %d messages", received, messages)
		}
		if last := received[messages-1]; last != messages-1 {
			t.Errorf("the last message is %d, want %d", last, messages-1)
		}
	})
}

func TestSendWaitBlocksOnFullMailbox(t *testing.T) {
	const messages = 1000
	onBoth(t, func(t *testing.T, on actor.Executor) {
		sys := actor.NewSystem("n1", on)
		received := 0
		ref := actor.Spawn(sys, "slow", func(*actor.Context[int]) actor.Actor[int] {
			return actor.Func[int](func(*actor.Context[int], int) { received++ })
		}, actor.Capacity(1))

		for n := range messages {
			if d := ref.SendWait(n); d != actor.Accepted {
				t.Fatalf("message %d is %v, want accepted", n, d)
			}
		}

		stop(t, sys)
		if received != messages {
			t.Errorf("the actor received %d messages, want %d", received, messages)
		}
	})
}

func TestStopWithFullMailbox(t *testing.T) {
	_, ref, g, sys := fillGated(t, actor.Reject, nil)
	ref.Stop()
	close(g.gate)
	stop(t, sys)
	if got, want := fmt.Sprint(g.received), "[0 1 2 3]"; got != want {
		t.Errorf("the actor received %s before it terminated, want %s", got, want)
	}
}

func TestStatsCountMessagesAndRestarts(t *testing.T) {
	onBoth(t, func(t *testing.T, on actor.Executor) {
		sys := actor.NewSystem("n1", on)
		defer stop(t, sys)
		parent := actor.Spawn(sys, "parent", func(c *actor.Context[query]) actor.Actor[query] {
			spawnEchoActor(c, "link/n7")
			return &echoActor{}
		})

		for range 3 {
			mustCall(t, parent, "hello")
		}
		_ = callError(parent, "panic")
		mustCall(t, parent, "hello")

		var paths []string
		for _, s := range sys.Stats() {
			paths = append(paths, s.Path)
			if s.Path != "parent" {
				continue
			}
			if s.Received != 5 {
				t.Errorf("Received is %d, want 5", s.Received)
			}
			if s.Restarts != 1 {
				t.Errorf("Restarts is %d, want 1", s.Restarts)
			}
			if s.Deepest < 1 {
				t.Errorf("Deepest is %d, want at least 1", s.Deepest)
			}
		}
		if got, want := strings.Join(paths, " "), "parent parent/link/n7"; got != want {
			t.Errorf("the actors are %q, want %q", got, want)
		}
	})
}

func TestSpawnPanicsOnDuplicateOrInvalidName(t *testing.T) {
	sys := actor.NewSystem("n1", actor.NewSimulator(1))
	spawnEchoActor(sys, "p")
	for _, name := range []string{"p", "", "/p", "p/"} {
		func() {
			defer func() {
				if recover() == nil {
					t.Errorf("a second actor, or one without a name, was spawned as %q", name)
				}
			}()
			spawnEchoActor(sys, name)
		}()
	}
}

func TestSpawnInTerminatedSystemReturnsStoppedRef(t *testing.T) {
	onBoth(t, func(t *testing.T, on actor.Executor) {
		sys := actor.NewSystem("n1", on)
		stop(t, sys)
		if d := spawnEchoActor(sys, "late").Send(query{what: "hello"}); d != actor.Stopped {
			t.Errorf("a message to the new actor is %v, want stopped", d)
		}
	})
}

func TestTickerTicksOnceOnRequest(t *testing.T) {
	w := actor.NewSimulator(1)
	sys := actor.NewSystem("n1", w)
	var at []time.Duration
	ref := actor.Spawn(sys, "p", func(*actor.Context[string]) actor.Actor[string] {
		return actor.Func[string](func(c *actor.Context[string], _ string) { at = append(at, c.Elapsed()) })
	})
	ticker := actor.SpawnTicker(sys, "ticker", 100*time.Millisecond, "tick", ref)

	for _, delay := range []time.Duration{300 * time.Millisecond, 0, -time.Second} {
		ticker.Send(actor.Pace{Every: delay, Once: true})
		w.Run(time.Second)
	}
	if got, want := fmt.Sprint(at), "[300ms 1s 2s]"; got != want {
		t.Errorf("the ticks came at %s, want %s", got, want)
	}
}

func TestTickerIntervalCanChange(t *testing.T) {
	w := actor.NewSimulator(1)
	sys := actor.NewSystem("n1", w)
	var at []time.Duration
	ref := actor.Spawn(sys, "p", func(*actor.Context[string]) actor.Actor[string] {
		return actor.Func[string](func(c *actor.Context[string], _ string) { at = append(at, c.Elapsed()) })
	})
	ticker := actor.SpawnTicker(sys, "ticker", 100*time.Millisecond, "tick", ref)

	w.Run(250 * time.Millisecond)
	ticker.Send(actor.Pace{Every: 40 * time.Millisecond})
	w.Run(100 * time.Millisecond)
	ticker.Send(actor.Pace{})
	w.Run(time.Hour)

	if got, want := fmt.Sprint(at), "[100ms 200ms 290ms 330ms]"; got != want {
		t.Errorf("the ticks came at %s, want %s", got, want)
	}
}
