package kafka

import (
	"bytes"

	"eddy/actor/node/wire"
	"eddy/internal/text/jsontext"
)

// item is a message of the replication protocol, such as a log entry or a committed offset. Links carry items between
// nodes, and the journal stores them as records. A request and its reply have the same ID.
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
	itemEntry   = "e" // the log of Key has Value at Offset
	itemCommit  = "c" // the log of Key is committed up to Offset
	itemStart   = "s" // the log of Key starts at Offset; earlier entries were committed and dropped
	itemPromise = "p" // the sender has already sent all its entries at or below Offset

	itemAsk = "ask" // asks which of the sender's entries the receiver has
	itemHas = "has" // reply to itemAsk: the node has all of the requester's entries at or below Offset

	itemAppend     = "append"   // asks the receiver to append Value to the log of Key
	itemAppended   = "appended" // reply to itemAppend: the message was appended at Offset
	itemIndefinite = "unsure"   // reply to itemAppend: the message may or may not have been appended

	// itemForwarded occurs only in journals. It records that the messages from By with sequence numbers
	// in [Seq, Offset) were appended, so that they are still recognized after their entries are dropped.
	// In a journal, the By field of an itemPromise names the node that made the promise.
	itemForwarded = "f"
)

var itemShape = wire.MustShapeOf[item]()

// decodeItemHeader decodes an item except for its value. In the output of encode, ,"v": occurs only before the value,
// because quotes inside strings are escaped.
func decodeItemHeader(text []byte) (s item, err error) {
	if i := bytes.Index(text, []byte(`,"v":`)); i >= 0 {
		text = append(text[:i:i], '}')
	}
	return s, itemShape.Unmarshal(text, &s)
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
