package gossip

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"eddy/internal/test/testscale"
)

var full = flag.Bool("full", false, "run the tests of repairs at the sizes that doc.go reports")

// scale returns a size for go test, for the gate, or for -full.
func scale(usual, check, large uint64) uint64 {
	if *full {
		return large
	}
	return testscale.Seeds(usual, usual, check)
}

// giveRandomly adds values at the given mean rate per second, each through a random one of the nodes.
func (k *starCluster) giveRandomly(seed uint64, from, until time.Duration, rate float64, to []int) {
	rng := rand.New(rand.NewPCG(seed, 0))
	for at := from; at < until; at += time.Duration(rng.ExpFloat64() / rate * float64(time.Second)) {
		k.give(at, at+1, 1, to[rng.IntN(len(to))])
	}
}

// slowestDelivery returns the longest time that a value from one of the given nodes took to be delivered to the others,
// and fails the test if one never was.
func (k *starCluster) slowestDelivery(t *testing.T, on []int) (longest time.Duration) {
	t.Helper()
	for _, g := range k.given {
		if !slices.Contains(on, g.to) {
			continue
		}
		for _, i := range on {
			if i == g.to {
				continue
			}
			at, arrived := k.received[i][g.value]
			if !arrived {
				t.Fatalf("the value %d, added through n%d at %v, has not reached n%d", g.value, g.to, g.at, i)
			}
			longest = max(longest, at-g.at)
		}
	}
	return longest
}

// nodesExcept returns the indices of n nodes, without the given ones.
func nodesExcept(n int, except ...int) (nodes []int) {
	for i := range n {
		if !slices.Contains(except, i) {
			nodes = append(nodes, i)
		}
	}
	return nodes
}

// At the low rate most nodes are idle, and do not notice the failure themselves.
func TestValuesSpreadSoonAfterTheHubFails(t *testing.T) {
	t.Parallel()
	for _, fault := range []string{"kill", "pause"} {
		for _, rate := range []float64{50, 1} {
			var worst time.Duration
			for seed := range scale(1, 2, 20) {
				k := newStarCluster(t, seed, 25)
				k.unread = true
				running := nodesExcept(25, 0)
				k.giveRandomly(seed, 0, 10*time.Second, rate, running)
				stop := map[string]func(){"kill": k.nodes[0].Kill, "pause": k.nodes[0].Pause}[fault]
				k.simulator.At(4*time.Second+time.Duration(seed)*137*time.Millisecond, stop)
				k.simulator.Run(15 * time.Second)
				worst = max(worst, k.slowestDelivery(t, running))
			}

			t.Logf("%s at %v values per second: %v", fault, rate, worst)
			if worst > failover {
				t.Errorf("a value took %v, want at most %v", worst, failover)
			}
		}
	}
}

// The pings that wait for a paused hub look like long round trips, which must not delay the next failover.
func TestValuesSpreadSoonAfterTheHubFailsAgain(t *testing.T) {
	t.Parallel()
	k := newStarCluster(t, 1, 9)
	k.unread = true
	running := nodesExcept(9, 0)
	k.giveRandomly(1, 0, 45*time.Second, 10, running)

	k.simulator.At(3*time.Second, k.nodes[0].Pause)
	k.simulator.At(33*time.Second, k.nodes[0].Resume)
	k.simulator.At(40*time.Second, k.nodes[0].Kill)
	k.simulator.Run(2 * time.Minute)

	if longest := k.slowestDelivery(t, running); longest > failover {
		t.Errorf("a value took %v, want at most %v", longest, failover)
	}
}

// Each run leaves only the links of a random tree, so there is exactly one path between any two nodes. With one value,
// all nodes but one are idle.
func TestValuesTakeAnyPathThatExists(t *testing.T) {
	t.Parallel()
	for seed := range scale(4, 12, 300) {
		rng := rand.New(rand.NewPCG(seed, 1))
		n := 3 + rng.IntN(7)
		order := rng.Perm(n)
		intact := make(map[[2]int]bool)
		for i := 1; i < n; i++ {
			child := order[i]
			parent := order[max(0, i-1-rng.IntN(2))]
			intact[[2]int{child, parent}] = true
			intact[[2]int{parent, child}] = true
		}

		k := newStarCluster(t, seed, n)
		k.unread = true
		k.giveRandomly(seed, 0, time.Duration(seed%2)*time.Second, 20, order)
		k.simulator.At(10*time.Second, func() { k.cut = func(from, to int) bool { return !intact[[2]int{from, to}] } })
		k.giveRandomly(seed, 11*time.Second, 11*time.Second+1+time.Duration(seed%3)*time.Second, 10, order)
		k.simulator.Run(5 * time.Minute)
		k.slowestDelivery(t, order)

		k.cut = nil
		k.simulator.Run(30 * time.Second)
		healed := k.simulator.Elapsed()
		k.simulator.Run(time.Minute)
		if sent := k.sentSince(healed); sent > 0 {
			t.Errorf("seed %d: the healed cluster has sent %d messages, want none; the last is %+v",
				seed, sent, k.sent[len(k.sent)-1])
		}
	}
}

