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
		c.IDs = []string{"n0", "n1"}
		c.Options.Log = zap.NewNop()
		c.StartAll()
		c.Must("n0", `"type":"broadcast","message":"first"`)
		c.Run(5 * time.Second)

		c.Disks["n1"].Faults.Full = true
		c.Must("n0", `"type":"broadcast","message":"second"`)
		c.Run(5 * time.Second)

		copies := 0
		c.OnMessage = func(m *nodetest.Message) { copies += strings.Count(m.Text("values"), "second") }
		c.Run(5 * time.Second)
		if copies == 0 {
			t.Errorf("ack %s: n0 sent no copies of a value that n1 could not write, want retransmissions", ack)
		}

		c.Disks["n1"].Faults.Full = false
		c.Run(5 * time.Second)
		copies = 0
		c.Run(5 * time.Second)

		c.Kill("n0")
		c.Restart("n1")
		got := c.Must("n1", `"type":"read"`).Text("messages")
		if copies > 0 {
			t.Errorf("ack %s: once the disk had space, n0 sent %d copies, want none", ack, copies)
		}
		if !strings.Contains(got, "second") {
			t.Errorf("ack %s: n1 has stored %s, want the second value too", ack, got)
		}
	}
}
