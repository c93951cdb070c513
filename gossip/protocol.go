package gossip

import (
	"eddy/actor/node/wire"
	"eddy/internal/text/jsontext"
)

// The bodies of client requests; see broadcast and g-set in Maelstrom's doc/workloads.md.

type broadcastBody struct {
	Message wire.Raw `json:"message" wire:"required"`
}

type addBody struct {
	Element wire.Raw `json:"element" wire:"required"`
}

type topologyBody struct {
	Topology wire.Raw `json:"topology" wire:"required"` // the neighbours of every node
}

// gossipBody is the message between nodes with --ack each and none. With --ack each, ID identifies a message with
// values, and Acked acknowledges the message with that ID. With --ack cumulative, nodes send a [link.Frame] instead.
type gossipBody struct {
	Values []wire.Raw `json:"values"`
	ID     int64      `json:"id"`
	Acked  int64      `json:"acked"`
}

const gossipType = "gossip"

// outgoing is a gossipBody to send. Fields that are 0 are omitted.
type outgoing struct {
	values [][]byte
	id     int64
	acked  int64
}

// AppendFields implements [wire.Appender].
func (o outgoing) AppendFields(dst []byte) []byte {
	return jsontext.Object(dst).Int("id", o.id).Int("acked", o.acked).
		List("values", len(o.values), func(dst []byte, i int) []byte { return append(dst, o.values[i]...) })
}
