package plaintext

import (
	"bytes"

	"eddy/internal/base/jsontext"
	"eddy/internal/logformat/logline"
)

// LevelOf returns the level of a line, and the message that follows it, without colours. The level is a word that
// [logline.ParseLevel] knows, after nothing but a [header]:
//
//	2025/01/02 10:20:30 main.go:9: WARN slow
//	10:20:30.123 [main] WARN Node - slow
//	[2025-01-02T10:20:30Z WARN  node] slow
//	time=2025-01-02T10:20:30Z level=warning msg=slow
//	n1: warning: slow
//
// Unless the word is in capitals, punctuation or a colour must set it off, because "error count is 0" is only a
// message. A JSON object has its level in a field.
//
// For any other line, LevelOf returns no level and the whole text.
func LevelOf(text []byte) (level logline.Level, message []byte) {
	bare := withoutColours(text)
	var found statedLevel
	if isObject(bare) {
		name := bytes.Trim(jsontext.Field(bare, "level"), `"`)
		found = statedLevel{level: logline.ParseLevel(string(name)), message: bare}
	} else {
		found = levelInText(bare, text)
	}

	isCrash := bytes.HasPrefix(bare, []byte("panic: ")) || bytes.HasPrefix(bare, []byte("fatal error: "))
	if isCrash && !found.inCapitals { // Users know the crashes of Go by these words, so the message keeps them.
		return logline.Fatal, bare
	}

	isKeyOfDump := isIndented(bare) && !found.inCapitals // A value that is printed on several lines may have any key.
	if found.level == logline.NoLevel || isKeyOfDump {
		return logline.NoLevel, text
	}
	return found.level, bytes.TrimSpace(found.message)
}

// statedLevel is the level that a line states. Its zero value stands for none.
type statedLevel struct {
	level      logline.Level
	message    []byte
	inCapitals bool
}

// levelInText takes a line without and with its colours.
func levelInText(bare, coloured []byte) statedLevel {
	first := findLevel(header{rest: bare}, coloured)
	rest, hasPrefix := cutLogPrefix(bare)
	if !hasPrefix {
		return first
	}

	// The prefix of package log may name a level, but slog writes the level of each call after the time.
	second := findLevel(header{rest: rest}, coloured)
	if second.inCapitals || first.level == logline.NoLevel {
		return second
	}
	return first
}

// headerPartsMax is the number of parts of a line among which its level must be.
const headerPartsMax = 12

// findLevel reads a header up to its level.
func findLevel(h header, coloured []byte) statedLevel {
	for range headerPartsMax {
		if !h.skipPunctuation() {
			break
		}

		found := levelAt(&h, coloured)
		if found.level == logline.NoLevel && !h.inBrackets {
			found = levelInBrackets(h.rest, coloured)
		}
		if found.level != logline.NoLevel {
			return found
		}

		if h.skipPart() != headerPart {
			break
		}
	}
	return statedLevel{}
}

// levelInBrackets returns the level within the brackets with which text begins.
func levelInBrackets(text, coloured []byte) statedLevel {
	inside, after, isPair := cutBrackets(text)
	if !isPair {
		return statedLevel{}
	}

	found := findLevel(header{rest: inside, inBrackets: true}, coloured)
	mayBeName := !bytes.Contains(bytes.TrimSpace(found.message), []byte(" ")) && len(after) > 0
	if mayBeName || len(found.message) == 0 {
		found.message = trimSeparators(after)
	} else {
		found.message = text[1+len(inside)-len(found.message):]
	}
	return found
}

// levelAt returns the level that is the next part of a header.
func levelAt(h *header, coloured []byte) statedLevel {
	word, after := cutLevelWord(h.rest)
	switch {
	case len(word) == 0:
		return statedLevel{}
	case len(word) == 1:
		return levelOfInitial(word[0], after)
	case bytes.HasPrefix(after, []byte("=")):
		return levelOfField(word, after[1:])
	}

	level := logline.ParseLevel(string(word))
	if level == logline.NoLevel {
		return statedLevel{}
	}

	inCapitals := !bytes.ContainsFunc(word, func(r rune) bool { return r >= 'a' })
	isWhole := len(after) == 0 || bytes.IndexByte([]byte(" \t:|,;![(>"), after[0]) >= 0
	if !isWhole || !(inCapitals || isSetOff(h, word, after, coloured)) {
		return statedLevel{}
	}

	if _, rest, found := bytes.Cut(after, []byte("]")); found && hasShape(after, "[0") { // logrus attaches the time.
		after = rest
	}
	after = bytes.TrimPrefix(after, []byte(":root:")) // It is the name of Python's default logger.
	return statedLevel{level: level, message: trimSeparators(after), inCapitals: inCapitals}
}

// cutLevelWord splits text after its first letters, and after an offset, as in slog's ERROR+2.
func cutLevelWord(text []byte) (word, after []byte) {
	n := lettersAt(text)
	if n > 1 && (hasShape(text[n:], "+0") || hasShape(text[n:], "-0")) {
		n += 1 + digitsAt(text[n+1:])
	}
	return text[:n], text[n:]
}

// isSetOff reports whether the next word of a header stands apart from the message.
func isSetOff(h *header, word, after, coloured []byte) bool {
	if len(bytes.TrimLeft(after, " ")) == 0 {
		return !h.hasName // In "status: error", the word is a value.
	}
	if after[0] == '\t' || beginsSeparator(after) || (h.inBrackets && h.hasTime) {
		return true
	}

	before, rest, _ := bytes.Cut(coloured, word)
	return bytes.HasSuffix(before, []byte("m")) && bytes.HasPrefix(bytes.TrimLeft(rest, " "), []byte("\x1b["))
}

// levelOfField returns the level in a field such as level=warn, given its key and the text after the equals sign.
func levelOfField(key, value []byte) statedLevel {
	switch string(key) {
	case "level", "lvl", "severity":
	default:
		return statedLevel{}
	}

	name, message, _ := bytes.Cut(value, []byte(" "))
	if !bytes.Contains(message, []byte("=")) { // Without further fields, it is a program's own variable.
		return statedLevel{}
	}
	return statedLevel{level: logline.ParseLevel(string(bytes.Trim(name, `"`))), message: message}
}

// levelOfInitial returns the level for a single letter, which counts only if the date and the time follow immediately.
// That is how glog and klog begin a line: W0102 10:20:30.000000 12 main.go:9] slow.
func levelOfInitial(letter byte, after []byte) statedLevel {
	i := bytes.IndexByte([]byte("IWEF"), letter)
	date := digitsAt(after)
	if i < 0 || date < len("0102") || !hasShape(after[date:], " 00:00:00") {
		return statedLevel{}
	}

	_, message, found := bytes.Cut(after, []byte("] "))
	if !found {
		message = after
	}
	return statedLevel{level: logline.Info + logline.Level(i), message: message, inCapitals: true}
}

// trimSeparators removes the punctuation between a level and its message.
func trimSeparators(text []byte) []byte {
	text = bytes.TrimLeft(text, ":|,;!>")
	for {
		text = bytes.TrimLeft(text, " \t")
		n := fieldLength(text)
		if n == 0 || len(bytes.TrimLeft(text[:n], ":|->")) > 0 {
			return text
		}
		text = text[n:]
	}
}
