package wire

import (
	"bytes"
	"strconv"
	"unicode/utf8"

	"eddy/internal/base/jsontext"
)

// MaxNames is the maximum number of distinct IDs and types that a Decoder caches. A node normally receives a handful of
// types from its peers, a few dozen clients and the services. The limit bounds memory use if the input contains many
// distinct names.
const MaxNames = 4096

// MaxNameBytes is the length of the longest ID or type that a Decoder caches.
const MaxNameBytes = 128

// Decoder parses lines into messages. The zero value is ready to use. A Decoder interns the names that it has seen, so
// that a known name needs no allocation, and it must therefore be used by only one goroutine.
type Decoder struct {
	// Repeats enables caching of validation: the Decoder skips validating a long value that is identical to the last
	// long value that it validated. Set it if the same value is often sent to many receivers that share this Decoder.
	Repeats bool
	checked []byte // the last long value that was validated

	names map[string]string // interned names, keyed by their spelling in the line, including escapes

	// The names in the previous line, if they had no escapes. Most lines repeat one or two of them.
	src, dest, typ string
}

// envelope holds the parts of a line as raw JSON values. A missing part is nil. If a key is duplicated, the last value
// wins, as in Maelstrom's own parser.
type envelope struct {
	src, dest, body       []byte
	typ, msgID, inReplyTo []byte

	decoder *Decoder
}

// Decode parses one line, with or without its final line feed. It validates the whole line in a single pass, including
// the parts of the body that it does not decode.
//
// The error is a *SyntaxError if the line is not a single JSON object, or a *FieldError if a part is missing or
// invalid. In both cases the Message holds the fields that could be read (Src, Dest, Type, MsgID and InReplyTo), so
// that the caller may be able to send an error reply. Body is set only if the whole line is valid JSON.
func (d *Decoder) Decode(line []byte) (Message, error) {
	e := envelope{decoder: d}
	at, f := e.scan(line)
	m, err := d.message(&e)
	if f != noFault {
		m.Body = nil
		return m, syntaxError(line, at, f)
	}
	return m, err
}

// DecodeBody is like Decode for a line whose envelope is already known. It parses and validates only the body. Offsets
// in errors are relative to the start of the body.
func (d *Decoder) DecodeBody(src, dest string, body []byte) (Message, error) {
	e := envelope{decoder: d}
	at, f := e.scanBody(body, 0)
	at, f = atEnd(body, at, f)
	if f != noFault {
		return Message{Src: src, Dest: dest}, syntaxError(body, at, f)
	}

	e.body = body
	m := Message{Src: src, Dest: dest}
	err := d.body(&m, &e)
	return m, err
}

// These are the numbers of objects that surround a value; see skipValue.
const (
	depthInMessage = 1
	depthInBody    = 2
)

// scan finds the parts of the message in line. It returns the position and the reason of the first fault, if any.
func (e *envelope) scan(line []byte) (int, fault) {
	i := jsontext.SkipSpace(line, 0)
	if i >= len(line) || line[i] != '{' {
		return i, wantMessage
	}

	i, f := eachMember(line, i, func(key []byte, start int) (end int, f fault) {
		part := e.part(key)
		if part == &e.body {
			end, f = e.scanBody(line, start)
		} else {
			end, f = skipValue(line, start, depthInMessage)
		}
		if f == noFault && part != nil {
			*part = line[start:end]
		}
		return end, f
	})
	return atEnd(line, i, f)
}

// scanBody finds the reserved fields of the body that starts at line[i], and discards those of any earlier body in the
// line. It skips a body that is not an object, which Decoder.message then rejects.
func (e *envelope) scanBody(line []byte, i int) (int, fault) {
	e.typ = nil
	e.msgID = nil
	e.inReplyTo = nil

	if i >= len(line) || line[i] != '{' {
		return skipValue(line, i, depthInMessage)
	}

	return eachMember(line, i, func(key []byte, start int) (int, fault) {
		end, f := e.decoder.skipField(line, start, depthInBody)
		// A number at the very end of a truncated line may have lost digits.
		if field := e.reserved(key); f == noFault && field != nil && end < len(line) {
			*field = line[start:end]
		}
		return end, f
	})
}

// checkedBytesMin is the minimum length of a value that is remembered for Repeats.
const checkedBytesMin = 4 << 10

// skipField skips the value of a body's field, which starts at line[i]. Arrays and objects are self-delimiting, so if
// the input starts with one that was validated before, a comparison is enough.
func (d *Decoder) skipField(line []byte, i, depth int) (int, fault) {
	if len(d.checked) > 0 && bytes.HasPrefix(line[i:], d.checked) {
		return i + len(d.checked), noFault
	}

	end, f := skipValue(line, i, depth)
	isLong := f == noFault && end-i >= checkedBytesMin
	if d.Repeats && isLong && (line[i] == '[' || line[i] == '{') {
		d.checked = line[i:end]
	}
	return end, f
}

