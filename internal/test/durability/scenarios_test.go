//go:build check

package durability

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"eddy/actor/node"
	"eddy/actor/node/nodetest"
	"eddy/internal/nodekit/crashmodel"
	"eddy/internal/nodekit/kvservice"
)

// scenario is a sequence of losses in a cluster of three nodes, each of which has acknowledged a write before.
type scenario struct {
	name   string
	except trait // the scenario does not apply to rows with this trait
	// play affects the node id first. peer is one of its neighbours in every topology.
	play func(c *cluster, id, peer string)
}

var scenarios = []scenario{
	{"all disks replaced while idle", 0, func(c *cluster, id, _ string) {
		c.replaceInTurn(append([]string{id}, c.Others(id)...))
	}},
	{"all disks restored while idle", memory, func(c *cluster, id, _ string) {
		backups := map[string]*crashmodel.Disk{}
		for _, each := range c.IDs {
			backups[each] = c.backUp(each)
		}
		c.writeEverywhere()
		for _, each := range append([]string{id}, c.Others(id)...) {
			c.restore(each, backups[each])
			c.settle()
		}
	}},
	{"write immediately after a replacement", 0, func(c *cluster, id, _ string) {
		c.writeEverywhere()
		c.replace(id)
		c.write(id)
	}},
	{"same backup restored twice", memory, func(c *cluster, id, _ string) {
		backup := c.backUp(id)
		c.writeEverywhere()
		for range 2 {
			c.restore(id, backup)
			c.write(id)
			c.write(id)
			c.settle()
		}
	}},
	{"node returns during a partition", 0, func(c *cluster, id, _ string) {
		backup := c.backUp(id)
		c.writeEverywhere()
		c.isolate(id)
		c.restore(id, backup)
		for range 3 { // The node makes more writes than it has lost.
			c.write(id)
		}
		if c.row.has(disk) {
			c.Restart(id)
		}
		c.Run(time.Second)
		c.Cut = nil
	}},
	{"disk restored while all nodes are down", memory, func(c *cluster, id, _ string) {
		backup := c.backUp(id)
		c.writeEverywhere()
		c.restore(id, backup)
		c.restartAll()
		c.write(id)
	}},
	{"disk replaced while all nodes are down", memory, func(c *cluster, id, _ string) {
		c.replace(id)
		c.restartAll()
		c.write(id)
	}},
	{"one peer has the data of a replaced node", 0, func(c *cluster, id, peer string) {
		c.writeToPair(id, peer)
		c.replace(id)
		c.Cut = nil
	}},
	lostNode,
}

var lostNode = scenario{"one peer has the data of a lost node", needsAll, func(c *cluster, id, peer string) {
	if c.row.has(needsHub) && id == "n0" {
		id, peer = "n2", "n0"
	}
	c.writeToPair(id, peer)
	c.Kill(id)
	c.Cut = nil
	c.settle() // The peers need extra time to notice the loss.
}}

// run plays the scenario for a leaf of the star topology and for its hub, which is also Raft's first leader.
func (s scenario) run(t *testing.T, r row, built node.Service) {
	for i, pair := range [][2]string{{"n0", "n1"}, {"n1", "n0"}} {
		t.Run(pair[0], func(t *testing.T) {
			c := newCluster(t, uint64(i+1), r, built)
			c.writeEverywhere()
			s.play(c, pair[0], pair[1])
			c.settle()
			c.verify("after the losses")
			if r.has(disk) {
				c.restartAll()
				c.settle()
				c.verify("after a restart of all nodes")
			}
			c.writeEverywhere()
			c.verify("after further writes")
			c.verifySilence()
		})
	}
}

// cluster is a simulated cluster with a model of its acknowledged writes.
type cluster struct {
	*nodetest.Cluster
	t       *testing.T
	row     row
	model   model
	writes  int
	failure string // describes the last request that did not succeed

	abandoned writeSet // the writes that are not part of the current history
}

func newCluster(t *testing.T, seed uint64, r row, built node.Service) *cluster {
	c := &cluster{Cluster: nodetest.New(t, seed, built, 3), t: t, row: r, model: newModel(r.service)}
	c.Run(time.Millisecond)
	if r.service == "broadcast" {
		for _, id := range c.IDs {
			c.Must(id, starTopology)
		}
	}
	return c
}

