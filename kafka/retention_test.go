package kafka

import (
	"fmt"
	"math/rand/v2"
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
	if got := n.Stores["lin-kv"][chunkKey("a", 0)]; !strings.Contains(got, "gone") {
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

// Writers that also trim the log, some of them far behind, append each message once.
func TestCompetingWritersAppendOnce(t *testing.T) {
	random := rand.New(rand.NewPCG(4, 4))
	store, begins := map[int64]string{}, ""
	const bytesMax, keep, messages = 200, 10, 150
	writers := make([]*chain, 4)
	var queues [4][]write
	for i := range writers {
		writers[i] = newChain()
		for n := range messages {
			queues[i] = append(queues[i], write{fmt.Sprint("w", i), int64(n + 1), fmt.Appendf(nil, `"%d-%d"`, i, n)})
		}
	}
	appended := map[string]int{}
	catchUp := func(k *chain) {
		for {
			if store[k.chunk] == tombstone {
				s, err := parseStart(begins)
				if err == nil {
					err = k.skipToStart(s)
				}
				if err != nil {
					t.Fatal(err)
				}
			}
			ended, err := k.update(store[k.chunk], func(string, int64, int64) {})
			if err != nil {
				t.Fatal(err)
			}
			if !ended {
				return
			}
		}
	}
	for range 40_000 {
		i := random.IntN(4)
		if i == 3 && random.IntN(20) > 0 {
			continue // this writer rarely runs, so it falls behind
		}
		k := writers[i]
		for len(queues[i]) > 0 && k.has(queues[i][0].by, queues[i][0].seq) {
			queues[i] = queues[i][1:]
		}
		if len(queues[i]) == 0 || store[k.chunk] != k.text {
			catchUp(k)
			continue
		}
		text, taken := k.textWithWrites(queues[i][:min(len(queues[i]), 1+random.IntN(5))], bytesMax)
		store[k.chunk] = text
		for _, w := range queues[i][:taken] {
			appended[string(w.value)]++
		}
		if random.IntN(2) == 0 {
			catchUp(k) // otherwise the reply was lost, and it will retry
		}
		k.committed = max(k.committed, k.next-1-random.Int64N(20))
		if s, later := k.trim(keep); later && begins == k.start.text {
			begins = s.text
			for chunk := range s.Chunk {
				store[chunk] = tombstone
			}
			k.setStart(s)
		} else if later {
			s, err := parseStart(begins)
			if err != nil {
				t.Fatal(err)
			}
			k.setStart(s)
		}
	}
	for i := range queues {
		for _, w := range queues[i] {
			if appended[string(w.value)] == 0 {
				t.Errorf("%s was never appended", w.value)
			}
		}
	}
	if len(appended) != 4*messages {
		t.Errorf("%d of %d messages were appended", len(appended), 4*messages)
	}
	for value, n := range appended {
		if n != 1 {
			t.Errorf("%s was appended %d times", value, n)
		}
	}
	kept := 0
	for _, text := range store {
		if text != tombstone {
			kept++
		}
	}
	if kept*4 > len(store) {
		t.Errorf("%d of %d chunks are kept", kept, len(store))
	}
}

func TestTrimKeepsNewestEntries(t *testing.T) {
	random := rand.New(rand.NewPCG(5, 5))
	const keep = 50
	var l log
	committed := int64(-1)
	for i := range int64(5000) {
		l.put(memoryEntry(2*i, []byte(`"0123456789"`)))
		if random.IntN(10) > 0 {
			continue
		}
		committed = max(committed, 2*i-random.Int64N(400))
		l.drop(committed+1, keep)
		left := l.read(0, 2*i, budget{10_000, 1 << 20})
		if len(left) < int(min(i+1, keep)) || len(left) > 2*keep+200 || left[0].offset > committed+2 && left[0].offset > 0 && len(left) > keep {
			t.Fatalf("after %d entries with %d committed: %d entries remain, starting at offset %d", i+1, committed, len(left), left[0].offset)
		}
	}
	if l.put(memoryEntry(l.start-1, []byte("1"))) {
		t.Error("an entry was put below the start")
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

func TestChainRejectsInvalidChunk(t *testing.T) {
	for _, text := range []string{"x", "{}", `{"by":1}` + "\n", "\n", `{"by":"a","seq":1,"at":0,"vals":[1]}`} {
		if _, err := newChain().update(text, func(string, int64, int64) {}); err == nil && text != "{}\n" {
			t.Errorf("invalid chunk %q was accepted", text)
		}
	}
}
