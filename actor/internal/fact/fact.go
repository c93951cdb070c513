// Package fact parses the state records that actors wrote in earlier releases. Those records are plain text, whereas
// package actor now writes structured fields.
package fact

import (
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

// Parse returns the fact in a text such as "+value 42" or "sent n7 29..31".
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
			first, last = "0", items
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
