package link

import (
	"strconv"

	"eddy/actor"
	"eddy/actor/node/wire"
	"eddy/internal/base/jsontext"
)

// Frame is a message between the two ends of a link. On the wire, fields with the value 0 are omitted.
type Frame struct {
	From  int64      `json:"from" wire:"required"`  // the sender's incarnation, a random ID that changes on restart
	Epoch int64      `json:"epoch" wire:"required"` // the sender's epoch; sequence numbers restart in each epoch
	To    int64      `json:"to"`                    // incarnation of the receiver, or 0 if unknown
	First int64      `json:"first"`                 // sequence number of the first item
	Items []wire.Raw `json:"values"`
	Of    int64      `json:"of"`    // the receiver's epoch that Ack refers to
	Ack   int64      `json:"ack"`   // cumulative ack: all items up to this sequence number have arrived
	Gap   int64      `json:"gap"`   // first item received after a gap; those between Ack and Gap are missing
	Hello int64      `json:"hello"` // 1 requests an immediate reply, as in a handshake
	// Challenge is a nonce. If To matches the receiver's incarnation, the receiver sends the nonce back in Echo.
	Challenge int64 `json:"challenge"`
	Echo      int64 `json:"echo"`
	// Note is an application-defined value that is sent with every frame. For example, package kafka sends its
	// Lamport clock.
	Note int64 `json:"note"`
	// Every and Waited are set by services that send periodic batches, and are in microseconds. Every is the sender's
	// batch interval, and is set only if an interval has just ended. Waited is the time from the arrival of the last
	// item from the receiver until the end of that interval.
	Every  int64 `json:"every"`
	Waited int64 `json:"waited"`
}

// Outgoing is a message to send.
type Outgoing struct {
	Note, Every, Waited int64 // optional, set by the caller before sending; see [Frame]

	from, epoch, to, first, of, ack, gap, hello, challenge, echo int64

	items          []item
	retransmission bool // some of the items have been sent before
}

// Numbers returns the sequence numbers of the first and last item, or 0, 0 if there are no items.
func (o Outgoing) Numbers() (first, last int64) {
	if len(o.items) == 0 {
		return 0, 0
	}
	return o.first, o.first + int64(len(o.items)) - 1
}

// recordKind returns the kind of the trace record that is written when o is sent.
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
