package kv

import (
	"fmt"
	"strings"
	"testing"
	"time"

	pb "go.etcd.io/raft/v3/raftpb"

	"eddy/internal/services/kv/internal/raftid"
	"eddy/internal/test/testscale"
)

// stop stops nodes at the same time and in an orderly way, and returns how long that has taken.
func (c *cluster) stop(ids ...string) time.Duration {
	began, running := c.Simulator.Elapsed(), len(ids)
	for _, id := range ids {
		c.Nodes[id].Stop(func() {
			c.Kill(id)
			running--
		})
	}
	for running > 0 {
		c.Run(time.Millisecond)
	}
	return c.Simulator.Elapsed() - began
}

func TestRollingRestartBarelyPausesAcknowledgements(t *testing.T) {
	for seed := range testscale.Seeds(3, 6, 18) {
		config := []Config{onDisk, {Data: "simulated", Read: ReadLease}, {}}[seed%3]
		c := newCluster(t, seed, 3, config)
		line := c.recordLastLine()
		c.must("n1", write("1", "1"))
		acknowledgedAt, longest, down, loaded := c.Simulator.Elapsed(), time.Duration(0), "", true
		var admitted []int64
		c.onReply = func(_ int64, r reply) {
			if now := c.Simulator.Elapsed(); r.Type == "write_ok" {
				acknowledgedAt, longest = now, max(longest, now-acknowledgedAt)
			}
		}
		var load func()
		load = func() {
			for _, id := range c.Others(down) {
				admitted = append(admitted, c.ask(id, write("1", "2")), c.ask(id, read("1")))
			}
			if loaded {
				c.Simulator.At(c.Simulator.Elapsed()+23*time.Millisecond, load)
			}
		}
		load()
		for _, down = range c.IDs {
			c.Run(time.Millisecond)
			if took := c.stop(down); took > 200*time.Millisecond || !strings.Contains(*line, "Nothing remains") {
				t.Errorf("seed %d: %s stops after %v with %q", seed, down, took, *line)
			}
			c.Run(time.Duration(seed%2) * 300 * time.Millisecond)
			c.Start(down)
			c.must(down, read("1"))
		}
		loaded = false
		c.Run(time.Second)
		c.Healthy()
		t.Logf("seed %d: the longest pause is %v", seed, longest)
		if longest > 200*time.Millisecond {
			t.Errorf("seed %d: no write was acknowledged for %v", seed, longest)
		}
		for _, number := range admitted {
			if r := c.replied(number); !strings.HasSuffix(r.Type, "_ok") {
				t.Fatalf("seed %d: request %d: %+v", seed, number, r)
			}
		}
	}
}

func TestSuccessorIsReachableAndKeepsRunning(t *testing.T) {
	c := newDiskCluster(t, 1, 7)
	leader, others := c.leads, c.Others(c.leads)
	c.Kill(others[0])
	took := c.stop(leader, others[1])
	if c.Nodes[c.leads] == nil || took >= 200*time.Millisecond {
		t.Errorf("after %v, %s leads; want one of %v within an election timeout", took, c.leads, others[2:])
	}
}

func TestLeaderTriesAnotherSuccessor(t *testing.T) {
	c := newDiskCluster(t, 1, 3)
	var first uint64
	c.drop = func(_ string, m *pb.Message) bool {
		if m.GetType() == pb.MsgTimeoutNow && first == 0 {
			first = m.GetTo()
		}
		return m.GetType() == pb.MsgTimeoutNow && m.GetTo() == first
	}
	if c.stop(c.leads); c.Nodes[c.leads] == nil {
		t.Errorf("%s has stopped without a successor", c.leads)
	}
}

func TestLeaderWithoutFollowersStopsSoon(t *testing.T) {
	c := newDiskCluster(t, 1, 3)
	c.isolate(c.leads)
	if took := c.stop(c.leads); took > 500*time.Millisecond {
		t.Errorf("the stop took %v", took)
	}
}

func TestWholeClusterStopsQuicklyAndRepliesFirst(t *testing.T) {
	for size, want := range []string{1: "no peer has confirmed the whole store", 2: "Nothing remains", 3: "Nothing remains"} {
		for asked := range size {
			c := newDiskCluster(t, 1, size)
			var texts []string
			c.Options.Stopped = func(text string) { texts = append(texts, text) }
			c.startFrom(c.backUpAll(), c.IDs...)
			c.Run(2 * time.Second)
			number := c.ask(c.IDs[asked], write("1", "2"))
			c.Run(time.Millisecond)
			took := c.stop(c.IDs...)
			if got := c.replied(number); got.Type != "write_ok" || took > 150*time.Millisecond || strings.Count(fmt.Sprint(texts), want) != size {
				t.Errorf("%d nodes stopped after %v with the reply %+v and the results %q", size, took, got, texts)
			}
		}
	}
}

