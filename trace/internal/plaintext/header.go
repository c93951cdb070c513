package plaintext

import (
	"bytes"
	"slices"
	"unicode"
	"unicode/utf8"
)

// header reads what a logger writes before its message: times, punctuation, and names that punctuation sets off.
type header struct {
	rest []byte // the text that has not been read

	hasTime     bool
	hasCalendar bool // a word such as Jan has been read, so a small number is a day or a year
	hasName     bool
	inBrackets  bool // the text is the content of a pair of brackets
}

// part is the kind of a piece of a line.
type part uint8

const (
	headerPart part = iota
	wordPart        // an ordinary word
	otherPart       // anything else that may begin a message, such as a number, n1 or a quote
)

// skipPunctuation reads spaces and separators, and reports whether any text remains.
func (h *header) skipPunctuation() bool {
	for len(h.rest) > 0 {
		size := 1
		switch c := h.rest[0]; c {
		case ' ', '\t', '-', '|', ':', '>', ',', ';', '*', '#', '!', '=', '~':
		default:
			if c < utf8.RuneSelf {
				return true
			}
			var r rune
			r, size = utf8.DecodeRune(h.rest)
			if !unicode.In(r, unicode.So, unicode.Pd, unicode.Mn) { // These include emoji, and the lines of tables.
				return true
			}
		}
		h.rest = h.rest[size:]
	}
	return false
}

// skipPart reads the next part, which must exist.
func (h *header) skipPart() part {
	if n := timeLength(h.rest); n > 0 {
		h.rest = h.rest[n:]
		h.hasTime = true
		return headerPart
	}
	if _, after, found := cutBrackets(h.rest); found {
		h.rest = after
		return headerPart
	}

	token, after := cutToken(h.rest)
	if len(token) == 0 {
		h.rest = h.rest[1:]
		return otherPart
	}
	if bytes.HasPrefix(after, []byte("=")) {
		return h.skipField(token, after[1:])
	}
	if rest, found := h.cutName(token, after); found {
		h.rest = rest
		h.hasName = true
		return headerPart
	}

	h.rest = after
	switch {
	case isCalendarWord(token):
		h.hasCalendar = true
		return headerPart
	case h.hasCalendar && len(token) <= len("2025") && digitsAt(token) == len(token):
		return headerPart
	case isWord(token):
		return wordPart
	}
	return otherPart
}

// skipField reads a field such as node=n1, given its key and the text after the equals sign. It leaves the value of the
// field that holds the message.
func (h *header) skipField(key, value []byte) part {
	if string(key) == "msg" || string(key) == "message" {
		h.rest = bytes.TrimLeft(value, `\"`)
		return otherPart
	}

	if quoted, found := bytes.CutPrefix(value, []byte(`"`)); found {
		_, h.rest, _ = bytes.Cut(quoted, []byte(`"`))
	} else {
		h.rest = value[fieldLength(value):]
	}
	h.hasName = true
	return headerPart
}

// cutName reports whether the next token is a name that punctuation sets off, and returns the text after that name.
func (h *header) cutName(token, after []byte) (rest []byte, found bool) {
	if line, found := bytes.CutPrefix(after, []byte(":")); found && bytes.IndexByte(token, '.') >= 0 {
		return line[digitsAt(line):], true // It is a source position.
	}
	if beginsSeparator(after) {
		return after, true
	}
	if n := fieldLength(h.rest); h.rest[n-1] == ':' { // The name has brackets, as in node[12]:.
		return h.rest[n:], true
	}
	if bytes.EqualFold(token, []byte("node")) {
		if _, rest := cutToken(bytes.TrimPrefix(after, []byte(" "))); beginsSeparator(rest) {
			return rest, true
		}
	}

	isColumn := h.hasTime && bytes.HasPrefix(after, []byte("\t"))
	isInitial := len(token) == 1 && bytes.HasPrefix(after, []byte(", [")) // Ruby abbreviates the level before the time.
	precedesBracket := bytes.HasPrefix(after, []byte(" [")) && !isWord(token)
	return after, isColumn || isInitial || precedesBracket
}

// beginsSeparator reports whether text begins with punctuation that sets off the word before it.
func beginsSeparator(text []byte) bool {
	rest := bytes.TrimLeft(text, " ")
	if len(rest) == 0 {
		return false
	}
	if rest[0] == ':' {
		return !bytes.HasPrefix(text, []byte("::"))
	}
	return rest[0] == '|' || bytes.HasPrefix(rest, []byte("- ")) || bytes.HasPrefix(rest, []byte("-- "))
}

// cutToken splits text before its first space, bracket, quote or separator.
func cutToken(text []byte) (token, after []byte) {
	for i := 0; i < len(text); i++ {
		switch text[i] {
		case ':':
			if !bytes.HasPrefix(text[i:], []byte("::")) { // Two colons join the parts of a name.
				return text[:i], text[i:]
			}
			i++
		case ' ', '\t', '|', ',', '=', '"', '\'', '[', ']', '(', ')', '<', '>', '{', '}':
			return text[:i], text[i:]
		}
	}
	return text, nil
}

// cutBrackets splits text that begins with a pair of brackets.
func cutBrackets(text []byte) (inside, after []byte, found bool) {
	kind := bytes.IndexByte([]byte("[(<"), text[0])
	if kind < 0 {
		return nil, text, false
	}
	return bytes.Cut(text[1:], []byte("])>")[kind:kind+1])
}

// fieldLength returns the number of bytes before the first space or tab.
func fieldLength(text []byte) int {
	for i, c := range text {
		if c == ' ' || c == '\t' {
			return i
		}
	}
	return len(text)
}

// isWord reports whether a token consists of letters, apart from the punctuation of a sentence at its end.
func isWord(token []byte) bool {
	word := bytes.TrimRight(token, ".;!?-")
	return len(word) > 0 && len(bytes.TrimLeftFunc(word, unicode.IsLetter)) == 0
}

var calendarWords = []string{
	"Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec",
	"Mon", "Tue", "Wed", "Thu", "Fri", "Sat", "Sun", "AM", "PM", "UTC", "GMT",
}

func isCalendarWord(token []byte) bool {
	return len(token) <= len("Jan") && slices.Contains(calendarWords, string(token))
}

// cutLogPrefix removes the prefix that package log writes before its date and time. It may be any two words.
func cutLogPrefix(text []byte) (rest []byte, found bool) {
	const wordsMax, date = 2, "0000/00/00"
	if hasShape(text, "00:00:00") { // The logger writes no date, so a date belongs to the message.
		return text, false
	}

	end := -1
	for range wordsMax + 1 {
		n := bytes.IndexByte(text[end+1:], ' ')
		if n < 0 {
			break
		}
		end += n + 1
		if start := end - len(date); start >= 0 && hasShape(text[start:], date+" 00:00:00") {
			return text[start:], start > 0
		}
	}
	return text, false
}

// withoutColours removes the codes that set the colours of a terminal.
func withoutColours(text []byte) []byte {
	const escape = "\x1b["
	var bare []byte
	for {
		before, code, found := bytes.Cut(text, []byte(escape))
		after := bytes.TrimLeft(code, "0123456789;")
		if !found || !bytes.HasPrefix(after, []byte("m")) {
			break
		}
		if bare == nil {
			bare = make([]byte, 0, len(text))
		}
		bare = append(bare, before...)
		text = after[1:]
	}

	if bare == nil {
		return text
	}
	return append(bare, text...)
}
