package actor_test

import (
	"bytes"
	"fmt"
	"runtime"
	"testing"
	"time"

	"eddy/actor"
	"eddy/internal/test/testscale"
)

func runtimeGoexit() { runtime.Goexit() }

// token travels between the nodes of a small network. Its route of visited actors depends on every interleaving and
// latency.
type token struct {
	from, to string
	route    string
}

func (k token) String() string { return k.from + "->" + k.to + ":" + k.route }

// network delivers tokens with random latencies from the simulator.
type network struct {
	simulator *actor.Simulator
	nodes     map[string]actor.Ref[token]
	names     []string
}

func (n *network) send(k token) {
	delay := time.Duration(1+n.simulator.Rand().IntN(50)) * time.Millisecond
	n.simulator.At(n.simulator.Elapsed()+delay, func() { n.nodes[k.to].Send(k) })
}

// startNode starts a node whose behaviour is sensitive to interleaving. A router hands tokens to workers, the workers
// race to send them to a logger, the logger sends requests to a jobRunner, and a ticker adds further tokens.
func startNode(n *network, name string, hops int) *actor.System {
	sys := actor.NewSystem(name, n.simulator)
	out := actor.Spawn(sys, "out", func(*actor.Context[token]) actor.Actor[token] {
		return actor.Func[token](func(_ *actor.Context[token], k token) { n.send(k) })
	}, actor.WhenFull(actor.Wait), actor.Capacity(2))
	jobRunner := spawnEchoActor(sys, "clerk", actor.Capacity(3))

	type stamped struct {
		k token
		a string
	}
	logger := actor.Spawn(sys, "logger", func(c *actor.Context[stamped]) actor.Actor[stamped] {
		seen := 0
		return actor.Func[stamped](func(c *actor.Context[stamped], m stamped) {
			seen++
			if m.a == "" {
				actor.Ask(c, jobRunner, 20*time.Millisecond,
					func(r actor.Reply[string]) query { return query{m.k.route, r} },
					func(a actor.Answer[string]) stamped { return stamped{m.k, fmt.Sprint("a", a.Err)} })
				return
			}
			if len(m.k.route) < hops {
				to := n.names[c.Rand().IntN(len(n.names))]
				out.Send(token{from: name, to: to, route: m.k.route + fmt.Sprintf("%s%d.", name, seen%10)})
			}
		})
	}, actor.Capacity(4), actor.WhenFull(actor.DropOldest))

	workers := make([]actor.Ref[token], 3)
	for i := range workers {
		workers[i] = actor.Spawn(sys, fmt.Sprintf("worker-%d", i), func(*actor.Context[token]) actor.Actor[token] {
			return actor.Func[token](func(c *actor.Context[token], k token) {
				if c.Rand().IntN(40) == 0 {
					panic("unlucky")
				}
				k.route += fmt.Sprint("w", i)
				logger.Send(stamped{k: k})
			})
		}, actor.Restarts(1000, time.Hour))
	}

	n.nodes[name] = actor.Spawn(sys, "router", func(*actor.Context[token]) actor.Actor[token] {
		return actor.Func[token](func(_ *actor.Context[token], k token) {
			for _, w := range workers {
				w.Send(k)
			}
		})
	})
	actor.SpawnTicker(sys, "ticker", 7*time.Millisecond, token{from: name, to: name, route: "t"}, workers[0])
	return sys
}

func runTraced(seed uint64) []byte {
	var trace bytes.Buffer
	w := actor.NewSimulator(seed)
	w.Trace(&trace)
	n := &network{simulator: w, nodes: map[string]actor.Ref[token]{}, names: []string{"n1", "n2", "n3"}}
	for _, name := range n.names {
		startNode(n, name, 24)
	}
	n.nodes["n1"].Send(token{to: "n1", route: "x"})
	w.Run(120 * time.Millisecond)
	return trace.Bytes()
}

