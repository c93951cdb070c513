// Package fact derives further fields of a log line from the value of a fact.
package fact

import (
	"encoding/json"
	"strconv"
	"strings"
)

// maxNumberBytes is the length of the longest value that is also written as a number.
const maxNumberBytes = 100

// IsNumber reports whether the value of a fact is a JSON number, which a log repeats in the field number.
// Learned values are left out: they identify items, and are so frequent that the field would add 3 % to a trace.
func IsNumber(about, value string) bool {
	if about == "learned" || value == "" || len(value) > maxNumberBytes {
		return false
	}
	isDigit := func(i int) bool { return '0' <= value[i] && value[i] <= '9' }
	return (value[0] == '-' || isDigit(0)) && isDigit(len(value)-1) && json.Valid([]byte(value))
}

// Position returns the fields key and offset of a fact about a position in a log. The key may contain spaces.
func Position(about, value string) (key string, offset int64, ok bool) {
	if about != "+entry" && about != "committed" {
		return "", 0, false
	}

	name, number, found := strings.CutLast(value, " ")
	offset, err := strconv.ParseInt(number, 10, 64)
	return name, offset, found && err == nil
}
