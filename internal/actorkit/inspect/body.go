package inspect

import "eddy/internal/text/jsontext"

// Bodies renders the messages of one actor for a trace. It belongs to one goroutine. The zero value is ready for use.
type Bodies struct{ shapes shapes }

// Append appends the body of a message, using at most limit bytes of its rendering. It appends nothing if
// the message has no visible fields. Long lists and strings are shortened. If the rendering is still too long, its
// beginning is appended as a string, as for the bodies of network messages.
func (b *Bodies) Append(dst []byte, message any, limit int) []byte {
	if b.shapes == nil {
		b.shapes = shapes{}
	}
	start, limits := len(dst), Limits{Depth: 8, Elements: limit, Bytes: limit}
	dst = b.shapes.append(dst, message, limits)
	// The marks of omitted parts and the closing brackets come on top of Limits.Bytes, so leave space for them.
	for retries := 2; retries > 0 && len(dst)-start > limit && limits.Bytes > limit/2; retries-- {
		limits.Bytes = max(limits.Bytes-2*(len(dst)-start-limit)-16, limit/2)
		dst = b.shapes.append(dst[:start], message, limits)
	}
	switch body := dst[start:]; {
	case string(body) == "{}" || string(body) == "null":
		return dst[:start]
	case len(body) > limit:
		return jsontext.AppendString(dst[:start], string(body[:limit]))
	}
	return dst
}
