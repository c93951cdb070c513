package journal

import (
	"bytes"
	"fmt"
	"strings"
	"testing"
)

var wanted = Header{Node: "n1", Holds: "lists", Format: 2}

// image returns the contents of a file with batches of the given sizes, and the end offset of each batch.
func image(sizes ...int) (all []byte, ends []int) {
	all = wanted.line()
	ends = append(ends, len(all))
	for i, size := range sizes {
		var records [][]byte
		for j := range 1 + i%3 {
			records = append(records, bytes.Repeat([]byte{byte('a' + i), byte('a' + j)}, size/2))
		}
		all = AppendBatch(all, int64(len(all)), records)
		ends = append(ends, len(all))
	}
	return all, ends
}

func read(all []byte) (batches []Batch, end int, err error) {
	h, at, err := parseListing("FILE", all)
	if err == nil {
		err = h.check("FILE", wanted, wanted.Format)
	}
	if err != nil {
		return nil, 0, err
	}
	return readBatches("FILE", all, at, "")
}

func TestTruncatedFileKeepsCompleteBatches(t *testing.T) {
	all, ends := image(10, 600, 0, 1100, 30)
	for cut := ends[0]; cut <= len(all); cut++ {
		batches, end, err := read(all[:cut])
		want := 0
		for want+1 < len(ends) && ends[want+1] <= cut {
			want++
		}
		if err != nil || len(batches) != want || end != ends[want] {
			t.Fatalf("cut at %d: %d batches to %d, %v; want %d to %d", cut, len(batches), end, err, want, ends[want])
		}
	}
}

func TestEveryFlippedBitIsReportedWithItsOffset(t *testing.T) {
	all, ends := image(10, 600, 0, 1100, 30)
	for i := range all {
		for bit := range 8 {
			all[i] ^= 1 << bit
			_, _, err := read(all)
			all[i] ^= 1 << bit

			at := 0
			for _, end := range ends {
				if end <= i {
					at = end
				}
			}
			if err == nil {
				t.Fatalf("bit %d of byte %d: got no error, want a report of the damage", bit, i)
			}
			want := fmt.Sprintf("FILE is damaged at byte %d: ", at)
			if i >= len(magic)+2 && !strings.HasPrefix(err.Error(), want) {
				t.Fatalf("bit %d of byte %d: %v, want %q", bit, i, err, want)
			}
		}
	}
}

// A file system may extend a file and then fail to write some of the sectors.
func TestLastBatchWithUnwrittenSectorsIsDiscarded(t *testing.T) {
	for before := range 2 * sectorBytes {
		whole, ends := image(before, 1300)
		for sector := 0; sector < len(whole); sector += sectorBytes {
			from := max(sector, ends[1])
			to := min(sector+sectorBytes, len(whole))
			if from >= to {
				continue
			}

			all := bytes.Clone(whole)
			clear(all[from:to])
			batches, end, err := read(all)
			if err != nil || len(batches) != 1 || end != ends[1] {
				t.Fatalf("first batch of %d, zeros at %d to %d: %d batches to %d, %v; want 1 to %d",
					before, from, to, len(batches), end, err, ends[1])
			}
		}
	}
}

func TestZerosBeforeLastBatchAreCorruption(t *testing.T) {
	whole, ends := image(20, 1500, 20)
	for from := ends[0]; from < ends[2]; from += 7 {
		all := bytes.Clone(whole)
		clear(all[from:min(from+sectorBytes, ends[2])])
		if _, _, err := read(all); err == nil || !strings.Contains(err.Error(), "is damaged at byte") {
			t.Fatalf("zeros from %d: got %v, want a report of the damage", from, err)
		}
	}
}

func TestForeignDataIsRejectedWithClearError(t *testing.T) {
	line := func(node, holds string, format int) []byte {
		return Header{Node: node, Holds: holds, Format: format}.line()
	}
	for _, c := range []struct {
		all  []byte
		want string
	}{
		{line("n2", "lists", 2), "FILE holds the data of node n2, and this is n1: use the directory of n1"},
		{line("n1", "sets", 2), "FILE holds the data of sets, and this is lists: start that, or use another directory"},
		{line("n1", "lists", 3), "FILE has records of lists in format 3, but this eddy reads format 2: " +
			"use the version of eddy that wrote them"},
		{line("n1", "lists", 1), "FILE has records of lists in format 1, but this eddy reads format 2: " +
			"use the version of eddy that wrote them"},
		{[]byte("eddy journal 3 {\n"), "FILE is a journal of version 3, but this eddy reads versions up to 2: " +
			"use the version of eddy that wrote it"},
		{[]byte("something else\n"), `FILE is not an eddy journal: it does not begin with "eddy journal ". ` +
			`Name another file or directory`},
		{line("n1", "lists", 2)[:30], "FILE is damaged at byte 0: its first line is not terminated."},
	} {
		if _, _, err := read(c.all); err == nil || !strings.HasPrefix(err.Error(), c.want) {
			t.Errorf("%q: %v, want %s", c.all, err, c.want)
		}
	}
}

func FuzzReadNeverPanics(f *testing.F) {
	all, _ := image(10, 600, 0)
	f.Add(all, 20, byte(1))
	f.Fuzz(func(t *testing.T, all []byte, at int, change byte) {
		if at >= 0 && at < len(all) {
			all = bytes.Clone(all)
			all[at] ^= change
		}
		if _, end, err := read(all); err == nil && end > len(all) {
			t.Errorf("the end is %d, want at most %d", end, len(all))
		}
	})
}
