package gossip

import (
	"slices"
	"strings"
	"testing"
	"time"

	"eddy/actor/node/nodetest"
)

// A repeated topology must not make the store fail, for example by spawning a second ticker with the same name.
func TestRepeatedTopologyLosesNoValues(t *testing.T) {
	c := nodetest.New(t, 1, Broadcast(Config{Dissemination: Batch, Topology: "given"}), 3)
	topology := `"type":"topology","topology":{"n0":["n1","n2"],"n1":["n0"],"n2":["n0"]}`
	for _, request := range []string{topology, `"type":"broadcast","message":42`, topology, topology} {
		c.Ask("n0", request)
	}
	if got := c.Must("n0", `"type":"read"`).Text("messages"); got != "[42]" {
		t.Errorf("the node has %s, want [42]", got)
	}

	c.Run(time.Second)
	c.Healthy()
}

// A node that gets no topology may have been restarted.
func TestNodeWithoutTopologyStartsAHandshake(t *testing.T) {
	for _, config := range []Config{{}, {Dissemination: Paced}} {
		for _, topology := range []bool{false, true} {
			c := nodetest.Empty(t, 1, Broadcast(config))
			c.IDs = []string{"n0", "n1"}
			c.Start("n1")
			if topology {
				c.Ask("n1", `"type":"topology","topology":{}`)
			}

			c.Run(handshakeDelay(len(c.IDs)) - time.Millisecond)
			if c.Sent > 0 {
				t.Errorf("%s, topology %v: the node sent %d messages before the delay, want none",
					config.Dissemination, topology, c.Sent)
			}

			c.Run(2 * time.Millisecond)
			if started := c.Sent > 0; started == topology {
				t.Errorf("%s, topology %v: started a handshake = %v, want %v",
					config.Dissemination, topology, started, !topology)
			}
		}
	}
}

func TestIdleStarHasNoLinkOrTickerActivity(t *testing.T) {
	for _, config := range []Config{{}, {Dissemination: Paced}} {
		c := nodetest.Empty(t, 1, Broadcast(config))
		var trace strings.Builder
		c.Simulator.Trace(&trace)
		c.IDs = []string{"n0", "n1", "n2"}
		c.StartAll()
		c.Must("n1", `"type":"broadcast","message":7`)
		c.Run(time.Minute)

		var spawned []string
		for line := range strings.Lines(trace.String()) {
			f := strings.Fields(line)
			isSpawn := len(f) > 3 && f[3] == "spawn"
			if isSpawn && strings.HasPrefix(f[2], "gossip/") {
				spawned = append(spawned, f[1]+" "+f[2])
			}
		}
		slices.Sort(spawned)
		want := []string{
			"n0 gossip/link/n1", "n0 gossip/link/n2", "n0 gossip/ticker", "n1 gossip/link/n0", "n2 gossip/link/n0",
		}
		if !slices.Equal(spawned, want) {
			t.Errorf("%q: the store's children are %q, want %q", config.Dissemination, spawned, want)
		}

		trace.Reset()
		c.Run(time.Minute)
		if trace.Len() > 0 {
			t.Errorf("%q: an idle cluster has a trace, want none:\n%.500s", config.Dissemination, trace.String())
		}
	}
}