func TestSimulationIsDeterministic(t *testing.T) {
	const linesMin = 1000 // With fewer, the cluster has hardly run.
	seen := map[string]uint64{}
	for seed := range testscale.Sweep(10, 10, 10, 100) {
		first := runTraced(seed)
		second := runTraced(seed)
		if !bytes.Equal(first, second) {
			t.Fatalf("seed %d: two runs differ: %s", seed, firstDifference(first, second))
		}
		if lines := bytes.Count(first, []byte("\n")); lines < linesMin {
			t.Fatalf("seed %d: the trace has %d lines, want at least %d", seed, lines, linesMin)
		}
		if other, ok := seen[string(first)]; ok {
			t.Fatalf("seeds %d and %d give the same interleaving", seed, other)
		}
		seen[string(first)] = seed
	}
}

func TestTraceDoesNotDependOnGOMAXPROCS(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	one := runTraced(7)
	runtime.GOMAXPROCS(2)
	if two := runTraced(7); !bytes.Equal(one, two) {
		t.Errorf("traces differ: %s", firstDifference(one, two))
	}
}

func firstDifference(a, b []byte) string {
	as := bytes.Split(a, []byte("\n"))
	bs := bytes.Split(b, []byte("\n"))
	for i := range min(len(as), len(bs)) {
		if !bytes.Equal(as[i], bs[i]) {
			return fmt.Sprintf("line %d: %q and %q", i+1, as[i], bs[i])
		}
	}
	return fmt.Sprintf("%d and %d lines", len(as), len(bs))
}

func TestSeedsCoverAllSchedulingOrders(t *testing.T) {
	orders := map[string]bool{}
	for seed := range uint64(50) {
		w := actor.NewSimulator(seed)
		sys := actor.NewSystem("n1", w)
		order := ""
		for _, name := range []string{"a", "b", "c"} {
			actor.Spawn(sys, name, func(*actor.Context[int]) actor.Actor[int] {
				return actor.Func[int](func(*actor.Context[int], int) { order += name })
			}).Send(1)
		}
		w.Run(time.Second)
		orders[order] = true
	}

	if len(orders) != 6 {
		t.Errorf("%d of the 6 orders of three actors occur in 50 seeds: %v", len(orders), orders)
	}
}

func TestVirtualTimeJumpsToTheNextEvent(t *testing.T) {
	w := actor.NewSimulator(1)
	sys := actor.NewSystem("n1", w)
	var at []time.Duration
	actor.Spawn(sys, "sleeper", func(c *actor.Context[int]) actor.Actor[int] {
		c.After(time.Hour, 1)
		c.After(time.Minute, 2)
		c.After(2*time.Hour, 3).Cancel()
		return actor.Func[int](func(c *actor.Context[int], _ int) { at = append(at, c.Elapsed()) })
	})

	w.Run(24 * time.Hour)
	if got, want := fmt.Sprint(at), "[1m0s 1h0m0s]"; got != want {
		t.Errorf("the timers fired at %s, want %s", got, want)
	}
	if w.Elapsed() != 24*time.Hour {
		t.Errorf("the simulator is at %v, want 24h", w.Elapsed())
	}
}

// An event can overtake an actor's queued message only if Late is set, and only within that delay.
func TestEventsOvertakeLateActors(t *testing.T) {
	const late, seeds = time.Millisecond, 100
	run := func(late time.Duration) (overtaken int) {
		for seed := range uint64(seeds) {
			s := actor.NewSimulator(seed)
			s.Late(late)
			left := 10
			ref := actor.Spawn(actor.NewSystem("a", s), "loop", func(*actor.Context[int]) actor.Actor[int] {
				return actor.Func[int](func(c *actor.Context[int], n int) {
					left = n
					if n > 0 {
						c.Self().Send(n - 1)
					}
				})
			})
			ref.Send(left)

			for _, at := range []time.Duration{time.Millisecond, 3 * time.Millisecond} {
				s.At(at, func() {
					if left > 0 {
						overtaken++
						if at > time.Millisecond+late {
							t.Errorf("seed %d: the event at %v came before a message that waited since 0", seed, at)
						}
					}
				})
			}
			s.Run(time.Second)
		}
		return overtaken
	}

	if n := run(0); n > 0 {
		t.Errorf("without Late, %d events came before a message that waited, want 0", n)
	}
	if n := run(late); n < seeds/2 {
		t.Errorf("with Late, %d events came before a message that waited, want at least %d", n, seeds/2)
	}
}
