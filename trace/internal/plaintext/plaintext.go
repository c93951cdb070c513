// Package plaintext recognises what the plain lines of a log are: parts of a stack trace, repetitions of the node's
// messages, or lines of a logger that state their level. It knows only the default formats of a few loggers, runtimes
// and libraries, and treats all other text as an ordinary line without a level.
package plaintext

import (
	"bytes"

	"eddy/internal/text/loggap"
	"eddy/internal/text/logline"
)

// LookAheadBytes is how much of the following text [Classifier.Classify] needs.
const LookAheadBytes = 1024

// Classifier classifies the plain lines of one log. The zero value is ready to use.
type Classifier struct {
	stack   stack
	partial partialRepeat
}

// Classify sets the kind, the level and the message of the next line from its text. The argument following holds the
// start of the log after that line, as far as it has been written.
//
// If the line completes the repetition of a message, Classify returns that message.
func (c *Classifier) Classify(line *logline.Line, following []byte) (repeated Repeat, complete bool) {
	text := line.Text
	line.Kind = logline.Plain
	line.Message = text

	if c.partial.continues(text) || c.partial.begins(text, following) {
		line.Repeats = true
		return c.partial.add(text, following)
	}
	if repeated, found := RepeatIn(text); found {
		if level, message := LevelOf(text); level >= logline.Warn { // The program has more to say than the message.
			line.Level = level
			line.Message = message
		} else {
			line.Repeats = true
		}
		return repeated, true
	}

	switch {
	case isFiller(text):
		line.Kind = logline.Filler
	case c.stack.has(text, following):
		line.Kind = logline.Frame
	default:
		line.Level, line.Message = LevelOf(text)
	}
	return Repeat{}, false
}

// isFiller reports whether a line is blank or was not written by the program.
func isFiller(text []byte) bool {
	isCutRecord := bytes.HasPrefix(text, []byte(`{"time":`)) && !bytes.HasSuffix(text, []byte("}"))
	isMark := loggap.MarksLimit(text) || string(text) == logline.StacksHeading
	return isCutRecord || isMark || len(bytes.TrimSpace(text)) == 0
}

// firstLine returns text up to its first line end.
func firstLine(text []byte) []byte {
	line, _, _ := bytes.Cut(text, []byte("\n"))
	return bytes.TrimSuffix(line, []byte("\r"))
}

func isDigit(c byte) bool { return '0' <= c && c <= '9' }

func isWordByte(c byte) bool {
	isLetter := 'a' <= c|0x20 && c|0x20 <= 'z'
	return isLetter || isDigit(c) || c == '_' || c == '-'
}

func isIndented(text []byte) bool { return len(text) > 0 && (text[0] == ' ' || text[0] == '\t') }
