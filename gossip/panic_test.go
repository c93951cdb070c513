package gossip

import (
	"encoding/json"
	"fmt"
	"testing"
	"time"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/nodetest"
	"eddy/internal/base/setting"
	"eddy/internal/test/testscale"
)

// sabotage is a timer message that makes a link or the store panic.
type sabotage struct{ store bool }

func (sabotage) isMessage() {}

// saboteur is a store that handles sabotage.
type saboteur struct {
	*store
	nodes int
}

// linkPanicsEnd is when links stop panicking.
const linkPanicsEnd = 10 * time.Second

func (s saboteur) Receive(c *actor.Context[message], m message) {
	act, isSabotage := m.(sabotage)
	switch {
	case !isSabotage:
		s.store.Receive(c, m)
		return
	case act.store:
		panic("injected")
	case c.Elapsed() < linkPanicsEnd:
		c.After(c.Rand().N(400*time.Millisecond), act)
	}
	// A link panics when it gets a nil command.
	switch peer := c.Rand().IntN(s.nodes); strategy := s.strategy.(type) {
	case *pacedStar:
		if strategy.links.Has(peer) {
			strategy.links.Send(peer, nil)
		}
	case *relayer:
		if strategy.links.Has(peer) {
			strategy.links.Send(peer, nil)
		}
	}
}

// sabotaged returns a cluster of five nodes. The first store of each calls plan to schedule its sabotage.
func sabotaged(
	t *testing.T, seed uint64, config Config, plan func(c *actor.Context[message], id string),
) *nodetest.Cluster {
	newSaboteur := func(
		c *actor.Context[message], n *node.Node, config Config, saved savedState, field string,
	) actor.Actor[message] {
		if c.Restarts() == 0 {
			plan(c, n.ID())
		}
		return saboteur{newStore(c, n, config, saved, field).(*store), len(n.IDs())}
	}
	service := func(n *node.Node) error { return serve(n, config, "broadcast", "messages", newSaboteur) }
	c := nodetest.New(t, seed, service, 5)
	c.AllowPanics = true
	return c
}

// addValues adds the values from first to last through all nodes in turn, one every 50 ms.
func addValues(c *nodetest.Cluster, first, last int) {
	for i := first; i <= last; i++ {
		c.Must(c.IDs[i%len(c.IDs)], fmt.Sprintf(`"type":"broadcast","message":%d`, i))
		c.Run(50 * time.Millisecond)
	}
}

// countValues returns the number of values in a node's reply to a read.
func countValues(t *testing.T, c *nodetest.Cluster, id string) int {
	t.Helper()
	messages := c.Must(id, `"type":"read"`).Body["messages"]
	var all []json.RawMessage
	if err := json.Unmarshal(messages, &all); err != nil {
		t.Errorf("%s returned %s, want a JSON array: %v", id, messages, err)
	}
	return len(all)
}

// expectValues checks that every node has the given number of values.
func expectValues(t *testing.T, c *nodetest.Cluster, want int) {
	t.Helper()
	for _, id := range c.IDs {
		if got := countValues(t, c, id); got != want {
			t.Errorf("%s has %d values, want %d", id, got, want)
		}
	}
}

// restarts returns how often the stores and the links have restarted.
func restarts(c *nodetest.Cluster) (stores, links int) {
	for _, id := range c.IDs {
		for _, s := range c.Nodes[id].Stats() {
			if s.Path == "gossip" {
				stores += s.Restarts
			} else {
				links += s.Restarts
			}
		}
	}
	return stores, links
}

func TestPanicsOfLinksLoseNoValues(t *testing.T) {
	const values, minRestarts = 200, 10
	for name, config := range map[string]Config{
		"batch": {}, "flood": {Dissemination: Flood}, "paced": {Dissemination: Paced},
		"paced, clusters": {Dissemination: Paced, Topology: "clusters:2", Mailbox: 1},
	} {
		for seed := range testscale.Sweep(1, 2, 5, 20) {
			t.Run(fmt.Sprint(name, ", seed ", seed), func(t *testing.T) {
				c := sabotaged(t, seed, config, func(c *actor.Context[message], _ string) { c.After(0, sabotage{}) })
				c.Cut = func(_, _ string) bool { return c.Simulator.Rand().IntN(10) == 0 }
				addValues(c, 1, values)
				c.Run(20 * time.Second)

				expectValues(t, c, values)
				stores, links := restarts(c)
				if stores > 0 {
					t.Errorf("stores have restarted %d times, want never", stores)
				}
				if links < minRestarts {
					t.Errorf("links have restarted %d times, want at least %d", links, minRestarts)
				}
			})
		}
	}
}

func TestStoreGetsItsValuesBackAfterAPanic(t *testing.T) {
	for _, config := range WithStrategies(setting.DiskLoss, map[string]Config{}) {
		for _, victim := range []string{"n0", "n3"} {
			t.Logf("strategy %q, %s panics", config.Dissemination, victim)
			c := sabotaged(t, 1, config, func(c *actor.Context[message], id string) {
				if id == victim {
					c.After(8*time.Second, sabotage{store: true})
				}
			})

			addValues(c, 1, 50)
			c.Run(6 * time.Second)
			addValues(c, 51, 100)
			c.Run(10 * time.Second)

			expectValues(t, c, 100)
			if stores, _ := restarts(c); stores != 1 {
				t.Errorf("stores have restarted %d times, want once", stores)
			}
		}
	}
}
