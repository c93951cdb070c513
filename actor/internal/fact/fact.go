// Package fact turns the text in state records into fields.
package fact

import (
	"encoding/json"
	"strconv"
	"strings"
)

// Fact has the fields of actor.Fact.
type Fact struct {
	About       string
	Peer        string
	First, Last int64
	Value       string
}

// Parse returns the fact in a text such as "+value 42" or "sent n7 29..31", as programs for earlier releases write it.
func Parse(text string) (Fact, bool) {
	about, rest, _ := strings.Cut(text, " ")
	if about == "+value" {
		return Fact{About: "learned", Value: rest}, true
	}

	peer, items, _ := strings.Cut(rest, " ")
	f := Fact{About: about, Peer: peer}
	switch about {
	case "sent":
		first, last, ranges := strings.Cut(items, "..")
		if !ranges {
			first = "0"
			last = items
		}
		return f, number(first, &f.First) && number(last, &f.Last)
	case "acked", "has":
		last, found := strings.CutPrefix(items, "up to ")
		return f, found && number(last, &f.Last)
	case "forgot":
		return f, peer != "" && items == ""
	}
	return f, false
}

func number(text string, to *int64) bool {
	n, err := strconv.ParseInt(text, 10, 64)
	*to = n
	return err == nil
}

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

	space := strings.LastIndexByte(value, ' ')
	ok = space >= 0 && number(value[space+1:], &offset)
	return value[:max(space, 0)], offset, ok
}
