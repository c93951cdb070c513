package kafkalogs

import (
	"slices"
	"strconv"
	"strings"

	"eddy/internal/base/jsontext"
	"eddy/internal/base/lazy"
	"eddy/internal/explain/payload"
)

// This file recognises the usual ways to keep logs in a store. Messages,
// offsets and keys are all small numbers, so the mere occurrence of a number in
// a value proves nothing.

// role classifies a store key by how its name relates to a given log entry.
type role int

const (
	unrelated role = iota
	ofAllKeys      // the name contains no number, as in "logs"
	ofKey          // the name contains the log's key, as in "log-9" or "next-9"
	ofEntry        // the name contains the log's key and the entry's offset, as in "9-17" or "917"
)

var (
	number   = lazy.Regexp(`[0-9]+`)
	nodeName = lazy.Regexp(`(^|[^A-Za-z])n[0-9]+`)
)

// numbersIn returns the numbers in a store key, except those that are part of
// node names.
func numbersIn(storeKey string) []string {
	return number().FindAllString(nodeName().ReplaceAllString(storeKey, "$1"), -1)
}

// roleOf classifies a store key with respect to the entry of a send.
func roleOf(storeKey string, send *request) role {
	numbers := numbersIn(storeKey)
	offset := send.offsetText()
	switch {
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

// part returns the part of a stored value that concerns the log of a send. If
// the value is a JSON string, it is decoded first.
func part(storeKey, value string, send *request) string {
	if text, isText := jsontext.Text([]byte(value)); isText {
		value = text
	}
	if strings.HasPrefix(value, "{") && roleOf(storeKey, send) == ofAllKeys {
		return string(jsontext.Field([]byte(value), send.key))
	}
	return value
}

// holds reports whether a stored value contains the entry of a send. A single
// number under the log's key does not count, because it is indistinguishable
// from an offset counter.
func holds(storeKey, value string, send *request) bool {
	r := roleOf(storeKey, send)
	mayBeObject := strings.Contains(value[:min(2, len(value))], "{") // The object may be encoded as a string.
	if r == unrelated || (r == ofAllKeys && !mayBeObject) {
		return false
	}

	value = part(storeKey, value, send)
	switch {
	case r == ofEntry && !payload.IsContainer(value):
		return value == send.message
	case r == ofEntry && value[0] == '{':
		return isRecord([]byte(value), send)
	case payload.IsContainer(value):
		// An index of offsets looks like a list of messages.
		if namesOffset([]byte(storeKey)) && value[0] == '[' && !strings.ContainsAny(value[1:], "[{") {
			return false
		}
		return lists([]byte(value), send)
	}

	// The value may be a text with separators, whose records are messages or pairs such as 17:5.
	records := strings.FieldsFunc(value, func(c rune) bool { return strings.ContainsRune(",;| \n", c) })
	if len(records) <= 1 && !strings.Contains(value, ":") {
		return false
	}
	return slices.ContainsFunc(records, func(record string) bool {
		if record == send.message {
			return true
		}
		return slices.Equal(number().FindAllString(record, -1), []string{send.offsetText(), send.message})
	})
}

// lists reports whether value contains the entry of a send. value may be a list
// of messages, a list of records, or an object keyed by offset, and any of
// these may be nested in another object.
func lists(value []byte, send *request) bool {
	for item := jsontext.In(value); item.Next(); {
		mayBeRecord := item.Name == nil || string(item.Name) == send.offsetText()
		if mayBeRecord && isRecord(item.Value, send) {
			return true
		}

		_, err := strconv.Atoi(string(item.Name))
		isNamedField := item.Name != nil && err != nil && !namesOffset(item.Name)
		if isNamedField && payload.IsContainer(item.Value) && lists(item.Value, send) {
			return true
		}
	}
	return false
}

// isRecord reports whether value represents the entry of a send. It may be the
// message itself, an [offset, message] pair, or an object that has the message
// and no conflicting offset.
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

// counts reports whether a stored value looks like an offset counter that holds
// the send's offset or the next one.
func counts(storeKey, value string, send *request) bool {
	if r := roleOf(storeKey, send); r != ofKey && r != ofAllKeys {
		return false
	}

	value = part(storeKey, value, send)
	return value == send.offsetText() || value == strconv.FormatInt(send.offset+1, 10)
}
