package inspect

import "eddy/internal/jsontext"

// AppendBody appends the body of a message for a trace, using at most limit bytes of its rendering. It appends nothing if
// the message has no visible fields. Long lists and strings are shortened. If the rendering is still too long, its
// beginning is appended as a string, as for the bodies of network messages.
func AppendBody(dst []byte, message any, limit int) []byte {
	const closingBytes = 48 // for the marks of omitted parts and the closing brackets
	start, limits := len(dst), Limits{Depth: 8, Elements: limit, Bytes: limit}
	dst = Append(dst, message, limits)
	if len(dst)-start > limit && limit > 2*closingBytes {
		limits.Bytes -= closingBytes
		dst = Append(dst[:start], message, limits)
	}
	switch body := dst[start:]; {
	case string(body) == "{}" || string(body) == "null":
		return dst[:start]
	case len(body) > limit:
		return jsontext.AppendString(dst[:start], string(body[:limit]))
	}
	return dst
}
