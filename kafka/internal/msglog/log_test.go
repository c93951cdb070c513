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
		durable := seed%2 == 1
		shuffled := seed%3 > 0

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

		var l Log
		putTwice := func(put func(Entry) bool, e Entry) {
			if !put(e) {
				t.Fatalf("seed %d: entry %d is reported as a duplicate the first time, want new", seed, e.Offset)
			}
			if put(e) {
				t.Fatalf("seed %d: entry %d is reported as new the second time, want a duplicate", seed, e.Offset)
			}
		}
		for i, offset := range offsets {
			e := MemoryEntry(offset, []byte(value(offset)))
			switch {
			case !durable:
				putTwice(l.Put, e)
			case random.IntN(2) == 0:
				l.Relocate(journalEntry(offset))
			default:
				putTwice(l.PutUnsaved, e)
			}
			if durable && i > 10 && random.IntN(3) == 0 {
				l.Relocate(journalEntry(offsets[i-random.IntN(10)]))
			}
		}

		start := int64(0)
		for range 50 {
			if random.IntN(10) == 0 {
				below := random.Int64N(offset + 10)
				keep := random.IntN(30)
				n, _ := slices.BinarySearch(want, below)
				if len(want) >= 2*keep {
					want = want[min(n, len(want)-keep):]
				}
				start = l.Drop(below, keep).Start
			}

			from := max(start, random.Int64N(offset+10))
			bound := random.Int64N(offset + 10)
			i, _ := slices.BinarySearch(want, from)
			for _, e := range l.Read(from, bound, Budget{1 << 30, 1 << 30}) {
				if i >= len(want) {
					t.Fatalf("seed %d: from %d: got %+v, want no more entries", seed, from, e)
				}
				if e.Offset != want[i] {
					t.Fatalf("seed %d: from %d: got offset %d, want %d", seed, from, e.Offset, want[i])
				}
				if e.At == 0 && string(e.Value) != value(e.Offset) {
					t.Fatalf("seed %d: entry %d has the value %s, want %s", seed, e.Offset, e.Value, value(e.Offset))
				}
				if at := journalEntry(e.Offset).At; e.At != 0 && e.At != at {
					t.Fatalf("seed %d: entry %d is at position %d, want %d", seed, e.Offset, e.At, at)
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
	const entries = 10_000
	var inMemoryOnly, durable Log
	value := []byte(strings.Repeat("7", 100))
	for i := range int64(entries) {
		inMemoryOnly.Put(MemoryEntry(1000*i, value))
		durable.Put(Entry{Offset: 1 + 3*i, At: journal.Position(1 + 400*i), Size: 130})
	}

	for l, most := range map[*Log]int{&inMemoryOnly: 110, &durable: 9} {
		bytes := 0
		for _, b := range l.blocks {
			bytes += cap(b.data) + int(unsafe.Sizeof(b))
		}
		if bytes > entries*most {
			t.Errorf("%d entries take %d bytes, want at most %d for each", entries, bytes, most)
		}
	}
}

func TestLogReadRespectsBudget(t *testing.T) {
	var l Log
	for i := range int64(100) {
		l.Put(MemoryEntry(i, []byte(`"0123456789"`)))
	}

	for _, c := range []struct {
		budget Budget
		want   int
	}{
		{Budget{10, 10_000}, 10},
		{Budget{0, 0}, 1},
		{Budget{1000, 1}, 1},
		{Budget{1000, 100}, 6},
		{Budget{1000, 1 << 20}, 100},
	} {
		if got := l.Read(0, 1000, c.budget); len(got) != c.want {
			t.Errorf("budget %+v: got %d entries, want %d", c.budget, len(got), c.want)
		}
	}

	if page := EncodePage(l.Read(100, 1000, Budget{10, 10})); page != nil {
		t.Errorf("read past the end returned %s, want no entries", page)
	}
	page := EncodePage(l.Read(97, 98, Budget{10, 100}))
	if want := `[[97,"0123456789"],[98,"0123456789"]]`; string(page) != want {
		t.Errorf("two entries are encoded as %s, want %s", page, want)
	}
}

func TestTrimKeepsNewestEntries(t *testing.T) {
	random := rand.New(rand.NewPCG(5, 5))
	const keep = 50
	const maxLag = 400 // how far a commit may be behind the newest offset; only even offsets have entries
	var l Log
	committed := int64(-1)
	for i := range int64(5000) {
		l.Put(MemoryEntry(2*i, []byte(`"0123456789"`)))
		if random.IntN(10) > 0 {
			continue
		}
		committed = max(committed, 2*i-random.Int64N(maxLag))
		l.Drop(committed+1, keep)

		left := l.Read(0, 2*i, Budget{10_000, 1 << 20})
		if least := int(min(i+1, keep)); len(left) < least {
			t.Fatalf("after %d entries, %d remain, want at least %d", i+1, len(left), least)
		}
		if most := 2*keep + maxLag/2; len(left) > most {
			t.Fatalf("after %d entries, %d remain, want at most %d", i+1, len(left), most)
		}
		if first := left[0].Offset; len(left) > keep && first > max(committed+2, 0) {
			t.Fatalf("after %d entries, the log starts at offset %d, want all entries after the committed offset %d",
				i+1, first, committed)
		}
	}

	if l.Put(MemoryEntry(l.start-1, []byte("1"))) {
		t.Error("an entry was put below the start, want it to be rejected")
	}
}
