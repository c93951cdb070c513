package gossip

import (
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/wire"
	"eddy/gossip/internal/star"
	"eddy/internal/test/testscale"
)

// starCluster is a simulated paced star whose network has the latency hop and can be partitioned. Every node is read
// periodically, to record when each value first became visible there.
type starCluster struct {
	simulator *actor.Simulator
	config    Config
	ids       []string
	nodes     []*node.Simulated
	cut       func(from, to int) bool                  // nil for no partition
	delay     func(m sentPaced) (longer time.Duration) // nil for no extra delay
	sent      []sentPaced
	shown     []map[int]time.Duration // by node and value
	received  []map[int]time.Duration // like shown, but when a peer's message first delivered the value
	unread    bool                    // clients do not read
	given     []givenValue
	msgID     int
}

type sentPaced struct {
	at       time.Duration
	from, to int
	body     star.Body // empty with other strategies, except for the values
	bytes    int
}

type givenValue struct {
	value, to int
	at        time.Duration
}

const (
	hop       = 100 * time.Millisecond
	readEvery = 100 * time.Millisecond
)

// allSeven lists the nodes of a cluster of seven.
var allSeven = []int{0, 1, 2, 3, 4, 5, 6}

func newStarCluster(t *testing.T, seed uint64, n int) *starCluster {
	t.Helper()
	return newStarClusterOf(t, seed, n, Config{Dissemination: Paced})
}

func newStarClusterOf(t *testing.T, seed uint64, n int, config Config) *starCluster {
	t.Helper()
	filled, err := config.withSizeDefaults(n).withDefaults()
	if err != nil {
		t.Fatal(err)
	}

	k := &starCluster{simulator: actor.NewSimulator(seed), config: filled}
	for i := range n {
		k.ids = append(k.ids, fmt.Sprintf("n%d", i))
		k.shown = append(k.shown, make(map[int]time.Duration))
		k.received = append(k.received, make(map[int]time.Duration))
	}

	quoted := `"` + strings.Join(k.ids, `","`) + `"`
	for i, id := range k.ids {
		output := func(l node.Line) { k.carry(t, i, l) }
		k.nodes = append(k.nodes, node.Simulate(k.simulator, id, Broadcast(config), output, node.Options{}))
		k.request(i, fmt.Sprintf(`"type":"init","node_id":"%s","node_ids":[%s]`, id, quoted))
		k.request(i, `"type":"topology","topology":{}`)
		k.simulator.At(readEvery, func() { k.keepReading(i) })
	}
	return k
}

// request sends a client request to a node.
func (k *starCluster) request(to int, body string) {
	k.msgID++
	k.nodes[to].Feed(fmt.Appendf(nil, `{"src":"c1","dest":"%s","body":{%s,"msg_id":%d}}`, k.ids[to], body, k.msgID))
}

func (k *starCluster) keepReading(i int) {
	if k.unread {
		return
	}
	k.request(i, `"type":"read"`)
	k.simulator.At(k.simulator.Elapsed()+readEvery, func() { k.keepReading(i) })
}

// give periodically adds a new value through each of the given nodes in turn.
func (k *starCluster) give(from, until, every time.Duration, to ...int) {
	turn := 0
	for at := from; at < until; at += every {
		g := givenValue{value: len(k.given), to: to[turn%len(to)], at: at}
		k.given = append(k.given, g)
		k.simulator.At(at, func() { k.request(g.to, fmt.Sprintf(`"type":"broadcast","message":%d`, g.value)) })
		turn++
	}
}

// carry records a node's output and delivers it.
func (k *starCluster) carry(t *testing.T, from int, l node.Line) {
	var m struct {
		Body struct {
			Messages []int `json:"messages"`
			star.Body
			Values []json.RawMessage `json:"values"`
		} `json:"body"`
	}
	// The frames of other strategies use the same names for fields of other types.
	if err := json.Unmarshal(l.Data, &m); err != nil && k.config.Dissemination == Paced {
		t.Errorf("cannot decode the output of n%d, %s: %v", from, l.Data, err)
		return
	}

	now := k.simulator.Elapsed()
	to := slices.Index(k.ids, l.Dest)
	if to < 0 {
		for _, value := range m.Body.Messages {
			if _, known := k.shown[from][value]; !known {
				k.shown[from][value] = now
			}
		}
		return
	}

	body := m.Body.Body
	for _, v := range m.Body.Values {
		body.Values = append(body.Values, wire.Raw(v))
	}
	k.sent = append(k.sent, sentPaced{now, from, to, body, len(l.Data)})

	if k.cut == nil || !k.cut(from, to) {
		line := slices.Clone(l.Data)
		takes := hop
		if k.delay != nil {
			takes += k.delay(k.sent[len(k.sent)-1])
		}
		k.simulator.At(now+takes, func() {
			for _, text := range body.Values {
				value, _ := strconv.Atoi(string(text))
				if _, known := k.received[to][value]; !known {
					k.received[to][value] = now + takes
				}
			}
			k.nodes[to].Feed(line)
		})
	}
}

