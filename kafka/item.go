package kafka

import (
	"bytes"

	"eddy/actor/node/wire"
	"eddy/internal/jsontext"
)

// item is the unit that a link carries between nodes, and also a record of the journal. A request and its reply have
// the same ID.
type item struct {
	Type   string   `json:"t" wire:"required"`
	ID     int64    `json:"id"`
	Key    string   `json:"k"`
	Offset int64    `json:"o"`
	Value  wire.Raw `json:"v"`
	By     string   `json:"by"`  // the incarnation of the node that received the message from a client
	Seq    int64    `json:"seq"` // the message's sequence number for By and Key
}

// The types of items.
const (
	itemEntry   = "e" // Value is at Offset of Key
	itemCommit  = "c" // Offset of Key is committed
	itemStart   = "s" // the log of Key starts at Offset; earlier entries were committed and dropped
	itemPromise = "p" // every entry of the sender at or below Offset was sent before

	itemAsk = "ask" // a request: which of the sender's entries does the receiver have?
	itemHas = "has" // the reply: those at or below Offset

	itemAppend   = "append"   // a request: append Value to Key
	itemAppended = "appended" // the reply: it is at Offset
	itemUnsure   = "unsure"   // the reply: it may or may not have been appended

	// itemForwarded occurs only in journals. It records that the messages from By with numbers from Seq to below Offset
	// had entries that were dropped. In a journal, By of an itemPromise is the node that made the promise.
	itemForwarded = "f"
)

var shapeOfItem = wire.MustShapeOf[item]()

// withoutValue decodes an item except for its value. In the output of encode, ,"v": occurs only before the value,
// because quotes inside strings are escaped.
func withoutValue(text []byte) (s item, err error) {
	if i := bytes.Index(text, []byte(`,"v":`)); i >= 0 {
		text = append(text[:i:i], '}')
	}
	return s, shapeOfItem.Unmarshal(text, &s)
}

// encode returns an item as JSON, without its empty fields.
func (s item) encode() []byte {
	dst := make([]byte, 0, 48+len(s.Key)+len(s.Value))
	dst = append(append(append(dst, `{"t":"`...), s.Type...), '"')
	dst = jsontext.Object(dst).Int("id", s.ID).Int("o", s.Offset).Int("seq", s.Seq).Text("k", s.Key).Text("by", s.By)
	if s.Value != nil {
		dst = append(append(dst, `,"v":`...), s.Value...)
	}
	return append(dst, '}')
}
