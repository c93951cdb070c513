package txn

import (
	"eddy/actor/node/wire"
	"eddy/internal/base/jsontext"
)

// txnBody is the body of a client request; see txn-rw-register in Maelstrom's doc/workloads.md.
type txnBody struct {
	Txn []wire.Raw `json:"txn" wire:"required"`
}

const replicateType = "replicate"

// recordBody is an item sent over a link, or a record in the journal. Its groups are applied atomically.
type recordBody struct {
	Groups []groupBody `json:"groups"`
	Kind   int         `json:"kind"`
	Have   []int64     `json:"have"`   // a version vector; see [versions.list]
	More   int         `json:"more"`   // in an item: the number of further items of the same transaction
	Serial int64       `json:"serial"` // in a journal: the number of a record with writes from peers; see [replica]

	// Received occurs only in the journals of earlier releases. It holds a peer's index, the ID of its disk, and the
	// time before which its transactions have arrived.
	Received []int64 `json:"received"`
}

// These are the kinds of items; see catchup.go.
const (
	itemWrites = iota // a transaction of the sender, or one of its writes
	itemOffer         // the sender has the transactions in Have
	itemHas           // requests a transfer of the registers that Have does not cover
	itemPart          // a part of a transfer other than the last
	itemState         // the last part of a transfer, with the sender's vector; in a journal, a snapshot

	// These items end an orderly stop (handover.go). Their Serial is the version of the stopping node.
	itemSync      // requests a confirmation of all earlier items
	itemSaved     // those items are durable on the sender
	itemTransient // the sender has those items, but it is stopping too and has no disk
)

// completes returns a vector of the transactions that the receiver has after this item and all earlier ones.
func (r *recordBody) completes() []int64 {
	if r.Kind == itemWrites && r.More == 0 && len(r.Groups) == 1 {
		return []int64{r.Groups[0].Incarnation, r.Groups[0].Time}
	}
	return r.Have
}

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
	groups []group
	kind   int
	have   []int64
	more   int
	serial int64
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
	out = jsontext.Object(out).Int("kind", int64(r.kind)).Ints("have", r.have).
		Int("more", int64(r.more)).Int("serial", r.serial)
	return append(out, '}')
}

// answered is an encoded reply to a client.
type answered []byte

// AppendFields writes the body's fields.
func (a answered) AppendFields(dst []byte) []byte { return append(append(dst, `"txn":`...), a...) }
