package kv

import (
	"slices"
	"testing"
	"time"

	pb "go.etcd.io/raft/v3/raftpb"

	"eddy/actor/node/nodetest"
	"eddy/internal/services/kv/internal/kvstore"
)

func TestReadsCostWhatTheirModePromises(t *testing.T) {
	cost := func(mode Reads, at func(leader string, c *cluster) string) int {
		c := newCluster(t, 1, 5, Config{Read: mode, Heartbeat: 50, Election: 200, ClientTimeout: 6 * time.Second})
		c.must("n1", write("1", "1"))
		c.Simulator.Run(3 * time.Second)
		id := at(c.leads, c)
		c.must(id, read("1"))
		// Run until just after a heartbeat, so that the next one is not counted.
		c.Simulator.Run(500*time.Millisecond - c.Simulator.Elapsed()%(500*time.Millisecond) + 20*time.Millisecond)
		before := c.Sent
		c.must(id, read("1"))
		return c.Sent - before
	}
	leader := func(leader string, _ *cluster) string { return leader }
	follower := func(leader string, c *cluster) string { return c.Others(leader)[0] }
	for _, c := range []struct {
		name     string
		mode     Reads
		at       func(string, *cluster) string
		min, max int
	}{
		{"index at the leader", ReadIndex, leader, 4, 4}, // heartbeats to a majority, and their replies
		// The follower's request replaces the heartbeat to it, so the leader sends only one. Each gets a reply.
		{"index at a follower", ReadIndex, follower, 4, 4},
		{"lease at the leader", ReadLease, leader, 0, 0},          // no messages
		{"lease at a follower", ReadLease, follower, 2, 2},        // a request and its reply
		{"through the log, at the leader", ReadLog, leader, 4, 4}, // the same cost as a write
	} {
		if n := cost(c.mode, c.at); n < c.min || n > c.max {
			t.Errorf("%s: %d messages, want %d to %d", c.name, n, c.min, c.max)
		}
	}
}

func TestLeaseEndsBeforeAnotherCanLead(t *testing.T) {
	c := newCluster(t, 1, 3, Config{Read: ReadLease})
	c.must("n1", write("1", "1"))
	c.Simulator.Run(time.Second)
	deposed := c.leads
	c.isolate(deposed)
	other := c.Others(deposed)[0]
	c.must(other, write("1", "2"))
	if got := c.do(deposed, read("1")); got.Type == "read_ok" {
		t.Errorf("a deposed leader reads %s", got.Value)
	}
}

func TestLeaseOfAPausedLeaderIsOver(t *testing.T) {
	c := newCluster(t, 1, 3, Config{Read: ReadLease})
	c.must("n1", write("1", "1"))
	c.Simulator.Run(time.Second)
	paused := c.leads
	c.Nodes[paused].Pause()
	other := c.Others(paused)[0]
	c.must(other, write("1", "2"))
	number := c.ask(paused, read("1"))
	c.Nodes[paused].Resume()
	c.Simulator.Run(2 * time.Second)
	if got := c.replied(number); got.Type == "read_ok" && string(got.Value) != "2" {
		t.Errorf("a paused leader reads %s after 2 was written", got.Value)
	}
}

// A follower that restarts forgets that it has just replied to the leader. It must still not help to elect another
// leader while the old one serves reads under its lease.
func TestVotesOfARestartedNodeWaitForTheLease(t *testing.T) {
	elected := 0
	for seed := range uint64(20) {
		c := newCluster(t, seed, 3, Config{Read: ReadLease, Data: "d"})
		c.must("n1", write("1", "1"))
		c.Simulator.Run(time.Second)
		leader := c.leads
		candidate, follower := c.Others(leader)[0], c.Others(leader)[1]
		c.cut[leader+" "+candidate], c.cut[candidate+" "+leader] = true, true
		c.Simulator.Run(time.Second)
		if c.leads != leader {
			continue
		}
		c.Kill(follower)
		c.Start(follower)
		c.isolate(leader)
		c.Route = func(m *nodetest.Message) []time.Duration {
			if m.Body["query"] != nil || m.Body["report"] != nil {
				return []time.Duration{0} // otherwise the follower's survey would outlast the lease
			}
			return c.inspect(m)
		}
		written := c.ask(candidate, write("1", "2"))
		for c.replied(written).Type == "" && c.Simulator.Elapsed() < 10*time.Second {
			c.Simulator.Run(time.Millisecond)
		}
		if c.replied(written).Type == "write_ok" {
			elected++
		}
		stale := c.ask(leader, read("1"))
		c.Simulator.Run(time.Millisecond)
		if got := c.replied(stale); got.Type == "read_ok" {
			t.Errorf("seed %d: the old leader reads %s after 2 was written", seed, got.Value)
		}
	}
	if elected < 10 {
		t.Errorf("the others elected a leader with %d of 20 seeds", elected)
	}
}