// divide partitions the nodes before first from the others, during the given time.
func (k *starCluster) divide(first int, from, until time.Duration) {
	k.simulator.At(from, func() { k.cut = func(a, b int) bool { return (a < first) != (b < first) } })
	k.simulator.At(until, func() { k.cut = nil })
}

// sentSince counts the messages between nodes from a time on.
func (k *starCluster) sentSince(from time.Duration) int {
	n := 0
	for _, m := range k.sent {
		if m.at >= from {
			n++
		}
	}
	return n
}

// slowest returns the longest time that a value added during the given time took to become visible on all given nodes.
func (k *starCluster) slowest(from, until time.Duration, on ...int) (longest time.Duration, missing int) {
	for _, g := range k.given {
		if g.at < from || g.at >= until || !slices.Contains(on, g.to) {
			continue
		}
		for _, i := range on {
			at, shown := k.shown[i][g.value]
			if !shown {
				missing++
			}
			longest = max(longest, at-g.at)
		}
	}
	return longest, missing
}

// failover is the longest time that a value may take while its side of a partition chooses a hub.
const failover = 2500 * time.Millisecond

func TestSideWithoutHubFailsOverDuringAPartition(t *testing.T) {
	side := []int{3, 4, 5, 6}
	for _, lasts := range testscale.Cases([]time.Duration{15 * time.Second, 45 * time.Second}, 1) {
		for _, givers := range [][]int{side, {5}, {3}, {6, 4}} {
			k := newStarCluster(t, 1, 7)
			from := 5 * time.Second
			until := from + lasts
			k.divide(3, from, until)
			k.give(time.Second, until, 310*time.Millisecond, givers...)
			k.simulator.Run(until + 20*time.Second)

			longest, missing := k.slowest(from, until-failover, side...)
			t.Logf("%v of partition, values given to %v: %v", lasts, givers, longest)
			if missing > 0 {
				t.Errorf("%v of partition, values given to %v: %d are missing on their side, want none",
					lasts, givers, missing)
			}
			if longest > failover {
				t.Errorf("%v of partition, values given to %v: one took %v on their side, want at most %v",
					lasts, givers, longest, failover)
			}
			if least := 2 * k.config.Interval; longest < least {
				t.Errorf("the slowest value took %v, want at least %v for a failover", longest, least)
			}

			settled, _ := k.slowest(from+failover, until-failover, side...)
			if ordinary := 2*k.config.Interval + 2*hop + readEvery; settled > ordinary {
				t.Errorf("once there is a hub values take %v, want at most %v", settled, ordinary)
			}

			longest, missing = k.slowest(0, until, allSeven...)
			if missing > 0 {
				t.Errorf("after the partition %d values are missing somewhere, want none", missing)
			}
			if longest == 0 {
				t.Error("the slowest value took no time, want some")
			}
		}
	}
}

func TestLeavesReplaceAHubThatCannotReceive(t *testing.T) {
	k := newStarCluster(t, 1, 5)
	leaves := []int{1, 2, 3, 4}
	k.simulator.At(5*time.Second, func() { k.cut = func(from, to int) bool { return to == 0 } }) // it can still send
	k.give(time.Second, 30*time.Second, 150*time.Millisecond, leaves...)
	k.simulator.Run(40 * time.Second)

	longest, missing := k.slowest(5*time.Second, 30*time.Second, leaves...)
	if missing > 0 {
		t.Errorf("%d values are missing on a leaf, want none", missing)
	}
	if longest > failover {
		t.Errorf("a value took %v, want at most %v", longest, failover)
	}
}

// retransmissions lists the values that were retransmitted to a node, from a time on.
func (k *starCluster) retransmissions(from time.Duration) []string {
	var out []string
	seen := make(map[string]bool)
	for _, m := range k.sent {
		for _, v := range m.body.Values {
			what := fmt.Sprintf("%s to %s", v, k.ids[m.to])
			if seen[what] && m.at >= from {
				out = append(out, fmt.Sprintf("%v: %s", m.at, what))
			}
			seen[what] = true
		}
	}
	return out
}

