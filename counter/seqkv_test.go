package counter

import (
	"fmt"
	"testing"
	"time"

	"eddy/actor/node/nodetest"
)

func newStoreLab(t *testing.T, config Config) *lab {
	config.Strategy = Store
	return newLab(t, PNCounter(config), "n0", "n1", "n2")
}

// drop returns a routing function that drops the messages for which lost returns true.
func drop(lost func(m *nodetest.Message) bool) func(*nodetest.Message) []time.Duration {
	return func(m *nodetest.Message) []time.Duration {
		if lost(m) {
			return []time.Duration{}
		}
		return nil
	}
}

// expectStored checks the shard of a node in seq-kv.
func (l *lab) expectStored(id, want string) {
	l.t.Helper()
	if got := l.store()[shardKey(id)]; got != want {
		l.t.Errorf("the stored shard of %s = %s, want %s", id, got, want)
	}
}

func TestWriteThroughAcksAfterStore(t *testing.T) {
	l := newStoreLab(t, Config{})
	l.Route = drop(func(m *nodetest.Message) bool { return m.Type() == "cas" })
	n := l.add("n0", 5)
	l.Run(2 * time.Second)
	if got := l.describeReply(n); got != "nothing" {
		t.Fatalf("got reply %s while writes are lost, want none", got)
	}
	if len(l.store()) != 0 {
		t.Fatalf("the store has %v while writes are lost, want nothing", l.store())
	}

	l.Route = nil
	l.expect("add_ok", n)
	l.expectStored("n0", "[5,0]")
}

func TestConcurrentAddsAreBatched(t *testing.T) {
	const adds, maxMessages = 100, 4
	l := newStoreLab(t, Config{})
	l.add("n0", 1)
	l.Run(25 * ms) // the shard has been read, and is being written

	before := l.Sent
	var all []int64
	for range adds {
		all = append(all, l.add("n0", 1))
	}
	l.expect("add_ok", all...)

	if got := l.Sent - before; got > maxMessages {
		t.Errorf("%d messages for %d adds, want at most %d", got, adds, maxMessages)
	}
	l.expectReads(fmt.Sprint(1 + adds))
}

// The reply to a compare-and-set is lost, and the retry finds the value that the first attempt set.
func TestRetriedWriteCountsOnce(t *testing.T) {
	l := newStoreLab(t, Config{})
	lost := 0
	l.Route = drop(func(m *nodetest.Message) bool {
		if m.Type() == "cas_ok" && lost == 0 {
			lost++
			return true
		}
		return false
	})

	l.expect("add_ok", l.add("n0", 5), l.add("n0", 2))
	if lost != 1 {
		t.Fatalf("%d replies were lost, want 1", lost)
	}
	l.expectReads("7")
}

// A duplicate of a write that arrives after a later write must not undo that one.
func TestLateDuplicateWriteHasNoEffect(t *testing.T) {
	l := newStoreLab(t, Config{})
	l.Route = func(m *nodetest.Message) []time.Duration {
		if m.Type() == "cas" {
			return []time.Duration{10 * ms, 2 * time.Second, 4 * time.Second}
		}
		return nil
	}

	for range 5 {
		l.add("n0", 1)
		l.Run(500 * ms)
	}
	l.Run(10 * time.Second)
	l.expectStored("n0", "[5,0]")

	l.Restart("n0")
	l.expectReads("5")
}

func TestRestartLoadsStoredShard(t *testing.T) {
	for _, read := range []Reading{FromStore, FromOwners} {
		l := newStoreLab(t, Config{Read: read})
		l.expect("add_ok", l.add("n0", 5), l.add("n0", -2), l.add("n1", 10))
		for range 3 {
			l.Restart("n0")
			l.expect("add_ok", l.add("n0", 1))
		}
		l.expectReads("16")
	}
}

// A write from the previous incarnation is in flight while the next one reads its shard. That write is not undone, and
// the new incarnation's adds go on top.
func TestLateWriteFromEarlierIncarnationIsAdopted(t *testing.T) {
	l := newStoreLab(t, Config{})
	l.expect("add_ok", l.add("n0", 1))

	slow := true
	l.Route = func(m *nodetest.Message) []time.Duration {
		if m.Type() == "cas" && slow {
			slow = false
			return []time.Duration{100 * ms}
		}
		return nil
	}
	l.add("n0", 10)
	l.Run(5 * ms)

	l.Restart("n0")
	l.read("n0")
	l.Run(80 * ms) // the new incarnation has read [1,0]
	l.Run(20 * ms) // the old incarnation's write of [11,0] has arrived

	l.expect("add_ok", l.add("n0", 100))
	l.expectStored("n0", "[111,0]")
	l.expectReads("111")
}

func TestWriteBehindAcksBeforeStore(t *testing.T) {
	l := newStoreLab(t, Config{Write: Behind})
	l.add("n0", 1)
	l.Run(100 * ms) // the shard has been read

	n := l.add("n0", 5)
	l.Run(ms)
	if got := l.describeReply(n); got != "add_ok" {
		t.Errorf("got reply %s, want add_ok", got)
	}
	if len(l.store()) != 0 {
		t.Errorf("the store has %v before the interval is over, want nothing", l.store())
	}

	l.Run(2 * time.Second)
	l.expectStored("n0", "[6,0]")
}

