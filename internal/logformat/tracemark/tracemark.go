// Package tracemark reads and removes the mark: the field that a traced node adds to the body of a message for a peer.
// It holds the message's ID and its sender's Lamport clock, as in "eddy":"n1/17@93".
//
// A node writes the mark last, but Maelstrom encodes bodies again, so it may be anywhere at the top level. A field of
// that name belongs to the program if it is nested, or if its value has another form. A body that has such a field at
// its top level gets no mark, because Maelstrom would keep only one of the two.
package tracemark

import (
	"bytes"
	"slices"
	"strconv"

	"eddy/internal/base/jsontext"
)

// Key is the name of the field.
const Key = "eddy"

const quotedKey = `"` + Key + `"`

// Mark is the mark of one body.
type Mark struct {
	Prefix []byte // the message's ID up to its number, such as "n1/", or "n1.2/" after a restart
	Number int64
	Clock  uint64

	start, end int // the position in the body of the field and one adjacent comma
}

// Find returns the mark of a body, and reports whether there is one.
func Find(body []byte) (m Mark, found bool) {
	if bytes.IndexByte(body, '@') < 0 { // This is all that most untraced messages cost.
		return Mark{}, false
	}

	const opening = "," + quotedKey + ":"
	if rest, endsInString := bytes.CutSuffix(body, []byte(`"}`)); endsInString {
		value := bytes.LastIndexByte(rest, '"')
		if value >= 0 && bytes.HasSuffix(rest[:value], []byte(opening)) {
			m, found = parse(body[value : len(body)-1])
			m.start = value - len(opening)
			m.end = len(body) - 1
			return m, found
		}
	}

	if !bytes.Contains(body, []byte(quotedKey)) {
		return Mark{}, false
	}

	previousEnd := 0
	for field := jsontext.In(body); field.Next(); {
		end := field.End()
		if string(field.Name) == Key {
			m, found = parse(field.Value)
			m.start = previousEnd
			m.end = end
			if previousEnd == 0 { // The comma follows the first field.
				m.start = bytes.IndexByte(body, '"')
				m.end = end + bytes.IndexByte(body[end:], ',') + 1
			}
		}
		previousEnd = end
	}
	return m, found
}

// parse parses the JSON value of a mark.
func parse(value []byte) (Mark, bool) {
	if len(value) < len(`""`) || value[0] != '"' {
		return Mark{}, false
	}

	text := value[1 : len(value)-1]
	if bytes.IndexByte(text, '\\') >= 0 { // Some encoders escape the slash.
		text = []byte(jsontext.Unescape(text))
	}

	slash := bytes.LastIndexByte(text, '/')
	numberText, clockText, _ := bytes.Cut(text[slash+1:], []byte("@"))
	number, numberErr := strconv.ParseInt(string(numberText), 10, 64)
	clock, clockErr := strconv.ParseUint(string(clockText), 10, 64)
	valid := slash > 0 && numberErr == nil && clockErr == nil
	return Mark{Prefix: text[:slash+1], Number: number, Clock: clock}, valid
}

// From is like [Find], but accepts only a mark that names the given sender.
func From(sender string, body []byte) (Mark, bool) {
	m, found := Find(body)
	if !found {
		return Mark{}, false
	}
	rest, named := bytes.CutPrefix(m.Prefix, []byte(sender))
	return m, named && (string(rest) == "/" || bytes.HasPrefix(rest, []byte(".")))
}

// Cut returns a copy of the body in which m was found, without m.
func (m Mark) Cut(body []byte) []byte { return slices.Concat(body[:m.start], body[m.end:]) }

// Size returns the length of a body without its mark.
func Size(body []byte) int {
	if m, found := Find(body); found {
		return len(body) - (m.end - m.start)
	}
	return len(body)
}

// KeyIsTaken reports whether a body already has a field with the name of the mark.
func KeyIsTaken(body []byte) bool {
	// The search omits the opening quote, because a quote is a slow byte to search for.
	return bytes.Contains(body, []byte(quotedKey[1:])) && jsontext.Field(body, Key) != nil
}
