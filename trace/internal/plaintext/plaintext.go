// Package plaintext recognises what the plain lines of a log are: parts of a stack trace, repetitions of the node's
// messages, or lines of a logger that state their level and their time. Its rules describe what loggers have in common,
// and it treats all other text as an ordinary line without a level.
package plaintext

import (
	"bytes"

	"eddy/internal/base/jsontext"
	"eddy/internal/logformat/loggap"
	"eddy/internal/logformat/logline"
)

// LookAheadBytes is how much of the following text [Classifier.Classify] needs.
const LookAheadBytes = 1024

// Classifier classifies the plain lines of one log. The zero value is ready to use.
type Classifier struct {
	stack   stack
	partial partialRepeat
	leads   leadCache
	logger  loggerFields
}

// Classify sets the kind, the level and the message of the next line from its text. The argument following holds the
// start of the log after that line, as far as it has been written.
//
// If the line completes the repetition of a message, Classify returns that message.
func (c *Classifier) Classify(line *logline.Line, following []byte) (repeated Repeat, complete bool) {
	text := line.Text
	line.Kind = logline.Plain
	line.Message = text

	if isHeading(text) && c.stack.has(text, following) { // Its labels could be mistaken for a quoted message.
		line.Kind = logline.Frame
		return Repeat{}, false
	}
	if c.partial.continues(text) || c.partial.begins(text, following) {
		line.Repeats = !c.partial.adds
		if c.partial.adds {
			line.Level, line.Message = LevelOf(text)
		}
		return c.partial.add(text, following)
	}
	if isObject(text) && bytes.Contains(text, []byte(" {")) { // Its level does not precede the verb.
		line.Level, _ = LevelOf(text)
	}
	if q, found := c.quotationOf(line, text, following); found {
		if !line.Repeats {
			line.Level, line.Message = LevelOf(text)
		}
		return q.Repeat, q.showsTransfer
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

// ClassifyMessage is like [Classifier.Classify] for a log line in JSON, whose level is known. It only finds out whether
// the line repeats a message, given the line's own message with its escapes.
func (c *Classifier) ClassifyMessage(line *logline.Line, message, following []byte) (r Repeat, found bool) {
	q, found := c.quotationOf(line, message, following)
	return q.Repeat, found && q.showsTransfer
}

// quotationOf returns the message that a line quotes, and sets [logline.Line.Repeats] if the line says nothing else.
// The argument text is the line's own message, unless the line is a JSON object that has not been parsed.
func (c *Classifier) quotationOf(line *logline.Line, text, following []byte) (q quotation, found bool) {
	hasObject := isObject(line.Text)
	if hasObject && line.Kind == logline.Plain {
		text = messageIn(line.Text)
	}

	q, found = c.quotationIn(text)
	if hasObject {
		q.object = line.Text
	}
	line.Repeats = found && !q.adds && line.Level < logline.Warn && c.logger.explain(q, following)
	return q, found
}

func isObject(text []byte) bool {
	return bytes.HasPrefix(text, []byte(`{"`)) && bytes.HasSuffix(text, []byte("}"))
}

// messageIn returns the message in a JSON object, with its escapes.
func messageIn(object []byte) []byte {
	for field := jsontext.In(object); field.Next(); {
		if logline.Canonical(string(field.Name)) == "event" {
			return bytes.TrimPrefix(field.Value, []byte(`"`))
		}
	}
	return nil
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

func isLetter(c byte) bool { return 'a' <= c|0x20 && c|0x20 <= 'z' }

func isWordByte(c byte) bool { return isLetter(c) || isDigit(c) || c == '_' || c == '-' }

// digitsAt returns the number of digits with which text begins.
func digitsAt(text []byte) (n int) {
	for n < len(text) && isDigit(text[n]) {
		n++
	}
	return n
}

// lettersAt returns the number of ASCII letters with which text begins.
func lettersAt(text []byte) (n int) {
	for n < len(text) && isLetter(text[n]) {
		n++
	}
	return n
}

func isIndented(text []byte) bool { return len(text) > 0 && (text[0] == ' ' || text[0] == '\t') }
