package exchange

import (
	"eddy/actor/node/wire"
	"eddy/internal/text/jsontext"
)

// Item is a unit of data that a link delivers to a peer, such as a forwarded message or a log entry. Its Type
// determines the meaning of the other fields; a strategy defines the types of its own protocol. A request and its reply
// have the same ID.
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

var itemShape = wire.MustShapeOf[Item]()

// DecodeItem is the inverse of [Item.Encode].
func DecodeItem(text []byte) (s Item, err error) {
	err = itemShape.Unmarshal(text, &s)
	return s, err
}

// Encode returns an item as JSON, without its empty fields.
func (s Item) Encode() []byte {
	dst := make([]byte, 0, 48+len(s.Key)+len(s.Value))
	dst = append(append(append(dst, `{"t":"`...), s.Type...), '"')
	dst = jsontext.Object(dst).Int("id", s.ID).Int("o", s.Offset).Int("seq", s.Seq).Text("k", s.Key).Text("by", s.By)
	dst = jsontext.Object(dst).Int("w", s.Writer)
	if s.Value != nil {
		dst = append(append(dst, `,"v":`...), s.Value...)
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
