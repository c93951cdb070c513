package jsontext

import (
	"bytes"
	"cmp"
	"slices"
	"strconv"
	"unicode/utf8"
)

// AppendShortened appends a value in at most limit bytes, or in the few bytes that its marks need. An object stays an
// object, and a list a list. A shortened string ends with "…", a list with the element "… 7 more", and an object with
// the field "…":"… 7 more". Such marks in the input are included in the counts.
//
// Lists and strings get shorter first. If their beginnings still do not fit, fields are omitted in the order of [rank].
func AppendShortened(dst, value []byte, limit int) []byte { return shorten(dst, value, limit, 0) }

const (
	headBytes       = 48 // how much of a list or a string is worth more than another field
	shortenDepthMax = 10 // bounds the time, because each level scans its value again
)

func shorten(dst, value []byte, limit, depth int) []byte {
	switch {
	case len(value) <= max(limit, len(`"…"`)):
		return append(dst, value...)
	case depth > shortenDepthMax:
		return append(dst, `"…"`...)
	case value[0] == '{':
		return shortenObject(dst, value, limit, depth)
	case value[0] == '[':
		return shortenList(dst, value, limit, depth)
	}
	return shortenScalar(dst, value, limit)
}

// shortenScalar appends the beginning of a string, without splitting a character or an escape. A very long number
// becomes a string too.
func shortenScalar(dst, value []byte, limit int) []byte {
	text := bytes.TrimPrefix(value, []byte{'"'})
	end := 0
	for next := 0; next <= limit-len(`"…"`); {
		end = next
		if text[end] == '\\' {
			_, next = readEscape(text, end)
		} else {
			_, size := utf8.DecodeRune(text[end:])
			next += size
		}
	}

	dst = append(dst, '"')
	dst = append(dst, text[:end]...)
	return append(dst, `…"`...)
}

// More returns the JSON string that stands for n omitted elements or fields.
func More(n int) string { return `"… ` + strconv.Itoa(n) + ` more"` }

// countOf returns the number of elements for which a value stands, which is 1 unless it is a result of [More].
func countOf(value []byte) int {
	if rest, marked := bytes.CutPrefix(value, []byte(`"… `)); marked {
		if n, err := strconv.ParseUint(string(bytes.TrimSuffix(rest, []byte(` more"`))), 10, 30); err == nil && n > 0 {
			return int(n)
		}
	}
	return 1
}

// countElements returns the length of a list that is not empty. A list of numbers, such as a whole set, needs no scan.
func countElements(list []byte) (n int) {
	if rest := list[1:]; bytes.IndexByte(rest, '"') < 0 && bytes.IndexByte(rest, '[') < 0 {
		return bytes.Count(rest, []byte{','}) + 1
	}
	for p := In(list); p.Next(); {
		n += countOf(p.Value)
	}
	return n
}

func shortenList(dst, list []byte, limit, depth int) []byte {
	start := len(dst)
	left := countElements(list)
	markBytes := len(More(left)) + len(",")

	dst = append(dst, '[')
	for p := In(list); p.Next(); left -= countOf(p.Value) {
		space := limit - (len(dst) - start) - len("]")
		if left > 1 {
			space -= markBytes
		}

		isFirst := len(dst) == start+1
		mayShorten := isFirst && space >= headBytes/2
		if len(p.Value) > space && !mayShorten {
			dst = append(dst, More(left)...)
			return append(dst, ']')
		}
		dst = append(shorten(dst, p.Value, space, depth+1), ',')
	}

	return append(bytes.TrimSuffix(dst, []byte{','}), ']')
}

// rank orders the fields of an object. Those of the lowest rank are omitted first.
type rank int

const (
	rankEmpty   rank = iota
	rankScalar       // the longest go first, because they tend to be IDs and times
	rankContent      // a list, an object or a long string
	rankPayload      // a field in which Maelstrom's workloads or Eddy's services carry data; it gets half of the space
	rankHeader       // a field that identifies the message
)

func rankOf(name, value []byte) rank {
	switch string(bytes.ToLower(name)) {
	case "type", "msg_id", "in_reply_to", "code", "key":
		return rankHeader
	case "value", "values", "message", "messages", "msg", "msgs", "element", "delta", "txn", "offsets", "state", "body":
		return rankPayload
	}
	switch string(value) {
	case "0", "false", "null", `""`, "[]", "{}":
		return rankEmpty
	}
	if value[0] == '[' || value[0] == '{' || len(value) > headBytes {
		return rankContent
	}
	return rankScalar
}

// rankedField is a field of an object that is being shortened.
type rankedField struct {
	name, value []byte // the name has its quotes
	position    int
	rank        rank
	space       int // the bytes that the value may take
}

func (m *rankedField) size() int { return len(m.name) + m.space + len(":,") }

func shortenObject(dst, object []byte, limit, depth int) []byte {
	fields := make([]rankedField, 0, 24)
	count := 0
	for p := In(object); p.Next(); count++ {
		if string(p.Name) == "…" {
			count += countOf(p.Value) - 1
			continue
		}

		r := rankOf(p.Name, p.Value)
		fieldsMax := limit
		if r >= rankPayload {
			fieldsMax = 2 * limit
		}
		if len(fields) < fieldsMax {
			fields = append(fields, rankedField{p.quoted, p.Value, count, r, min(len(p.Value), headBytes)})
		}
	}

	fields = allot(fields, count, limit)
	slices.SortFunc(fields, func(a, b rankedField) int { return a.position - b.position })

	dst = append(dst, '{')
	for _, m := range fields {
		dst = append(append(dst, m.name...), ':')
		dst = append(shorten(dst, m.value, m.space, depth+1), ',')
	}
	if len(fields) < count {
		dst = append(append(dst, `"…":`...), More(count-len(fields))...)
	}
	return append(bytes.TrimSuffix(dst, []byte{','}), '}')
}

// allot selects the fields that remain of an object with count fields, and divides the space among them.
func allot(fields []rankedField, count, limit int) []rankedField {
	slices.SortStableFunc(fields, func(a, b rankedField) int {
		return cmp.Or(int(b.rank-a.rank), len(a.value)-len(b.value))
	})

	free := limit - len("{")
	needed := 0
	for _, m := range fields {
		needed += m.size()
	}
	if needed > free || len(fields) < count {
		free -= len(`"…":}`) + len(More(count))
	}

	kept := fields[:0]
	shortened := 0
	for _, m := range fields {
		space := free - len(m.name) - len(":,")
		if needed >= limit && space >= headBytes/2 && len(m.value) > headBytes {
			if m.rank == rankPayload {
				m.space = max(m.space, min(len(m.value), limit/2))
			}
			m.space = min(m.space, space)
		}

		if m.size() <= free {
			kept = append(kept, m)
			free -= m.size()
			if len(m.value) > m.space {
				shortened++
			}
		}
	}

	shareRest(kept, free, shortened)
	return kept
}

// shareRest divides the bytes that are still free among the fields whose values do not fit, of which there are
// shortened. A payload takes as much as it needs, and the others take equal shares.
func shareRest(fields []rankedField, free, shortened int) {
	for i := range fields {
		m := &fields[i]
		missing := len(m.value) - m.space
		if missing <= 0 {
			continue
		}

		extra := min(missing, free/shortened)
		if m.rank == rankPayload {
			extra = min(missing, free)
		}
		m.space += extra
		free -= extra
		shortened--
	}
}
