// Package logline defines what the writers and the readers of a node's log have in common: the [Line] that the reader
// makes of each line, its [Level], the [Stamp] that a node adds to plain text, and the mark of the runtime.
//
// The runtime and the program share one log. Whatever draws a conclusion from the message of a log line must first call
// [FromRuntime].
//
// The runtime's lines have the field "runtime":true. Earlier releases wrote no such mark, so a line without it is
// recognised by its message and fields. To rule that out, a program's line with one of those messages has
// "runtime":false. Package actor/internal/logcore writes both marks.
package logline

import (
	"bytes"
	"math/bits"
	"slices"
	"strconv"

	"eddy/internal/base/jsontext"
	"eddy/internal/logformat/loggap"
	"eddy/internal/logformat/overload"
)

// Key is the name of the field that marks a line.
const Key = "runtime"

// unmarkedFields returns the fields that an event of the runtime always had before lines were marked. The list of
// events is final, because later ones always have the mark.
func unmarkedFields(message string) (names []string, known bool) {
	switch message {
	case "spawn", "stop", "escalate", "hung", "late-answer", "dead-letter", "unblocked":
		return []string{"actor"}, true
	case "panic", "blocking-call", "override-rejected":
		return []string{"actor", "error"}, true
	case "restart", "rejected":
		return []string{"actor", "count"}, true
	case "blocked":
		return []string{"actor", "state"}, true
	case "metrics":
		return []string{"interval_ns"}, true
	case overload.Event:
		return []string{"reason", "waited_ns"}, true
	case loggap.Event:
		return nil, true
	}
	return nil, false
}

// IsAmbiguous reports whether a program's line with this message needs the field "runtime":false.
func IsAmbiguous(message string) bool {
	_, known := unmarkedFields(message)
	return known
}

// FromRuntime reports whether the runtime has written a log line, which is a JSON object.
func FromRuntime(line []byte) bool {
	var message []byte
	for field := jsontext.In(line); field.Next(); {
		name := string(field.Name)
		value := string(field.Value)
		switch {
		case name == Key && (value == "true" || value == "false"):
			return value == "true"
		case message == nil && Canonical(name) == "event":
			message = field.Value
		}
	}

	event, _ := jsontext.Text(message)
	names, known := unmarkedFields(event)
	if !known || slices.ContainsFunc(names, func(name string) bool { return jsontext.Field(line, name) == nil }) {
		return false
	}

	switch event {
	case "panic":
		return bytes.Contains(jsontext.Field(line, "error"), []byte(" panicked"))
	case "rejected":
		count, _ := strconv.ParseUint(string(jsontext.Field(line, "count")), 10, 64)
		return bits.OnesCount64(count) == 1 || jsontext.Field(line, "text") != nil
	}
	return true
}

// Canonical returns "level", "time" or "event" for the keys that zap's usual configurations give those fields. It
// returns other keys unchanged.
func Canonical(key string) string {
	switch key {
	case "L":
		return "level"
	case "ts", "T", "timestamp":
		return "time"
	case "msg", "M", "message":
		return "event"
	}
	return key
}
