package kafka

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"eddy/actor/node/journal"
	"eddy/actor/node/nodetest"
)

// A reader that keeps up misses nothing. Committed entries are dropped except for the newest, on every node and in
// lin-kv, and a poll below the start shows the entries that are left.
func TestRetentionDropsOldEntries(t *testing.T) {
	const sends, keep = 300, 20
	const entryBytes, maxStoredBytes = 110, 20_000
	for name, config := range configs() {
		config.Retention = keep
		if config.Strategy == CAS || config.Strategy == Fallback {
			config.ChunkBytes = 1000
		}
		n := newNetwork(t, 7, 3, config)

		var seen []string
		next := int64(0)
		read := func(on string) {
			for {
				got := entries(n.call(on, pollFields("a", next)), "a")
				if len(got) == 0 {
					return
				}
				seen = append(seen, got...)
				next = int64(offsetIn(got[len(got)-1])) + 1
				n.call(on, fmt.Sprintf(`"type":"commit_offsets","offsets":{"a":%d}`, next-1))
			}
		}

		sent := map[string]bool{}
		for i := range sends {
			value := fmt.Sprintf(`"%d-%0100d"`, i, 0)
			offset := n.send(n.IDs[i%3], "a", value)
			sent[fmt.Sprintf("%d:%s", offset, value)] = true
			if i%10 == 9 {
				n.Run(300 * ms)
				read(n.IDs[0])
			}
		}
		n.Run(3 * time.Second)
		read("n0")

		for _, e := range seen {
			delete(sent, e)
		}
		if len(seen) != sends {
			t.Errorf("%s: the reader saw %d entries, want %d", name, len(seen), sends)
		}
		if len(sent) > 0 {
			t.Errorf("%s: the reader missed %d acknowledged entries, want none", name, len(sent))
		}
		if !slices.IsSortedFunc(seen, func(a, b string) int { return offsetIn(a) - offsetIn(b) }) {
			t.Errorf("%s: the reader saw %v, want ascending offsets", name, seen)
		}

		n.Run(3 * time.Second)
		n.send("n1", "a", `"one more"`)
		n.Run(3 * time.Second)
		read("n1")
		for _, on := range n.IDs {
			left := n.pollAll(on, "a")
			if len(left) < keep || len(left) > sends/3 {
				t.Errorf("%s: %s retained %d entries, want %d to %d", name, on, len(left), keep, sends/3)
			} else if want := seen[len(seen)-len(left):]; !slices.Equal(left, want) {
				t.Errorf("%s: %s retained %v, want the newest entries %v", name, on, left, want)
			}
		}

		stored := 0
		for _, value := range n.Stores["lin-kv"] {
			stored += len(value)
		}
		if stored > maxStoredBytes {
			t.Errorf("%s: lin-kv has %d of the %d bytes that were sent, want at most %d",
				name, stored, sends*entryBytes, maxStoredBytes)
		}
	}
}

// A node that starts finds the first chunks dropped, continues at the start of the log and appends nothing twice.
func TestNewNodeSkipsDroppedChunks(t *testing.T) {
	const sends, keep, maxKept = 200, 5, 40
	const chunks = 40 // approximately; most of them are dropped
	n := newNetwork(t, 3, 2, Config{Strategy: CAS, ChunkBytes: 300, Retention: keep})
	for i := range sends {
		offset := n.send("n0", "a", fmt.Sprintf(`"%d-%030d"`, i, 0))
		if i%5 == 0 {
			n.call("n0", fmt.Sprintf(`"type":"commit_offsets","offsets":{"a":%d}`, offset))
		}
	}
	n.Run(3 * time.Second)
	if got := n.Stores["lin-kv"]["kafka/0/a"]; !strings.Contains(got, "gone") {
		t.Fatalf("chunk 0 is %s, want it to be marked as gone", got)
	}

	n.Restart("n1")
	n.Run(10 * ms)
	before := n.Sent
	if offset := n.send("n1", "a", `"new"`); offset != sends {
		t.Errorf("the next message has offset %d, want %d", offset, sends)
	}
	if sent := n.Sent - before; sent > chunks {
		t.Errorf("a new node needed %d messages to append, want at most %d, the number of chunks", sent, chunks)
	}

	left := n.pollAll("n1", "a")
	if len(left) < keep || len(left) > maxKept {
		t.Fatalf("a poll returned %d entries, want %d to %d", len(left), keep, maxKept)
	}
	want := fmt.Sprintf(`%d:"new"`, sends)
	if got := left[len(left)-1]; got != want {
		t.Errorf("the last entry is %s, want %s", got, want)
	}
}

// The journal drops what the log drops, and a restarted node still recognizes every forwarded message.
func TestRetentionBoundsJournalSize(t *testing.T) {
	const sends, maxJournalBytes = 3000, 12_000
	for _, strategy := range []Strategy{Local, Owner, Leaderless} {
		options := journal.Options{Dir: "simulated", SegmentBytes: 1500}
		c := nodetest.Empty(t, 1, Service(Config{Strategy: strategy, Retention: 10, Journal: options}))
		c.IDs = []string{"n0"}
		c.StartAll()

		offset := int64(0)
		for i := range sends {
			offset = c.Must("n0", fmt.Sprintf(`"type":"send","key":"k","msg":%d`, i)).Int("offset")
			if i%10 == 0 {
				c.Must("n0", fmt.Sprintf(`"type":"commit_offsets","offsets":{"k":%d}`, offset))
			}
		}
		if size := c.Disks["n0"].Size(); size > maxJournalBytes {
			t.Errorf("%s: %d bytes for about 20 retained entries, want at most %d", strategy, size, maxJournalBytes)
		}

		c.Kill("n0")
		c.Start("n0")
		c.Run(10 * time.Second)

		const polled = 9
		got := c.Must("n0", pollFields("k", offset-polled+1)).Text("msgs")
		for _, message := range []int{sends - polled, sends - 1} {
			if !strings.Contains(got, fmt.Sprintf(",%d]", message)) {
				t.Errorf("%s: the last %d entries are %s, want %d among them", strategy, polled, got, message)
			}
		}
	}
}
