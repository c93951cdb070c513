package kv

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"eddy/actor/node/nodetest"
	"eddy/internal/test/testscale"
)

// untilNextWrite kills the leader of a busy cluster and returns the time until the next write is acknowledged.
func untilNextWrite(t *testing.T, seed uint64, config Config) time.Duration {
	c := newCluster(t, seed, 5, config)
	c.must("n1", write("1", "1"))
	var keepWriting func()
	keepWriting = func() {
		for i, id := range c.IDs {
			c.ask(id, write(fmt.Sprint(i), "1"))
		}
		c.Simulator.At(c.Simulator.Elapsed()+20*time.Millisecond, keepWriting)
	}
	keepWriting()
	c.Simulator.Run(time.Second + time.Duration(seed%10)*13*time.Millisecond)
	killed := c.leads
	c.Kill(killed)
	at, next := c.Simulator.Elapsed(), time.Duration(0)
	c.Simulator.Run(2 * nodetest.HopUsual) // deliver the messages that the leader sent before it was killed
	c.onReply = func(_ int64, s reply) {
		if s.Type == "write_ok" && next == 0 {
			next = c.Simulator.Elapsed() - at
		}
	}
	c.Simulator.RunWhile(func() bool { return next == 0 && c.Simulator.Elapsed() < at+10*time.Second })
	if c.leads == killed || next == 0 {
		t.Fatalf("seed %d: no node leads %v after the leader's end", seed, c.Simulator.Elapsed()-at)
	}
	return next
}

func TestNextWriteComesWithinTwoElectionTimeoutsOfTheLeadersEnd(t *testing.T) {
	config := Config{Latency: 10 * time.Millisecond}
	bound := 2 * time.Duration(config.filled().Election) * config.Latency
	var times []time.Duration
	for seed := range testscale.Seeds(5, 5, 11) {
		times = append(times, untilNextWrite(t, seed, config))
	}
	slices.Sort(times)
	t.Logf("least %v, median %v, most %v", times[0], times[len(times)/2], times[len(times)-1])
	if median := times[len(times)/2]; median > bound {
		t.Errorf("the next write is acknowledged after %v in the median, want %v", median, bound)
	}
}

// untilNextLeader kills the leader of an idle cluster, and returns the time until another node becomes the leader.
func untilNextLeader(t *testing.T, seed uint64, size int) time.Duration {
	c := newCluster(t, seed, size, Config{})
	c.Simulator.Run(time.Second) // clients start only after every node has replied to init
	c.must("n1", write("1", "1"))
	c.Simulator.Run(3*time.Second + time.Duration(seed%100)*7*time.Millisecond)
	killed, at := c.leads, c.Simulator.Elapsed()
	c.Kill(killed)
	c.Simulator.RunWhile(func() bool { return c.leads == killed && c.Simulator.Elapsed() < at+10*time.Second })
	return c.Simulator.Elapsed() - at
}

func TestIdleClusterHasAnotherLeaderWithinASecondOfLosingOne(t *testing.T) {
	seeds := testscale.Size(10, 20, 200, 1000)
	for _, size := range []int{3, 5} {
		var times []time.Duration
		for seed := range seeds {
			times = append(times, untilNextLeader(t, seed, size))
		}
		slices.Sort(times)
		t.Logf("%d nodes: least %v, median %v, most %v", size, times[0], times[len(times)/2], times[len(times)-1])
		if most := times[len(times)-1]; most > time.Second {
			t.Errorf("%d nodes: the next leader comes after %v, want a second at most", size, most)
		}
	}
}

func TestIdleLeaderSendsLittle(t *testing.T) {
	c := newCluster(t, 1, 3, Config{})
	c.must("n1", write("1", "1"))
	c.Simulator.Run(3 * time.Second)
	before, leads := c.Sent, c.leads
	c.Simulator.Run(10 * time.Second)
	// Expect a heartbeat to each of the two followers every 300 ms, and a reply to every second or third heartbeat.
	if n := c.Sent - before; n > 110 || c.leads != leads {
		t.Errorf("%d messages in ten seconds in which nothing happens, led by %s after %s", n, c.leads, leads)
	}
}
