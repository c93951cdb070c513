package counter

import (
	"time"

	"eddy/actor/node/wire"
	"eddy/internal/base/jsontext"
	"eddy/internal/servicekit/route"
)

// stateType is the type of the messages between nodes with the CRDT strategy.
const stateType = "counter_state"

// stateBody is the body of a counter_state message; [stateHeader] documents its fields. It holds the shards that the
// receiver is not known to have. Each node numbers its changes, so one number acknowledges all changes up to it.
type stateBody struct {
	From     int64    `json:"from" wire:"required"`
	To       int64    `json:"to"`
	UpTo     int64    `json:"upto"`
	Ack      int64    `json:"ack"`
	WantsAck bool     `json:"asks"`
	Hello    bool     `json:"hello"`
	State    wire.Raw `json:"state"` // an object with a shard for each owner
	Sketch   string   `json:"sketch"`
	Stop     int64    `json:"stop"`

	// These fields are used only in a star; see [route.Header].
	Parent  int     `json:"parent"`
	Version int64   `json:"move"`
	Path    []int64 `json:"path"`
	Missing []int64 `json:"missing"`
	Probe   int64   `json:"probe"`
	Ping    int64   `json:"ping"`
	Pong    int64   `json:"pong"`
	Advice  int32   `json:"timeout"` // in milliseconds
	Bare    bool    `json:"bare"`
}

// stateHeader is a stateBody without its shards.
type stateHeader struct {
	From     int64  // the sender's incarnation
	To       int64  // the receiver's incarnation; 0 if unknown
	UpTo     int64  // with this message, the receiver has all of the sender's changes up to this one
	Ack      int64  // the sender has all of the receiver's changes up to this one
	WantsAck bool   // requests a reply at the end of the receiver's interval
	Hello    bool   // requests an immediate reply
	Sketch   string // summarizes all shards of the sender, or is empty; see catchup.go
	Stop     int64  // the sender is stopping, and requests a counter_saved for this change

	route.Header
	Ping int64 // with WantsAck in a star, the sender's time, which the reply returns in Pong; see [route.Echo]
	Bare bool  // the message omits shards that the receiver may be missing, as one for the router does
}

func (b *stateBody) header() stateHeader {
	return stateHeader{
		From:     b.From,
		To:       b.To,
		UpTo:     b.UpTo,
		Ack:      b.Ack,
		WantsAck: b.WantsAck,
		Hello:    b.Hello,
		Sketch:   b.Sketch,
		Stop:     b.Stop,
		Ping:     b.Ping,
		Bare:     b.Bare,
		Header: route.Header{
			Advert: route.Advert{Version: b.Version, Parent: b.Parent, Path: b.Path, Missing: b.Missing},
			Probe:  b.Probe,
			Pong:   b.Pong,
			Advice: time.Duration(b.Advice) * time.Millisecond,
		},
	}
}

// addressedTo reports whether the message holds everything that this incarnation of the receiver is missing. A message
// for an earlier incarnation omits the shards that the earlier incarnation had.
func (h stateHeader) addressedTo(incarnation int64) bool { return h.To == incarnation || h.To == 0 }

// savedType is the type of the reply to [stateHeader.Stop].
const savedType = "counter_saved"

// savedBody confirms that the receiver's changes up to UpTo are durable on the sender. From and To are incarnations.
type savedBody struct {
	From      int64 `json:"from" wire:"required"`
	To        int64 `json:"to"`
	UpTo      int64 `json:"upto"`
	Transient bool  `json:"transient"` // the sender is stopping too, and has no disk
}

// outgoing is a counter_state message that is ready to be encoded.
type outgoing struct {
	stateHeader
	shards []entry
	ids    []string // IDs of all nodes, used to build the shard names
}

// AppendFields implements [wire.Appender]. It omits fields that are 0, false or empty.
func (o outgoing) AppendFields(dst []byte) []byte {
	dst = jsontext.Object(dst).Int("from", o.From).Int("to", o.To).Int("upto", o.UpTo).Int("ack", o.Ack)
	dst = jsontext.Object(dst).Int("parent", int64(o.Parent)).Int("move", o.Version).Ints("path", o.Path).
		Ints("missing", o.Missing).Int("probe", o.Probe).Int("ping", o.Ping).Int("pong", o.Pong).
		Int("timeout", o.Advice.Milliseconds()).Text("sketch", o.Sketch).Int("stop", o.Stop)

	if o.Bare {
		dst = append(jsontext.Object(dst).Name("bare"), "true"...)
	}
	if o.WantsAck {
		dst = append(jsontext.Object(dst).Name("asks"), "true"...)
	}
	if o.Hello {
		dst = append(jsontext.Object(dst).Name("hello"), "true"...)
	}

	if len(o.shards) == 0 {
		return dst
	}
	dst = append(jsontext.Object(dst).Name("state"), '{')
	for i, e := range o.shards {
		if i > 0 {
			dst = append(dst, ',')
		}
		dst = jsontext.AppendString(dst, e.name(o.ids))
		dst = append(dst, ':')
		dst = e.appendJSON(dst)
	}
	return append(dst, '}')
}
