// Package jsontext scans JSON that is known to be valid, either because json.Valid accepted it or because this program
// wrote it. Scanning is much cheaper than decoding, which matters when routing a message or reading a history of
// hundreds of megabytes.
//
// Positions are byte offsets. For invalid JSON they are meaningless, but stay within the bounds of the text.
package jsontext

import "bytes"

// SkipSpace returns the position of the first byte from i on that is not white space.
func SkipSpace(b []byte, i int) int {
	// Most JSON has no white space, so the first comparison usually decides.
	for i < len(b) && b[i] <= ' ' && (b[i] == ' ' || b[i] == '\t' || b[i] == '\n' || b[i] == '\r') {
		i++
	}
	return i
}

// SkipString returns the position after the string that starts at i.
func SkipString(b []byte, i int) int {
	for i++; i < len(b); i++ {
		switch b[i] {
		case '\\':
			i++
		case '"':
			return i + 1
		}
	}
	return len(b)
}

// SkipValue returns the position after the value that starts at i.
func SkipValue(b []byte, i int) int {
	if i >= len(b) {
		return i
	}

	switch b[i] {
	case '"':
		return SkipString(b, i)
	case '[', '{':
		depth := 0
		for i < len(b) {
			switch b[i] {
			case '"':
				i = SkipString(b, i)
				continue
			case '[', '{':
				depth++
			case ']', '}':
				depth--
				if depth == 0 {
					return i + 1
				}
			}
			i++
		}
		return i
	}

	for i < len(b) {
		switch b[i] {
		case ' ', '\t', '\n', '\r', ',', ']', '}', ':':
			return i
		}
		i++
	}
	return i
}

// DepthMax is the deepest nesting that encoding/json accepts, and so the deepest in a message that Eddy has recorded.
const DepthMax = 10_000

// IsTooDeep reports whether the lists and objects in a text are nested more than [DepthMax] deep. A reader that does
// not validate its input must reject such a text, because the functions that descend into values are recursive.
func IsTooDeep(text []byte) bool {
	if len(text) <= DepthMax || bytes.Count(text, []byte("["))+bytes.Count(text, []byte("{")) <= DepthMax {
		return false
	}

	depth := 0
	for i := 0; i < len(text) && depth <= DepthMax; i++ {
		switch text[i] {
		case '"':
			i = SkipString(text, i) - 1
		case '[', '{':
			depth++
		case ']', '}':
			depth = max(depth-1, 0)
		}
	}
	return depth > DepthMax
}

// Elements calls f with each element of a list, until f returns false. It returns false if the text is not a list, or
// if f returned false.
func Elements(list []byte, f func(element []byte) bool) bool {
	p := In(list)
	if p.text == nil || p.named {
		return false
	}
	for p.Next() {
		if !f(p.Value) {
			return false
		}
	}
	return true
}

// Fields is Elements for the fields of an object. The name includes its quotes.
func Fields(object []byte, f func(name, value []byte) bool) bool {
	p := In(object)
	for p.Next() && p.named {
		if !f(p.quoted, p.Value) {
			return false
		}
	}
	return p.named
}

// Parts iterates over the fields of an object or the elements of a list:
//
//	for p := jsontext.In(text); p.Next(); {
//		use(p.Name, p.Value)
//	}
type Parts struct {
	Name  []byte // the name of a field, without its quotes
	Value []byte

	quoted []byte // the name with its quotes
	text   []byte
	at     int
	named  bool // the parts are fields
}

// In returns the parts of a value. A scalar has none. A truncated text has its complete parts, and a truncated list or
// object at the end.
func In(text []byte) Parts {
	i := SkipSpace(text, 0)
	if i == len(text) || (text[i] != '{' && text[i] != '[') {
		return Parts{}
	}
	return Parts{text: text, at: i + 1, named: text[i] == '{'}
}

// End returns the index in the text that follows the current value.
func (p *Parts) End() int { return cap(p.text) - cap(p.Value) + len(p.Value) }

// Next advances to the next part, and reports whether there is one.
func (p *Parts) Next() bool {
	i := SkipSpace(p.text, p.at)
	if p.named {
		if i >= len(p.text) || p.text[i] != '"' {
			return false
		}
		end := SkipString(p.text, i)
		p.quoted = p.text[i:end]
		p.Name = p.text[i+1 : max(end-1, i+1)]
		i = SkipSpace(p.text, min(SkipSpace(p.text, end)+1, len(p.text))) // over the colon
	}

	end := SkipValue(p.text, i)
	if end <= i {
		return false
	}
	mayBeTruncated := end == len(p.text) && p.text[i] != '[' && p.text[i] != '{'
	if mayBeTruncated {
		return false
	}

	p.Value = p.text[i:end]
	p.at = SkipSpace(p.text, end)
	if p.at < len(p.text) && p.text[p.at] == ',' {
		p.at++
	}
	return true
}
