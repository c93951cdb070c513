package replicated

import (
	"strings"
	"testing"

	"eddy/internal/limits"
	"eddy/kafka/internal/msglog"
)

// Another node may assign a lower offset than one that was sent already.
func TestTransferRewindsToMissedEntry(t *testing.T) {
	s := &transfer{keys: []string{"a", "b"}, from: 1}
	if !s.includes("a", 5) || !s.includes("a", 4) || !s.includes("b", 2) || s.includes("c", 1) {
		t.Error("includes must be true only for the logs that remain to be sent")
	}
	s.advance([]msglog.Entry{msglog.MemoryEntry(3, nil), msglog.MemoryEntry(6, nil)})
	if s.from != 4 || len(s.keys) != 2 {
		t.Errorf("after offset 6: from = %d, keys = %q, want from = 4, the missed entry", s.from, s.keys)
	}
	s.advance([]msglog.Entry{msglog.MemoryEntry(4, nil), msglog.MemoryEntry(5, nil), msglog.MemoryEntry(6, nil)})
	if s.from != 7 {
		t.Errorf("from = %d, want 7", s.from)
	}
	if s.advance(nil); s.from != 1 || len(s.keys) != 1 || s.keys[0] != "b" {
		t.Errorf("after the end of a log: from = %d, keys = %q", s.from, s.keys)
	}
}

// Every item repeats its key, so a part with a long key could overflow the queue and restart its transfer for ever.
func TestPartWithALongKeyFitsIntoTheQueue(t *testing.T) {
	for _, keyBytes := range []int{1, 1000, 100_000} {
		budget := transferPart{key: strings.Repeat("k", keyBytes)}.budget()
		partBytes := budget.Count*keyBytes + budget.Bytes
		if free := limits.KafkaQueueBytes.Get() / 2; budget.Count < 1 || partBytes > free {
			t.Errorf("with a key of %d bytes, a part has %d items and %d bytes, but %d bytes are free",
				keyBytes, budget.Count, partBytes, free)
		}
	}
}

// A link whose mailbox overflows ends a window, even before the handshake. The peer would save such a promise, and never
// get the entries below it if it restarted before the transfer.
func TestNoPromisePrecedesTheHandshake(t *testing.T) {
	o := newOffsets(true)
	r := newReplication(Config{Strategy: Leaderless}, nil, "n0", []string{"n1"}, o, leaderlessAssigner{offsets: o, nodes: 2})
	r.restore(restoredPromises{peers: []int64{100}, own: 100, reserved: 200})
	if r.owesPromise(r.progress[0]) {
		t.Error("a restarted node owes a promise before its first transfer")
	}
}
