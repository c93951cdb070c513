package plaintext

import "bytes"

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

// quotation describes a line that has a logger's header, a verb, and a whole message with its addresses.
type quotation struct {
	Repeat
	showsTransfer bool // the line shows that the message has been received or sent
	adds          bool // the line has more to say, before the verb or after the message

	// Fields may be the logger's or the line's own; see [loggerFields].
	fields []byte // the fields that follow the message in the text
	object []byte // the JSON object of which the text is the message, or nil
}

// quotationIn returns the message that a line quotes. The text may have the escapes of JSON.
func (c *Classifier) quotationIn(text []byte) (q quotation, found bool) {
	start := bytes.Index(text, []byte(" {")) + 1
	if start == 0 {
		return q, false
	}

	head, addresses, isJava := bytes.Cut(text[:start-1], []byte(" (msg "))
	lead, found := c.leads.of(head)
	if !found {
		return q, false
	}
	q.Direction = lead.direction

	end := start + objectLength(text[start:])
	if end == start {
		return q, false
	}
	q.Fingerprint, found = fingerprintIn(text[start+1:end], addresses, isJava)

	rest := text[end:]
	if isJava {
		rest = bytes.TrimPrefix(rest, []byte(")"))
	}
	rest = bytes.TrimPrefix(bytes.TrimPrefix(rest, []byte(`\`)), []byte(`"`)) // The logger has quoted the text.

	q.fields = bytes.TrimSpace(rest)
	hasRemark := len(q.fields) > 0 && !beginsFields(rest)
	q.adds = lead.adds || hasRemark
	q.showsTransfer = !hasRemark || q.Direction == Received // A remark may say that the message could not be sent.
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
	bare := bytes.TrimSuffix(text, []byte(`"`))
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
	adds     bool // see [lead]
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

	lead, found := leadOf(head)
	*p = partialRepeat{Direction: lead.direction, open: found, isPython: isPython, adds: lead.adds}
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
