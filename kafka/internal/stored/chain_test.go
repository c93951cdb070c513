package stored

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"eddy/kafka/internal/exchange"
)

// Writers that also trim the log, some of them far behind, append each message once.
func TestCompetingWritersAppendOnce(t *testing.T) {
	const bytesMax, keep, messages = 200, 10, 150
	const writerCount, slowWriter = 4, 3
	random := rand.New(rand.NewPCG(4, 4))
	writers := make([]*chain, writerCount)
	var queues [writerCount][]exchange.Write
	for i := range writers {
		writers[i] = newChain()
		for n := range messages {
			w := exchange.Write{By: fmt.Sprint("w", i), Seq: int64(n + 1), Value: fmt.Appendf(nil, `"%d-%d"`, i, n)}
			queues[i] = append(queues[i], w)
		}
	}

	store := map[int64]string{}
	begins := ""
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

	appended := map[string]int{}
	for range 40_000 {
		i := random.IntN(writerCount)
		if i == slowWriter && random.IntN(20) > 0 {
			continue // this writer rarely runs, so it falls behind
		}
		k := writers[i]
		for len(queues[i]) > 0 && k.has(queues[i][0].By, queues[i][0].Seq) {
			queues[i] = queues[i][1:]
		}
		if len(queues[i]) == 0 || store[k.chunk] != k.text {
			catchUp(k)
			continue
		}

		text, taken := k.textWithWrites(queues[i][:min(len(queues[i]), 1+random.IntN(5))], bytesMax)
		store[k.chunk] = text
		for _, w := range queues[i][:taken] {
			appended[string(w.Value)]++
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
			if appended[string(w.Value)] == 0 {
				t.Errorf("%s was never appended, want once", w.Value)
			}
		}
	}
	if len(appended) != writerCount*messages {
		t.Errorf("%d messages were appended, want %d", len(appended), writerCount*messages)
	}
	for value, n := range appended {
		if n != 1 {
			t.Errorf("%s was appended %d times, want once", value, n)
		}
	}

	kept := 0
	for _, text := range store {
		if text != tombstone {
			kept++
		}
	}
	if kept*4 > len(store) {
		t.Errorf("%d of %d chunks are kept, want at most a quarter", kept, len(store))
	}
}

func TestChainRejectsInvalidChunk(t *testing.T) {
	for _, text := range []string{"x", "{}", `{"by":1}` + "\n", "\n", `{"by":"a","seq":1,"at":0,"vals":[1]}`} {
		if _, err := newChain().update(text, func(string, int64, int64) {}); err == nil && text != "{}\n" {
			t.Errorf("invalid chunk %q was accepted, want an error", text)
		}
	}
}

func TestChainRemembersOnlyTheLatestIncarnations(t *testing.T) {
	c := newChain()
	for i := range maxIncarnations + 1 {
		c.markSeen(fmt.Sprint(i), 1, 2)
	}

	if c.has("0", 1) {
		t.Errorf("the chain remembers the oldest incarnation, want only the last %d", maxIncarnations)
	}
	if !c.has("1", 1) {
		t.Errorf("the chain has forgotten the second incarnation, want the last %d", maxIncarnations)
	}
}
