package txn

import (
	"eddy/actor/node/wire"
	"eddy/internal/text/jsontext"
)

// txnBody is the body of a client request; see txn-rw-register in Maelstrom's doc/workloads.md.
type txnBody struct {
	Txn []wire.Raw `json:"txn" wire:"required"`
}

const replicateType = "replicate"

// recordBody is an item sent over a link, or a record in the journal. Its groups are applied atomically.
type recordBody struct {
	Groups []groupBody `json:"groups"`

	// These fields are used in link items.
	Kind int   `json:"kind"`
	Next int64 `json:"next"` // the sender's transactions before this time are in this item or in earlier ones

	// These fields are used in journal records.
	Disk     int64   `json:"disk"`     // random disk ID, chosen when the journal was created
	Received []int64 `json:"received"` // a peer's node index, its disk ID, and the last Next received from it
}

// These are the kinds of items other than writes. They are used only with a journal.
const (
	itemAsk = 1 + iota // asks which of the sender's transactions the receiver has
	itemHas            // replies to itemAsk: all transactions before Next, or none if Next is 0
)

type groupBody struct {
	Time        int64      `json:"t"`
	Index       int64      `json:"i"`
	Node        int        `json:"n"`
	Incarnation int64      `json:"l"`
	Writes      []wire.Raw `json:"w"`
}

var shapeOfRecord = wire.MustShapeOf[recordBody]()

// record is the form in which a recordBody is encoded. Zero fields are omitted.
type record struct {
	groups   []group
	kind     int
	next     int64
	disk     int64
	received []int64
}

func (r record) encode() []byte {
	out := []byte(`{"groups":[`)
	for i := range r.groups {
		if i > 0 {
			out = append(out, ',')
		}
		out = r.groups[i].appendJSON(out)
	}
	out = append(out, ']')
	out = jsontext.Object(out).Int("kind", int64(r.kind)).Int("next", r.next).Int("disk", r.disk).Ints("received", r.received)
	return append(out, '}')
}

// answered is an encoded reply to a client.
type answered []byte

// AppendFields writes the body's fields.
func (a answered) AppendFields(dst []byte) []byte { return append(append(dst, `"txn":`...), a...) }
