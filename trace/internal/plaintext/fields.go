package plaintext

import (
	"bytes"

	"eddy/internal/base/jsontext"
	"eddy/internal/logformat/logline"
)

// loggerFields tells the fields that a logger adds to every line, such as service=ids, from those with which a program
// says something about one message. Fields are the logger's if they follow both received and sent messages.
type loggerFields struct {
	known   []byte // the fields that were last found to be the logger's, each followed by a line feed
	current []byte // the fields of the current line, in the same form
}

// explain reports whether all fields of a line are the logger's, given the start of the log after that line.
func (l *loggerFields) explain(q quotation, following []byte) bool {
	l.current = appendFields(l.current[:0], q)
	if len(l.current) == 0 || bytes.Equal(l.current, l.known) {
		return true
	}

	for line := range bytes.Lines(following) {
		if hasOtherVerb(line, q.Direction) && hasFields(line, l.current) {
			l.known = append(l.known[:0], l.current...)
			return true
		}
	}
	return false
}

// appendFields appends the fields of a line as they are written, apart from those that say when and where it was
// logged.
func appendFields(dst []byte, q quotation) []byte {
	if len(q.fields) > 0 {
		dst = append(dst, q.fields...)
		dst = append(dst, '\n')
	}
	if q.object == nil {
		return dst
	}

	for field := jsontext.In(q.object); field.Next(); {
		switch logline.Canonical(string(field.Name)) {
		case "level", "time", "event", "node", "actor", "cause", "logger", "N", "caller", "C", "source", "file", "func":
		default:
			dst = append(dst, field.Name...)
			dst = append(dst, '\n')
			dst = append(dst, field.Value...)
			dst = append(dst, '\n')
		}
	}
	return dst
}

// hasOtherVerb reports whether a line seems to quote a message that does not have the given direction.
func hasOtherVerb(line []byte, d Direction) bool {
	head, _, found := bytes.Cut(line, []byte(" {"))
	head, _, _ = bytes.Cut(head, []byte(" (msg "))
	lead, hasVerb := leadOf(head[bytes.LastIndexByte(head, '"')+1:])
	return found && hasVerb && !lead.adds && lead.direction != d
}

// hasFields reports whether a line has all the fields. One that reaches the end of the text may have been cut off.
func hasFields(line, fields []byte) bool {
	for field := range bytes.Lines(fields) {
		field = field[:len(field)-1]
		i := bytes.LastIndex(line, field)
		end := i + len(field)
		if i < 0 || end == len(line) || isWordByte(line[end]) {
			return false
		}
	}
	return true
}

// beginsFields reports whether the text after a message consists of fields, as key=value or as zap's JSON object.
func beginsFields(text []byte) bool {
	if bytes.HasPrefix(text, []byte("\t{\"")) {
		return true
	}

	fields := bytes.TrimLeft(text, " \t")
	return len(fields) < len(text) && bytes.IndexByte(fields[:fieldLength(fields)], '=') > 0
}
