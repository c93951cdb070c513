package plaintext

import (
	"bytes"
	"unicode"
)

// Direction says whether a node has received or sent a message.
type Direction uint8

// The directions. They are also used as indexes.
const (
	Received Direction = iota
	Sent
)

// Repeat describes a message that a log repeats.
type Repeat struct {
	Direction   Direction
	Fingerprint Fingerprint
}

// verbs are the words with which Maelstrom's libraries and demos log a message.
var verbs = [...]struct {
	word      string
	direction Direction
}{{"Received", Received}, {"Sent", Sent}, {"Sending", Sent}, {"Got", Received}, {"Handling", Received}}

// RepeatIn returns the message that a line repeats. Such a line consists of a logger's prefix, a verb, and a whole
// message with its addresses. The text may have the escapes of JSON.
func RepeatIn(text []byte) (r Repeat, found bool) {
	text = bytes.TrimSuffix(text, []byte(`"`)) // slog quotes the text.
	if !bytes.HasSuffix(text, []byte("}")) && !bytes.HasSuffix(text, []byte("})")) {
		return r, false
	}

	head, message, _ := bytes.Cut(text, []byte(" {"))
	head, addresses, isJava := bytes.Cut(head, []byte(" (msg "))
	if r.Direction, found = verbOf(head); !found {
		return r, false
	}

	// Go and Java print the addresses without their names, as in {c1 n0 {"type":"read"}}.
	body := message
	if !isJava {
		addresses, body, _ = bytes.Cut(message, []byte(" {"))
	}
	src, dest, _ := bytes.Cut(addresses, []byte(" "))
	if isName(src) && isName(dest) && bytes.Contains(body, []byte(`"type`)) {
		r.Fingerprint = FingerprintOf(string(src), string(dest), body)
		return r, true
	}

	if !bytes.Contains(message, []byte("dest")) || !bytes.Contains(message, []byte("body")) {
		return r, false
	}
	r.Fingerprint.add(message)
	return r, true
}

// verbOf returns the direction of the verb with which text ends, if only a logger's prefix precedes that.
func verbOf(text []byte) (d Direction, found bool) {
	text = bytes.TrimRight(text, " ")
	for _, verb := range verbs {
		if prefix, found := bytes.CutSuffix(text, []byte(verb.word)); found {
			return verb.direction, !hasProse(prefix)
		}
	}
	return d, false
}

// hasProse reports whether text has an ordinary word, as opposed to a time, a level, a file name or a label.
func hasProse(text []byte) bool {
	for word := range bytes.FieldsSeq(text) {
		if unicode.IsLower(rune(word[0])) && len(bytes.TrimFunc(bytes.TrimRight(word, ",.;!"), unicode.IsLower)) == 0 {
			return true
		}
	}
	return false
}

func isName(text []byte) bool { return len(text) > 0 && len(wordAt(text)) == len(text) }

// partialRepeat follows a message that is printed on several lines, by JavaScript's console or by Python's pprint:
//
//	Sending {                  Sent
//	  dest: 'c1',              {'body': {'type': 'read_ok'},
//	  body: { type: 'ok' }      'dest': 'c1'}
//	}
type partialRepeat struct {
	Repeat
	open     bool
	isPython bool
}

// begins reports whether text is the first line of such a message, and then starts to follow it.
func (p *partialRepeat) begins(text, following []byte) bool {
	head, hasBrace := bytes.CutSuffix(text, []byte(" {"))
	isJavaScript := hasBrace && isIndented(following) && bytes.Contains(following, []byte("\n  dest: "))
	isJavaScript = isJavaScript || (hasBrace && bytes.HasPrefix(following, []byte("  dest: ")))
	isPython := bytes.HasPrefix(following, []byte("{'body': ")) || bytes.HasPrefix(following, []byte("{u'body': "))
	if !isJavaScript && !isPython {
		return false
	}

	direction, found := verbOf(head)
	*p = partialRepeat{Repeat: Repeat{Direction: direction}, open: found, isPython: isPython}
	return found
}

// continues reports whether text is a further line of the message. If it is not, the message is given up.
func (p *partialRepeat) continues(text []byte) bool {
	if p.isPython {
		p.open = p.open && (isIndented(text) || bytes.HasPrefix(text, []byte("{")))
	} else {
		p.open = p.open && (isIndented(text) || string(text) == "}")
	}
	return p.open
}

// add takes a line of the message, and returns the message if that line is its last.
func (p *partialRepeat) add(text, following []byte) (r Repeat, complete bool) {
	p.Fingerprint.add(text)
	if p.isPython {
		complete = bytes.HasSuffix(text, []byte("}")) && !isIndented(following)
	} else {
		complete = string(text) == "}"
	}
	p.open = !complete
	return p.Repeat, complete
}
