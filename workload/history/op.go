package history

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"eddy/internal/base/jsontext"
)

// Nemesis is the process number of the nemesis, which injects faults. It is written as "nemesis" in files.
const Nemesis = -1

// Type is the type of an entry: an invocation or an outcome.
type Type uint8

// An operation is invoked, and then completes with OK (it took effect), Fail (it did not) or Info (its outcome is
// unknown). Nemesis entries always have the type Info.
const (
	Invoke Type = iota + 1
	OK
	Fail
	Info
)

var typeNames = [...]string{Invoke: "invoke", OK: "ok", Fail: "fail", Info: "info"}

// String returns the name used in histories: invoke, ok, fail or info.
func (t Type) String() string {
	if t < Invoke || t > Info {
		return fmt.Sprintf("Type(%d)", uint8(t))
	}
	return typeNames[t]
}

// parseType is the inverse of String.
func parseType(name string) (Type, bool) {
	for t := Invoke; t <= Info; t++ {
		if typeNames[t] == name {
			return t, true
		}
	}
	return 0, false
}

// Op is an entry of a history: an invocation, a completion, or an operation of the nemesis.
type Op struct {
	Index   int           // position in the run, strictly increasing
	Time    time.Duration // time since the start of the run
	Type    Type
	Final   bool            // the operation belongs to the final phase
	Process int             // the client process, or Nemesis
	F       string          // operation name, such as "broadcast", "read" or "start-partition"
	Key     json.RawMessage // set only in histories that give the key in a separate field
	Value   json.RawMessage // argument or result, valid JSON; nil means null
	List    List            // replaces Value if the result is a long list that shares a prefix with others
	Error   json.RawMessage // the error of a Fail or Info completion
	Extra   json.RawMessage // other data that the client received; absent from Maelstrom's histories
}

// Killed returns the names of the nodes that a nemesis operation killed, in no particular order.
func (o *Op) Killed() (nodes []string) {
	if o.Process != Nemesis {
		return nil
	}
	if o.F != "kill" && o.F != "retire" {
		return nil
	}

	var states map[string]string
	if json.Unmarshal(o.Value, &states) != nil {
		return nil // this entry only requests the kill, and lists no outcome
	}
	for node, state := range states {
		if state == "killed" {
			nodes = append(nodes, node)
		}
	}
	return nodes
}

// Whole returns the operation's value as JSON, expanding its [List] if it has one.
func (o *Op) Whole() json.RawMessage {
	if o.List.IsZero() {
		return o.Value
	}
	return o.List.AppendJSON(nil)
}

// AppendJSON appends the operation as a line of history.jsonl, without the line feed.
func (o Op) AppendJSON(dst []byte) []byte {
	if !o.List.IsZero() {
		o.Value = o.Whole()
	}
	return o.appendJSON(dst, nil)
}

// appendJSON appends the operation, inserting the given extra fields after its value.
func (o *Op) appendJSON(dst, fields []byte) []byte {
	dst = append(dst, `{"index":`...)
	dst = strconv.AppendInt(dst, int64(o.Index), 10)
	dst = append(dst, `,"time":`...)
	dst = strconv.AppendInt(dst, int64(o.Time), 10)
	dst = append(dst, `,"type":"`...)
	dst = append(dst, o.Type.String()...)
	dst = append(dst, `","process":`...)
	if o.Process == Nemesis {
		dst = append(dst, `"nemesis"`...)
	} else {
		dst = strconv.AppendInt(dst, int64(o.Process), 10)
	}

	dst = append(dst, `,"f":`...)
	dst = jsontext.Requote(dst, o.F)
	if len(o.Key) > 0 {
		dst = append(dst, `,"key":`...)
		dst = append(dst, o.Key...)
	}
	dst = append(dst, `,"value":`...)
	if len(o.Value) == 0 {
		dst = append(dst, "null"...)
	} else {
		dst = append(dst, o.Value...)
	}
	dst = append(dst, fields...)

	if o.Final {
		dst = append(dst, `,"final?":true`...)
	}
	if len(o.Error) > 0 {
		dst = append(dst, `,"error":`...)
		dst = append(dst, o.Error...)
	}
	if len(o.Extra) > 0 {
		dst = append(dst, `,"extra":`...)
		dst = append(dst, o.Extra...)
	}
	return append(dst, '}')
}

// MarshalJSON encodes the operation as AppendJSON does.
func (o Op) MarshalJSON() ([]byte, error) {
	return o.AppendJSON(nil), nil
}

// UnmarshalJSON decodes an operation, which must have index, time, type, process and f. It ignores unknown keys. For a
// history with a [List], use [Read].
func (o *Op) UnmarshalJSON(data []byte) error {
	has, err := o.unmarshal(data)
	if err == nil && has.list.any {
		err = fmt.Errorf("the value continues list %d of its history: expected an operation with a complete value",
			has.list.number)
	}
	return err
}

func (o *Op) unmarshal(data []byte) (has parts, err error) {
	op, has, err := parseOp(data, nil)
	switch {
	case err != nil:
		return has, err
	case !has.process:
		return has, errNoProcess
	case !has.f:
		return has, errNoF
	case !has.index:
		return has, fmt.Errorf("the operation has no index: expected its position in the run, such as \"index\":0")
	case !has.time:
		return has, fmt.Errorf("the operation has no time: " +
			"expected the number of nanoseconds since the start of the run")
	}

	op.Key = append(json.RawMessage(nil), op.Key...)
	op.Value = append(json.RawMessage(nil), op.Value...)
	op.Error = append(json.RawMessage(nil), op.Error...)
	op.Extra = append(json.RawMessage(nil), op.Extra...)
	*o = op
	return has, nil
}

