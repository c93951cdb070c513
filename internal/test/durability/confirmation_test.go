//go:build check

package durability

import (
	"slices"
	"strings"
	"testing"
	"time"

	"eddy/cli/builtin"
	"eddy/internal/nodekit/crashmodel"
)

// needsConfirmation reports whether the row's orderly stop uses a handover.Ledger.
func (r row) needsConfirmation() bool {
	return r.service == "txn-rw-register" || strings.Contains(r.flags, "crdt") || r.service == "kafka" && r.has(needsAll)
}

// stoppable is a cluster that records the last lines of its nodes.
type stoppable struct {
	*cluster
	lines []string
}

// forConfirmingRows runs a test on a cluster of each such row, after a write on every node.
func forConfirmingRows(t *testing.T, except trait, test func(c *stoppable)) {
	forStoppableRows(t, func(r row) bool { return r.needsConfirmation() && !r.has(except) }, test)
}

func forStoppableRows(t *testing.T, selects func(row) bool, test func(c *stoppable)) {
	for _, s := range builtin.Services() {
		for _, r := range rowsOf(s.Workload.Name) {
			if !selects(r) {
				continue
			}
			t.Run(r.service+"/"+r.name(), func(t *testing.T) {
				c := &stoppable{cluster: newCluster(t, 1, r, r.build(t, s))}
				c.Options.Stopped = func(text string) { c.lines = append(c.lines, text) }
				c.restartAll()
				c.writeEverywhere()
				test(c)
			})
		}
	}
}

const (
	nothingRemains = "Nothing remains"
	dataRemains    = "no peer has confirmed"
)

// expectStop stops nodes at the same time, and checks their last lines and the virtual time that they take.
func (c *stoppable) expectStop(want string, limit time.Duration, ids ...string) {
	c.t.Helper()
	c.lines = nil
	began, running := c.Simulator.Elapsed(), len(ids)
	for _, id := range ids {
		c.Nodes[id].Stop(func() { running-- })
	}
	c.Simulator.RunWhile(func() bool { return running > 0 })
	differs := slices.ContainsFunc(c.lines, func(line string) bool { return !strings.Contains(line, want) })
	if took := c.Simulator.Elapsed() - began; differs || len(c.lines) != len(ids) || took > limit {
		c.t.Fatalf("%v stopped after %v with %q, want %q within %v", ids, took, c.lines, want, limit)
	}
	for _, id := range ids {
		c.Kill(id)
	}
}

// discard empties the disks of nodes that are down, restarts all nodes that have disks, and checks that nothing is lost.
func (c *stoppable) discard(ids ...string) {
	c.Cut = nil
	if c.row.has(disk) {
		c.restartAll()
	}
	for _, id := range ids {
		c.Disks[id].Replace(crashmodel.New())
		c.start(id)
	}
	c.settle()
	c.verify("after the replacement")
}

func TestEarlierAcknowledgementsDoNotConfirmAStop(t *testing.T) {
	forConfirmingRows(t, 0, func(c *stoppable) {
		c.writeToPair("n1", "n0")
		c.Kill("n0")
		c.expectStop(dataRemains, 6*time.Second, "n1")
	})
}

func TestStopHandsOverTheCopiesOfALostOrigin(t *testing.T) {
	for name, replaced := range map[string]bool{"origin down": false, "origin replaced and unreachable": true} {
		t.Run(name, func(t *testing.T) {
			forConfirmingRows(t, 0, func(c *stoppable) {
				c.isolate("n2")
				c.write("n0")
				c.Run(1500 * time.Millisecond)
				lost := []string{"n0", "n1"}
				if replaced {
					lost = lost[1:]
					c.isolate("n1")
					c.replace("n0")
					c.Run(time.Second)
				} else {
					c.Kill("n0")
				}
				c.Cut = func(src, dest string) bool { return src != "n2" && dest != "n2" }
				c.expectStop(nothingRemains, 5*time.Second, "n1")
				c.discard(lost...)
			})
		})
	}
}

// setPeerDisks changes the faults of the disks of n1's peers.
func (c *stoppable) setPeerDisks(full bool, slow int) {
	for _, id := range []string{"n0", "n2"} {
		c.Disks[id].Faults.Full, c.Disks[id].Faults.Slow = full, slow
	}
}

func TestPeersWithFullDisksDoNotConfirm(t *testing.T) {
	forConfirmingRows(t, memory, func(c *stoppable) {
		c.setPeerDisks(true, 0)
		c.write("n1")
		c.expectStop(dataRemains, 6*time.Second, "n1")

		c.start("n1")
		c.Run(time.Second)
		c.Simulator.At(c.Simulator.Elapsed()+time.Second, func() { c.setPeerDisks(false, 0) })
		c.expectStop(nothingRemains, 2*time.Second, "n1")
		c.discard("n1")
	})
}

func TestPeersConfirmOnlyAfterTheirSync(t *testing.T) {
	forConfirmingRows(t, memory, func(c *stoppable) {
		c.setPeerDisks(false, 1000)
		c.write("n1")
		c.write("n1") // The peers have not even begun to write this one when they acknowledge it.
		c.expectStop(nothingRemains, 5*time.Second, "n1")
		c.setPeerDisks(false, 0)
		c.discard("n1")
	})
}

func TestStopOfAllNodesIsQuick(t *testing.T) {
	replicates := func(r row) bool {
		return r.needsConfirmation() || r.has(raft) || r.service == "broadcast" || r.service == "g-set"
	}
	forStoppableRows(t, replicates, func(c *stoppable) {
		for _, id := range c.IDs {
			c.write(id)
		}
		want := nothingRemains
		if c.row.has(memory) {
			want = dataRemains
		}
		c.expectStop(want, 500*time.Millisecond, c.IDs...)
	})
}

func TestLastNodeWaitsBrieflyForPeersThatHaveStopped(t *testing.T) {
	forConfirmingRows(t, 0, func(c *stoppable) {
		c.expectStop(nothingRemains, 500*time.Millisecond, "n0", "n1")
		c.expectStop(dataRemains, 1500*time.Millisecond, "n2")
	})
}
