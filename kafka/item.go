package kafka

import (
	"bytes"
	"encoding/json"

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

	// These items control a [transfer]. Their Value maps the IDs of nodes to offsets; earlier versions omit it.
	itemAsk = "ask" // asks which entries the receiver has
	// itemHas reports that the sender has the receiver's entries up to Offset, and those of the nodes in Value up to
	// their offsets. ID is 1 if the receiver may have run before.
	itemHas  = "has"
	itemWant = "want" // asks the receiver to start a transfer
	itemSent = "sent" // ends a transfer: the receiver has the entries of the nodes in Value up to their offsets

	itemDigest = "digest" // ID is the sender's [offsets.digest]

	itemAppend     = "append"   // asks the receiver to append Value to the log of Key
	itemAppended   = "appended" // reply to itemAppend: the message was appended at Offset
	itemIndefinite = "unsure"   // reply to itemAppend: the message may or may not have been appended; Value says why

	// itemForwarded occurs only in journals. It records that the messages from By with sequence numbers
	// in [Seq, Offset) were appended, so that they are still recognized after their entries are dropped.
	// In a journal, the By field of an itemPromise names the node that made the promise, and Key identifies the
	// list of nodes.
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

// maxItemHeaderBytes is the maximum size of an item without its key, its value and a node's ID.
const maxItemHeaderBytes = 112

// itemSize returns an upper bound for the size of an item that the given node creates.
func itemSize(node, key string, value []byte) int {
	var buffer [64]byte
	return maxItemHeaderBytes + len(node) + len(jsontext.AppendString(buffer[:0], key)) + len(value)
}

// encodePromises encodes the Value of an item that controls a transfer.
func encodePromises(promises map[string]int64) wire.Raw {
	text, _ := json.Marshal(promises) // cannot fail with strings and numbers
	return text
}

// decodePromises is the inverse of encodePromises. A missing or invalid value promises nothing.
func decodePromises(text wire.Raw) (promises map[string]int64) {
	if json.Unmarshal(text, &promises) != nil {
		return nil
	}
	return promises
}