func TestStoppingNodeDoesNotCampaign(t *testing.T) {
	c := newDiskCluster(t, 1, 3)
	id := c.Others(c.leads)[0]
	c.isolate(id)
	c.ask(id, write("1", "2")) // this delays the exit beyond the election timeout
	c.Run(time.Millisecond)
	c.drop = func(from string, m *pb.Message) bool {
		if from == id && m.GetType() == pb.MsgPreVote && m.GetTerm() > 1 { // the one for term 1 accompanies a query
			t.Errorf("%s campaigns", id)
		}
		return false
	}
	c.stop(id)
}

// The old leader and one follower are cut off as soon as the transfer begins, and the others elect the successor.
func TestTransferEndsTheLease(t *testing.T) {
	c := newCluster(t, 1, 5, Config{Read: ReadLease, Election: 60, ClientTimeout: 3 * time.Second})
	c.must("n1", write("1", "1"))
	c.Run(time.Second)
	leader, successor := c.leads, ""
	c.drop = func(_ string, m *pb.Message) bool {
		if m.GetType() == pb.MsgTimeoutNow {
			successor = c.IDs[raftid.NodeIndex(m.GetTo())]
		}
		return false
	}
	c.Nodes[leader].Stop(func() {})
	for tries := 0; successor == "" && tries < 100; tries++ {
		c.Run(time.Millisecond)
	}
	follower := c.Others(leader)[0]
	if follower == successor {
		follower = c.Others(leader)[1]
	}
	c.isolate(leader)
	c.isolate(follower)
	c.cut[leader+" "+follower], c.cut[follower+" "+leader] = false, false
	c.must(successor, write("1", "2"))
	if got := c.do(follower, read("1")); got.Code != 11 {
		t.Errorf("a follower of the old leader replies %+v, want error 11", got)
	}
}

// recordLastLine restarts all nodes, and returns a variable that receives the result of each orderly stop.
func (c *cluster) recordLastLine() *string {
	line := new(string)
	c.Options.Stopped = func(text string) { *line = text }
	for _, id := range c.IDs {
		c.Kill(id)
	}
	c.StartAll()
	c.Run(time.Second)
	return line
}

func TestStopWarnsUnlessAPeerConfirmsTheLog(t *testing.T) {
	// The nodes last and holder have acknowledged a write while the node behind was down.
	for name, prepare := range map[string]func(c *cluster, last, holder, behind string){
		"down": func(c *cluster, _, holder, _ string) { c.Kill(holder) },
		"empty": func(c *cluster, _, holder, _ string) {
			c.restore(holder, nil)
			c.Run(3 * time.Second)
		},
		"foreign": func(c *cluster, _, holder, _ string) {
			other := newDiskCluster(c.t, 2, 3)
			for range 5 {
				other.must(holder, write("1", "3"))
			}
			c.restore(holder, other.backUp(holder))
		},
		"behind, and the commit index is lost": func(c *cluster, last, holder, behind string) {
			c.Kill(holder)
			c.Restart(last)
			c.Start(behind)
			c.Run(100 * time.Millisecond)
		},
	} {
		for role := range 2 {
			c := newCluster(t, 1, 3, onDisk)
			line := c.recordLastLine()
			c.must("n1", write("1", "1"))
			c.Run(time.Second)
			behind := c.Others(c.leads)[0]
			last, holder := c.Others(behind)[role], c.Others(behind)[1-role]
			c.Kill(behind)
			c.must(last, write("1", "2"))
			prepare(c, last, holder, behind)
			if took := c.stop(last); !strings.Contains(*line, "no peer has confirmed") || took > time.Second {
				t.Errorf("the peer is %s: %s stops after %v with %q", name, last, took, *line)
			}
		}
	}
}

func TestRestoredNodeDiscardsAMessageFromBeforeTheRollback(t *testing.T) {
	c := newDiskCluster(t, 1, 3)
	backups := c.backUpAll()
	c.startFrom(backups, c.IDs...)
	c.Run(2 * time.Second)
	c.must("n1", write("1", "2"))
	c.Run(time.Second)
	first := c.Others(c.leads)[0]
	rest := c.Others(first)
	c.Latency = func() time.Duration { return 80 * time.Millisecond }
	c.ask(c.leads, read("1")) // its heartbeats are in flight during the rollback
	c.Run(70 * time.Millisecond)
	for _, id := range c.IDs {
		c.Kill(id)
	}
	c.Latency = nil
	c.startFrom(backups, first)
	c.Run(time.Second)
	c.startFrom(backups, rest...)
	c.expectValue("1", c.IDs...)
}
