package kafka

import (
	"math"
	"strconv"

	"eddy/internal/base/jsontext"
)

// This file reads the messages of a poll, {key: [[offset, message], ...], ...}. They make up most of the bytes that a
// load generator receives, so it reads each byte only once. All texts are valid JSON.

// isMessages reports whether a value has the form of a poll's messages.
func isMessages(value []byte) bool { return scanPolled(value, func([]byte, int64, bool) {}) }

// eachPolled calls f for each key in the messages of a poll, with the key's highest offset and whether it has any
// messages. It ignores the text after the messages.
func eachPolled(messages []byte, f func(key string, offset int64, hasMessages bool)) {
	scanPolled(messages, func(quoted []byte, offset int64, hasMessages bool) {
		f(jsontext.Unquote(quoted), offset, hasMessages)
	})
}

// polledOf returns the value of a completed poll, [["poll", messages]], from the beginning of its messages.
func polledOf(value []byte) []byte {
	name := afterToken(value, afterToken(value, 0))
	return value[afterToken(value, jsontext.SkipString(value, name)):]
}

// scanPolled is like eachPolled, but does not decode the keys. It stops and returns false if the form is wrong.
func scanPolled(text []byte, f func(quoted []byte, offset int64, hasMessages bool)) (ok bool) {
	if tokenAt(text, 0) != '{' {
		return false
	}

	for i := afterToken(text, 0); tokenAt(text, i) == '"'; i = afterComma(text, i) {
		end := jsontext.SkipString(text, i)
		quoted := text[i:end]
		i = afterToken(text, end)

		highest := int64(-1)
		hasMessages := false
		switch tokenAt(text, i) {
		case 'n':
			i += len("null")
		case '[':
			for i = afterToken(text, i); tokenAt(text, i) != ']'; i = afterComma(text, i) {
				var offset int64
				offset, i, ok = scanPair(text, i)
				if !ok {
					return false
				}
				highest = max(highest, offset)
				hasMessages = true
			}
			i++
		default:
			return false
		}
		f(quoted, highest, hasMessages)
	}
	return true
}

// scanPair reads the pair [offset, message] that starts at text[i], and returns the position after it.
func scanPair(text []byte, i int) (offset int64, end int, ok bool) {
	if tokenAt(text, i) != '[' {
		return 0, 0, false
	}

	i = afterToken(text, i)
	end = jsontext.SkipValue(text, i)
	offset, ok = offsetOf(text[i:end])
	if !ok || tokenAt(text, end) != ',' {
		return 0, 0, false
	}

	end = jsontext.SkipValue(text, afterToken(text, end))
	return offset, afterToken(text, end), tokenAt(text, end) == ']'
}

// offsetOf parses an int64 other than math.MaxInt64.
func offsetOf(value []byte) (offset int64, ok bool) {
	const safeDigits = 18
	for i, c := range value {
		if c < '0' || c > '9' || i == safeDigits {
			offset, err := strconv.ParseInt(string(value), 10, 64)
			return offset, err == nil && offset < math.MaxInt64
		}
		offset = 10*offset + int64(c-'0')
	}
	return offset, len(value) > 0
}

// tokenAt returns the first byte from position i on that is not white space, or 0 if there is none.
func tokenAt(text []byte, i int) byte {
	i = jsontext.SkipSpace(text, i)
	if i < len(text) {
		return text[i]
	}
	return 0
}

// afterToken skips the next bracket, colon or comma, and the white space around it.
func afterToken(text []byte, i int) int {
	return jsontext.SkipSpace(text, min(jsontext.SkipSpace(text, i)+1, len(text)))
}

// afterComma skips white space, and a comma if there is one.
func afterComma(text []byte, i int) int {
	i = jsontext.SkipSpace(text, i)
	if i < len(text) && text[i] == ',' {
		return jsontext.SkipSpace(text, i+1)
	}
	return i
}
