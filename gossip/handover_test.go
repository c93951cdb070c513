package gossip

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"eddy/actor/node/nodetest"
	"eddy/gossip/internal/relay"
)

// stoppable is a cluster of five nodes that collects their last lines.
type stoppable struct {
	*nodetest.Cluster
	t         *testing.T
	lastLines []string
	hasDisks  bool
}

// forEachStoppable runs a test with each reliable configuration, with and without a journal.
func forEachStoppable(t *testing.T, test func(c *stoppable)) {
	forEachReliable(t, func(t *testing.T, config Config) {
		for _, config.Journal.Dir = range []string{"simulated", ""} {
			c := &stoppable{Cluster: nodetest.Empty(t, 1, Broadcast(config)), t: t, hasDisks: config.Journal.Dir != ""}
			c.IDs = []string{"n0", "n1", "n2", "n3", "n4"}
			c.Options.Stopped = func(text string) { c.lastLines = append(c.lastLines, text) }
			c.startEmpty(c.IDs...)
			test(c)
			c.Healthy()
		}
	})
}

// startEmpty starts nodes with new disks, and sends them a topology, as --cluster does.
func (c *stoppable) startEmpty(ids ...string) {
	for _, id := range ids {
		delete(c.Disks, id)
		c.Start(id)
		c.Must(id, lineTopology)
	}
}

// stop stops nodes concurrently. They must exit within a timeout, with last lines that contain a text.
func (c *stoppable) stop(timeout time.Duration, text string, ids ...string) {
	c.t.Helper()
	running := len(ids)
	began := c.Simulator.Elapsed()
	c.lastLines = nil
	for _, id := range ids {
		c.Nodes[id].Stop(func() {
			running--
			c.Kill(id)
		})
	}
	c.Simulator.RunWhile(func() bool { return running > 0 })

	if took := c.Simulator.Elapsed() - began; took > timeout {
		c.t.Errorf("%v stopped after %v, want at most %v", ids, took, timeout)
	}
	if strings.Count(fmt.Sprint(c.lastLines), text) != len(ids) {
		c.t.Errorf("%v stopped with %q, want %q from each", ids, c.lastLines, text)
	}
}

func (c *stoppable) add(id string, first, last int) {
	for v := first; v <= last; v++ {
		c.Must(id, fmt.Sprintf(`"type":"broadcast","message":%d`, v))
	}
}

func (c *stoppable) expectEverywhere(count int) {
	c.t.Helper()
	c.Run(20 * time.Second)
	for _, id := range c.IDs {
		if has := len(valuesOf(c.t, c.Cluster, id)); has != count {
			c.t.Errorf("%s has %d values, want %d", id, has, count)
		}
	}
}

func TestNodesCanBeReplacedWithoutAnyPause(t *testing.T) {
	forEachStoppable(t, func(c *stoppable) {
		const perNode = 20
		replaced := []string{"n4", "n3", "n2", "n1", "n0", "n1"}
		for i, id := range replaced {
			c.add(id, perNode*i+1, perNode*(i+1))
			c.stop(500*time.Millisecond, "Nothing remains", id)
			c.startEmpty(id)
		}
		c.expectEverywhere(perNode * len(replaced))
	})
}

func TestStoppingNodeFindsItsOnlyReachablePeer(t *testing.T) {
	forEachStoppable(t, func(c *stoppable) {
		c.Cut = func(src, dest string) bool { return src+dest != "n3n1" && src+dest != "n1n3" }
		c.add("n3", 1, 20)
		c.stop(time.Second, "Nothing remains", "n3")

		c.Cut = nil
		c.startEmpty("n3")
		c.expectEverywhere(20)
	})
}

func TestStoppingNodeDoesNotTrustAcknowledgementsOfLostPeers(t *testing.T) {
	forEachStoppable(t, func(c *stoppable) {
		c.add("n1", 1, 20)
		c.Run(10 * time.Second)

		for _, id := range c.Others("n1") {
			c.Kill(id)
		}
		c.stop(5100*time.Millisecond, "no peer has confirmed the whole set (size 20)", "n1")
	})
}

func TestNodesThatStopTogetherPassOnEachOthersValues(t *testing.T) {
	forEachStoppable(t, func(c *stoppable) {
		const perNode = 20
		stopping := c.IDs[:3]
		for i, id := range stopping {
			c.add(id, perNode*i+1, perNode*(i+1))
		}
		c.stop(time.Second, "Nothing remains", stopping...)
		c.startEmpty(stopping...)
		c.expectEverywhere(perNode * len(stopping))

		want := "no peer has confirmed"
		if c.hasDisks {
			want = "Nothing remains"
		}
		c.stop(time.Second, want, c.IDs...)
	})
}

func TestHandOverUnderLoadAndLossSendsOnlyTheDifference(t *testing.T) {
	forEachStoppable(t, func(c *stoppable) {
		const old, size, lostMessages = 100, 1000, 2
		for i := range old {
			c.Must("n0", fmt.Sprintf(`"type":"broadcast","message":"%0*d"`, size, i))
		}
		c.Run(10 * time.Second)

		for i := range 300 {
			c.Simulator.At(c.Simulator.Elapsed()+time.Duration(i)*10*time.Millisecond, func() {
				c.Ask("n0", fmt.Sprintf(`"type":"broadcast","message":%d`, old+i))
			})
		}

		var sent, messages int
		c.Route = func(m *nodetest.Message) []time.Duration {
			if m.Type() != relay.HandOverValuesType && m.Type() != relay.HandOverSummaryType {
				return nil
			}
			sent += len(m.Data)
			messages++
			if messages <= lostMessages {
				return []time.Duration{}
			}
			return nil
		}

		c.add("n1", 1, 20)
		c.stop(1500*time.Millisecond, "Nothing remains", "n1")
		if sent > old*size/4 {
			c.t.Errorf("the hand-over took %d bytes, want at most a quarter of the set's %d", sent, old*size)
		}
	})
}

func TestEmptyNodesCatchUpInAnIdleClusterDespiteATopologyMessage(t *testing.T) {
	forEachStoppable(t, func(c *stoppable) {
		c.add("n2", 1, 10)
		for _, lost := range [][]string{{"n0"}, {"n4"}, {"n1", "n0"}, {"n0", "n1"}} {
			c.expectEverywhere(10)
			for _, id := range lost { // The second node first hears from one that is empty too.
				c.Kill(id)
				c.startEmpty(id)
				c.Run(time.Second)
			}
		}
		c.expectEverywhere(10)
	})
}
