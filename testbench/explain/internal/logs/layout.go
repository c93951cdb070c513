package logs

import (
	"slices"
	"strconv"
	"strings"

	"eddy/internal/jsontext"
	"eddy/internal/lazy"
	"eddy/testbench/explain/internal/payload"
)

// This file recognises the usual ways to keep logs in a store. Messages, offsets and keys are all small numbers, so a
// number that merely occurs in a value proves nothing.

// role is what a key of a store may hold for one entry of a log, judging by its name.
type role int

const (
	unrelated role = iota
	ofAllKeys      // the name has no number: "logs"
	ofKey          // the name has the log's key: "log-9", "next-9"
	ofEntry        // the name has the log's key and the entry's offset: "9-17", "917"
)

var (
	number   = lazy.Regexp(`[0-9]+`)
	nodeName = lazy.Regexp(`(^|[^A-Za-z])n[0-9]+`)
)

// numbersIn returns the numbers in the name of a key, except those of nodes.
func numbersIn(storeKey string) []string {
	return number().FindAllString(nodeName().ReplaceAllString(storeKey, "$1"), -1)
}

func roleOf(storeKey string, send *request) role {
	switch numbers, offset := numbersIn(storeKey), send.offsetText(); {
	case len(numbers) == 0:
		return ofAllKeys
	case slices.Equal(numbers, []string{send.key, offset}), slices.Equal(numbers, []string{send.key + offset}):
		return ofEntry
	case slices.Equal(numbers, []string{send.key}):
		return ofKey
	}
	return unrelated
}

func (r *request) offsetText() string { return strconv.FormatInt(r.offset, 10) }

// part returns the part of a value that is about the log of a send, with JSON in a string decoded.
func part(storeKey, value string, send *request) string {
	if text, isText := jsontext.Text([]byte(value)); isText {
		value = text
	}
	if strings.HasPrefix(value, "{") && roleOf(storeKey, send) == ofAllKeys {
		return string(jsontext.Field([]byte(value), send.key))
	}
	return value
}

// holds reports whether a value of a store has the entry of a send. A single number under the log's key does not count,
// because it cannot be told from a counter of offsets.
func holds(storeKey, value string, send *request) bool {
	r := roleOf(storeKey, send)
	if r == unrelated || r == ofAllKeys && !strings.Contains(value[:min(2, len(value))], "{") {
		return false
	}
	value = part(storeKey, value, send)
	switch {
	case r == ofEntry && !payload.IsContainer(value):
		return value == send.message
	case r == ofEntry && value[0] == '{':
		return isRecord([]byte(value), send)
	case payload.IsContainer(value):
		return lists([]byte(value), send)
	}
	records := strings.FieldsFunc(value, func(c rune) bool { return strings.ContainsRune(",;| \n", c) })
	return (len(records) > 1 || strings.Contains(value, ":")) && slices.ContainsFunc(records, func(record string) bool {
		return record == send.message || slices.Equal(number().FindAllString(record, -1), []string{send.offsetText(), send.message})
	})
}

// lists reports whether a list of messages or of records, or an object by offset, has an entry. It also looks into the
// fields of an object that wraps them.
func lists(value []byte, send *request) bool {
	for item := jsontext.In(value); item.Next(); {
		_, notOffset := strconv.Atoi(string(item.Name))
		switch {
		case item.Name == nil && isRecord(item.Value, send),
			string(item.Name) == send.offsetText() && isRecord(item.Value, send),
			item.Name != nil && notOffset != nil && !namesOffset(item.Name) && payload.IsContainer(item.Value) && lists(item.Value, send):
			return true
		}
	}
	return false
}

// isRecord reports whether a value is the message of a send, a pair of its offset and message, or an object with the
// message and no other offset.
func isRecord(value []byte, send *request) bool {
	if !payload.IsContainer(value) {
		return string(value) == send.message
	}
	if value[0] == '[' {
		return slices.Equal(payload.Scalars(value), []string{send.offsetText(), send.message})
	}
	found := false
	for field := jsontext.In(value); field.Next(); {
		if !namesOffset(field.Name) {
			found = found || string(field.Value) == send.message
		} else if string(field.Value) != send.offsetText() {
			return false
		}
	}
	return found
}

func namesOffset(field []byte) bool { return strings.Contains(strings.ToLower(string(field)), "off") }

// counts reports whether a value of a store is the offset of a send or the next one, as in a counter of offsets.
func counts(storeKey, value string, send *request) bool {
	r, value := roleOf(storeKey, send), part(storeKey, value, send)
	return (r == ofKey || r == ofAllKeys) && (value == send.offsetText() || value == strconv.FormatInt(send.offset+1, 10))
}

// isPlainNumber reports whether a key holds a single number, and has a name that cannot include an offset.
func isPlainNumber(storeKey, value string, logs map[string]*log) bool {
	numbers := numbersIn(storeKey)
	return jsontext.IsWhole([]byte(value)) && (len(numbers) == 0 || len(numbers) == 1 && logs[numbers[0]] != nil)
}
