package gossip

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"eddy/actor/node/journal"
	"eddy/actor/node/nodetest"
	"eddy/internal/test/testscale"
)

// valuesBeforeKill is the number of values that restarted adds.
const valuesBeforeKill = 301

// restarted spreads values over five nodes for 30 s, kills some nodes, and restarts them on their disks or on new ones.
// It returns how many values the nodes sent each other after that. The last value is in flight when the nodes are
// killed.
func restarted(t *testing.T, config Config, killed []string, newDisk bool) (sent int) {
	config.Journal = journal.Options{Dir: "simulated"}
	c := nodetest.Empty(t, 1, Broadcast(config))
	c.IDs = []string{"n0", "n1", "n2", "n3", "n4"}
	c.StartAll()

	const last = valuesBeforeKill - 1
	for i := range last {
		c.Must(c.IDs[i%5], fmt.Sprintf(`"type":"broadcast","message":%d`, i))
		c.Run(100 * time.Millisecond)
	}
	if newDisk {
		c.Run(10 * time.Second) // otherwise values that only the old disk had are lost
	}
	c.Must("n1", fmt.Sprintf(`"type":"broadcast","message":%d`, last))

	for _, id := range killed {
		c.Kill(id)
		if newDisk {
			delete(c.Disks, id)
		}
	}

	c.OnMessage = func(m *nodetest.Message) {
		var values []json.RawMessage
		if raw := m.Body["values"]; raw != nil {
			if err := json.Unmarshal(raw, &values); err != nil {
				t.Errorf("got the values %s, want a JSON array: %v", raw, err)
			}
		}
		sent += len(values)
	}
	for _, id := range killed {
		c.Start(id)
	}
	c.Run(20 * time.Second)

	for _, id := range c.IDs {
		if got := countValues(t, c, id); got != valuesBeforeKill {
			t.Errorf("%s, %v killed: %s has %d values, want %d",
				config.Dissemination, killed, id, got, valuesBeforeKill)
		}
	}
	return sent
}

// After a restart, nodes with disks send each other only the values of the last few seconds, not the whole set.
func TestRestartedNodesSendOnlyRecentData(t *testing.T) {
	const sameDisk, newDisk = false, true
	const maxSentPerNode = 100
	all := []string{"n0", "n1", "n2", "n3", "n4"}
	for _, config := range testscale.Cases([]Config{
		{}, {Topology: "mesh"}, {Dissemination: Paced}, {Dissemination: Flood},
		{Dissemination: Flood, Topology: "mesh", Ack: AckCumulative}, {Dissemination: Origin}, {Dissemination: Detour},
	}, 3) {
		filled, err := config.withDefaults()
		if err != nil {
			t.Fatal(err)
		}
		name := fmt.Sprintf("%s, %s, --ack %s", filled.Dissemination, filled.Topology, filled.Ack)

		for _, killed := range [][]string{{"n0"}, {"n2"}, all} {
			sent := restarted(t, config, killed, sameDisk)
			t.Logf("%s, %v killed: %d values were sent after the restart", name, killed, sent)
			if most := maxSentPerNode * len(killed); sent < 1 || sent > most {
				t.Errorf("%s, %v killed: %d values were sent after the restart, want 1 to %d", name, killed, sent, most)
			}
		}

		if sent := restarted(t, config, []string{"n2"}, newDisk); sent < valuesBeforeKill {
			t.Errorf("%s: a new disk was sent %d values, want at least %d", name, sent, valuesBeforeKill)
		}
	}
}

// After all nodes are killed, one restarts before the others. Its messages to them are lost, and it retransmits as soon
// as they reply.
func TestClusterConvergesWithinASecondAfterAllNodesRestart(t *testing.T) {
	for _, config := range []Config{
		{}, {Topology: "mesh"}, {Dissemination: Paced}, {Dissemination: Flood, Topology: "mesh", Ack: AckCumulative},
	} {
		for _, first := range []string{"n0", "n4"} {
			c := nodetest.Empty(t, 1, Broadcast(config))
			c.IDs = []string{"n0", "n1", "n2", "n3", "n4"}
			c.StartAll()
			for _, id := range c.IDs {
				c.Must(id, `"type":"topology","topology":{}`)
			}
			c.Run(time.Second)

			for _, id := range c.IDs {
				c.Kill(id)
			}
			c.Start(first)
			c.Must(first, `"type":"broadcast","message":7`)
			c.Run(300 * time.Millisecond)

			for _, id := range c.IDs {
				if id != first {
					c.Start(id)
					c.Must(id, `"type":"read"`)
				}
			}
			c.Run(time.Second)

			for _, id := range c.IDs {
				if got := c.Must(id, `"type":"read"`).Text("messages"); got != "[7]" {
					t.Errorf("%s %s, %s first: %s has %s after a second, want [7]",
						config.Dissemination, config.Topology, first, id, got)
				}
			}
		}
	}
}

// Values from clients and from peers enter the log at different times, and all of them must reach the journal.
func TestRestartedNodeHasAllItsValues(t *testing.T) {
	read := func(c *nodetest.Cluster, id string) string {
		values := strings.Split(strings.Trim(c.Must(id, `"type":"read"`).Text("messages"), "[]"), ",")
		slices.Sort(values)
		return fmt.Sprint(values)
	}

	for seed := range testscale.Seeds(5, 5, 20) {
		c := nodetest.Empty(t, seed, Broadcast(Config{
			Dissemination: Flood, Topology: "mesh", Ack: AckCumulative,
			Journal: journal.Options{
				Dir: "simulated", SyncLatency: 30 * time.Millisecond, SnapshotBytes: int64(500 + 500*(seed%4)),
			},
		}))
		c.IDs = []string{"n0", "n1", "n2"}
		c.StartAll()

		rng := c.Simulator.Rand()
		for range 4 {
			for range 60 { // some values reach two nodes concurrently
				c.Ask(c.IDs[rng.IntN(3)], fmt.Sprintf(`"type":"broadcast","message":%d`, rng.IntN(300)))
				c.Run(time.Duration(rng.IntN(12)) * time.Millisecond)
			}
			c.Run(5 * time.Second)

			before := make(map[string]string)
			for _, id := range c.IDs {
				before[id] = read(c, id)
				c.Kill(id)
			}
			c.StartAll()

			for _, id := range c.IDs {
				if after := read(c, id); after != before[id] {
					t.Fatalf("seed %d: %s has %s after the restart, want %s", seed, id, after, before[id])
				}
			}
		}
	}
}