// killClusterHub runs a cluster of the given size for 20 s, and kills a hub after 5 s.
func killClusterHub(t *testing.T, seed uint64, n, hub int, config Config) (k *starCluster, running []int) {
	k = newStarClusterOf(t, seed, n, config)
	running = nodesExcept(n, hub)
	k.unread = true
	k.giveRandomly(seed, 0, 20*time.Second, 50, running)
	k.simulator.At(5*time.Second, k.nodes[hub].Kill)
	k.simulator.Run(30 * time.Second)
	return k, running
}

// largeFailover is the longest time that a value may take while a large cluster replaces a hub.
const largeFailover = 5 * time.Second

func TestLeavesOfAKilledClusterHubAreAdopted(t *testing.T) {
	t.Parallel()
	const maxRatio = 1.25
	n := int(scale(36, 100, 1000))
	width := clusterWidth(n)
	topology := fmt.Sprintf("clusters:%d", width)

	for seed := range scale(1, 2, 3) {
		hub := []int{2, 0, 5}[seed] * width
		k, running := killClusterHub(t, seed, n, hub, Config{Dissemination: Paced, Topology: topology})
		batchConfig := Config{Topology: topology, Interval: largeInterval, HubInterval: hubInterval}
		batch, _ := killClusterHub(t, seed, n, hub, batchConfig)

		peers := make([]map[int]bool, n)
		most := 0
		for _, m := range k.sent {
			for _, pair := range [][2]int{{m.from, m.to}, {m.to, m.from}} {
				if peers[pair[0]] == nil {
					peers[pair[0]] = make(map[int]bool)
				}
				peers[pair[0]][pair[1]] = true
				most = max(most, len(peers[pair[0]]))
			}
		}

		longest := k.slowestDelivery(t, running)
		ratio := float64(len(k.sent)) / float64(len(batch.sent))
		t.Logf("n%d of %d killed: %v, %.2f times the messages of batch, at most %d peers", hub, n, longest, ratio, most)
		if longest > largeFailover {
			t.Errorf("a value took %v, want at most %v", longest, largeFailover)
		}
		if ratio > maxRatio {
			t.Errorf("the nodes sent %.2f times the messages of batch, want at most %v", ratio, maxRatio)
		}
		if maxPeers := 3*width + 1; most > maxPeers {
			t.Errorf("a node has %d peers, want at most %d", most, maxPeers)
		}
	}
}

func TestIdleLeavesOfKilledClusterHubsAreWoken(t *testing.T) {
	for _, killed := range [][]int{{4}, {0}, {0, 4}, {4, 8}} {
		k := newStarClusterOf(t, 1, 16, Config{Dissemination: Paced, Topology: "clusters:4"})
		k.unread = true
		for _, hub := range killed {
			k.simulator.At(time.Second, k.nodes[hub].Kill)
		}
		k.give(2*time.Second, 3*time.Second, time.Second, 13)
		k.simulator.Run(20 * time.Second)

		longest := k.slowestDelivery(t, nodesExcept(16, killed...))
		t.Logf("%v killed: %v", killed, longest)
	}
}

// A search probes only a few of these nodes, so the news must travel from node to node, and their trees must merge.
func TestALargeStarReplacesItsHub(t *testing.T) {
	t.Parallel()
	n := int(scale(64, 100, 256))
	for _, killed := range [][]int{{0}, {0, 1, 2, 3, 4, 5}} {
		k := newStarCluster(t, 1, n)
		k.unread = true
		for _, i := range killed {
			k.simulator.At(2*time.Second, k.nodes[i].Kill)
		}
		k.give(0, 4*time.Second, 3*time.Second, n/2)
		k.simulator.Run(10 * time.Second)

		longest := k.slowestDelivery(t, nodesExcept(n, killed...))
		t.Logf("%v of %d killed: %v", killed, n, longest)
		if longest > largeFailover {
			t.Errorf("a value took %v, want at most %v", longest, largeFailover)
		}
	}
}
