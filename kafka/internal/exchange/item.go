package exchange

import (
	"eddy/actor/node/wire"
	"eddy/internal/base/jsontext"
	"eddy/kafka/internal/history"
)

// Item is a unit of data that a link delivers to a peer, such as a forwarded message or a log entry. Its Type
// determines the meaning of the other fields; a strategy defines the types of its own protocol.
//
// A request and its reply have the same ID. Other items store a flag, a checksum or part of a stamp in that field, and
// access it only through the methods of those names.
type Item struct {
	Type   string   `json:"t" wire:"required"`
	ID     int64    `json:"id"`
	Key    string   `json:"k"`
	Offset int64    `json:"o"`
	Value  wire.Raw `json:"v"`
	By     string   `json:"by"`  // the incarnation of the node that received the message from a client
	Seq    int64    `json:"seq"` // the message's sequence number for By and Key
	// Writer is the incarnation that has made the write with the number ID; see package history.
	Writer int64 `json:"w"`
}

// Flag returns the item's boolean, whose meaning depends on its type.
func (s Item) Flag() bool { return s.ID != 0 }

// WithFlag returns the item with the given flag.
func (s Item) WithFlag(set bool) Item {
	s.ID = 0
	if set {
		s.ID = 1
	}
	return s
}

// Checksum returns the checksum of the data that the item describes.
func (s Item) Checksum() int64 { return s.ID }

// WithChecksum returns the item with the given checksum.
func (s Item) WithChecksum(sum int64) Item {
	s.ID = sum
	return s
}

// Stamp returns the stamp of an item whose Writer is set.
func (s Item) Stamp() history.Stamp { return history.Stamp{Incarnation: s.Writer, Writes: s.ID} }

// WithStamp returns the item with the stamp of a write.
func (s Item) WithStamp(stamp history.Stamp) Item {
	s.Writer = stamp.Incarnation
	s.ID = stamp.Writes
	return s
}

var itemShape = wire.MustShapeOf[Item]()

// DecodeItem is the inverse of [Item.Encode].
func DecodeItem(text []byte) (s Item, err error) {
	err = itemShape.Unmarshal(text, &s)
	return s, err
}

// Encode returns an item as JSON, without its empty fields.
func (s Item) Encode() []byte {
	dst := make([]byte, 0, 48+len(s.Key)+len(s.Value))
	dst = append(dst, `{"t":"`...)
	dst = append(dst, s.Type...)
	dst = append(dst, '"')

	dst = jsontext.Object(dst).Int("id", s.ID).Int("o", s.Offset).Int("seq", s.Seq).Text("k", s.Key).Text("by", s.By)
	dst = jsontext.Object(dst).Int("w", s.Writer)
	if s.Value != nil {
		dst = append(dst, `,"v":`...)
		dst = append(dst, s.Value...)
	}
	return append(dst, '}')
}

// maxItemHeaderBytes is the maximum size of an item without its key, its value and a node's ID.
const maxItemHeaderBytes = 112

// ItemSize returns an upper bound for the size of an item that the given node creates.
func ItemSize(node, key string, value []byte) int {
	var buffer [64]byte
	return maxItemHeaderBytes + len(node) + len(jsontext.AppendString(buffer[:0], key)) + len(value)
}
