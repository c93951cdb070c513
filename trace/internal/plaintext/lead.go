package plaintext

import (
	"bytes"
	"unicode"

	"eddy/internal/text/logline"
)

// verbs are the words with which Maelstrom's libraries and demos log a message.
var verbs = [...]struct {
	word      string
	direction Direction
}{{"Received", Received}, {"Sent", Sent}, {"Sending", Sent}, {"Got", Received}, {"Handling", Received}}

// lead describes the text that precedes a quoted message: a logger's header and a verb.
type lead struct {
	direction Direction
	adds      bool // it has a word of its own, or the level of a warning or an error
}

// leadOf reports whether text ends with a verb that is not part of a sentence.
func leadOf(text []byte) (l lead, found bool) {
	text = bytes.TrimRight(text, " ")
	for _, verb := range verbs {
		prefix, found := bytes.CutSuffix(text, []byte(verb.word))
		if found && !hasProse(prefix) {
			level, _ := LevelOf(text)
			return lead{direction: verb.direction, adds: level >= logline.Warn || hasOwnWord(prefix)}, true
		}
	}
	return l, false
}

// leadCache holds the last lead of each direction. Most lines of most logs are a library's two, whose leads differ only
// in the digits of their times.
type leadCache [2]struct {
	lead
	text []byte
}

// of is like [leadOf].
func (c *leadCache) of(text []byte) (l lead, found bool) {
	for i := range c {
		if len(text) > 0 && equalApartFromDigits(c[i].text, text) {
			return c[i].lead, true
		}
	}

	l, found = leadOf(text)
	if found {
		c[l.direction].lead = l
		c[l.direction].text = append(c[l.direction].text[:0], text...)
	}
	return l, found
}

func equalApartFromDigits(a, b []byte) bool {
	if len(a) != len(b) {
		return false
	}
	for i, c := range a {
		if c != b[i] && !(isDigit(c) && isDigit(b[i])) {
			return false
		}
	}
	return true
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
