package plaintext

import (
	"bytes"
	"unicode"

	"eddy/internal/text/logline"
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

// quotation describes a line that has a logger's header, a verb, and a whole message with its addresses.
type quotation struct {
	Repeat
	places bool // the line shows that the message has been received or sent
	adds   bool // the line has words of its own, before the verb or after the message

	// Fields may be the logger's or the line's own; see [loggerFields].
	fields []byte // the fields that follow the message in the text
	object []byte // the JSON object of which the text is the message, or nil
}

// quotationIn returns the message that a line quotes. The text may have the escapes of JSON.
func quotationIn(text []byte) (q quotation, found bool) {
	start := bytes.Index(text, []byte(" {")) + 1
	if start == 0 {
		return q, false
	}

	head, addresses, isJava := bytes.Cut(text[:start-1], []byte(" (msg "))
	q.Direction, q.adds, found = verbOf(head)
	if !found {
		return q, false
	}

	end := start + objectLength(text[start:])
	if end == start {
		return q, false
	}
	q.Fingerprint, found = fingerprintIn(text[start+1:end], addresses, isJava)

	rest := text[end:]
	if isJava {
		rest = bytes.TrimPrefix(rest, []byte(")"))
	}
	rest = bytes.TrimLeft(rest, `\"`) // The logger has quoted the text.

	q.fields = bytes.TrimSpace(rest)
	hasRemark := len(q.fields) > 0 && !beginsFields(rest)
	q.adds = q.adds || hasRemark
	q.places = !hasRemark || q.Direction == Received // A remark may say that the message could not be sent.
	return q, found
}

// fingerprintIn takes a printed message without its first brace. Java prints the addresses before that brace.
func fingerprintIn(message, addresses []byte, isJava bool) (f Fingerprint, isMessage bool) {
	// Go and Java print the addresses without their names, as in {c1 n0 {"type":"read"}}.
	body := message
	if !isJava {
		addresses, body, _ = bytes.Cut(message, []byte(" {"))
	}
	src, dest, _ := bytes.Cut(addresses, []byte(" "))
	if isName(src) && isName(dest) && bytes.Contains(body, []byte(`"type`)) {
		return FingerprintOf(string(src), string(dest), body), true
	}

	if !bytes.Contains(message, []byte("dest")) || !bytes.Contains(message, []byte("body")) {
		return f, false
	}
	f.add(message)
	return f, true
}

// objectLength returns the length of the braces with which text begins, or 0 if they are not closed. Braces in strings
// do not count.
func objectLength(text []byte) int {
	// Most lines end with all their closing braces, and need no closer look.
	bare := bytes.TrimRight(text, `")`)
	if open := bytes.TrimRight(bare, "}"); bytes.IndexByte(open, '}') < 0 {
		if bytes.Count(open, []byte("{")) == len(bare)-len(open) {
			return len(bare)
		}
	}

	depth := 0
	for i := 0; i < len(text); i++ {
		switch text[i] {
		case '{':
			depth++
		case '}':
			depth--
			if depth == 0 {
				return i + 1
			}
		case '"', '\'':
			i = closingQuote(text, i)
		}
	}
	return 0
}

// closingQuote returns the index of the quote that ends a string, or the length of text. The whole text may have been
// escaped once or twice, which the backslashes before the opening quote show.
func closingQuote(text []byte, opening int) int {
	escapes := backslashesBefore(text, opening)
	for i := opening + 1; i < len(text); i++ {
		if text[i] == text[opening] && backslashesBefore(text, i)%(2*escapes+2) == escapes {
			return i
		}
	}
	return len(text)
}

func backslashesBefore(text []byte, i int) (n int) {
	for n < i && text[i-n-1] == '\\' {
		n++
	}
	return n
}

// verbOf returns the direction of the verb with which text ends, unless that is part of a sentence. It also reports
// whether a word precedes the verb that is no part of a logger's header.
func verbOf(text []byte) (d Direction, adds, found bool) {
	text = bytes.TrimRight(text, " ")
	for _, verb := range verbs {
		prefix, found := bytes.CutSuffix(text, []byte(verb.word))
		if found && !hasProse(prefix) {
			return verb.direction, hasOwnWord(prefix), true
		}
	}
	return d, false, false
}

// hasOwnWord reports whether text has a word that is neither a level nor a part of a [header].
func hasOwnWord(text []byte) bool {
	text, _ = cutLogPrefix(withoutColours(text))
	h := header{rest: text}
	for h.skipPunctuation() {
		word, _ := cutLevelWord(h.rest)
		if h.skipPart() == wordPart && logline.ParseLevel(string(word)) == logline.NoLevel {
			return true
		}
	}
	return false
}

// hasProse reports whether text has a word in lower case, as opposed to a time, a level, a file name or a label.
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
	adds     bool // the first line has words of its own, or a level that makes it more than a repetition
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

	direction, adds, found := verbOf(head)
	level, _ := LevelOf(text)
	adds = adds || level >= logline.Warn
	*p = partialRepeat{Repeat: Repeat{Direction: direction}, open: found, isPython: isPython, adds: adds}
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
