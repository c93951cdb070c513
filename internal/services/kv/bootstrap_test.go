package kv

import (
	"fmt"
	"testing"
	"time"
)

func TestNodeKilledWithoutADiskRejoinsAndCountsAgain(t *testing.T) {
	c := newCluster(t, 1, 3, Config{SnapshotEvery: 10, SnapshotBehind: 2})
	for i := range 30 {
		c.must("n1", write(fmt.Sprint(i), "1"))
	}
	// Kill each node in turn, including the leader, so that none of the initial incarnations is left.
	for _, id := range c.IDs {
		c.Kill(id)
		c.Simulator.Run(time.Second)
		c.Start(id)
		c.Simulator.Run(3 * time.Second)
		if got := c.must(id, read("7")); string(got.Value) != "1" {
			t.Fatalf("%s reads %s after its kill, want 1", id, got.Value)
		}
	}
	c.Kill("n2") // the other two nodes form a majority, although both have rejoined after a kill
	c.Simulator.Run(time.Second)
	c.must("n1", write(`"last"`, "2"))
}

func TestClusterThatLostItsMajorityRefusesForGood(t *testing.T) {
	c := newCluster(t, 1, 3, Config{})
	c.must("n1", write("1", "1"))
	c.Simulator.Run(time.Second)
	c.Kill("n1")
	c.Kill("n2")
	c.Start("n1")
	c.Start("n2")
	c.Simulator.Run(10 * time.Second)
	for _, id := range c.IDs {
		if got := c.do(id, read("1")); got.Code != 11 {
			t.Errorf("%s answers %+v, want error 11", id, got)
		}
		if got := c.do(id, write("1", "2")); got.Code != 11 {
			t.Errorf("%s answers a write with %+v, want error 11", id, got)
		}
	}
}

func TestNodeWithoutADiskSaysThatItsPeersHaveOne(t *testing.T) {
	c := newDiskCluster(t, 1, 3)
	c.Kill("n2")
	c.Service = Service(Config{})
	c.Start("n2")
	c.Run(5 * time.Second)
	c.expectRejection("restart n2 with --data", "n2")
	c.Kill("n2")
	c.Service = Service(onDisk)
	c.Start("n2")
	c.expectValue("1", c.IDs...)
}
