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
	l.Run(5*time.Second + rng.N(1500*ms))
	l.Cut = ringOfMajorities(rng, l.IDs)

	allAdds := int64(1)<<adds - 1
	var addedAt []time.Duration
	for everywhere := int64(0); everywhere != allAdds; {
		now := l.Simulator.Elapsed()
		if now > time.Minute {
			t.Fatalf("seed %d: the adds %b are on all nodes, want %b", seed, everywhere, allAdds)
		}
		if len(addedAt) < adds {
			l.add(l.IDs[rng.IntN(nodes)], int64(1)<<len(addedAt))
			addedAt = append(addedAt, now)
		}

		before := everywhere
		everywhere = allAdds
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
	l.Run(time.Minute)
	if l.Sent > sent {
		t.Errorf("seed %d: the healed cluster has sent %d messages in an idle minute, want none", seed, l.Sent-sent)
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

				t.Logf("the slowest add took %v", worst)
				if worst > limit {
					t.Errorf("an add took %v, want at most %v", worst, limit)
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
		end := l.Simulator.Elapsed() + d
		for l.Simulator.Elapsed() < end {
			for _, id := range l.IDs {
				l.add(id, 1)
			}
			l.Run(period)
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
	slow := sentDuringAdds(t, 6, time.Second, line)
	fast := sentDuringAdds(t, 6, 50*ms, line)
	if fast > slow*11/10 {
		t.Errorf("%d messages with 20 adds per second and node, want at most 10 %% more than the %d with 1", fast, slow)
	}
}

func TestAnUnreachableNodeCostsNoMoreThanAReachableOne(t *testing.T) {
	whole := sentDuringAdds(t, 2, time.Second, func(int, int) bool { return false })
	split := sentDuringAdds(t, 2, time.Second, func(int, int) bool { return true })
	if split > whole {
		t.Errorf("%d messages in a partition, want at most the %d without faults", split, whole)
	}
}
