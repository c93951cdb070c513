package node

import "eddy/actor/node/wire"

// DecodeAny selects what a value of type any holds in the requests, replies and stored values that the node decodes.
// The default, [wire.AnyStandard], is what encoding/json stores. To keep only some values as raw JSON, declare them as
// [wire.Raw] instead. Only a [Service] may call DecodeAny, before it spawns any actor.
func (n *Node) DecodeAny(form wire.AnyForm) { n.anyForm = form }

// Unmarshal decodes JSON as the node decodes requests and replies. It is [wire.Unmarshal] with the form of
// [Node.DecodeAny].
func (n *Node) Unmarshal(data []byte, into any) error {
	n.checkFields(into)
	return n.anyForm.Unmarshal(data, into)
}
