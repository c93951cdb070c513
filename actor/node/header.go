package node

import (
	"eddy/actor/node/wire"
	"eddy/internal/text/jsontext"
)

// appendMessage is [wire.AppendMessage], but fields may also be a whole body, such as a map that a request or a reply
// was decoded into; see [withoutHeader]. The type of h changes if such a body is an error reply.
func appendMessage(dst []byte, h *wire.Header, fields any) ([]byte, error) {
	line, err := wire.AppendMessage(dst, *h, fields)
	if err == nil {
		return line, nil
	}
	payload, typ, ok := withoutHeader(fields)
	if !ok || typ == "" && !h.HasInReplyTo {
		return line, err
	}
	if typ == `"error"` && h.HasInReplyTo {
		h.Type = "error"
	}
	return wire.AppendMessage(dst, *h, payload)
}

// encodeFields is [wire.Encode] for the fields of a request, which may also be a whole body.
func encodeFields(fields any) (wire.Encoded, error) {
	encoded, err := wire.Encode(fields)
	if err != nil {
		if payload, typ, _ := withoutHeader(fields); typ != "" {
			return payload, nil
		}
	}
	return encoded, err
}

// withoutHeader encodes the fields of a body except type, msg_id and in_reply_to, and returns the type as JSON, or "".
// ok is false if the body cannot be encoded as an object.
//
// Only a reply or a body with a type has its header replaced. In other fields, a msg_id is a mistake: the sender
// expects a reply that the node would not deliver.
func withoutHeader(body any) (payload wire.Encoded, typ string, ok bool) {
	nested, err := wire.Encode(struct{ B any }{body})
	if err != nil {
		return nil, "", false
	}
	ok = jsontext.Fields(nested[len(`"B":`):], func(name, value []byte) bool {
		switch jsontext.Unquote(name) {
		case "type":
			typ = string(value)
		case "msg_id", "in_reply_to":
		default:
			if len(payload) > 0 {
				payload = append(payload, ',')
			}
			payload = append(append(append(payload, name...), ':'), value...)
		}
		return true
	})
	return payload, typ, ok
}
