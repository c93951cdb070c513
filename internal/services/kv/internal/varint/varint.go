// Package varint writes and reads the sequences of varints in log entries, snapshots and journal records.
package varint

import (
	"encoding/binary"
	"errors"
)

// Append appends a varint for each number.
func Append(data []byte, numbers ...uint64) []byte {
	for _, n := range numbers {
		data = binary.AppendUvarint(data, n)
	}
	return data
}

// Reader reads varints, and byte strings that are preceded by their length. After an error, rest is empty.
type Reader struct {
	Rest []byte
	Err  error
}

var errTruncated = errors.New("the data ends in the middle of a field")

// Number reads a varint.
func (r *Reader) Number() uint64 {
	n, size := binary.Uvarint(r.Rest)
	if size <= 0 {
		*r = Reader{Err: errTruncated}
		return 0
	}
	r.Rest = r.Rest[size:]
	return n
}

// Bytes reads a byte string, which aliases the input.
func (r *Reader) Bytes() []byte {
	size := r.Number()
	if size > uint64(len(r.Rest)) {
		*r = Reader{Err: errTruncated}
		return nil
	}
	field := r.Rest[:size:size]
	r.Rest = r.Rest[size:]
	return field
}
