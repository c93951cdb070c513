package counter

import (
	"testing"
	"time"

	"eddy/actor/node/journal"
	"eddy/actor/node/nodetest"
)

// A restarted node sends a hello to the hub, gets the state, and acknowledges it. Nothing else is sent.
func TestRestartNeedsOneExchange(t *testing.T) {
	for _, data := range []bool{false, true} {
		var config Config
		c := nodetest.Empty(t, 1, nil)
		if data {
			config.Journal = journal.Options{Dir: "simulated"}
		}
		c.Service = GCounter(config)
		c.IDs = []string{"n0", "n1", "n2"}
		c.StartAll()

		for i := range 30 {
			c.Must(c.IDs[i%3], `"type":"add","delta":1`)
		}
		c.Run(20 * time.Second)

		c.Kill("n2")
		before := c.Sent
		c.Start("n2")
		c.Run(20 * time.Second)
		if sent := c.Sent - before; sent != 3 {
			t.Errorf("journal=%v: %d messages after the restart, want a hello, the reply and its acknowledgement",
				data, sent)
		}

		for _, id := range c.IDs {
			if sum := c.Must(id, `"type":"read"`).Int("value"); sum != 30 {
				t.Errorf("journal=%v: %s reads %d, want 30", data, id, sum)
			}
		}
	}
}

func TestCopiesAreWrittenOnceTheDiskHasSpace(t *testing.T) {
	c := nodetest.New(t, 1, GCounter(Config{Journal: journal.Options{Dir: "simulated"}}), 2)
	c.Run(time.Second)

	c.Disks["n1"].Faults.Full = true
	for range 3 {
		c.Must("n0", `"type":"add","delta":1`)
		c.Run(2 * time.Second)
	}
	c.Disks["n1"].Faults.Full = false
	c.Run(2 * time.Second)

	c.Kill("n0")
	c.Restart("n1")
	if sum := c.Must("n1", `"type":"read"`).Int("value"); sum != 3 {
		t.Errorf("n1 has stored the sum %d, want 3", sum)
	}
}
