package kv

import (
	"fmt"
	"strings"
	"testing"
	"time"

	pb "go.etcd.io/raft/v3/raftpb"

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
		c.Run(time.Second)
		c.must("n1", write("1", "1"))
		acknowledgedAt, longest, down, loaded := c.Simulator.Elapsed(), time.Duration(0), "", true
		var admitted []int64
		c.answer = func(_ int64, r reply) {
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
			c.stop(down)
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
		if from == id && m.GetType() == pb.MsgPreVote {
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
			successor = c.IDs[placeOf(m.GetTo())]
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
