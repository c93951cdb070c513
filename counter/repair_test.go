package counter

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"
	"time"

	"eddy/actor/node/nodetest"
	"eddy/internal/test/testscale"
)

// ringOfMajorities returns a function that cuts the links between nodes that are more than a quarter of the way apart
// in a random circle.
func ringOfMajorities(rng *rand.Rand, ids []string) func(src, dest string) bool {
	position := make(map[string]int)
	for i, at := range rng.Perm(len(ids)) {
		position[ids[i]] = at
	}
	return func(src, dest string) bool {
		away := (position[src] - position[dest] + len(ids)) % len(ids)
		return min(away, len(ids)-away) > (len(ids)/2+1)/2
	}
}

// slowestAdd partitions a cluster, makes adds at random nodes, and returns the longest time until all nodes showed one.
// Each add has a bit of its own.
func slowestAdd(t *testing.T, seed uint64, nodes, adds int) (longest time.Duration) {
	const poll = 100 * ms
	rng := rand.New(rand.NewPCG(seed, 0))
	l := &lab{nodetest.New(t, seed, GCounter(Config{}), nodes), t}
	l.Latency = func() time.Duration { return 100 * ms }
	l.Run(5*time.Second + time.Duration(rng.Int64N(int64(1500*ms))))
	l.Cut = ringOfMajorities(rng, l.IDs)
	var addedAt []time.Duration
	for everywhere := int64(0); everywhere != 1<<adds-1; {
		now := l.Simulator.Elapsed()
		if now > time.Minute {
			t.Fatalf("seed %d: only the adds %b are on all nodes", seed, everywhere)
		}
		if len(addedAt) < adds {
			l.add(l.IDs[rng.IntN(nodes)], int64(1)<<len(addedAt))
			addedAt = append(addedAt, now)
		}
		before := everywhere
		everywhere = 1<<adds - 1
		for _, id := range l.IDs {
			sum, _ := strconv.ParseInt(l.Must(id, `"type":"read"`).Text("value"), 10, 64)
			everywhere &= sum
		}
		for i, at := range addedAt {
			if before>>i&1 == 0 {
				longest = max(longest, now-at)
			}
		}
		l.Run(poll)
	}
	l.Cut = nil
	l.Run(time.Minute)
	sent := l.Sent
	if l.Run(time.Minute); l.Sent > sent {
		t.Errorf("seed %d: the healed cluster has sent %d messages in an idle minute", seed, l.Sent-sent)
	}
	return longest
}

// With a single add, all other nodes are idle and cannot notice the partition themselves.
func TestAddsSpreadInARingOfMajorities(t *testing.T) {
	const limit = 3*1500*ms + 3*time.Second
	for _, nodes := range []int{5, 25} {
		for _, adds := range []int{1, 60} {
			t.Run(fmt.Sprint(nodes, " nodes, ", adds, " adds"), func(t *testing.T) {
				t.Parallel()
				var worst time.Duration
				for seed := range testscale.Size(1, 2, 5, 20) {
					worst = max(worst, slowestAdd(t, seed, nodes, adds))
				}
				if t.Logf("the slowest add took %v", worst); worst > limit {
					t.Errorf("want at most %v", limit)
				}
			})
		}
	}
}

// sentDuringAdds cuts links of a cluster, and returns how many messages it sends in 30 s after it has adapted. In the
// meantime, every node gets an add once per period.
func sentDuringAdds(t *testing.T, nodes int, period time.Duration, cut func(src, dest int) bool) int {
	l := &lab{nodetest.New(t, 1, GCounter(Config{}), nodes), t}
	l.Latency = func() time.Duration { return 100 * ms }
	l.Run(5 * time.Second)
	l.Cut = func(src, dest string) bool { return cut(slices.Index(l.IDs, src), slices.Index(l.IDs, dest)) }
	addFor := func(d time.Duration) {
		for end := l.Simulator.Elapsed() + d; l.Simulator.Elapsed() < end; l.Run(period) {
			for _, id := range l.IDs {
				l.add(id, 1)
			}
		}
	}
	addFor(15 * time.Second)
	before := l.Sent
	addFor(30 * time.Second)
	return int(l.Sent - before)
}

// In a line, nearly all nodes relay. Their own adds must wait for the end of the interval all the same.
func TestRelaysDoNotSendMoreAtAHigherRequestRate(t *testing.T) {
	line := func(src, dest int) bool { return max(src-dest, dest-src) > 1 }
	slow, fast := sentDuringAdds(t, 6, time.Second, line), sentDuringAdds(t, 6, 50*ms, line)
	if fast > slow*11/10 {
		t.Errorf("%d messages with 1 add per second and node, but %d with 20", slow, fast)
	}
}

func TestAnUnreachableNodeCostsNoMoreThanAReachableOne(t *testing.T) {
	whole := sentDuringAdds(t, 2, time.Second, func(int, int) bool { return false })
	if split := sentDuringAdds(t, 2, time.Second, func(int, int) bool { return true }); split > whole {
		t.Errorf("%d messages without faults, but %d in a partition", whole, split)
	}
}
