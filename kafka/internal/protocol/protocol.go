// Package protocol defines the client requests of the kafka service and the encoding of their replies, which all
// strategies share. See kafka in Maelstrom's doc/workloads.md.
package protocol

import (
	"slices"
	"strconv"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"

	"eddy/actor/node"
	"eddy/actor/node/wire"
	"eddy/internal/base/jsontext"
)

// Send is the body of a send request.
type Send struct {
	Key string   `json:"key" wire:"required"`
	Msg wire.Raw `json:"msg" wire:"required"`
}

// Offsets is the body of a poll or commit_offsets request.
type Offsets struct {
	Offsets map[string]int64 `json:"offsets" wire:"required"`
}

// Keys is the body of a list_committed_offsets request.
type Keys struct {
	Keys []string `json:"keys" wire:"required"`
}

// Check rejects negative offsets.
func (b *Offsets) Check() error {
	var negative []string
	for key, offset := range b.Offsets {
		if offset < 0 {
			negative = append(negative, key)
		}
	}
	if len(negative) == 0 {
		return nil
	}

	key := slices.Min(negative)
	return node.Errorf(maelstrom.MalformedRequest, "offsets: the offset of key %q is %d, expected a "+
		"non-negative integer", key, b.Offsets[key])
}

// Offset is the "offset" field of the reply to a send.
type Offset int64

// AppendFields appends "offset":n.
func (o Offset) AppendFields(dst []byte) []byte {
	return strconv.AppendInt(append(dst, `"offset":`...), int64(o), 10)
}

// AppendKey starts a member of the unfinished JSON object at the end of dst. The caller appends the member's value.
func AppendKey(dst []byte, key string) []byte {
	if dst[len(dst)-1] != '{' {
		dst = append(dst, ',')
	}
	return append(jsontext.AppendString(dst, key), ':')
}

// AppendEntry appends entry number i of a page, which has the form [[offset,value],...]. The caller appends the closing
// bracket after the last entry.
func AppendEntry(page []byte, i int, offset int64, value []byte) []byte {
	separator := byte(',')
	if i == 0 {
		separator = '['
	}

	page = append(page, separator, '[')
	page = strconv.AppendInt(page, offset, 10)
	page = append(page, ',')
	page = append(page, value...)
	return append(page, ']')
}

// Share returns each key's equal share of one of a poll's limits.
func Share(limit, keys int) int { return max(1, limit/max(keys, 1)) }
