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
			sent[fmt.Sprintf("%d:%s", n.send(n.IDs[i%3], "a", value), value)] = true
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
		if len(seen) != sends || len(sent) > 0 || !slices.IsSortedFunc(seen, func(a, b string) int { return offsetIn(a) - offsetIn(b) }) {
			t.Errorf("%s: the reader saw %d of %d entries, and %d that were acknowledged are missing", name, len(seen), sends, len(sent))
		}
		n.Run(3 * time.Second)
		n.send("n1", "a", `"one more"`)
		n.Run(3 * time.Second)
		read("n1")
		for _, on := range n.IDs {
			left := n.pollAll(on, "a")
			if len(left) < keep || len(left) > sends/3 || !slices.Equal(left, seen[len(seen)-len(left):]) {
				t.Errorf("%s: %s retained %d entries, want at least the newest %d", name, on, len(left), keep)
			}
		}
		stored := 0
		for _, value := range n.Stores["lin-kv"] {
			stored += len(value)
		}
		if stored > 20_000 {
			t.Errorf("%s: lin-kv has %d bytes, of %d that were sent", name, stored, sends*110)
		}
	}
}

// A node that starts finds the first chunks dropped, continues at the start of the log and appends nothing twice.
func TestNewNodeSkipsDroppedChunks(t *testing.T) {
	n := newNetwork(t, 3, 2, Config{Strategy: CAS, ChunkBytes: 300, Retention: 5})
	for i := range 200 {
		offset := n.send("n0", "a", fmt.Sprintf(`"%d-%030d"`, i, 0))
		if i%5 == 0 {
			n.call("n0", fmt.Sprintf(`"type":"commit_offsets","offsets":{"a":%d}`, offset))
		}
	}
	n.Run(3 * time.Second)
	if got := n.Stores["lin-kv"]["kafka/0/a"]; !strings.Contains(got, "gone") {
		t.Fatalf("chunk 0 is %s", got)
	}
	n.Restart("n1")
	n.Run(10 * ms)
	before := n.Sent
	if offset := n.send("n1", "a", `"new"`); offset != 200 {
		t.Errorf("the next message has offset %d", offset)
	}
	if sent := n.Sent - before; sent > 40 {
		t.Errorf("a new node needed %d messages to append to a log of about 40 chunks, most of them dropped", sent)
	}
	if left := n.pollAll("n1", "a"); len(left) < 5 || len(left) > 40 || left[len(left)-1] != `200:"new"` {
		t.Errorf("poll returned %d entries", len(left))
	}
}

// The journal drops what the log drops, and a restarted node still recognizes every forwarded message.
func TestRetentionBoundsJournalSize(t *testing.T) {
	for _, strategy := range []Strategy{Local, Owner, Leaderless} {
		c := nodetest.Empty(t, 1, Service(Config{Strategy: strategy, Retention: 10, Journal: journal.Options{Dir: "simulated", SegmentBytes: 1500}}))
		c.IDs = []string{"n0"}
		c.StartAll()
		offset := int64(0)
		for i := range 3000 {
			offset = c.Must("n0", fmt.Sprintf(`"type":"send","key":"k","msg":%d`, i)).Int("offset")
			if i%10 == 0 {
				c.Must("n0", fmt.Sprintf(`"type":"commit_offsets","offsets":{"k":%d}`, offset))
			}
		}
		if size := c.Disks["n0"].Size(); size > 12_000 {
			t.Errorf("%s: %d bytes for about 20 retained entries", strategy, size)
		}
		c.Kill("n0")
		c.Start("n0")
		c.Run(10 * time.Second)
		if got := c.Must("n0", fmt.Sprintf(`"type":"poll","offsets":{"k":%d}`, offset-8)).Text("msgs"); !strings.Contains(got, `,2991]`) || !strings.Contains(got, `,2999]`) {
			t.Errorf("%s: a poll of the last 9 shows %s", strategy, got)
		}
	}
}
