package link

import (
	"strconv"

	"eddy/actor"
	"eddy/actor/node/wire"
	"eddy/internal/jsontext"
)

// Frame is a message between the two ends of a link. On the wire, fields with the value 0 are omitted.
type Frame struct {
	From  int64      `json:"from" wire:"required"`  // the sender's incarnation
	Epoch int64      `json:"epoch" wire:"required"` // the epoch to which First belongs
	To    int64      `json:"to"`                    // incarnation of the receiver, or 0 if unknown
	First int64      `json:"first"`                 // number of the first item
	Items []wire.Raw `json:"values"`
	Of    int64      `json:"of"`    // epoch of the receiver to which Ack belongs
	Ack   int64      `json:"ack"`   // all items up to this number have arrived
	Gap   int64      `json:"gap"`   // this item has arrived too, but not those between Ack and it
	Hello int64      `json:"hello"` // 1 requests an immediate reply
	// Challenge is a number that the receiver returns as Echo, if To is its incarnation.
	Challenge int64 `json:"challenge"`
	Echo      int64 `json:"echo"`
	// Note is a number that the user of the link adds to every frame. gossip encodes a disk ID and a flag in it, and
	// kafka sends its Lamport clock.
	Note int64 `json:"note"`
	// Every and Waited are for users that send at intervals, and are in µs. Every is the sender's interval, if one has
	// just ended. Waited is how long the receiver's last item waited for the interval to end.
	Every  int64 `json:"every"`
	Waited int64 `json:"waited"`
}

// Outgoing is a message to send.
type Outgoing struct {
	Note, Every, Waited int64 // may be set before sending

	from, epoch, to, first, of, ack, gap, hello, challenge, echo int64

	items          []item
	retransmission bool // some of the items have been sent before
}

// Numbers returns the numbers of the first and last item, or 0 without items.
func (o Outgoing) Numbers() (first, last int64) {
	if len(o.items) == 0 {
		return 0, 0
	}
	return o.first, o.first + int64(len(o.items)) - 1
}

// recordKind returns the kind of trace record for sending o.
func (o *Outgoing) recordKind() actor.RecordKind {
	if o.retransmission {
		return actor.RecordRetry
	}
	return actor.RecordState
}

// itemBytes returns the total size of the items.
func (o *Outgoing) itemBytes() (n int) {
	for _, it := range o.items {
		n += len(it.data)
	}
	return n
}

// AppendFields appends the fields as JSON; see [Frame].
func (o Outgoing) AppendFields(dst []byte) []byte {
	dst = strconv.AppendInt(append(dst, `"from":`...), o.from, 10)
	return jsontext.Object(dst).Int("epoch", o.epoch).Int("to", o.to).
		Int("first", o.first).Int("of", o.of).Int("ack", o.ack).
		Int("gap", o.gap).Int("hello", o.hello).Int("challenge", o.challenge).
		Int("echo", o.echo).Int("note", o.Note).
		Int("every", o.Every).Int("waited", o.Waited).
		List("values", len(o.items), func(dst []byte, i int) []byte { return append(dst, o.items[i].data...) })
}