// opFields lists the names of the JSON fields that parseOp recognises.
var opFields = []string{
	"index", "time", "type", "process", "f", "key", "value", "error", "extra", "final?", "eddy:list", "eddy:from",
}

// parseOp parses an operation from a valid JSON object, and reports in has which optional fields were present. Key,
// Value, Error and Extra alias the line.
func parseOp(line []byte, known names) (op Op, has parts, err error) {
	op.Process = noProcess
	var seen uint16 // bit i is set once opFields[i] has been seen
	for field := jsontext.In(line); err == nil && field.Next(); {
		raw := field.Value
		if i := slices.Index(opFields, string(field.Name)); i >= 0 {
			if seen&(1<<i) != 0 {
				return op, has, fmt.Errorf("the operation has a duplicate field %s: remove one of the two", field.Name)
			}
			seen |= 1 << i
		}

		switch string(field.Name) {
		case "index":
			op.Index, err = parseInt[int]("index", raw)
			has.index = true
		case "time":
			var ns int64
			ns, err = parseInt[int64]("time", raw)
			op.Time = time.Duration(ns)
			has.time = true
		case "type":
			op.Type, err = parseTypeField(raw)
		case "process":
			op.Process, err = parseProcess(raw)
			has.process = true
		case "f":
			if name, plain := plainString(raw); plain {
				op.F = known.name(bytes.TrimPrefix(name, []byte(":"))) // keywords may keep their colon
			} else {
				err = json.Unmarshal(raw, &op.F) // null leaves F empty
			}
		case "key":
			op.Key = present(raw)
		case "value":
			op.Value = present(raw)
		case "error":
			op.Error = present(raw)
		case "extra":
			op.Extra = present(raw)
		case "final?":
			op.Final = string(raw) == "true"
		case "eddy:list":
			has.list.number, err = parseInt[int]("eddy:list", raw)
			has.list.any = true
		case "eddy:from":
			has.list.from, err = parseInt[int]("eddy:from", raw)
		}
	}

	switch {
	case err != nil:
		return op, has, err
	case op.Type == 0:
		return op, has, fmt.Errorf("the operation has no type: expected invoke, ok, fail or info; is this a history?")
	case op.F != "":
		has.f = true
	case isTransaction(op.Value):
		op.F = "txn"
	default:
		return op, has, errNoF
	}
	return op, has, nil
}

// names interns strings. A nil map interns nothing.
type names map[string]string

func (n names) name(text []byte) string {
	if known, ok := n[string(text)]; ok {
		return known
	}
	name := string(text)
	if n != nil {
		n[name] = name
	}
	return name
}

var (
	errNoF       = errors.New("the operation has no f: expected the operation's name, such as broadcast or read")
	errNoProcess = errors.New("the operation has no process: expected a client number or nemesis")
)

// present returns raw, or nil if raw is the JSON literal null.
func present(raw []byte) json.RawMessage {
	if string(raw) == "null" {
		return nil
	}
	return raw
}

func parseInt[T int | int64](key string, raw []byte) (T, error) {
	number := string(bytes.Trim(raw, `"`)) // some programs write all values as strings
	if n, err := strconv.ParseInt(number, 10, 64); err == nil && int64(T(n)) == n {
		return T(n), nil
	}

	x, err := strconv.ParseFloat(number, 64) // Java prints an integral double as 1.5E3
	if err != nil || x != math.Trunc(x) || math.Abs(x) >= 1<<63 || float64(T(x)) != x {
		return 0, fmt.Errorf("%s is %s: expected an integer", key, excerpt(raw))
	}
	return T(x), nil
}

// plainString returns the contents of a JSON string. It returns ok = false if raw is not a string or contains escapes.
func plainString(raw []byte) (text []byte, ok bool) {
	if len(raw) < 2 || raw[0] != '"' || bytes.IndexByte(raw, '\\') >= 0 {
		return nil, false
	}
	return raw[1 : len(raw)-1], true
}

func parseTypeField(raw []byte) (Type, error) {
	if name, plain := plainString(raw); plain {
		if t, ok := parseType(string(name)); ok {
			return t, nil
		}
	}

	var name string
	if err := json.Unmarshal(raw, &name); err == nil {
		name = strings.ToLower(strings.TrimSpace(name))
		if t, ok := parseType(strings.TrimPrefix(name, ":")); ok {
			return t, nil
		}
	}
	return 0, fmt.Errorf("type is %s: expected invoke, ok, fail or info", excerpt(raw))
}

func parseProcess(raw []byte) (int, error) {
	if strings.Trim(string(raw), `":`) == "nemesis" {
		return Nemesis, nil
	}
	if n, err := parseInt[int]("process", raw); err == nil && n >= 0 {
		return n, nil
	}
	return 0, fmt.Errorf("process is %s: expected a non-negative client number, or nemesis", excerpt(raw))
}

// excerptBytesMax limits the number of input bytes that an error message quotes.
const excerptBytesMax = 60

func excerpt(raw []byte) string {
	if len(raw) <= excerptBytesMax {
		return string(raw)
	}
	return string(raw[:excerptBytesMax]) + "..."
}
