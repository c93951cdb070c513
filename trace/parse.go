package trace

import (
	"bytes"
	"cmp"
	"slices"
	"strings"
	"time"

	"eddy/actor"
	"eddy/internal/base/jsontext"
	"eddy/internal/logformat/logline"
)

// parser turns lines into records. It keeps one string for each name, so that repeated names cost no memory.
type parser struct {
	names  map[string]string
	record Record

	interval  time.Duration // the interval that the current line covers, if it has metrics
	depth     int           // number of namespaces around the current field
	marked    bool          // the current line is a record although it has a level; see package zaplog
	hasActors bool          // the current line has the list of a metrics line
	disowned  bool          // the current line is marked as a program's; see package logline
}

// These constants bound the names that are kept. The message of a log line is a name, and may have any length.
const (
	namesMax     = 1 << 16
	nameBytesMax = 128
)

func newParser() *parser { return &parser{names: make(map[string]string)} }

// lineKind is the kind of a line in a log.
type lineKind uint8

const (
	lineForeign lineKind = iota // no JSON object with a time and an event
	lineRecord
	lineLog // an ordinary log line
	lineMetrics
)

// parse reads one line, without its line feed, into p.record.
func (p *parser) parse(line []byte) lineKind {
	line = unwrap(line)
	e := &p.record
	*e = Record{Raw: line}
	p.interval = 0
	p.marked = false
	p.hasActors = false
	p.disowned = false
	if !p.takeFields(line) {
		return lineForeign
	}

	isMetrics := e.Kind == "metrics" && e.Time != 0 && p.interval > 0 && p.hasActors && !p.disowned
	hasActor := e.Node != "" && e.Actor != ""
	switch {
	case isMetrics:
		return lineMetrics
	case e.Level != "" && !(p.marked && hasActor):
		return p.parseLogLine(line)
	case e.Time == 0 || e.Kind == "" || !hasActor:
		return lineForeign
	}

	e.Level = ""
	if e.About == "" && (e.Kind == State || e.Kind == Retry) {
		p.takeWords()
	}
	return lineRecord
}

// takeFields passes each field of a line to take, and reports whether the line is a complete JSON object.
func (p *parser) takeFields(line []byte) bool {
	i := jsontext.SkipSpace(line, 0)
	end := len(bytes.TrimRight(line, " \t\r"))
	if i >= len(line) || line[i] != '{' || line[end-1] != '}' {
		return false
	}

	for i++; ; i++ {
		i = jsontext.SkipSpace(line, i)
		if i >= len(line) || line[i] != '"' {
			break
		}
		keyEnd := jsontext.SkipString(line, i)
		key := line[i+1 : max(keyEnd-1, i+1)]
		i = jsontext.SkipSpace(line, keyEnd)
		if i >= len(line) || line[i] != ':' {
			return false
		}

		start := jsontext.SkipSpace(line, i+1)
		i = jsontext.SkipValue(line, start)
		if i >= len(line) || i == start {
			return false // The line is truncated, or is not JSON.
		}
		p.take(key, line[start:i])

		i = jsontext.SkipSpace(line, i)
		if i >= len(line) || line[i] != ',' {
			break
		}
	}
	return i < len(line) && line[i] == '}'
}

// parseLogLine parses a line again after it has turned out to be a log line. A key may occur twice in it, if it comes
// from an earlier release or from a program's own logger. The logger's fields precede the program's, so the first one
// counts.
func (p *parser) parseLogLine(line []byte) lineKind {
	e := &p.record
	*e = Record{Raw: line}
	var head logHead
	for field := jsontext.In(line); field.Next(); {
		inHead, first := head.add(field.Name)
		isRepeated := inHead && !first
		if !isRepeated && !isNamespace(field.Value) {
			p.take(field.Name, field.Value)
		}
	}

	// A program's fields with these names must not move the line.
	e.Clock = 0
	p.interval = 0

	if e.Time == 0 || !head.has("event") {
		return lineForeign
	}
	return lineLog
}

// logHeadKeys are the keys that describe a log line itself.
var logHeadKeys = [...]string{"level", "time", "event", "node", "actor", "cause"}

// logHead records which of [logHeadKeys] have occurred in a line.
type logHead [len(logHeadKeys)]bool

// add takes the next key of the line. It reports whether that is one of [logHeadKeys], and its first occurrence.
func (h *logHead) add(key []byte) (inHead, first bool) {
	i := slices.Index(logHeadKeys[:], logline.Canonical(string(key)))
	if i < 0 {
		return false, false
	}
	first = !h[i]
	h[i] = true
	return true, first
}

func (h *logHead) has(key string) bool { return h[slices.Index(logHeadKeys[:], key)] }

