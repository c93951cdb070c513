//go:build check

package durability

import (
	"slices"
	"strings"
	"testing"
	"time"

	"eddy/actor/node"
	"eddy/cli/builtin"
)

// stopCase prepares the orderly stop of n1 in a healthy cluster.
type stopCase struct {
	name    string
	except  trait
	remains bool // whether a node that acknowledges writes by itself has the only copy of one
	prepare func(c *cluster)
}

const (
	firstLost      = "first messages lost"
	cutAfterSpread = "all unreachable after the writes have spread"
)

func cutAll(_, _ string) bool { return true }

var stopCases = []stopCase{
	{"after a write", 0, false, func(c *cluster) { c.write("n1") }},
	{"during a slow sync", memory, false, func(c *cluster) {
		c.Disks["n1"].Faults.Slow = 500
		c.Simulator.At(c.Simulator.Elapsed()+time.Millisecond, func() { c.Nodes["n1"].Stop(func() {}) })
		c.write("n1")
	}},
	{"hub unreachable", 0, false, func(c *cluster) {
		c.isolate("n0")
		c.write("n1")
	}},
	{cutAfterSpread, 0, false, func(c *cluster) { c.Cut = cutAll }},
	{"all unreachable", 0, true, func(c *cluster) {
		c.Cut = cutAll
		c.write("n1")
	}},
	{firstLost, 0, false, func(c *cluster) {
		c.Cut = cutAll
		c.write("n1")
		c.Simulator.At(c.Simulator.Elapsed()+50*time.Millisecond, func() { c.Cut = nil })
	}},
	{"only copy in the journal", memory, false, func(c *cluster) {
		c.Cut = cutAll
		c.write("n1")
		c.Restart("n1")
		c.Cut = nil
	}},
	{"only copy in the journal and all unreachable", memory, true, func(c *cluster) {
		c.Cut = cutAll
		c.write("n1")
		c.Restart("n1")
	}},
	{"second copy lost just before", 0, false, func(c *cluster) {
		c.writeToPair("n1", "n0")
		c.replace("n0")
	}},
	{"origin lost just before", 0, false, func(c *cluster) {
		c.writeToPair("n0", "n1")
		c.replace("n0")
	}},
}

// The other services have their own tests for this, because their writes may need a majority or a particular node.
func TestStoppingNodeReportsWhatRemains(t *testing.T) {
	for _, s := range builtin.Services() {
		for _, r := range rowsOf(s.Workload.Name) {
			keeps := r.service == "txn-rw-register" || strings.Contains(r.flags, "crdt") || strings.Contains(r.flags, "behind")
			if !keeps && !slices.Contains([]string{"unique-ids", "g-counter"}, r.service) && !strings.Contains(r.flags, "chunks") {
				continue
			}
			for _, each := range stopCases {
				r := r
				// A stop must not wait for the end of an interval. Retransmission timeouts do grow with the interval.
				if keeps && each.name != firstLost {
					r.flags += " --interval 6s"
				}
				if !r.has(each.except) {
					t.Run(r.service+"/"+r.name()+"/"+each.name, func(t *testing.T) { each.run(t, r, r.build(t, s), keeps) })
				}
			}
		}
	}
}

// run stops n1 and checks its last line. Unless that reports a remainder, the node's disk is then replaced.
func (s stopCase) run(t *testing.T, r row, built node.Service, keeps bool) {
	c := newCluster(t, 1, r, built)
	settle := func() { c.Run(2 * time.Minute) }
	var line string
	c.Options.Stopped = func(text string) { line = text }
	c.Restart("n1")
	c.writeEverywhere()
	settle()
	s.prepare(c)
	c.Run(time.Millisecond)
	began, exited := c.Simulator.Elapsed(), false
	c.Nodes["n1"].Stop(func() { exited = true })
	c.Simulator.RunWhile(func() bool { return !exited })
	took := c.Simulator.Elapsed() - began
	if s.remains && keeps || s.name == cutAfterSpread && r.needsConfirmation() {
		if !strings.Contains(line, "no peer has confirmed") {
			t.Errorf("the node may have the only copy of a write, but reports %q", line)
		}
		return
	}
	if !strings.Contains(line, "Nothing remains") || took > 2*time.Second {
		t.Errorf("after %v, the node reports %q", took, line)
	}
	c.Cut = nil
	c.replace("n1")
	settle()
	c.verify("after the replacement")
}
