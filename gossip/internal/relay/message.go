package relay

import (
	"eddy/actor/node/wire"
	"eddy/internal/text/jsontext"
)

// Body is the message between nodes with --ack each and none. With --ack each, ID identifies a message with
// values, and Acked acknowledges the message with that ID. With --ack cumulative, nodes send a [link.Frame] instead.
type Body struct {
	Values []wire.Raw `json:"values"`
	ID     int64      `json:"id"`
	Acked  int64      `json:"acked"`
}

// MessageType is the type of the messages between nodes.
const MessageType = "gossip"

// outgoing is a Body to send. Fields that are 0 are omitted.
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
