package gossip

import (
	"strings"
	"testing"
	"time"

	"go.uber.org/zap"

	"eddy/actor/node/journal"
	"eddy/actor/node/nodetest"
)

// A peer that is sent an acknowledgement stops retransmitting, so the value must be on the disk by then.
func TestValuesAreNotAcknowledgedWhileTheDiskIsFull(t *testing.T) {
	for _, ack := range []Ack{AckEach, AckCumulative} {
		c := nodetest.Empty(t, 1, Broadcast(Config{Ack: ack, Journal: journal.Options{Dir: "simulated"}}))
		c.IDs, c.Options.Log = []string{"n0", "n1"}, zap.NewNop()
		c.StartAll()
		c.Must("n0", `"type":"broadcast","message":"first"`)
		c.Run(5 * time.Second)
		c.Disks["n1"].Faults.Full = true
		c.Must("n0", `"type":"broadcast","message":"second"`)
		c.Run(5 * time.Second)
		copies := 0
		c.OnMessage = func(m *nodetest.Message) { copies += strings.Count(m.Text("values"), "second") }
		if c.Run(5 * time.Second); copies == 0 {
			t.Errorf("ack %s: n0 has stopped retransmitting a value that n1 could not write", ack)
		}
		c.Disks["n1"].Faults.Full = false
		c.Run(5 * time.Second)
		copies = 0
		c.Run(5 * time.Second)
		c.Kill("n0")
		c.Restart("n1")
		if got := c.Must("n1", `"type":"read"`).Text("messages"); copies > 0 || !strings.Contains(got, "second") {
			t.Errorf("ack %s: once the disk had space, n0 sent %d copies, and n1 stored %s", ack, copies, got)
		}
	}
}
