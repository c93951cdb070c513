package star

import (
	"time"

	"eddy/actor/node/wire"
	"eddy/gossip/internal/set"
	"eddy/internal/base/jsontext"
	"eddy/internal/servicekit/route"
)

// Body is the only message that the nodes of a paced star send each other. Any message may carry any of its parts.
// Nodes are identified by their index in the cluster's node list, and times are in µs.
type Body struct {
	Incarnation int64 `json:"incarnation"` // the sender's incarnation

	// The sender's position in the tree; see [route.Advert].
	Hub     int64   `json:"hub"`  // the sender's parent
	Moves   int64   `json:"move"` // the version of the advert
	Path    []int64 `json:"path"`
	Missing []int64 `json:"missing"`

	// Values are the values between the positions First and To of the sender's history that the receiver is missing.
	// IDs identifies them in runs of four numbers: node, incarnation, sequence number of the first value, and count.
	// Epoch increases whenever the sender starts again from position 0 for this receiver.
	Epoch  int64      `json:"epoch"`
	First  int64      `json:"first"`
	To     int64      `json:"to"`
	IDs    []int64    `json:"of"`
	Values []wire.Raw `json:"values"`

	// The acknowledgement: the receiver's history has arrived without a gap up to Ack.
	AckIncarnation int64 `json:"ack_incarnation"`
	AckEpoch       int64 `json:"ack_epoch"`
	Ack            int64 `json:"ack"`
	Gap            int64 `json:"gap"` // 1 if a later part has arrived while an earlier one is missing

	Ping          int64   `json:"ask"`    // the sender's time; requests an immediate pong
	Pong          int64   `json:"answer"` // the Ping that this message replies to
	WantsVersions int64   `json:"meet"`   // 1: Versions is set, and a pong must include the receiver's vector
	Versions      []int64 `json:"have"`   // the sender's version vector
	HubSilent     int64   `json:"doubt"`  // 1: Ping is a probe of the sender's router, and may get no pong

	SentAt int64 `json:"at"` // time of sending, by the sender's clock; set only between a leaf and its hub
	// Closes is when a window of the hub closes, by the hub's clock. A hub reports its current window, and a leaf the
	// window that its batch is meant for.
	Closes int64 `json:"closes"`
	// A hub reports the length of its windows, and the time (Arrived) at which it received the message that the leaf
	// sent at ArrivedOf.
	Window    int64 `json:"window"`
	Arrived   int64 `json:"arrived"`
	ArrivedOf int64 `json:"echo"`
	// Lead is how long before the hub's window closes a leaf sends its batch. Only leaves set it.
	Lead int64 `json:"lead"`
}

// valid reports whether a body from the given sender is consistent, in a cluster with the given number of nodes.
func (b *Body) valid(from, nodes int) bool {
	h := b.header()
	validHeader := b.Hub == int64(h.Parent) && h.Valid(from, nodes)
	validValues := 0 <= b.First && b.First <= b.To && validRuns(b.IDs, len(b.Values), nodes)
	return validHeader && validValues && len(b.Versions)%3 == 0
}

// header returns the part of the body that concerns the router.
func (b *Body) header() route.Header {
	h := route.Header{
		Advert:   route.Advert{Version: b.Moves, Parent: int(b.Hub), Path: b.Path, Missing: b.Missing},
		Pong:     b.Pong,
		Confirms: b.ArrivedOf != 0,
	}
	if b.isProbe() {
		h.Probe = b.Ping
	}
	return h
}

// roundTrip returns the round-trip time that a body shows on its arrival, or 0 if it shows none.
func (b *Body) roundTrip(now time.Duration) time.Duration {
	if b.ArrivedOf != 0 && b.Pong == 0 {
		return route.RoundTrip(now, route.Echo(b.ArrivedOf, fromMicros(b.SentAt-b.Arrived)))
	}
	return route.RoundTrip(now, b.Pong)
}

// isProbe reports whether the ping in the body is for the router.
func (b *Body) isProbe() bool { return b.HubSilent != 0 }

// pingsLink reports whether the body has a ping to which the link must reply.
func (b *Body) pingsLink() bool { return b.Ping != 0 && !b.isProbe() }

// Part is a sequence of values in a history that came from one node. IDs identifies them, as in [Body].
type Part struct {
	From   int     // index of the node
	IDs    []int64 // encoded [idRun] values
	Values []wire.Raw

	own *set.Value // the parsed form of Values[0] if it came from a client of this node; otherwise nil
}

func (p Part) value(i int) (set.Value, error) {
	if p.own != nil {
		return *p.own, nil
	}
	return set.ValueOf(p.Values[i])
}

// Valid reports whether IDs matches Values, in a cluster with the given number of nodes.
func (p Part) Valid(nodes int) bool {
	return p.From >= 0 && p.From < nodes && validRuns(p.IDs, len(p.Values), nodes)
}

// Outgoing is a [Body] to send. On the wire, empty fields are omitted.
type Outgoing struct {
	Body
	items []item // encoded in place of IDs and Values
}

// maxIDBytes bounds the encoded size of the ID of a value, and of an entry in a version vector.
const maxIDBytes = 36

// setVersions adds as much of a version vector as fits into maxEncoded bytes, together with the values and their IDs.
// For an entry that is left out, the receiver sends values that this node already has.
func (m *Outgoing) setVersions(list []int64, maxEncoded int) {
	for i := range m.items {
		maxEncoded -= len(m.items[i].raw) + len(",") + maxIDBytes
	}
	m.Versions = list[:min(len(list), 3*(max(maxEncoded, 0)/maxIDBytes))]
}

// Numbers returns the positions in the sender's history that the message covers, for traces.
func (m Outgoing) Numbers() (first, last int64) { return 0, m.To }

// AppendFields implements [wire.Appender].
func (m Outgoing) AppendFields(dst []byte) []byte {
	return jsontext.Object(dst).
		Int("incarnation", m.Incarnation).Int("hub", m.Hub).Int("move", m.Moves).
		Ints("path", m.Path).Ints("missing", m.Missing).
		Int("epoch", m.Epoch).Int("first", m.First).Int("to", m.To).
		Int("ack_incarnation", m.AckIncarnation).Int("ack_epoch", m.AckEpoch).Int("ack", m.Ack).Int("gap", m.Gap).
		Int("ask", m.Ping).Int("answer", m.Pong).Int("meet", m.WantsVersions).Int("doubt", m.HubSilent).
		Int("at", m.SentAt).Int("closes", m.Closes).Int("window", m.Window).
		Int("arrived", m.Arrived).Int("echo", m.ArrivedOf).Int("lead", m.Lead).
		Ints("have", m.Versions).Ints("of", runsOf(m.items)).
		List("values", len(m.items), func(dst []byte, i int) []byte { return append(dst, m.items[i].raw...) })
}
