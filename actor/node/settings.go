package node

import (
	"reflect"

	"go.uber.org/zap"

	"eddy/actor"
	"eddy/actor/node/internal/anyfield"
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
	n.DecodeAny(wire.AnyStandard)
}

// DecodeAny selects what a value of type any holds in the requests, replies and stored values that the node decodes.
// Without this call the form is [wire.AnyRaw], and the node warns once if it decodes into a type with such a value.
// With [wire.AnyStandard], the tag option omitempty also works as in encoding/json in what the node sends and stores.
// Only a [Service] may call it, before it spawns any actor.
func (n *Node) DecodeAny(form wire.AnyForm) {
	n.anyForm = form
	n.anyWarning = nil
}

// Unmarshal decodes JSON as the node decodes requests and replies. It is [wire.Unmarshal] with the form of
// [Node.DecodeAny].
func (n *Node) Unmarshal(data []byte, into any) error {
	if t := reflect.TypeOf(into); t != nil && t.Kind() == reflect.Pointer {
		n.warnOfRawAny(t.Elem())
	}
	return n.anyForm.Unmarshal(data, into)
}

// warnOfRawAny warns once if the program decodes into a type with a value of type any, and has not chosen its form.
func (n *Node) warnOfRawAny(t reflect.Type) {
	if len(n.anyWarning) == 0 || !anyfield.In(t) {
		return
	}

	if n.anyWarning.take() {
		const message = "values of type any hold raw JSON, so comparisons with them are false: " +
			"begin the service with n.UseRecommended() to decode them as encoding/json does, " +
			"or with n.DecodeAny(wire.AnyRaw) to keep them raw"
		n.log.Warn(message, zap.Stringer("go_type", t))
	}
}