// part returns the field that stores the value of an envelope key, or nil for an unknown key.
func (e *envelope) part(key []byte) *[]byte {
	switch string(key) {
	case "src":
		return &e.src
	case "dest":
		return &e.dest
	case "body":
		return &e.body
	}
	if plainKey, escaped := unescapeKey(key); escaped {
		return e.part(plainKey)
	}
	return nil
}

// reserved returns the field that stores the value of a reserved body key, or nil for any other key.
func (e *envelope) reserved(key []byte) *[]byte {
	switch string(key) {
	case "type":
		return &e.typ
	case "msg_id":
		return &e.msgID
	case "in_reply_to":
		return &e.inReplyTo
	}
	if plainKey, escaped := unescapeKey(key); escaped {
		return e.reserved(plainKey)
	}
	return nil
}

// isReserved reports whether a body key, given without its quotes, is one that [Header] provides.
func isReserved(key []byte) bool {
	var e envelope
	return e.reserved(key) != nil
}

// unescapeKey resolves the escapes in a key. If there are none, it returns false without allocating.
func unescapeKey(key []byte) (plainKey []byte, escaped bool) {
	if bytes.IndexByte(key, '\\') < 0 {
		return nil, false
	}
	plainKey = []byte(jsontext.Unescape(key))
	// No known key contains a backslash, and one that remains must not be unescaped a second time.
	return plainKey, bytes.IndexByte(plainKey, '\\') < 0
}

// message converts the parts to a Message. It returns the first error, in the order in which Maelstrom's protocol
// documentation lists the fields.
func (d *Decoder) message(e *envelope) (Message, error) {
	var m Message
	var src, dest *FieldError
	m.Src, src = d.name("src", e.src, &d.src)
	m.Dest, dest = d.name("dest", e.dest, &d.dest)
	body := d.body(&m, e)

	switch {
	case src != nil:
		return m, src
	case dest != nil:
		return m, dest
	}
	return m, body
}

// body fills in the fields of m that come from the body.
func (d *Decoder) body(m *Message, e *envelope) error {
	var faults [4]*FieldError
	if len(e.body) == 0 || e.body[0] != '{' {
		faults[0] = fieldError("body", e.body, "an object")
	} else {
		m.Body = e.body
	}
	m.Type, faults[1] = d.name("type", e.typ, &d.typ)
	m.MsgID, m.HasMsgID, faults[2] = integerField("msg_id", e.msgID)
	m.InReplyTo, m.HasInReplyTo, faults[3] = integerField("in_reply_to", e.inReplyTo)

	for _, f := range faults {
		if f != nil {
			return f
		}
	}
	return nil
}

// name decodes an ID or a type, which must be a string. last caches the previous result for this field.
func (d *Decoder) name(field string, value []byte, last *string) (string, *FieldError) {
	if len(value) < 2 || value[0] != '"' {
		return "", fieldError(field, value, "a string")
	}
	spelling := value[1 : len(value)-1]
	if string(spelling) == *last {
		return *last, nil
	}

	name, known := d.names[string(spelling)]
	if !known {
		name = jsontext.Unescape(spelling)
		if !utf8.ValidString(name) {
			return "", fieldError(field, value, wholeString)
		}
		d.intern(string(spelling), name)
	}

	if name == string(spelling) {
		*last = name
	}
	return name, nil
}

// intern caches a name under its spelling. When the cache is full it is cleared; the names still in use soon return.
func (d *Decoder) intern(spelling, name string) {
	if len(spelling) > MaxNameBytes {
		return
	}
	if d.names == nil || len(d.names) >= MaxNames {
		d.names = make(map[string]string)
	}
	d.names[spelling] = name
}

// integerField decodes msg_id or in_reply_to. As in Maelstrom, null means that the field is absent.
func integerField(field string, value []byte) (n int64, present bool, _ *FieldError) {
	if value == nil || string(value) == "null" {
		return 0, false, nil
	}
	n, ok := parseInteger(value)
	if !ok {
		return 0, false, fieldError(field, value, "an integer that fits in 64 bits, without a fraction or an exponent")
	}
	return n, true, nil
}

// parseInteger parses a JSON number that is an integer in the range of int64.
func parseInteger(value []byte) (int64, bool) {
	digits := value
	negative := len(digits) > 0 && digits[0] == '-'
	if negative {
		digits = digits[1:]
	}
	if len(digits) == 0 {
		return 0, false
	}

	if len(digits) > 18 {
		n, err := strconv.ParseInt(string(value), 10, 64)
		return n, err == nil
	}

	var n int64
	for _, c := range digits {
		if !isDigit(c) {
			return 0, false
		}
		n = n*10 + int64(c-'0')
	}
	if negative {
		n = -n
	}
	return n, true
}

func fieldError(field string, value []byte, expected string) *FieldError {
	e := &FieldError{Field: field, Expected: expected}
	if len(value) > 0 {
		e.Found = describeValue(value)
	}
	return e
}
