package counter

import (
	"fmt"
	"math"
	"strings"
	"testing"
	"time"

	"eddy/actor/node/nodetest"
)

// In a star of three nodes, each interval has two messages to the hub and two from it. These carry all acknowledgements
// except the last.
func TestGossipMessageCount(t *testing.T) {
	const seconds, addsPerSecond, messagesPerInterval = 60, 10, 4
	l := newLab(t, GCounter(Config{Interval: time.Second}), "n0", "n1", "n2")
	l.expectReads("0")

	before := l.Sent
	for range seconds * addsPerSecond {
		for _, id := range l.IDs {
			l.add(id, 1)
		}
		l.Run(time.Second / addsPerSecond)
	}
	l.Run(10 * time.Second)

	const maxMessages = messagesPerInterval * (seconds + 3)
	if got := l.Sent - before; got > maxMessages {
		t.Errorf("%d messages in %d intervals, want at most %d", got, seconds, maxMessages)
	}
	l.expectReads(fmt.Sprint(seconds * addsPerSecond * len(l.IDs)))
}

// Each incarnation has its own shard. If they shared one, the other nodes' larger state of it would hide the new
// incarnation's adds.
func TestAddsAfterRestartAreCounted(t *testing.T) {
	for _, id := range []string{"n0", "n1"} { // the hub and a leaf
		l := newLab(t, PNCounter(Config{}), "n0", "n1", "n2")
		l.expect("add_ok", l.add(id, 50), l.add("n2", 1))
		l.Run(10 * time.Second)

		l.Restart(id)
		l.expect("add_ok", l.add(id, 3))
		l.Run(10 * time.Second)
		l.expectReads("54")
	}
}

// n1 is killed while its message is in flight. When that arrives, n0 must not mistake the sender for the current n1,
// which does not have the add.
func TestLateAddReachesRestartedNode(t *testing.T) {
	l := newLab(t, PNCounter(Config{}), "n0", "n1")
	l.expect("add_ok", l.add("n0", 1))
	l.Run(10 * time.Second)

	l.Route = func(m *nodetest.Message) []time.Duration {
		if m.Src == "n1" {
			return []time.Duration{20 * time.Second}
		}
		return nil
	}
	l.expect("add_ok", l.add("n1", 50))
	l.Route = nil
	l.Restart("n1")
	l.expectReads("1")

	lost := false
	l.Route = drop(func(m *nodetest.Message) bool { // the first reply to the late message
		first := !lost && m.Src == "n0"
		lost = lost || first
		return first
	})
	l.Run(time.Minute)
	l.expectReads("51")
}

// A shard's additions and its subtractions may each exceed 64 bits.
func TestShardsBeyond64BitsAreExact(t *testing.T) {
	l := newLab(t, PNCounter(Config{}), "n0", "n1", "n2")
	for round := range 3 {
		for range 2 {
			for _, id := range []string{"n1", "n2"} {
				l.expect("add_ok", l.add(id, math.MaxInt64/2))
				l.expect("add_ok", l.add(id, -math.MaxInt64/2))
			}
		}
		l.expect("add_ok", l.add("n1", 4), l.add("n2", -1))
		l.Run(10 * time.Second)
		l.expectReads(fmt.Sprint(3 * (round + 1)))
	}

	l.Restart("n2")
	l.expectReads("9")
}

// A node that has just started may have been killed, so its first read waits for the neighbours' state.
func TestFirstReadWaitsForNeighbours(t *testing.T) {
	l := newLab(t, PNCounter(Config{Topology: Mesh}), "n0", "n1", "n2")
	l.expect("add_ok", l.add("n1", 50))
	l.Run(10 * time.Second)

	l.Restart("n1")
	n := l.read("n1")
	l.Run(100 * ms)
	if got := l.describeReply(n); got != "50" {
		t.Errorf("the first read returned %s, want 50", got)
	}
}

func TestFirstReadStopsWaitingAfterTimeout(t *testing.T) {
	l := newLab(t, PNCounter(Config{Patience: 300 * ms}), "n0", "n1", "n2")
	l.Route = drop(func(*nodetest.Message) bool { return true })
	n := l.read("n1")
	l.Run(200 * ms)
	if got := l.describeReply(n); got != "nothing" {
		t.Errorf("got reply %s before the timeout, want none", got)
	}

	l.Run(200 * ms)
	if got := l.describeReply(n); got != "0" {
		t.Errorf("got reply %s after the timeout, want 0", got)
	}
}

// feedState delivers a counter_state message with the given JSON members.
func (l *lab) feedState(src, dest, fields string) {
	l.Nodes[dest].Feed(fmt.Appendf(nil, `{"src":%q,"dest":%q,"body":{"type":"counter_state",%s}}`, src, dest, fields))
}

func TestInvalidStateIsIgnored(t *testing.T) {
	l := newLab(t, PNCounter(Config{}), "n0", "n1", "n2")
	l.feedState("n2", "n1", `"from":1,"state":{"x":[5,0]}`)
	l.feedState("n0", "n1", `"from":1,"state":{"n0-0000000000000001":[-5,0]}`)
	l.Run(time.Second)
	l.expectReads("0")
}

func TestMessageFromUnknownNodeIsIgnored(t *testing.T) {
	l := newLab(t, PNCounter(Config{}), "n0", "n1", "n2")
	for _, src := range []string{"n9", "c5"} {
		l.feedState(src, "n1", `"from":7,"state":{"n0-0000000000000001":[5,0]}`)
	}
	l.expectReads("0")
}

// A false acknowledgement that claims to come from n1 must not keep an add from reaching n1 forever.
func TestLinkRecoversFromFalseAck(t *testing.T) {
	for _, from := range []int{0, -1, 7} {
		for _, later := range []int{0, 1} {
			l := newLab(t, PNCounter(Config{}), "n0", "n1", "n2")
			var incarnation int64
			l.OnMessage = func(m *nodetest.Message) {
				if m.Src == "n0" {
					incarnation = m.Int("from")
				}
			}
			l.expectReads("0")
			l.Run(10 * time.Second)

			l.add("n0", 5)
			l.feedState("n1", "n0", fmt.Sprintf(`"from":%d,"to":%d,"ack":99`, from, incarnation))
			l.Run(time.Minute)
			l.add("n2", later)
			l.Run(time.Minute)

			l.expectReads(fmt.Sprint(5 + later))
			if t.Failed() {
				t.Fatalf("the reads are wrong with an acknowledgement from %d, and %d added later", from, later)
			}
		}
	}
}

// Parsing a number with a million digits takes 10 s, and the node would pass it on.
func TestOversizedShardIsRejected(t *testing.T) {
	var s shard
	if err := s.UnmarshalJSON([]byte("[" + strings.Repeat("9", 10000) + ",0]")); err == nil {
		t.Error("accepted a sum of 10,000 digits, want an error")
	}
}
