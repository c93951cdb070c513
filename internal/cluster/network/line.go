package network

import (
	"bytes"
	"encoding/json"
	"fmt"
	"strconv"

	"eddy/actor/node/wire"
	"eddy/internal/base/jsontext"
)

// Parsed is a parsed line of a node's output. Src and Dest are decoded. Body is
// raw JSON that shares memory with the line.
type Parsed struct {
	Src, Dest string
	Body      []byte
	Tolerated string // if Maelstrom accepts the line although it is invalid JSON, a clause describing the flaw
}

// SecondMessage is the value of [Parsed.Tolerated] for a line with several
// messages, of which only the first is delivered.
const SecondMessage = "a second message stands on the same line and is lost; each message ends with a line feed"

type lineError struct {
	Reason string // a clause, such as `"dest" is missing`
}

func (e *lineError) Error() string { return e.Reason }

// LineForm describes the form that [ParseLine] expects, for the author of a node.
const LineForm = `one JSON object a line, {"src": "n1", "dest": "n2", "body": {...}}, ` +
	`with an optional integer "id" and nothing else; anything meant for people belongs on stderr`

// ParseLine parses one line of a node's stdout, without its line ending. Like
// Maelstrom, it expects an object with the strings src and dest, the object
// body, an optional integer id, and nothing else. Like Maelstrom's JSON reader,
// it accepts control characters in strings and ignores whatever follows the
// object. The error explains why the line is not a message. Nesting deeper than
// 10,000 levels is also an error.
func ParseLine(line []byte) (Parsed, error) {
	if p, ok := parseUsual(line); ok {
		return p, nil
	}
	return parseAny(line)
}

// parseUsual is a fast path that reads a line only once. It accepts valid lines of the form that most nodes print:
// {"src":"n1","dest":"c1","body":{...}}.
func parseUsual(line []byte) (p Parsed, ok bool) {
	src, rest := cutPlain(line, `{"src":"`)
	dest, rest := cutPlain(rest, `","dest":"`)
	const before = `","body":`
	if !bytes.HasPrefix(rest, []byte(before+"{")) || !bytes.HasSuffix(rest, []byte("}}")) {
		return p, false
	}

	body := rest[len(before) : len(rest)-1]
	return Parsed{Src: string(src), Dest: string(dest), Body: body}, wire.Valid(body)
}

// cutPlain skips a prefix of text, and returns the following characters that a JSON string can hold without escapes,
// and the text after them. Both results are nil if the prefix is missing.
func cutPlain(text []byte, prefix string) (plain, rest []byte) {
	if len(text) < len(prefix) || string(text[:len(prefix)]) != prefix {
		return nil, nil
	}

	end := len(prefix)
	for end < len(text) && text[end] >= ' ' && text[end] <= '~' && text[end] != '"' && text[end] != '\\' {
		end++
	}
	return text[len(prefix):end], text[end:]
}

func parseAny(line []byte) (Parsed, error) {
	if len(bytes.TrimSpace(line)) == 0 {
		return Parsed{}, &lineError{"the line is empty"}
	}

	var p Parsed
	if !wire.Valid(line) && !json.Valid(line) { // wire.Valid is several times faster, but stricter.
		line, p.Tolerated = tolerate(line)
		if p.Tolerated == "" {
			return Parsed{}, &lineError{"the line is not JSON: " + syntaxReason(line)}
		}
	}

	var seen [4]bool
	var bad error
	ok := jsontext.EachField(line, func(name string, value []byte) {
		if err := p.take(name, value, &seen); err != nil && bad == nil {
			bad = err
		}
	})
	if !ok {
		return Parsed{}, &lineError{"the line is JSON, but not an object"}
	}

	for i, name := range []string{"src", "dest", "body"} {
		if bad == nil && !seen[i] {
			bad = &lineError{fmt.Sprintf("%q is missing", name)}
		}
	}
	return p, bad
}

func (p *Parsed) take(name string, value []byte, seen *[4]bool) error {
	var ok bool
	switch name {
	case "src":
		p.Src, ok = jsontext.Text(value)
		seen[0] = true
	case "dest":
		p.Dest, ok = jsontext.Text(value)
		seen[1] = true
	case "body":
		p.Body = value
		ok = value[0] == '{'
		seen[2] = true
	case "id":
		ok = jsontext.IsWhole(value)
	default:
		return &lineError{fmt.Sprintf("%q is not a valid message field", name)}
	}

	if !ok {
		want := map[string]string{"src": "a string", "dest": "a string", "body": "an object", "id": "an integer"}[name]
		return &lineError{fmt.Sprintf("%q is %s instead of %s", name, jsontext.Abbreviate(value, 40), want)}
	}
	return nil
}