const starTopology = `"type":"topology","topology":{"n0":["n1","n2"],"n1":["n0"],"n2":["n0"]}`

// start starts a node as eddy serve --cluster does, which sends the topology at every start.
func (c *cluster) start(id string) {
	c.Start(id)
	if c.row.service == "broadcast" {
		c.Ask(id, starTopology)
	}
}

func (c *cluster) running() []string { return c.Others("") }
func (c *cluster) settle()           { c.Run(c.row.settling()) }

func (c *cluster) backUp(id string) *crashmodel.Disk {
	backup := crashmodel.New()
	backup.CopyFrom(c.Disks[id].Files())
	return backup
}

func (c *cluster) restore(id string, backup *crashmodel.Disk) {
	c.Kill(id)
	c.Disks[id].Replace(backup)
	c.start(id)
}

func (c *cluster) replace(id string) { c.restore(id, crashmodel.New()) }

func (c *cluster) replaceInTurn(ids []string) {
	for _, id := range ids {
		c.replace(id)
		c.settle()
	}
}

// restartAll restarts the running nodes at the same instant.
func (c *cluster) restartAll() {
	for _, id := range c.running() {
		c.Restart(id)
	}
}

// isolate cuts the links between the given nodes and the other nodes.
func (c *cluster) isolate(ids ...string) {
	c.Cut = func(src, dest string) bool {
		return !kvservice.Is(src) && !kvservice.Is(dest) && slices.Contains(ids, src) != slices.Contains(ids, dest)
	}
}

// request returns the reply to a request if it succeeds, and nil otherwise. An error must give a reason.
func (c *cluster) request(id, format string, args ...any) *nodetest.Message {
	fields := fmt.Sprintf(format, args...)
	m := c.Call(id, fields)
	switch {
	case m == nil:
		c.failure = fields + " got no reply"
		return nil
	case strings.HasSuffix(m.Type(), "_ok"):
		return m
	case m.Text("text") == "":
		c.t.Errorf("%s rejected %s without a reason: %s", id, fields, m.Data)
	}
	c.failure = fmt.Sprintf("%s got %s", fields, m.Data)
	return nil
}

// write changes every kind of state through a node, and reports whether the node acknowledged all of it.
func (c *cluster) write(id string) bool {
	c.writes++
	return c.model.write(c, id, c.writes)
}

// writeEverywhere requires a write on every running node to succeed, and lets the writes spread.
func (c *cluster) writeEverywhere() {
	for _, id := range c.running() {
		if !c.write(id) {
			c.t.Fatalf("at %v, %s accepts no write in a healthy cluster: %s", c.Simulator.Elapsed(), id, c.failure)
		}
	}
	c.settle()
}

// writeToPair makes a write on the node id that can reach only peer.
func (c *cluster) writeToPair(id, peer string) {
	c.isolate(id, peer)
	c.settle()
	if !c.write(id) && !c.row.has(needsAll) {
		c.t.Fatalf("%s accepts no write although it reaches a majority: %s", id, c.failure)
	}
	c.settle()
}

// verify checks that every running node has all acknowledged writes, and that the nodes agree on the other writes.
func (c *cluster) verify(when string) { c.verifyNodes(when, c.running()) }

func (c *cluster) verifyNodes(when string, ids []string) {
	c.Healthy()
	var first string
	for i, id := range ids {
		state, err := c.model.read(c, id)
		if err != nil {
			c.t.Fatalf("%s, on %s: %v", when, id, err)
		}
		if i == 0 {
			first = state
		}
		if state != first {
			c.t.Fatalf("%s, %s has %s, but %s has %s", when, id, state, ids[0], first)
		}
	}
}

// verifySilence checks that the nodes stop sending, unless they are still trying to reach a lost node.
func (c *cluster) verifySilence() {
	if c.row.has(heartbeats) || len(c.running()) < len(c.IDs) {
		return
	}
	c.settle()
	var last []byte
	c.OnMessage = func(m *nodetest.Message) { last = m.Data }
	c.Run(time.Minute)
	if last != nil {
		c.t.Errorf("the idle cluster still sends %s", last)
	}
}
