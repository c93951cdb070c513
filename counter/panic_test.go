package counter

import (
	"fmt"
	"testing"
	"time"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/nodetest"
	"eddy/internal/test/testscale"
)

// sabotage is a timer message that makes the counter panic, or a link about every 200 ms for 10 s.
type sabotage struct{ counter bool }

func (s sabotage) applyToCRDT(r *crdtCounter, c *actor.Context[crdtMessage]) {
	if s.counter {
		panic("injected")
	}
	if peer := c.Rand().IntN(len(r.node.IDs())); r.links.Has(peer) {
		r.links.Send(peer, nil) // a link panics when it gets a nil command
	}
	if c.Elapsed() < 10*time.Second {
		c.After(c.Rand().N(400*ms), s)
	}
}

// sabotaged returns a cluster of four nodes. The first counter of each calls plan to schedule its sabotage.
func sabotaged(t *testing.T, seed uint64, config Config, plan func(c *actor.Context[crdtMessage], id string)) *lab {
	config, err := config.withDefaults()
	if err != nil {
		t.Fatal(err)
	}

	newCounter := func(
		c *actor.Context[crdtMessage], n *node.Node, config Config, s *saved[crdtMessage],
	) actor.Actor[crdtMessage] {
		if c.Restarts() == 0 {
			plan(c, n.ID())
		}
		return newCRDTCounter(c, n, config, s)
	}
	service := func(n *node.Node) error {
		node.Route[stateMessage](n, stateType, spawn(n, config, &saved[crdtMessage]{}, newCounter))
		return nil
	}
	c := nodetest.New(t, seed, service, 4)
	c.AllowPanics = true
	return &lab{c, t}
}

// addOnes adds 1 the given number of times, through all nodes in turn, once every 100 ms.
func (l *lab) addOnes(times int) {
	for i := range times {
		l.add(l.IDs[i%len(l.IDs)], 1)
		l.Run(100 * ms)
	}
}

// restarts returns how often the counters and the links have restarted.
func (l *lab) restarts() (counters, links int) {
	for _, id := range l.IDs {
		for _, s := range l.Nodes[id].Stats() {
			if s.Path == "counter" {
				counters += s.Restarts
			} else {
				links += s.Restarts
			}
		}
	}
	return counters, links
}

func TestPanicsOfLinksLoseNoAdds(t *testing.T) {
	const minRestarts = 10
	for _, topology := range []string{Star, Mesh} {
		for seed := range testscale.Sweep(1, 3, 10, 20) {
			t.Run(fmt.Sprint(topology, ", seed ", seed), func(t *testing.T) {
				l := sabotaged(t, seed, Config{Topology: topology}, func(c *actor.Context[crdtMessage], _ string) {
					c.After(0, sabotage{})
				})
				l.Cut = func(_, _ string) bool { return l.Simulator.Rand().IntN(10) == 0 }
				l.addOnes(100)
				l.Run(30 * time.Second)

				l.expectReads("100")
				counters, links := l.restarts()
				if counters > 0 {
					t.Errorf("counters have restarted %d times, want never", counters)
				}
				if links < minRestarts {
					t.Errorf("links have restarted %d times, want at least %d", links, minRestarts)
				}
			})
		}
	}
}

func TestCounterGetsItsShardsBackAfterAPanic(t *testing.T) {
	for _, victim := range []string{"n0", "n3"} {
		l := sabotaged(t, 1, Config{}, func(c *actor.Context[crdtMessage], id string) {
			if id == victim {
				c.After(8*time.Second, sabotage{counter: true})
			}
		})

		l.addOnes(20)
		l.Run(7 * time.Second)
		l.addOnes(20)
		l.Run(10 * time.Second)

		l.expectReads("40")
		if counters, _ := l.restarts(); counters != 1 {
			t.Errorf("counters have restarted %d times, want once", counters)
		}
	}
}