// Line formats m as the line that a node reads, including the line feed.
func Line(m *Message) []byte {
	return AppendLine(make([]byte, 0, len(m.Body)+len(m.Src)+len(m.Dest)+64), m)
}

// AppendLine appends the result of [Line] to a buffer.
func AppendLine(line []byte, m *Message) []byte {
	line = append(line, `{"id":`...)
	line = strconv.AppendInt(line, m.ID, 10)
	line = append(line, `,"src":`...)
	line = jsontext.AppendString(line, m.Src)
	line = append(line, `,"dest":`...)
	line = jsontext.AppendString(line, m.Dest)
	line = append(line, `,"body":`...)
	line = append(line, m.Body...)
	return append(line, "}\n"...)
}

// Output splits what a node prints into lines. As in Maelstrom, a line ends with a line feed, a carriage return, or a
// carriage return followed by a line feed.
type Output struct {
	LineMax int    // maximum length of a line, in bytes
	Rest    []byte // the output after the last line ending

	afterReturn bool // the last byte was a carriage return
}

// Split consumes more output and returns the lines that it completes, without
// their line endings. If a line exceeds LineMax, Split sets tooLong, leaves the
// start of that line in Rest, and discards the remaining text.
func (o *Output) Split(text []byte) (lines [][]byte, tooLong bool) {
	tooLong = o.Each(text, func(line []byte) { lines = append(lines, bytes.Clone(line)) })
	return lines, tooLong
}

// reusedBytesMax is the size of the largest buffer that an [Output] keeps for the next unfinished line.
const reusedBytesMax = 4 << 20

// Each is like [Output.Split], but passes each line to f instead of copying it. The line is valid until f returns.
func (o *Output) Each(text []byte, f func(line []byte)) (tooLong bool) {
	for {
		if o.afterReturn && len(text) > 0 {
			text = bytes.TrimPrefix(text, []byte("\n"))
			o.afterReturn = false
		}

		line, more, ended := o.cut(text)
		tooLong = len(o.Rest)+len(line) > o.LineMax
		if len(o.Rest) > 0 || tooLong || !ended {
			o.Rest = append(o.Rest, line...)
			line = o.Rest
		}
		if tooLong || !ended {
			return tooLong
		}

		f(line)
		text = more
		o.Rest = o.Rest[:0]
		if cap(o.Rest) > reusedBytesMax {
			o.Rest = nil
		}
	}
}

// cut is like [bytes.Cut] for the first carriage return or line feed, and notes whether it was a carriage return.
func (o *Output) cut(text []byte) (line, more []byte, ended bool) {
	const step = 4096 // Searching all of text for a byte that it does not contain would take quadratic time.
	for from := 0; from < len(text); from += step {
		part := text[from:min(from+step, len(text))]
		end := bytes.IndexByte(part, '\n')
		if end >= 0 {
			part = part[:end]
		}
		if i := bytes.IndexByte(part, '\r'); i >= 0 {
			end = i
			o.afterReturn = true
		}
		if end >= 0 {
			return text[:from+end], text[from+end+1:], true
		}
	}
	return text, nil, false
}

// tolerate extracts the first JSON value from a malformed line, and returns it
// with a description of the flaw. If there is no such value, it returns the
// line itself and an empty reason.
func tolerate(line []byte) (value []byte, reason string) {
	escaped := escapeControls(line)
	first := json.NewDecoder(bytes.NewReader(escaped))
	var v json.RawMessage
	if first.Decode(&v) != nil {
		return line, ""
	}

	rest := bytes.TrimSpace(escaped[first.InputOffset():])
	switch {
	case len(rest) > 0 && rest[0] == '{':
		reason = SecondMessage
	case len(rest) > 0:
		reason = fmt.Sprintf("%s follows the message and is ignored", jsontext.Abbreviate(rest, 40))
	default:
		reason = "a string contains an unescaped control character"
	}
	return v, reason
}

func escapeControls(text []byte) []byte {
	out := make([]byte, 0, len(text)+8)
	quoted := false
	for i := 0; i < len(text); i++ {
		switch c := text[i]; {
		case quoted && c < 0x20:
			out = fmt.Appendf(out, "\\u%04x", c)
			continue
		case quoted && c == '\\' && i+1 < len(text):
			out = append(out, c)
			i++
		case c == '"':
			quoted = !quoted
		}
		out = append(out, text[i])
	}
	return out
}

func syntaxReason(line []byte) string {
	var v json.RawMessage
	if err := json.Unmarshal(line, &v); err != nil {
		return err.Error()
	}
	return "invalid syntax"
}