func TestNoRetransmissionsInSteadyState(t *testing.T) {
	const leaves = 6
	const loadUntil = 40 * time.Second
	const steady = 22 * time.Second // all nodes have returned to the first hub by then
	k := newStarCluster(t, 1, leaves+1)
	k.give(0, loadUntil, 70*time.Millisecond, allSeven...)
	k.divide(3, 5*time.Second, 15*time.Second)
	k.simulator.Run(50 * time.Second)

	if before := k.retransmissions(0); len(before) == 0 {
		t.Error("the partition caused no retransmissions, want some")
	}
	if resent := k.retransmissions(steady); len(resent) > 0 {
		t.Errorf("got retransmissions after %v, want none: %v", steady, resent)
	}

	windows := int((loadUntil - steady) / k.config.Interval)
	if n := k.sentSince(steady) - k.sentSince(loadUntil); n > 2*leaves*(windows+1) {
		t.Errorf("%d messages in %d windows, want at most one each way for each leaf and window", n, windows)
	}

	for _, m := range k.sent {
		if m.at < steady {
			continue
		}
		if m.body.Ping != 0 {
			t.Errorf("%v: n%d still pings n%d, want no pings: %+v", m.at, m.from, m.to, m.body)
		}
		if m.body.Hub != 0 {
			t.Errorf("%v: n%d reports its parent n%d to n%d, want n0: %+v", m.at, m.from, m.body.Hub, m.to, m.body)
		}
	}

	if _, missing := k.slowest(0, loadUntil, allSeven...); missing > 0 {
		t.Errorf("%d values are missing somewhere, want none", missing)
	}
}

func TestNoRetransmissionsWithoutFaults(t *testing.T) {
	k := newStarCluster(t, 1, 7)
	k.give(0, 20*time.Second, 70*time.Millisecond, allSeven...)
	k.simulator.Run(40 * time.Second)
	if resent := k.retransmissions(0); len(resent) > 0 {
		t.Errorf("got retransmissions, want none: %v", resent)
	}
}

func TestHealedPartitionSendsOnlyMissingValues(t *testing.T) {
	const hubSide, otherSide = 3, 4 // numbers of nodes
	const loadFrom, healed = 8 * time.Second, 25 * time.Second
	k := newStarCluster(t, 1, hubSide+otherSide)
	k.give(0, time.Second, 100*time.Millisecond, allSeven...)
	k.divide(hubSide, 5*time.Second, healed)
	k.give(loadFrom, 18*time.Second, 100*time.Millisecond, allSeven...)
	k.simulator.Run(40 * time.Second)

	missed := 0 // A value counts once for each node across the partition.
	for _, g := range k.given {
		if g.at < loadFrom {
			continue
		}
		if g.to < hubSide {
			missed += otherSide
		} else {
			missed += hubSide
		}
	}

	sent := 0
	for _, m := range k.sent {
		if m.at >= healed {
			sent += len(m.body.Values)
		}
	}

	if most := missed * 5 / 4; sent < missed || sent > most {
		t.Errorf("%d values were sent after the partition, want %d to %d", sent, missed, most)
	}
	if _, missing := k.slowest(0, 40*time.Second, allSeven...); missing > 0 {
		t.Errorf("%d values are missing somewhere, want none", missing)
	}
}

func TestIdlePacedStarSendsNothing(t *testing.T) {
	const links = 6
	k := newStarCluster(t, 1, links+1)
	k.simulator.Run(30 * time.Second)
	// The empty nodes cannot know that the cluster is new, so each link has one ping and one pong in either direction.
	if got := len(k.sent); got != 4*links {
		t.Errorf("%d messages before there is any value, want %d", got, 4*links)
	}
	if late := k.sentSince(announceAfter + time.Second); late > 0 {
		t.Errorf("%d messages after the handshake, want none", late)
	}

	k.give(30*time.Second, 40*time.Second, 100*time.Millisecond, allSeven...)
	k.simulator.Run(20 * time.Second)
	quiet := k.simulator.Elapsed()
	k.divide(3, quiet+10*time.Second, quiet+20*time.Second) // no node notices
	k.simulator.Run(40 * time.Second)
	if n := k.sentSince(quiet); n > 0 {
		t.Errorf("%d messages in an idle cluster, want none", n)
	}

	from := k.simulator.Elapsed()
	k.divide(3, from, from+15*time.Second)
	k.give(from, from+5*time.Second, 100*time.Millisecond, 4)
	k.simulator.Run(45 * time.Second)
	quiet = k.simulator.Elapsed()
	k.simulator.Run(60 * time.Second)
	if n := k.sentSince(quiet); n > 0 {
		t.Errorf("%d messages in an idle cluster that was divided before, want none", n)
	}
	if _, missing := k.slowest(0, quiet, allSeven...); missing > 0 {
		t.Errorf("%d values are missing somewhere, want none", missing)
	}
}
