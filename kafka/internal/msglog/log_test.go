package msglog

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
		var l Log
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
			e := MemoryEntry(offset, []byte(value(offset)))
			switch {
			case !durable:
				if !l.Put(e) || l.Put(e) {
					t.Fatalf("seed %d: entry %d was not reported as new exactly once", seed, offset)
				}
			case random.IntN(2) == 0:
				l.Relocate(journalEntry(offset))
			default:
				if !l.PutUnsaved(e) || l.PutUnsaved(e) {
					t.Fatalf("seed %d: entry %d was not reported as new exactly once", seed, offset)
				}
			}
			if durable && i > 10 && random.IntN(3) == 0 {
				l.Relocate(journalEntry(offsets[i-random.IntN(10)]))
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
				start = l.Drop(below, keep).Start
			}
			from, bound := max(start, random.Int64N(offset+10)), random.Int64N(offset+10)
			i, _ := slices.BinarySearch(want, from)
			for _, e := range l.Read(from, bound, Budget{1 << 30, 1 << 30}) {
				if i >= len(want) || e.Offset != want[i] || e.At == 0 && string(e.Value) != value(e.Offset) || e.At != 0 && e.At != journalEntry(e.Offset).At {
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
func journalEntry(offset int64) Entry {
	return Entry{Offset: offset, At: journal.Position(offset/1000<<40 + offset*50 + 1), Size: 50}
}

func TestLogMemoryOverhead(t *testing.T) {
	var inMemoryOnly, durable Log
	value := []byte(strings.Repeat("7", 100))
	for i := range int64(10_000) {
		inMemoryOnly.Put(MemoryEntry(1000*i, value))
		durable.Put(Entry{Offset: 1 + 3*i, At: journal.Position(1 + 400*i), Size: 130})
	}
	for l, most := range map[*Log]int{&inMemoryOnly: 110, &durable: 9} {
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
	var l Log
	for i := range int64(100) {
		l.Put(MemoryEntry(i, []byte(`"0123456789"`)))
	}
	for _, c := range []struct {
		within Budget
		want   int
	}{{Budget{10, 10_000}, 10}, {Budget{0, 0}, 1}, {Budget{1000, 1}, 1}, {Budget{1000, 100}, 6}, {Budget{1000, 1 << 20}, 100}} {
		if got := l.Read(0, 1000, c.within); len(got) != c.want {
			t.Errorf("within %+v: %d entries, expected %d", c.within, len(got), c.want)
		}
	}
	if page := EncodePage(l.Read(100, 1000, Budget{10, 10})); page != nil {
		t.Errorf("read past the end returned %s, want no entries", page)
	}
	if page := EncodePage(l.Read(97, 98, Budget{10, 100})); string(page) != `[[97,"0123456789"],[98,"0123456789"]]` {
		t.Errorf("unexpected encoding of two entries: %s", page)
	}
}

func TestTrimKeepsNewestEntries(t *testing.T) {
	random := rand.New(rand.NewPCG(5, 5))
	const keep = 50
	var l Log
	committed := int64(-1)
	for i := range int64(5000) {
		l.Put(MemoryEntry(2*i, []byte(`"0123456789"`)))
		if random.IntN(10) > 0 {
			continue
		}
		committed = max(committed, 2*i-random.Int64N(400))
		l.Drop(committed+1, keep)
		left := l.Read(0, 2*i, Budget{10_000, 1 << 20})
		if len(left) < int(min(i+1, keep)) || len(left) > 2*keep+200 || left[0].Offset > committed+2 && left[0].Offset > 0 && len(left) > keep {
			t.Fatalf("after %d entries with %d committed: %d entries remain, starting at offset %d", i+1, committed, len(left), left[0].Offset)
		}
	}
	if l.Put(MemoryEntry(l.start-1, []byte("1"))) {
		t.Error("an entry was put below the start")
	}
}
