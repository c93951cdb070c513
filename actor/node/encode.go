package node

import (
	"fmt"

	"eddy/actor/node/wire"
	"eddy/internal/base/jsontext"
)

// This file encodes the bodies that a program passes to a node.

// appendMessage is [wire.AppendMessage], but fields may also be a whole body, such as a map that a request or a reply
// was decoded into; see [withoutHeader]. The type of h changes if such a body is an error reply.
func appendMessage(dst []byte, h *wire.Header, fields any) ([]byte, error) {
	fields, err := marshal(fields)
	if err != nil {
		return dst, fmt.Errorf("message of type %q cannot be encoded: %w", h.Type, err)
	}

	line, err := wire.AppendMessage(dst, *h, fields)
	if err == nil {
		return line, nil
	}

	payload, typ, ok := withoutHeader(fields)
	if !ok || (typ == "" && !h.HasInReplyTo) {
		return line, err
	}
	if typ == `"error"` && h.HasInReplyTo {
		h.Type = "error"
	}
	return wire.AppendMessage(dst, *h, payload)
}

// encodeBody is [wire.Encode] for the fields of a request, which may also be a whole body.
func encodeBody(fields any) (wire.Encoded, error) {
	fields, err := marshal(fields)
	if err != nil {
		return nil, fmt.Errorf("fields cannot be encoded: %w", err)
	}

	encoded, err := wire.Encode(fields)
	if err != nil {
		if payload, typ, _ := withoutHeader(fields); typ != "" {
			return wire.Encode(payload)
		}
	}
	return encoded, err
}

// marshal encodes a struct or a map, so that a whole body is not encoded twice. It returns other fields unchanged.
func marshal(fields any) (any, error) {
	switch fields.(type) {
	case nil, wire.Appender, wire.Raw:
		return fields, nil
	}
	return wire.AnyStandard.Marshal(fields)
}

// withoutHeader encodes a body without its type, msg_id and in_reply_to, and returns the type as JSON, or "". ok is
// false if the body cannot be encoded as an object.
//
// Only a reply or a body with a type has its header replaced. In other fields, a msg_id is a mistake: the sender
// expects a reply that the node would not deliver.
func withoutHeader(body any) (payload wire.Raw, typ string, ok bool) {
	object, err := wire.AnyStandard.Marshal(body)
	if err != nil {
		return nil, "", false
	}

	payload = wire.Raw("{")
	ok = jsontext.Fields(object, func(name, value []byte) bool {
		switch jsontext.Unquote(name) {
		case "type":
			typ = string(value)
		case "msg_id", "in_reply_to":
		default:
			if len(payload) > 1 {
				payload = append(payload, ',')
			}
			payload = append(payload, name...)
			payload = append(payload, ':')
			payload = append(payload, value...)
		}
		return true
	})
	return append(payload, '}'), typ, ok
}
