package trace

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"

	"eddy/internal/base/textfile"
	"eddy/trace/internal/plaintext"
)

// readBytes is the size of the buffer for a file that is not merged with others.
const readBytes = 256 << 10

// lines reads a file line by line. Lines may be longer than its buffer.
type lines struct {
	in  *bufio.Reader
	cut bool // the file is compressed and has ended early

	saved []byte // see [lines.lookAhead]
}

func newLines(file io.Reader, buffer int) *lines {
	return &lines{in: textfile.NewReaderSize(file, buffer)}
}

// next returns the next line without its line feed. The line is valid until the next call. The result whole is false
// for a last line that has no line feed, or at which a compressed file is truncated. At the end of the file the error
// is [io.EOF].
func (l *lines) next() (line []byte, whole bool, err error) {
	if l.cut {
		return nil, false, io.EOF
	}

	var long []byte // It is not reused, because a merge would then keep the longest line of every log.
	for {
		part, err := l.in.ReadSlice('\n')
		if errors.Is(err, bufio.ErrBufferFull) {
			if len(long) > textfile.LineBytesMax {
				return nil, false, fmt.Errorf("read a trace: a line is longer than %d MiB", textfile.LineBytesMax>>20)
			}
			long = append(long, part...)
			continue
		}
		if len(long) > 0 {
			long = append(long, part...)
			part = long
		}

		switch {
		case err == nil:
			return bytes.TrimSuffix(part[:len(part)-1], []byte{'\r'}), true, nil
		case errors.Is(err, io.ErrUnexpectedEOF):
			l.cut = true
		case !errors.Is(err, io.EOF):
			return nil, false, fmt.Errorf("read a trace: %w", err)
		case len(part) == 0:
			return nil, false, io.EOF
		}
		return part, false, nil
	}
}

// lookAhead takes the line that next has just returned. It returns that line, which may have moved, and the start of
// the text that follows it. Both are valid until the next call of next.
func (l *lines) lookAhead(line []byte) (moved, following []byte) {
	if l.in.Buffered() < plaintext.LookAheadBytes { // Filling the buffer overwrites the line.
		l.saved = append(l.saved[:0], line...)
		line = l.saved
	} else {
		l.saved = nil // The line may have been long.
	}

	following, _ = l.in.Peek(plaintext.LookAheadBytes) // The next read returns the error again.
	return line, following
}

// interruptible is a reader that fails once its context, which may be nil, is done.
type interruptible struct {
	ctx  context.Context
	file io.Reader
}

func (r interruptible) Read(p []byte) (int, error) {
	if r.ctx != nil && r.ctx.Err() != nil {
		return 0, r.ctx.Err()
	}
	return r.file.Read(p)
}
