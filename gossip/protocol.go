package gossip

import (
	"eddy/actor/node/wire"
	"eddy/internal/jsontext"
)

// The requests of clients: Maelstrom's doc/workloads.md, broadcast and g-set.

type broadcastBody struct {
	Message wire.Raw `json:"message" wire:"required"`
}

type addBody struct {
	Element wire.Raw `json:"element" wire:"required"`
}

type topologyBody struct {
	Topology wire.Raw `json:"topology" wire:"required"` // of all nodes
}

// gossipBody is the message between nodes with --ack each and none. With each, ID numbers a message with values, and
// Acked acknowledges the message with that ID. With cumulative, nodes send a [link.Frame] instead.
type gossipBody struct {
	Values []wire.Raw `json:"values"`
	ID     int64      `json:"id"`
	Acked  int64      `json:"acked"`
}

const gossipType = "gossip"

// outgoing is a gossipBody to send. Fields that are 0 are left out.
type outgoing struct {
	values [][]byte
	id     int64
	acked  int64
}

// AppendFields writes the body's fields.
func (o outgoing) AppendFields(dst []byte) []byte {
	return jsontext.Object(dst).Int("id", o.id).Int("acked", o.acked).
		List("values", len(o.values), func(dst []byte, i int) []byte { return append(dst, o.values[i]...) })
}
