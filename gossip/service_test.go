package gossip

import (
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
		t.Errorf("the node has %s", got)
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
			c.Run(greetAfter - time.Millisecond)
			if c.Sent > 0 {
				t.Errorf("%s, topology %v: it spoke before the others need be there", config.Dissemination, topology)
			}
			c.Run(2 * time.Millisecond)
			if spoke := c.Sent > 0; spoke == topology {
				t.Errorf("%s, topology %v: it introduced itself: %v", config.Dissemination, topology, spoke)
			}
		}
	}
}
