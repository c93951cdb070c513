package journal

import (
	"bytes"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"strings"
	"testing"
)

var errUnreadable = errors.New("input/output error")

// failingFile fails one of its reads.
type failingFile struct {
	io.ReaderAt
	reads, failing int
}

func (f *failingFile) ReadAt(p []byte, at int64) (int, error) {
	f.reads++
	if f.reads == f.failing {
		return 0, errUnreadable
	}
	return f.ReaderAt.ReadAt(p, at)
}

// If a failed read looked like a torn batch or the end of the file, the journal would discard records.
func TestEveryFailedReadIsReported(t *testing.T) {
	whole := AppendBatch(nil, 0, [][]byte{bytes.Repeat([]byte("a"), windowBytes+100), []byte("b")})
	for _, flipped := range []int{-1, 9, headBytes + 50} {
		data := bytes.Clone(whole)
		if flipped >= 0 {
			data[flipped] ^= 1
		}

		for failing := 1; ; failing++ {
			f := &failingFile{ReaderAt: bytes.NewReader(data), failing: failing}
			r := &reader{file: "file", from: f, size: int64(len(data))}
			var err error
			for err == nil {
				_, _, err = r.read()
			}

			if f.reads < failing {
				break
			}
			if !errors.Is(err, errUnreadable) {
				t.Errorf("byte %d is flipped and read %d fails: got %v, want %v", flipped, failing, err, errUnreadable)
			}
		}
	}
}

func TestFirstLineWithValidChecksumMustBeJSON(t *testing.T) {
	text := fmt.Sprintf("%s%d {", magic, versionList)
	line := fmt.Appendf(nil, "%s %08x\n", text, crc32.Checksum([]byte(text), crc32.MakeTable(crc32.Castagnoli)))

	const want = "the first line cannot be read"
	if _, err := Parse("file", line); err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("got %v, want an error with %q", err, want)
	}
}
