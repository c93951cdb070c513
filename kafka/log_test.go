package kafka

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"unsafe"

	"eddy/actor/node/journal"
)

// A log behaves like a sorted list, whether its entries are in memory, in a journal, or being written.
func TestLogMatchesSortedList(t *testing.T) {
	for seed := range uint64(60) {
		random := rand.New(rand.NewPCG(seed, 1))
		durable, shuffled := seed%2 == 1, seed%3 > 0
		var l log
		var offsets []int64
		offset := int64(0)
		for range 1 + random.IntN(1500) {
			offset += 1 + random.Int64N(300)
			offsets = append(offsets, offset)
		}
		want := slices.Clone(offsets)
		if shuffled { // entries of other nodes arrive slightly late
			for i := range offsets {
				j := min(i+random.IntN(1+20*int(seed%4)), len(offsets)-1)
				offsets[i], offsets[j] = offsets[j], offsets[i]
			}
		}
		value := func(offset int64) string {
			if offset%97 == 0 {
				return fmt.Sprintf("%q", strings.Repeat("y", 9_000))
			}
			return fmt.Sprintf("%q", strings.Repeat("x", int(offset%40)))
		}
		for i, offset := range offsets {
			e := memoryEntry(offset, []byte(value(offset)))
			switch {
			case !durable:
				if !l.put(e) || l.put(e) {
					t.Fatalf("seed %d: entry %d was not reported as new exactly once", seed, offset)
				}
			case random.IntN(2) == 0:
				l.relocate(journalEntry(offset))
			default:
				if !l.putUnsaved(e) || l.putUnsaved(e) {
					t.Fatalf("seed %d: entry %d was not reported as new exactly once", seed, offset)
				}
			}
			if durable && i > 10 && random.IntN(3) == 0 {
				l.relocate(journalEntry(offsets[i-random.IntN(10)]))
			}
		}
		start := int64(0)
		for range 50 {
			if random.IntN(10) == 0 {
				below, keep := random.Int64N(offset+10), random.IntN(30)
				n, _ := slices.BinarySearch(want, below)
				if len(want) >= 2*keep {
					want = want[min(n, len(want)-keep):]
				}
				start = l.drop(below, keep).start
			}
			from, bound := max(start, random.Int64N(offset+10)), random.Int64N(offset+10)
			i, _ := slices.BinarySearch(want, from)
			for _, e := range l.read(from, bound, budget{1 << 30, 1 << 30}) {
				if i >= len(want) || e.offset != want[i] || e.at == 0 && string(e.value) != value(e.offset) || e.at != 0 && e.at != journalEntry(e.offset).at {
					t.Fatalf("seed %d: from %d: %+v, expected %v", seed, from, e, want[i:min(i+1, len(want))])
				}
				i++
			}
			if i < len(want) && want[i] <= bound {
				t.Fatalf("seed %d: from %d to %d: entry %d is missing", seed, from, bound, want[i])
			}
		}
		if l.count+len(l.unsaved) != len(want) {
			t.Errorf("seed %d: count = %d, want %d", seed, l.count+len(l.unsaved), len(want))
		}
	}
}

// journalEntry returns an entry that is in a journal.
func journalEntry(offset int64) entry {
	return entry{offset: offset, at: journal.Position(offset/1000<<40 + offset*50 + 1), size: 50}
}

func TestLogMemoryOverhead(t *testing.T) {
	var inMemoryOnly, durable log
	value := []byte(strings.Repeat("7", 100))
	for i := range int64(10_000) {
		inMemoryOnly.put(memoryEntry(1000*i, value))
		durable.put(entry{offset: 1 + 3*i, at: journal.Position(1 + 400*i), size: 130})
	}
	for l, most := range map[*log]int{&inMemoryOnly: 110, &durable: 9} {
		bytes := 0
		for _, b := range l.blocks {
			bytes += cap(b.data) + int(unsafe.Sizeof(b))
		}
		if bytes > 10_000*most {
			t.Errorf("10,000 entries take %d bytes, %d each at most", bytes, most)
		}
	}
}

func TestLogReadRespectsBudget(t *testing.T) {
	var l log
	for i := range int64(100) {
		l.put(memoryEntry(i, []byte(`"0123456789"`)))
	}
	for _, c := range []struct {
		within budget
		want   int
	}{{budget{10, 10_000}, 10}, {budget{0, 0}, 1}, {budget{1000, 1}, 1}, {budget{1000, 100}, 6}, {budget{1000, 1 << 20}, 100}} {
		if got := l.read(0, 1000, c.within); len(got) != c.want {
			t.Errorf("within %+v: %d entries, expected %d", c.within, len(got), c.want)
		}
	}
	if page := encodePage(l.read(100, 1000, budget{10, 10})); page != nil {
		t.Errorf("read past the end returned %s, want no entries", page)
	}
	if page := encodePage(l.read(97, 98, budget{10, 100})); string(page) != `[[97,"0123456789"],[98,"0123456789"]]` {
		t.Errorf("unexpected encoding of two entries: %s", page)
	}
}

func TestFlippedBitInAFetchedRecordIsAnError(t *testing.T) {
	m := item{Type: itemEntry, Key: "7", Offset: 44, Value: []byte("2")}
	text := m.encode()
	var l log
	l.put(recordOf(1, text).entry(m.Offset))
	entries := l.read(0, m.Offset, budget{1, 1})
	if err := fillValues(entries, [][]byte{text}, nil); err != nil || string(entries[0].value) != "2" {
		t.Fatalf("the intact record gives %q, %v", entries[0].value, err)
	}
	for bit := range 8 * len(text) {
		damaged := slices.Clone(text)
		damaged[bit/8] ^= 1 << (bit % 8)
		if err := fillValues(entries, [][]byte{damaged}, nil); err == nil {
			t.Errorf("%q was accepted for %q", damaged, text)
		}
	}
}
