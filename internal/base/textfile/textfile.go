// Package textfile opens the files that users name. It bounds their size, and reads text that an editor, a shell or a
// spreadsheet has saved again: with a byte-order mark, in UTF-16, or with the line ends of old Macs.
package textfile

import (
	"bufio"
	"bytes"
	"io"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/runes"
	"golang.org/x/text/transform"
)

// lookAheadBytes is how much of a file decides what its line ends are, unless the caller says so.
const lookAheadBytes = 1 << 16

// NewReader returns the text of src in UTF-8 without a byte-order mark. UTF-16 needs its mark to be recognised. If the
// lines end in carriage returns only, they end in line feeds in the result.
func NewReader(src io.Reader) *bufio.Reader { return NewReaderSize(src, lookAheadBytes) }

// NewReaderSize is NewReader with a buffer of a size. The first bytes, as many, decide what the line ends are.
func NewReaderSize(src io.Reader, size int) *bufio.Reader {
	text := bufio.NewReaderSize(src, size)
	switch mark, _ := text.Peek(3); {
	case bytes.HasPrefix(mark, []byte{0xff, 0xfe}), bytes.HasPrefix(mark, []byte{0xfe, 0xff}):
		decoder := unicode.UTF16(unicode.LittleEndian, unicode.ExpectBOM).NewDecoder()
		text = bufio.NewReaderSize(transform.NewReader(text, decoder), size)
	case bytes.Equal(mark, []byte{0xef, 0xbb, 0xbf}):
		_, _ = text.Discard(len(mark)) // they have been read
	}
	start, _ := text.Peek(size) // the caller's first read returns an error of src
	if bytes.IndexByte(start, '\r') < 0 || bytes.IndexByte(start, '\n') >= 0 {
		return text
	}
	feeds := runes.Map(func(r rune) rune {
		if r == '\r' {
			return '\n'
		}
		return r
	})
	return bufio.NewReaderSize(transform.NewReader(text, feeds), size)
}
