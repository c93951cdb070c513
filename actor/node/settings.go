package node

import (
	"eddy/actor"
	"eddy/actor/node/wire"
)

// UseRecommended makes the three choices that suit a new program. They are not the defaults, because older programs may
// rely on those. A [Service] calls it first, and may then change the first or the last again.
//
//	n.DefaultOverflow(actor.Grow)  // mailboxes absorb bursts instead of rejecting messages
//	n.RejectOverload()             // a client gets error 11 if the node cannot serve it in time
//	n.DecodeAny(wire.AnyStandard)  // a value of type any is decoded as by encoding/json
func (n *Node) UseRecommended() {
	n.DefaultOverflow(actor.Grow)
	n.RejectOverload()
}

// DecodeAny selects what a value of type any holds in the requests, replies and stored values that the node decodes.
// The default, [wire.AnyStandard], is what encoding/json stores. To keep only some values as raw JSON, declare them as
// [wire.Raw] instead. Only a [Service] may call DecodeAny, before it spawns any actor.
func (n *Node) DecodeAny(form wire.AnyForm) { n.anyForm = form }

// Unmarshal decodes JSON as the node decodes requests and replies. It is [wire.Unmarshal] with the form of
// [Node.DecodeAny].
func (n *Node) Unmarshal(data []byte, into any) error { return n.anyForm.Unmarshal(data, into) }