func TestVotesAfterALateReportWaitForTheLease(t *testing.T) {
	c := newCluster(t, 1, 3, Config{Read: ReadLease, Data: "simulated"})
	c.Run(time.Second)
	c.must("n1", write("1", "1"))
	c.Run(time.Second)
	leader, follower, candidate := c.leads, c.Others(c.leads)[0], c.Others(c.leads)[1]
	c.cut[follower+" "+candidate], c.cut[candidate+" "+follower] = true, true
	c.Restart(follower) // its survey ends without the candidate's report
	c.Run(2 * time.Second)
	c.Restart(candidate)
	c.Run(300 * time.Millisecond)
	c.isolate(candidate) // its survey ends without a leader, so it skips terms
	c.Run(2 * time.Second)
	campaigns := false
	c.drop = func(from string, m *pb.Message) bool {
		if from == candidate && m.GetType() == pb.MsgPreVote {
			campaigns = true
			c.heal()
			c.isolate(leader)
		}
		return false
	}
	for !campaigns && c.Simulator.Elapsed() < 10*time.Second {
		c.Run(time.Millisecond)
	}
	c.Latency = func() time.Duration { return time.Millisecond }
	c.must(candidate, write("1", "2"))
	if got := c.do(leader, read("1")); got.Code != 11 {
		t.Errorf("the deposed leader replies %+v, want error 11", got)
	}
}

// readOnce runs one read against a leader that replies after roundTrip ticks, and returns the ticks at which the read
// index was requested. The timeout is 20 ticks, and the read fails after 300.
func readOnce(q *reads, start, roundTrip int) (requested []int, result kvstore.Result) {
	done, replies := false, map[int]string{}
	q.add(pendingRead{
		command: kvstore.Command{Op: kvstore.OpRead, Key: "1"}, deadline: q.duration(start + 300),
		reply: func(r kvstore.Result) { done, result = true, r },
	})
	s := kvstore.New()
	s.Values["1"] = []byte("2")
	for tick := start; !done; tick++ {
		q.confirm(replies[tick], 0, tick)
		q.serve(0, s)
		q.expire(q.duration(tick))
		if q.tick(q.duration(20), tick, 1); len(q.queue) > 0 {
			replies[tick+roundTrip] = q.batch(tick, 1).context
			requested = append(requested, tick-start)
		}
	}
	return requested, result
}

func TestReadIndexRequestsBackOffAndFollowRoundTrips(t *testing.T) {
	q := &reads{tickLength: 10 * time.Millisecond}
	for i, c := range []struct {
		name      string
		roundTrip int
		want      []int
		value     string
	}{
		{"a silent leader", 1000, []int{0, 20, 60, 140, 220}, ""},
		{"a slow leader", 50, []int{0, 20, 60}, "2"},
		{"a leader that is known to be slow", 50, []int{0}, "2"},
	} {
		requested, result := readOnce(q, i*1000, c.roundTrip)
		if !slices.Equal(requested, c.want) || string(result.Value) != c.value {
			t.Errorf("%s: requests at %v and the result %+v, want %v and the value %q",
				c.name, requested, result, c.want, c.value)
		}
	}
}

func TestReadIndexRequestOfAnotherTermIsRepeatedWithoutBackoff(t *testing.T) {
	q := &reads{tickLength: time.Millisecond}
	q.add(pendingRead{deadline: time.Hour, failures: 2})
	q.batch(0, 1)
	q.tick(time.Second, 1, 2)
	if b := q.batch(1, 2); len(b.reads) != 1 || b.failures != 0 {
		t.Errorf("the next batch has %d reads and %d failures, want 1 and 0", len(b.reads), b.failures)
	}
}
