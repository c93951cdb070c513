package replicated

import (
	"slices"
	"strings"
	"testing"

	"eddy/internal/nodekit/limits"
	"eddy/kafka/internal/msglog"
)

// Another node may assign a lower offset than one that was sent already.
func TestTransferRewindsToMissedEntry(t *testing.T) {
	s := &transfer{keys: []string{"a", "b"}, from: 1}
	// The order matters, because includes records the entries that the transfer may miss.
	for _, c := range []struct {
		key    string
		offset int64
		want   bool
	}{
		{"a", 5, true},
		{"a", 4, true},
		{"b", 2, true},
		{"c", 1, false},
	} {
		if got := s.includes(c.key, c.offset); got != c.want {
			t.Errorf("includes(%q, %d) = %v, want %v", c.key, c.offset, got, c.want)
		}
	}

	s.advance([]msglog.Entry{msglog.MemoryEntry(3, nil), msglog.MemoryEntry(6, nil)})
	if s.from != 4 {
		t.Errorf("after offset 6: from = %d, want 4, the missed entry", s.from)
	}
	if len(s.keys) != 2 {
		t.Errorf("after offset 6: keys = %q, want both", s.keys)
	}

	s.advance([]msglog.Entry{msglog.MemoryEntry(4, nil), msglog.MemoryEntry(5, nil), msglog.MemoryEntry(6, nil)})
	if s.from != 7 {
		t.Errorf("from = %d, want 7", s.from)
	}

	s.advance(nil)
	if s.from != 1 {
		t.Errorf("after the end of a log: from = %d, want 1", s.from)
	}
	if want := []string{"b"}; !slices.Equal(s.keys, want) {
		t.Errorf("after the end of a log: keys = %q, want %q", s.keys, want)
	}
}

// Every item repeats its key, so a part with a long key could overflow the queue and restart its transfer for ever.
func TestPartWithALongKeyFitsIntoTheQueue(t *testing.T) {
	for _, keyBytes := range []int{1, 1000, 100_000} {
		budget := transferPart{key: strings.Repeat("k", keyBytes)}.budget()
		if budget.Count < 1 {
			t.Errorf("with a key of %d bytes, a part has %d items, want at least 1", keyBytes, budget.Count)
		}
		partBytes := budget.Count*keyBytes + budget.Bytes
		if free := limits.KafkaQueueBytes.Get() / 2; partBytes > free {
			t.Errorf("with a key of %d bytes, a part has %d bytes, want at most %d", keyBytes, partBytes, free)
		}
	}
}

// A link whose mailbox overflows ends a window, even before the handshake. The peer would save such a promise, and
// never get the entries below it if it restarted before the transfer.
func TestNoPromisePrecedesTheHandshake(t *testing.T) {
	const durable = true
	o := newOffsets(durable)
	a := leaderlessAssigner{offsets: o, nodes: 2}
	r := newReplication(Config{Strategy: Leaderless}, nil, "n0", []string{"n1"}, o, a)

	r.restore(restoredPromises{peers: []int64{100}, own: 100, reserved: 200})
	if r.owesPromise(r.progress[0]) {
		t.Error("a restarted node owes a promise before its first transfer, want none")
	}
}
