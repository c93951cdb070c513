package inspect

import (
	"math"
	"reflect"

	"eddy/internal/base/jsontext"
)

// Bodies renders the messages of one actor for a trace. It belongs to one goroutine. The zero value is ready for use.
type Bodies struct {
	shapes shapes
	draft  []byte // the last message, before it was shortened
}

// draftFactor is how many times longer than its limit a body may be before it is shortened.
const draftFactor = 32

// Append appends the body of a message, shortened to limit bytes by [jsontext.AppendShortened]. It appends nothing if
// the message has no visible fields.
func (b *Bodies) Append(dst []byte, message any, limit int) []byte {
	if b.shapes == nil {
		b.shapes = shapes{}
	}
	limit = min(limit, math.MaxInt/(2*draftFactor))
	r := renderer{
		out:     b.draft[:0],
		limits:  Limits{Depth: 8, Elements: limit, Bytes: limit},
		shapes:  b.shapes,
		end:     limit,
		bodyEnd: draftFactor * limit,
	}
	r.value(reflect.ValueOf(message), 0)

	b.draft = r.out
	if string(b.draft) == "{}" || string(b.draft) == "null" {
		return dst
	}
	return jsontext.AppendShortened(dst, b.draft, limit)
}
