package history

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"strconv"

	"eddy/internal/base/jsontext"
)

// FormatVersion is the format version of a history.jsonl that contains a [List]. The version is announced before the
// first List, by a line that programs which know only version 1 reject:
//
//	{"eddy:format":2,"type":"format 2: this file needs a newer eddy"}
//
// An operation with "eddy:list":3,"eddy:from":1500 read the first 1,500 elements of list 3, followed by the elements in
// its value. The combined list becomes the new list 3. Histories from other programs have no fields with these names.
const FormatVersion = 2

// formatField is the prefix of the line that announces the format version.
const formatField = `{"eddy:format":`

// Encoder encodes a history as lines of history.jsonl. It encodes each [List] as the difference from the previous list
// from the same source.
type Encoder struct{ last []List }

// Append appends the line for an operation to dst, including the newline.
func (e *Encoder) Append(dst []byte, op Op) []byte {
	if op.List.IsZero() {
		return append(op.appendJSON(dst, nil), '\n')
	}
	if e.last == nil {
		dst = fmt.Appendf(dst, "%s%d,\"type\":\"format %[2]d: this file needs a newer eddy\"}\n",
			formatField, FormatVersion)
	}

	number := op.List.of.source
	if missing := number + 1 - len(e.last); missing > 0 {
		e.last = append(e.last, make([]List, missing)...)
	}
	shared, more := op.List.difference(e.last[number])
	e.last[number] = op.List

	op.Value = slices.Concat([]byte{'['}, more, []byte{']'})
	fields := fmt.Appendf(nil, `,"eddy:list":%d,"eddy:from":%d`, number, shared)
	return append(op.appendJSON(dst, fields), '\n')
}

// checkFormat reports whether a line announces a format version. If this program cannot read that version, it also
// returns an error.
func checkFormat(line []byte) (named bool, err error) {
	if !bytes.HasPrefix(line, []byte(formatField)) {
		return false, nil
	}

	version, err := strconv.Atoi(string(jsontext.Field(line, "eddy:format")))
	if err == nil && version > FormatVersion {
		err = fmt.Errorf("the history has format version %d, but this program reads only up to %d: use a newer eddy",
			version, FormatVersion)
	}
	return true, err
}

// continued identifies the list that an operation's value continues, and how many of its elements are kept.
type continued struct {
	any          bool
	number, from int
}

// listsMax limits the list numbers in a file. It exceeds any realistic number of nodes.
const listsMax = 1 << 20

// resolve replaces an operation's incremental value by the full list.
func (s *Lists) resolve(op *Op, c continued) error {
	if !c.any {
		return nil
	}
	if c.number < 0 || c.number >= listsMax || len(op.Value) == 0 || op.Value[0] != '[' {
		return errors.New("an operation with eddy:list and eddy:from must have a list as its value")
	}

	for len(s.sources) <= c.number {
		s.sources = append(s.sources, source{})
	}
	last := s.sources[c.number].last
	if c.from < 0 || c.from > last.n {
		return fmt.Errorf("the value continues list %d after element %d, but the list has %d: "+
			"is part of the file missing?", c.number, c.from, last.n)
	}

	op.List = last.first(c.from).extended(c.number, op.Value[1:len(op.Value)-1])
	op.Value = nil
	s.sources[c.number].last = op.List
	return nil
}

// share replaces a long list in an operation's value by a [List].
func (s *Lists) share(op *Op) {
	if len(op.Value) < ListBytesMin || op.F != "read" || op.Type != OK || op.Value[0] != '[' {
		return
	}
	s.Take(strconv.Itoa(op.Process), op)
}

// Take deduplicates the value of op, which must be a JSON list. It replaces the value with a [List] if it shares a
// prefix with the previous list from the same source.
func (s *Lists) Take(source string, op *Op) {
	short := s.Shorten(source, op.Value)
	op.List = s.Add(source, short.First, short.Text)
	if !op.List.IsZero() {
		op.Value = nil
	}
}
