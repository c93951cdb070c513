package logline

import (
	"bytes"
	"encoding/json"
	"strconv"
	"strings"

	"eddy/internal/base/jsontext"
)

// A node on Eddy's runtime stamps the lines of packages log and slog, which have no exact time, actor or cause of their
// own. A stamped line has one of two forms. Plain text becomes the message of a log line:
//
//	{"level":"warn","time":17,"logger":"log","event":"WARN slow","node":"n0","eddy":"plain"}
//
// A JSON object keeps its fields, and gets the stamp as its last one:
//
//	{"level":"warn","msg":"slow","eddy":{"time":17,"node":"n0"}}

// These constants name the logger of stamped text, and the field that marks it. The logger's name alone is no mark,
// because zap writes the same field for a program's logger of that name.
const (
	PlainLogger = "log"
	StampKey    = "eddy"
	PlainMark   = "plain"
)

const (
	loggerField = `"logger":"` + PlainLogger + `"`
	markField   = `"` + StampKey + `":"` + PlainMark + `"`
	stampField  = `"` + StampKey + `":{"time":`
)

// Stamp says when and where a line was written.
type Stamp struct {
	Level Level // NoLevel unless the logging function has one
	Time  int64 // in ns since 1970
	Node  string
	Actor string // empty if unknown
	Cause string // the ID of the message that the actor was handling; empty if unknown
}

// AppendStamped appends text with a stamp, and without a line feed.
func AppendStamped(dst []byte, s Stamp, text string) []byte {
	if !isObject(text) {
		return AppendPlain(dst, s, text)
	}

	fields := strings.TrimSpace(text[1 : len(text)-1])
	dst = append(dst, '{')
	if fields != "" {
		dst = append(dst, fields...)
		dst = append(dst, ',')
	}

	dst = append(dst, stampField...)
	dst = strconv.AppendInt(dst, s.Time, 10)
	dst = s.appendOrigin(dst)
	return append(dst, "}}"...)
}

// isObject reports whether text is a JSON object on one line.
func isObject(text string) bool {
	hasBraces := strings.HasPrefix(text, "{") && strings.HasSuffix(text, "}")
	return hasBraces && !strings.ContainsAny(text, "\r\n") && json.Valid([]byte(text))
}

// AppendPlain is like [AppendStamped], but treats a JSON object as text too.
func AppendPlain(dst []byte, s Stamp, text string) []byte {
	dst = append(dst, `{"level":"`...)
	dst = append(dst, s.Level.OrInfo().String()...)
	dst = append(dst, `","time":`...)
	dst = strconv.AppendInt(dst, s.Time, 10)
	dst = append(dst, `,`+loggerField+`,"event":`...)
	dst = jsontext.AppendString(dst, text)
	dst = s.appendOrigin(dst)
	return append(dst, `,`+markField+`}`...)
}

func (s Stamp) appendOrigin(dst []byte) []byte {
	for _, field := range [...][2]string{{`,"node":`, s.Node}, {`,"actor":`, s.Actor}, {`,"cause":`, s.Cause}} {
		if field[1] != "" {
			dst = append(dst, field[0]...)
			dst = jsontext.AppendString(dst, field[1])
		}
	}
	return dst
}

// IsStampedText reports whether a log line in JSON only wraps plain text.
func IsStampedText(line []byte) bool {
	return bytes.Contains(line, []byte(markField)) && string(jsontext.Field(line, StampKey)) == `"`+PlainMark+`"`
}

// CutStamp splits a stamped JSON object. It appends the object as the program wrote it to dst, and returns the stamp as
// an object with the fields time, node, actor and cause. The stamp is nil if the line has none.
func CutStamp(dst, line []byte) (object, stamp []byte) {
	if !bytes.HasSuffix(line, []byte("}}")) || line[0] != '{' {
		return dst, nil
	}
	// Most lines have no stamp, and Contains is much faster than LastIndex.
	if !bytes.Contains(line, []byte(stampField)) {
		return dst, nil
	}

	at := bytes.LastIndex(line, []byte(stampField))
	start := at + len(`"`+StampKey+`":`)
	if jsontext.SkipValue(line, start) != len(line)-1 { // The field belongs to a nested object.
		return dst, nil
	}

	dst = append(dst, bytes.TrimSuffix(line[:at], []byte(","))...)
	return append(dst, '}'), line[start : len(line)-1]
}

// Unstamped returns the text that the program logged, if line is a stamped line.
func Unstamped(line []byte) (text string, stamped bool) {
	if object, stamp := CutStamp(nil, line); stamp != nil {
		return string(object), true
	}
	if !bytes.HasPrefix(line, []byte("{")) || !IsStampedText(line) {
		return "", false
	}
	return jsontext.Text(jsontext.Field(line, "event"))
}

// ResemblesStampedText reports whether a log line in JSON has the form that release 6d4801d9 gave to stamped text. That
// form has no mark, so a line without fields from a program's logger named log may have it too.
func ResemblesStampedText(line []byte) bool {
	if !bytes.Contains(line, []byte(loggerField)) || string(jsontext.Field(line, "logger")) != `"`+PlainLogger+`"` {
		return false
	}

	for field := jsontext.In(line); field.Next(); {
		switch string(field.Name) {
		case "level", "time", "logger", "event", "node", "actor", "cause", Key:
		default:
			return false
		}
	}

	// Only a line of slog had another level than these two, and its text states that level.
	level, _ := jsontext.Text(jsontext.Field(line, "level"))
	if level == "info" || level == "fatal" {
		return true
	}
	return bytes.Contains(jsontext.Field(line, "event"), []byte(strings.ToUpper(level)))
}
