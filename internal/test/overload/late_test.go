//go:build check

package overload

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"eddy/actor/node"
	"eddy/actor/node/task"
)

// The owner n2 replies to every retransmission, and always too late. n1 is down from 10 s to 24 s.
func TestLateRepliesOfOneOwnerDoNotLimitTheKeysOfAnother(t *testing.T) {
	const s, interval = time.Second, 200 * time.Millisecond
	for seed := range uint64(5) {
		c := newCluster(seed, 3, clientTimeout, func(n *node.Node) {
			task.Handle(n, "get", func(t *task.Task, b keyBody) (node.None, error) {
				retry := node.Retry{First: interval, Max: interval}
				return task.RPC[node.None](t, node.Call{Dest: fmt.Sprint("n", b.Key), Type: "access", Retry: retry})
			})
			task.Handle(n, "access", func(*task.Task, node.None) (node.None, error) { return node.None{}, nil })
		})
		c.latency, c.delays["n2"] = 5*time.Millisecond, 1200*time.Millisecond
		c.inject(fault{"cut", "n1", 10 * s, 24 * s})
		c.repeat(1, 10*time.Millisecond, func(r *rand.Rand, next func()) {
			next()
			c.send("get", 1+r.IntN(2), nil)
		})
		if _, share := c.run(70*s).offered(40*s, 70*s); share < 0.47 {
			t.Errorf("seed %d: %.0f %% of the requests are served, but half of them are for n1", seed, 100*share)
		}
	}
}

// While nothing happens, long polls time out. Together with late replies to other calls, that looks like a backlog.
func TestLongPollsAmidLateRepliesNeedMayWait(t *testing.T) {
	run := func(clients int, declared ...string) (*cluster, *requests) {
		c := newCluster(1, 1, clientTimeout, func(n *node.Node) {
			n.MayWait(declared...)
			task.Handle(n, "poll", func(t *task.Task, _ keyBody) (node.None, error) {
				t.Sleep(2*time.Minute - t.Elapsed()%(2*time.Minute))
				return node.None{}, nil
			})
		})
		c.addNoise(noise{lateEvery: 200 * time.Millisecond}, c.newRand())
		c.repeat(clients, 10*time.Millisecond, func(_ *rand.Rand, next func()) { c.send("poll", 0, func(bool) { next() }) })
		return c, c.run(2 * time.Minute)
	}
	for _, clients := range []int{8, 20, 300} {
		if c, seen := run(clients); seen.limited == 0 || !c.hasLoggedRemedy(`n.MayWait("poll")`) {
			t.Errorf("of %d clients' polls, %d are limited, and %d warnings name no remedy", clients, seen.limited, c.warnings.Len())
		}
		_, seen := run(clients, "poll")
		if got := seen.summary(0, 2*time.Minute).served; got < clients*9/10 || seen.limited > 0 {
			t.Errorf("after MayWait and two quiet minutes, %d of %d polls get the event, and %d are limited", got, clients, seen.limited)
		}
	}
}
