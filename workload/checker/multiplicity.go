package checker

import (
	"encoding/json"
	"slices"

	"eddy/workload/history"
)

// Multiplicity is a value and its number of occurrences.
type Multiplicity struct {
	Value json.RawMessage // the value in canonical form; see [history.Canonical]
	Times int
}

// Multiplicities is a multiset, stored as a slice sorted by value. It is encoded as a JSON object, in which the key for
// a string is the string itself and the key for any other value is its canonical form.
type Multiplicities []Multiplicity

// MarshalJSON encodes m as an object. A string whose key would collide with that of another value, such as "1" and 1,
// keeps its quotes.
func (m Multiplicities) MarshalJSON() ([]byte, error) {
	taken := map[string]bool{}
	for _, each := range m {
		if each.Value[0] != '"' {
			taken[string(each.Value)] = true
		}
	}

	out := []byte{'{'}
	for i, each := range m {
		if i > 0 {
			out = append(out, ',')
		}

		key := string(each.Value)
		var text string
		if json.Unmarshal(each.Value, &text) == nil && each.Value[0] == '"' && !taken[text] {
			key = text
		}
		quoted, err := json.Marshal(key)
		if err != nil {
			return nil, err
		}
		out = append(out, quoted...)

		count, err := json.Marshal(each.Times)
		if err != nil {
			return nil, err
		}
		out = append(out, ':')
		out = append(out, count...)
	}
	return append(out, '}'), nil
}

// UnmarshalJSON decodes the output of MarshalJSON. A key that is the canonical form of a JSON value is decoded as that
// value.
func (m *Multiplicities) UnmarshalJSON(data []byte) error {
	var counts map[string]int
	if err := json.Unmarshal(data, &counts); err != nil {
		return err
	}

	*m = nil
	for key, times := range counts {
		value := json.RawMessage(key)
		if !json.Valid(value) || history.Canonical(value) != key {
			quoted, err := json.Marshal(key)
			if err != nil {
				return err
			}
			value = json.RawMessage(history.Canonical(quoted))
		}
		*m = append(*m, Multiplicity{Value: value, Times: times})
	}
	m.Sort()
	return nil
}

// Sort sorts m by Value.
func (m Multiplicities) Sort() {
	slices.SortFunc(m, func(a, b Multiplicity) int { return history.Compare(string(a.Value), string(b.Value)) })
}
