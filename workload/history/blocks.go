package history

import (
	"bufio"
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"runtime"
	"slices"
)

// readLines reads a history that has one operation per line, using toJSON to convert each line. Blocks of lines are
// parsed in parallel and assembled in order. The argument size is the file size, or 0 if it is unknown. If share is
// true, long lists in read results are replaced by a [List].
func readLines(
	src *bufio.Reader, size int64, name string, toJSON lineDecoder, share bool,
) (h History, assumed []string, err error) {
	var a assumptions
	var continued, long Lists
	var rest []byte // a partial line that belongs to the next block
	var read int64
	lines := 0 // number of lines in the blocks that have been taken
	begun := 0 // number of blocks whose parsing has begun

	// The blocks form a ring. They are parsed concurrently, and taken in order.
	blocks := make([]block, runtime.GOMAXPROCS(0)+1)
	atEnd := false
	for taken := 0; ; taken++ {
		for ; begun < taken+len(blocks) && !atEnd; begun++ {
			b := &blocks[begun%len(blocks)]
			if b.parsed == nil {
				b.parsed = make(chan struct{}, 1)
				b.names = names{}
			}
			rest = b.fill(src, rest)
			atEnd = b.last
			go b.parse(toJSON)
		}

		b := &blocks[taken%len(blocks)]
		<-b.parsed
		read += int64(len(b.text))
		if n := len(h) + len(b.ops); n > cap(h) {
			h = slices.Grow(h, len(b.ops)+expected(n, read, size))
		}

		for i := range b.ops {
			op := &b.ops[i]
			err := continued.resolve(&op.Op, op.has.list)
			if err == nil {
				err = a.complete(&op.Op, op.has)
			}
			if err != nil {
				return h, nil, fmt.Errorf("%s, line %d: %w", name, lines+op.line, err)
			}
			if share {
				long.share(&op.Op)
			}
			h = append(h, op.Op)
		}

		lines += b.line
		if b.err != nil {
			return h, nil, fmt.Errorf("%s, line %d: %w", name, lines, b.err)
		}
		if b.last {
			break
		}
	}
	return a.whole(h, name)
}

// expected estimates how many operations follow the first n, which took the given number of bytes. It extrapolates from
// the file size, but returns at least about n/4 and at most about n.
func expected(n int, read, size int64) int {
	rest := int(float64(size-read) / float64(read+1) * float64(n) * 1.02)
	return 1024 + max(n/4, min(rest, n))
}

// A lineDecoder converts the operation on one line to JSON.
type lineDecoder func(line []byte) (json.RawMessage, error)

// block is a part of a history that ends at a line boundary. Lines may have any length, and blank lines are skipped.
type block struct {
	text   []byte
	last   bool  // this is the last block of the history
	broken error // the read error that cut the text short, if any

	parsed chan struct{} // receives a value when a parse has finished
	ops    []parsedOp
	line   int   // number of the last line parsed, starting at 1
	err    error // error in that line, if any
	kept   keeper
	names  names
}

type parsedOp struct {
	Op
	has  parts
	line int
}

const blockBytes = 1 << 18

// fill reads the next lines into the block, beginning with the partial line start. It returns the partial line that
// follows them.
func (b *block) fill(src *bufio.Reader, start []byte) (rest []byte) {
	b.text = append(b.text[:0], start...)
	for {
		end := len(b.text)
		b.text = slices.Grow(b.text, blockBytes)[:end+blockBytes]
		n, err := io.ReadFull(src, b.text[end:])
		b.text = b.text[:end+n]
		lines := end + 1 + bytes.LastIndexByte(b.text[end:], '\n')
		if err == nil || err == io.EOF || err == io.ErrUnexpectedEOF { // the EOF may come from ReadFull or from src
			_, err = src.Peek(1)
		}

		b.last = err != nil
		if err == io.EOF {
			return nil
		}
		if lines > end || b.last {
			rest = b.text[lines:]
			b.text = b.text[:lines]
			b.broken = err
			return rest
		}
	}
}

// parse parses the lines of the block up to the first error, and then signals b.parsed.
func (b *block) parse(toJSON lineDecoder) {
	b.ops = b.ops[:0]
	b.line = 0
	b.err = nil

	for rest := b.text; len(rest) > 0 && b.err == nil; {
		var line []byte
		line, rest, _ = bytes.Cut(rest, []byte{'\n'})
		b.line++
		b.err = b.parseLine(line, toJSON)
		if cut, ok := b.err.(*TruncatedError); ok {
			cut.Last = b.last && len(rest) == 0
		}
	}

	if b.err == nil && b.broken != nil {
		b.line++
		b.err = b.broken
	}
	b.parsed <- struct{}{}
}

// parseLine appends the operation on a line to b.ops, unless the line is blank or announces the format version.
func (b *block) parseLine(line []byte, toJSON lineDecoder) error {
	// Ignore a trailing comma, which is left over if the line was part of a JSON array.
	line = bytes.TrimRight(line, " \t\r,")
	if len(bytes.TrimSpace(line)) == 0 {
		return nil
	}
	if named, err := checkFormat(line); named {
		return err
	}

	line, err := toJSON(line)
	if err != nil {
		return err
	}
	op := parsedOp{line: b.line}
	op.Op, op.has, err = parseOp(line, b.names)
	if err != nil {
		return err
	}

	b.kept.own(&op.Op)
	b.ops = append(b.ops, op)
	return nil
}

// keeper copies the parts of a line that an operation retains, packing many of them into one allocation.
type keeper struct{ free []byte }

const keeperBytes = 1 << 16

// own replaces the fields of op that alias its input line with copies.
func (k *keeper) own(op *Op) {
	op.Key = k.copy(op.Key)
	op.Value = k.copy(op.Value)
	op.Error = k.copy(op.Error)
	op.Extra = k.copy(op.Extra)
}

func (k *keeper) copy(part json.RawMessage) json.RawMessage {
	if len(part) == 0 {
		return nil
	}
	if len(part) > keeperBytes/16 {
		return bytes.Clone(part)
	}

	if len(part) > len(k.free) {
		k.free = make([]byte, keeperBytes)
	}
	n := copy(k.free, part)
	kept := k.free[:n:n]
	k.free = k.free[n:]
	return kept
}