// takeWords reads a record of the first release, which has its fact in words: "+value 7", "sent n2 1..3",
// "acked n2 up to 3", "has n2 up to 3", "forgot n2".
func (p *parser) takeWords() {
	e := &p.record
	if value, learned := bytes.CutPrefix(e.Text, []byte("+value ")); learned {
		e.About = actor.FactLearned
		e.Value = value
		e.Text = nil
		return
	}

	words := strings.Fields(string(e.Text))
	if len(words) < 2 {
		return
	}
	switch about := words[0]; {
	case about == actor.FactSent && len(words) == 3:
		first, last, _ := strings.Cut(words[2], "..")
		e.First = integer([]byte(first))
		e.Last = integer([]byte(cmp.Or(last, first)))
	case (about == actor.FactAcked || about == actor.FactHas) && len(words) == 5 && words[2] == "up":
		e.Last = integer([]byte(words[4]))
	case about != actor.FactForgot || len(words) != 2:
		return
	}

	e.About = words[0]
	e.Peer = words[1]
	e.Text = nil
}

// take reads one field.
func (p *parser) take(key, value []byte) {
	e := &p.record
	switch string(key) {
	case "time":
		e.Time = integer(value)
		isString := len(value) > 0 && value[0] == '"'
		if isString || bytes.IndexByte(value, '.') >= 0 {
			e.Time = logline.ParseTime(value)
		}
	case "event":
		e.Kind = p.name(value)
	case "ts", "T", "timestamp": // zap's usual keys
		if e.Time == 0 {
			e.Time = logline.ParseTime(value)
		}
	case "msg", "M", "message":
		if e.Kind == "" {
			e.Kind = p.name(value)
		}
	case "record":
		p.marked = string(value) == "true"
	case logline.Key:
		p.disowned = string(value) == "false"
	case "actors":
		p.hasActors = true
	case "interval_ns":
		p.interval = time.Duration(integer(value))
	case "node":
		e.Node = p.name(value)
	case "actor":
		e.Actor = p.name(value)
	case "type":
		e.Type = p.name(value)
	case "from":
		e.From = p.name(value)
	case "src":
		e.Src = p.name(value)
	case "dest":
		e.Dest = p.name(value)
	case "id":
		e.ID = inside(value)
	case "cause":
		e.Cause = inside(value)
	case "text":
		e.Text = inside(value)
	case "about":
		e.About = p.name(value)
	case "peer":
		e.Peer = p.name(value)
	case "first":
		e.First = integer(value)
	case "last":
		e.Last = integer(value)
	case "value":
		e.Value = inside(value)
	case "body":
		e.Body = value
	case "depth":
		e.Depth = int(integer(value))
	case "count":
		e.Count = int(integer(value))
	case "waited_ns":
		e.Waited = time.Duration(integer(value))
	case "took_ns":
		e.Took = time.Duration(integer(value))
	case "paused_waiting_ns":
		e.PausedWaiting = time.Duration(integer(value))
	case "paused_ns":
		e.Paused = time.Duration(integer(value))
	case "clock":
		e.Clock = uint64(integer(value))
	case "error": // This field occurs in ordinary log lines.
		if e.Text == nil {
			e.Text = inside(value)
		}
	case "level", "L":
		if e.Level == "" {
			e.Level = p.name(value)
		}
	default:
		p.takeNamespace(value)
	}
}

// takeNamespace reads the fields inside value if it is a namespace; see isNamespace.
func (p *parser) takeNamespace(value []byte) {
	if p.depth >= namespacesMax || !isNamespace(value) {
		return
	}

	p.depth++
	for field := jsontext.In(value); field.Next(); {
		p.take(field.Name, field.Value)
	}
	p.depth--
}

// namespacesMax is the number of nested namespaces in which a record is found.
const namespacesMax = 8

// isNamespace reports whether a value is an object into which zap.Namespace has put the fields of package zaplog.
func isNamespace(value []byte) bool {
	if len(value) == 0 || value[0] != '{' {
		return false
	}
	return bytes.Contains(value, []byte(`"record":true,"node":`)) ||
		bytes.Contains(value, []byte(`"event":"metrics","node":`))
}

// inside returns the text between the quotes of a JSON string, or nil if the value is not a string.
func inside(value []byte) []byte {
	if len(value) < 2 || value[0] != '"' {
		return nil
	}
	return value[1 : len(value)-1]
}

// name returns the text of a JSON string. It interns short texts.
func (p *parser) name(value []byte) string {
	text := inside(value)
	if text == nil || len(text) > nameBytesMax {
		return string(text)
	}

	name, known := p.names[string(text)]
	if !known {
		name = string(text)
		if len(p.names) >= namesMax {
			clear(p.names)
		}
		p.names[name] = name
	}
	return name
}

// integer parses the integer at the start of value. It returns 0 if there is none.
func integer(value []byte) int64 {
	var n int64
	negative := len(value) > 0 && value[0] == '-'
	if negative {
		value = value[1:]
	}

	for _, c := range value {
		if c < '0' || c > '9' {
			break
		}
		n = n*10 + int64(c-'0')
	}
	if negative {
		return -n
	}
	return n
}
