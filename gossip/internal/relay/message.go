package relay

import (
	"eddy/actor/node/wire"
	"eddy/internal/base/jsontext"
)

// Body is the message between nodes with --ack each and none. With --ack each, ID identifies a message with
// values, and Acked acknowledges the message with that ID. With --ack cumulative, nodes send a [link.Frame] instead.
type Body struct {
	Values []wire.Raw `json:"values"`
	ID     int64      `json:"id"`
	Acked  int64      `json:"acked"`
	// LastID is the sender's latest ID. It is set in an acknowledgement if the receiver may not know the sender's
	// incarnation, from which IDs count up.
	LastID   int64 `json:"last"`
	Returned int64 `json:"returned"` // 1 if the values come from a comparison; see [Returned]
}

// SenderID returns a recent ID of the sender, or 0 if the message has none.
func (b *Body) SenderID() int64 { return max(b.ID, b.LastID) }

// IsHello reports whether the message announces that its sender has started. With LastID, a message without
// values is only a ping, which asks for the receiver's LastID.
func (b *Body) IsHello() bool { return b.ID != 0 && b.LastID == 0 && len(b.Values) == 0 }

// The types of the messages between nodes.
const (
	MessageType = "gossip"
	QueryType   = "gossip_query"
	SummaryType = "gossip_summary"
)

// outgoing is a Body to send. Fields that are 0 are omitted.
type outgoing struct {
	values   [][]byte
	id       int64
	acked    int64
	lastID   int64
	returned int64
}

// AppendFields implements [wire.Appender].
func (o outgoing) AppendFields(dst []byte) []byte {
	return jsontext.Object(dst).Int("id", o.id).Int("acked", o.acked).Int("last", o.lastID).Int("returned", o.returned).
		List("values", len(o.values), func(dst []byte, i int) []byte { return append(dst, o.values[i]...) })
}

// Query requests a [Summary] of the first Count values in the receiver's log. It covers only the values whose keys have
// Prefix in their highest Bits bits.
type Query struct {
	ID     int64 `json:"id"`
	Count  int   `json:"count"`
	Bits   int   `json:"bits"`
	Prefix int64 `json:"prefix"`
	Cells  int   `json:"cells"` // size of the sketch
}

// keyBits is the maximum of [Query.Bits].
const keyBits = 32

func (q Query) covers(key uint64) bool { return key>>uint(64-q.Bits) == uint64(q.Prefix) }

// AppendFields implements [wire.Appender].
func (q Query) AppendFields(dst []byte) []byte {
	return jsontext.Object(dst).Int("id", q.ID).Int("count", int64(q.Count)).
		Int("bits", int64(q.Bits)).Int("prefix", q.Prefix).Int("cells", int64(q.Cells))
}

// Summary is the reply to the [Query] with the same ID.
type Summary struct {
	ID       int64  `json:"id"`
	Count    int    `json:"count"`    // the query's Count, or the length of the log if that is less
	Restored int    `json:"restored"` // length of the log when the sender started, if that was recently
	Sketch   string `json:"sketch"`
}