// With write-behind, reads use the cached shards for one interval, and then fetch them again.
func TestReadsShareCachedShards(t *testing.T) {
	l := newStoreLab(t, Config{Write: Behind, Interval: time.Second})
	l.read("n0")
	l.Run(200 * ms)

	before := l.Sent
	for range 50 {
		l.read("n0")
		l.Run(10 * ms)
	}
	if l.Sent != before {
		t.Errorf("%d messages for 50 reads of half a second, want none", l.Sent-before)
	}

	l.add("n1", 5)
	l.Run(3 * time.Second)
	l.expectReads("5")
}

// With a MaxAge of 0, a read that arrives during a round is not served by that round.
func TestReadWaitsForFreshRound(t *testing.T) {
	for _, read := range []Reading{FromStore, FromOwners} {
		l := newStoreLab(t, Config{Read: read})
		l.expectReads("0")
		slow := ""
		l.Route = func(m *nodetest.Message) []time.Duration {
			if m.Dest == slow {
				return []time.Duration{300 * ms} // the first round's result is stale when it arrives
			}
			return nil
		}

		slow = "n0"
		first := l.read("n0")
		l.Run(200 * ms)

		slow = ""
		l.add("n1", 5)
		l.Run(50 * ms)
		second := l.read("n0")
		l.Run(2 * time.Second)
		if l.describeReply(second) != "5" {
			t.Errorf("%s: a read after an acknowledged add returned %s, want 5 (previous read: %s)",
				read, l.describeReply(second), l.describeReply(first))
		}
	}
}

func TestUnresponsiveOwnerIsSkipped(t *testing.T) {
	l := newStoreLab(t, Config{Read: FromOwners})
	l.expectReads("0")
	l.Route = drop(func(m *nodetest.Message) bool { return m.Dest == "n2" && m.Src == "n0" })
	first := l.read("n0")
	l.Run(900 * ms)
	if got := l.describeReply(first); got != "nothing" {
		t.Fatalf("the read returned %s, want it to wait for the unresponsive node", got)
	}

	l.Run(200 * ms)
	second := l.read("n0")
	l.Run(100 * ms)
	if got := l.describeReply(first); got != "0" {
		t.Errorf("the first read returned %s, want 0", got)
	}
	if got := l.describeReply(second); got != "0" {
		t.Errorf("the second read returned %s, want 0", got)
	}

	l.Route = nil
	l.add("n2", 7)
	l.Run(3 * time.Second)
	l.expectReads("7")
}

// Nothing is sent before the first client request, because the store may not be running while the cluster starts.
func TestShardLoadsLazily(t *testing.T) {
	l := newStoreLab(t, Config{Write: Behind})
	l.Run(time.Minute)
	if l.Sent != 0 {
		t.Errorf("%d messages before the first request, want none", l.Sent)
	}
}

func TestAddsBeyondWaitingMaxAreRejected(t *testing.T) {
	const waitingMax = 10
	l := newStoreLab(t, Config{WaitingMax: waitingMax})
	l.expect("add_ok", l.add("n0", 1))

	l.Route = drop(func(m *nodetest.Message) bool { return m.Type() == "cas" })
	var all []int64
	for range waitingMax + 2 {
		all = append(all, l.add("n0", 1))
	}
	l.Run(100 * ms)

	if got := l.describeReply(all[waitingMax-1]); got != "nothing" {
		t.Errorf("the last add below the limit got %s, want no reply yet", got)
	}
	for _, n := range all[waitingMax:] {
		if got := l.describeReply(n); got != "error 11" {
			t.Errorf("an add beyond the limit got %s, want error 11", got)
		}
	}

	l.Route = nil
	l.expect("add_ok", all[:waitingMax]...)
	l.expectReads(fmt.Sprint(1 + waitingMax))
}

// While the store is silent, a request eventually fails, and the next one retries.
func TestFailedShardReadIsRetried(t *testing.T) {
	l := newStoreLab(t, Config{})
	l.Route = drop(func(m *nodetest.Message) bool { return m.Dest == "seq-kv" })
	n := l.add("n0", 1)
	l.Run(4500 * ms)
	if got := l.describeReply(n); got != "error 11" {
		t.Errorf("got reply %s, want error 11", got)
	}

	l.Route = nil
	l.expect("add_ok", l.add("n0", 2))
	l.expectReads("2")
}

// A peer that is slower than Patience cannot be told from a lost one, so a read gets its shard from the store.
func TestReadFromOwnersIncludesSlowPeers(t *testing.T) {
	for _, timeout := range []time.Duration{100 * ms, 2 * time.Second} {
		l := newLab(t, GCounter(Config{Strategy: Store, Read: FromOwners, Patience: timeout}), "n0", "n1")
		l.expectReads("0")
		l.expect("add_ok", l.add("n1", 5))
		l.Latency = func() time.Duration { return 600 * ms }
		l.expect("5", l.read("n0"))
	}
}
