package actorevents

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"slices"
	"strconv"
	"time"

	"eddy/actor"
	"eddy/internal/base/jsontext"
	"eddy/internal/logformat/logline"
)

// This file recognises the runtime's lines in the standard error of a node, whichever encoder has written them.

// AddStderr adds the panics and the blocked handlers that the runtime has reported in some whole lines of a node's
// standard error.
func (l *Log) AddStderr(node string, at time.Duration, lines []byte) {
	for line := range bytes.Lines(lines) {
		line = bytes.TrimSpace(line)
		if object := runtimeObject(line); object != nil {
			l.addObject(node, span{at, at}, object)
		} else if panicked := l.panicInOtherLine(node, line); panicked != nil {
			l.Add(node, at, &actor.Record{Kind: actor.RecordPanic, Path: panicked.Path, Err: panicked})
		}
	}
}

// addObject adds the event in a result of [runtimeObject].
func (l *Log) addObject(node string, when span, object []byte) {
	r := actor.Record{Kind: actor.RecordKind(fieldText(object, "event")), Path: fieldText(object, "actor")}
	switch r.Kind {
	case actor.RecordPanic:
		if panicked := parsePanic(cmp.Or(errorIn(object), fieldText(object, "text")), object); panicked != nil {
			r.Path = cmp.Or(r.Path, panicked.Path)
			r.Err = panicked
		}
	case actor.RecordRestart:
		r.Err = errors.New(errorIn(object))
	case actor.RecordRejected:
		r.Count, _ = strconv.Atoi(string(jsontext.Field(object, "count")))
	case actor.RecordBlocked, actor.RecordUnblocked, actor.RecordBlockingCall:
		l.watchdog.add(node, r.Kind, object)
	}
	l.add(node, when, &r)
}

// panicInOtherLine returns the panic in a line that has no [runtimeObject], or nil.
func (l *Log) panicInOtherLine(node string, line []byte) *actor.PanicError {
	isJSON := bytes.HasPrefix(line, []byte(`{"`)) && bytes.HasSuffix(line, []byte("}"))
	switch {
	case !isJSON:
		return l.panicInText(node, line)
	case bytes.Contains(line, panicMark):
		return panicInRecord(line)
	}
	return nil
}

// One of these is part of every line of the runtime. Looking for them is much faster than parsing the line. The lines
// of early releases have a level, but no mark.
var (
	markKey    = []byte(logline.Key + `":`)
	metricsKey = []byte(`interval_ns":`)
	levelKey   = []byte(`{"level":`)
)

// runtimeObject returns the JSON object with which the runtime has ended a line, or nil if it has not written that
// line. Any text may precede the object, because a program need not end its own output with a line feed.
func runtimeObject(line []byte) []byte {
	if !bytes.HasSuffix(line, []byte("}")) {
		return nil
	}
	if !bytes.HasPrefix(line, levelKey) && !bytes.Contains(line, markKey) && !bytes.Contains(line, metricsKey) {
		return nil
	}

	before, object := cutLastObject(line)
	if bytes.HasSuffix(before, []byte("\t")) && fieldText(object, "event") == "" {
		object = fromConsole(before, object)
	}
	if object == nil || !logline.FromRuntime(object) {
		return nil
	}
	return object
}

// cutLastObject splits a line into the JSON object at its end and the text before that. Both are nil if there is no
// such object.
func cutLastObject(line []byte) (before, object []byte) {
	if line[0] == '{' && json.Valid(line) {
		return nil, line
	}

	// The search goes backwards, because the text may contain the beginning of another object.
	for start, tries := len(line), 0; tries < nestedObjectsMax; tries++ {
		start = bytes.LastIndex(line[:start], []byte(`{"`))
		if start < 0 {
			break
		}
		if json.Valid(line[start:]) {
			return line[:start], line[start:]
		}
	}
	return nil, nil
}

// nestedObjectsMax limits the work for one line. Of the runtime's lines, only those with metrics have nested objects.
const nestedObjectsMax = 4096

// fromConsole returns the line that zap's JSON encoder would have written in the place of its console encoder. The
// latter writes columns that end with tabs: the time first, then the level and others, and the message last. The object
// with the fields follows them.
func fromConsole(head, fields []byte) []byte {
	columns := bytes.Split(bytes.TrimSuffix(head, []byte("\t")), []byte("\t"))
	entry := struct {
		Level string `json:"level"`
		Time  string `json:"time"`
		Event string `json:"event"`
	}{Time: string(columns[0]), Event: string(columns[len(columns)-1])}

	isLevel := func(column []byte) bool { return logline.ParseLevel(string(column)) != logline.NoLevel }
	if i := slices.IndexFunc(columns, isLevel); i >= 0 {
		entry.Level = string(columns[i])
	}

	start, _ := json.Marshal(entry) // Strings can always be encoded.
	var object bytes.Buffer
	if json.Compact(&object, slices.Concat(start[:len(start)-1], []byte(","), fields[1:])) != nil {
		return nil
	}
	return object.Bytes()
}
