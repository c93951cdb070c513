package counter

import (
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

func TestWriteThroughAcksAfterStore(t *testing.T) {
	l := newStoreLab(t, Config{})
	l.Route = drop(func(m *nodetest.Message) bool { return m.Type() == "cas" })
	n := l.add("n0", 5)
	l.Run(2 * time.Second)
	if l.describeReply(n) != "nothing" || len(l.store()) != 0 {
		t.Fatalf("got reply %s while nothing was stored: %v", l.describeReply(n), l.store())
	}
	l.Route = nil
	l.expect("add_ok", n)
	if got := l.store()[shardKey("n0")]; got != "[5,0]" {
		t.Errorf("unexpected stored shard %s", got)
	}
}

func TestConcurrentAddsAreBatched(t *testing.T) {
	l := newStoreLab(t, Config{})
	l.add("n0", 1)
	l.Run(25 * ms) // the shard has been read, and is being written
	before := l.Sent
	var all []int64
	for range 100 {
		all = append(all, l.add("n0", 1))
	}
	l.expect("add_ok", all...)
	if got := l.Sent - before; got > 4 {
		t.Errorf("%d messages for 100 adds", got)
	}
	l.expectReads("101")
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
		t.Fatal("no reply was lost")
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
	if got := l.store()[shardKey("n0")]; got != "[5,0]" {
		t.Errorf("stored %s after five adds of 1", got)
	}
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
	if got := l.store()[shardKey("n0")]; got != "[111,0]" {
		t.Errorf("unexpected stored shard %s", got)
	}
	l.expectReads("111")
}

func TestWriteBehindAcksBeforeStore(t *testing.T) {
	l := newStoreLab(t, Config{Write: Behind})
	l.add("n0", 1)
	l.Run(100 * ms) // the shard has been read
	n := l.add("n0", 5)
	l.Run(ms)
	if got := l.describeReply(n); got != "add_ok" || len(l.store()) != 0 {
		t.Errorf("got reply %s; stored %v", got, l.store())
	}
	l.Run(2 * time.Second)
	if got := l.store()[shardKey("n0")]; got != "[6,0]" {
		t.Errorf("unexpected stored shard %s", got)
	}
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
		t.Errorf("%d messages for 50 reads of half a second", l.Sent-before)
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
			t.Errorf("%s: a read after an acknowledged add returned %s (previous read: %s)",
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
	if l.describeReply(first) != "nothing" {
		t.Fatal("the read did not wait for the unresponsive node")
	}
	l.Run(200 * ms)
	second := l.read("n0")
	l.Run(100 * ms)
	if l.describeReply(first) != "0" || l.describeReply(second) != "0" {
		t.Errorf("unexpected replies %s and %s", l.describeReply(first), l.describeReply(second))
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
		t.Errorf("%d messages", l.Sent)
	}
}

func TestAddsBeyondWaitingMaxAreRejected(t *testing.T) {
	l := newStoreLab(t, Config{WaitingMax: 10})
	l.expect("add_ok", l.add("n0", 1))
	l.Route = drop(func(m *nodetest.Message) bool { return m.Type() == "cas" })
	var all []int64
	for range 12 {
		all = append(all, l.add("n0", 1))
	}
	l.Run(100 * ms)
	if l.describeReply(all[9]) != "nothing" || l.describeReply(all[10]) != "error 11" || l.describeReply(all[11]) != "error 11" {
		t.Errorf("unexpected replies %s, %s, %s", l.describeReply(all[9]), l.describeReply(all[10]), l.describeReply(all[11]))
	}
	l.Route = nil
	l.expect("add_ok", all[:10]...)
	l.expectReads("11")
}

// While the store is silent, a request eventually fails, and the next one retries.
func TestFailedShardReadIsRetried(t *testing.T) {
	l := newStoreLab(t, Config{})
	l.Route = drop(func(m *nodetest.Message) bool { return m.Dest == "seq-kv" })
	n := l.add("n0", 1)
	l.Run(4500 * ms)
	if got := l.describeReply(n); got != "error 11" {
		t.Errorf("unexpected reply %s", got)
	}
	l.Route = nil
	l.expect("add_ok", l.add("n0", 2))
	l.expectReads("2")
}

// A peer that is slower than Patience cannot be told from a lost one, so a read gets its shard from the store.
func TestReadFromOwnersIncludesSlowPeers(t *testing.T) {
	for _, patience := range []time.Duration{100 * ms, 2 * time.Second} {
		l := newLab(t, GCounter(Config{Strategy: Store, Read: FromOwners, Patience: patience}), "n0", "n1")
		l.expectReads("0")
		l.expect("add_ok", l.add("n1", 5))
		l.Latency = func() time.Duration { return 600 * ms }
		l.expect("5", l.read("n0"))
	}
}
