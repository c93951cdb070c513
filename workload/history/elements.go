package history

import (
	"encoding/json"

	"eddy/internal/base/jsontext"
)

// EachElement calls f for each element of a JSON list, until f returns false. It returns false if raw is not a list.
// Null and empty input are treated as an empty list.
func EachElement(raw json.RawMessage, f func(element json.RawMessage) bool) bool {
	i := jsontext.SkipSpace(raw, 0)
	if i == len(raw) || raw[i] == 'n' {
		return true
	}
	if raw[i] != '[' {
		return false
	}
	jsontext.Elements(raw, func(element []byte) bool { return f(element) })
	return true
}

func elements(canonical string) []string {
	var all []string
	EachElement(json.RawMessage(canonical), func(element json.RawMessage) bool {
		all = append(all, string(element))
		return true
	})
	return all
}

// Mop splits a transaction's micro-operation (a "mop" in Jepsen), such as ["r",key,value], into its parts. It returns
// ok = false unless raw is a list of exactly three elements.
func Mop(raw json.RawMessage) (f, key, value json.RawMessage, ok bool) {
	parts := jsontext.In(raw)
	for _, part := range []*json.RawMessage{&f, &key, &value} {
		if !parts.Next() || parts.Name != nil {
			return nil, nil, nil, false
		}
		*part = parts.Value
	}
	return f, key, value, !parts.Next()
}
