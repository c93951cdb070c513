package logline

import (
	"bytes"
	"unicode"

	"eddy/internal/text/loggap"
)

// AnyEvent is the event by which a filter selects all log lines.
const AnyEvent = "log"

// PlainBytesMax is the length to which a listing truncates a plain line.
const PlainBytesMax = 4096

// IsPlain reports whether a log line in JSON only wraps a plain line, such as one from package log.
func IsPlain(line []byte) bool { return IsStampedText(line) || ResemblesStampedText(line) }

// PlainFilter selects the plain lines of a log that are worth showing. The zero value is ready to use.
type PlainFilter struct {
	inMessage bool // the previous line was part of a message that is printed on several lines
}

// Keeps takes the next plain line. It returns false if the line is blank, only repeats a message, or is Eddy's own: the
// mark of a gap, or the start of a record that was cut off.
func (f *PlainFilter) Keeps(line []byte) bool {
	if f.inMessage && (bytes.HasPrefix(line, []byte("  ")) || string(line) == "}") {
		f.inMessage = string(line) != "}"
		return false
	}
	f.inMessage = string(line) == "Sending {" // Maelstrom's library for JavaScript
	isCutRecord := bytes.HasPrefix(line, []byte(`{"time":`)) && !bytes.HasSuffix(line, []byte("}"))
	if f.inMessage || isCutRecord || loggap.MarksLimit(line) {
		return false
	}
	return len(bytes.TrimSpace(line)) > 0 && !RepeatsMessage(line)
}

// RepeatsMessage reports whether a line only repeats a message, as Maelstrom's libraries do. Such a line consists of a
// logger's prefix, a verb, and a whole message with its addresses.
func RepeatsMessage(line []byte) bool {
	head, message, _ := bytes.Cut(line, []byte(" {"))
	for _, verb := range []string{"Received", "Sent", "Sending", "Got"} {
		if prefix, found := bytes.CutSuffix(head, []byte(verb)); found {
			return !hasProse(prefix) && isMessage(bytes.TrimSuffix(message, []byte(`"`))) // slog quotes the text.
		}
	}
	return false
}

// hasProse reports whether text has an ordinary word, as opposed to a time, a level, a file name or a label.
func hasProse(text []byte) bool {
	for word := range bytes.FieldsSeq(text) {
		if len(bytes.TrimFunc(bytes.TrimRight(word, ",.;!"), unicode.IsLower)) == 0 && unicode.IsLower(rune(word[0])) {
			return true
		}
	}
	return false
}

// isMessage reports whether text is the rest of a printed message, after its opening brace.
func isMessage(text []byte) bool {
	if !bytes.HasSuffix(text, []byte("}")) {
		return false
	}
	// Go prints a struct without the names of its fields, as in {c1 n0 {"type":"read"}}.
	addresses, body, _ := bytes.Cut(text, []byte(" {"))
	if bytes.Count(addresses, []byte(" ")) == 1 && bytes.Contains(body, []byte(`"type`)) {
		return true
	}
	return bytes.Contains(text, []byte("dest")) && bytes.Contains(text, []byte("body"))
}
