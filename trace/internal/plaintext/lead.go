package plaintext

import (
	"bytes"
	"unicode"
	"unicode/utf8"

	"eddy/internal/logformat/logline"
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
		if !found {
			continue
		}

		hasOwnWord, isSentence := wordsIn(prefix)
		if !isSentence {
			level, _ := LevelOf(text)
			return lead{direction: verb.direction, adds: level >= logline.Warn || hasOwnWord}, true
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

// wordsIn examines the words of text that are not part of a [header], as the name of a logger is. hasOwnWord reports
// whether one of them is not a level, and isSentence whether one is in lower case.
func wordsIn(text []byte) (hasOwnWord, isSentence bool) {
	text, _ = cutLogPrefix(withoutColours(text))
	h := header{rest: text}
	for h.skipPunctuation() {
		first, _ := utf8.DecodeRune(h.rest)
		word, _ := cutLevelWord(h.rest)
		if h.skipPart() != wordPart {
			continue
		}

		hasOwnWord = hasOwnWord || logline.ParseLevel(string(word)) == logline.NoLevel
		isSentence = isSentence || unicode.IsLower(first)
	}
	return hasOwnWord, isSentence
}
