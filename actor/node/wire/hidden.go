package wire

import "eddy/internal/base/jsontext"

// hiddenKeys keeps the header of a body apart from its other fields. A struct with a field named Type is sent with the
// keys "type" and "Type", in an order that Maelstrom may change, and encoding/json would decode both into that field.
//
// The map records, for the name of each such field that another spelling has matched, whether the body also has a key
// with exactly that name. It is nil for most bodies.
type hiddenKeys map[string]bool

// hides reports whether a field ignores the keys of a body that match it only in another case.
func (h *hiddenKeys) hides(f *field, body []byte) bool {
	if !f.likeHeader {
		return false
	}

	hasExactKey, known := (*h)[f.name]
	if !known {
		_, hasExactKey, _ = Member(body, f.name) // The caller reports a syntax error.
		if *h == nil {
			*h = hiddenKeys{}
		}
		(*h)[f.name] = hasExactKey
	}
	return hasExactKey
}

// removeFrom returns a valid object without the keys that are hidden from the fields of s.
func (h hiddenKeys) removeFrom(object []byte, s *shape) []byte {
	if h == nil {
		return object
	}

	rest := []byte{'{'}
	jsontext.Fields(object, func(quoted, value []byte) bool {
		if n, exact := s.find(quoted[1 : len(quoted)-1]); n >= 0 && !exact && h[s.fields[n].name] {
			return true
		}
		if len(rest) > 1 {
			rest = append(rest, ',')
		}
		rest = append(rest, quoted...)
		rest = append(rest, ':')
		rest = append(rest, value...)
		return true
	})
	return append(rest, '}')
}
