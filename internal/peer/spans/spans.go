// Package spans implements sets of integers that consist mostly of consecutive runs.
package spans

import (
	"cmp"
	"encoding/json"
	"slices"
)

// Set is a set of numbers as ranges [from, to), in order, with gaps between them.
type Set []Span

// Span is the numbers from From to below To.
type Span struct{ From, To int64 }

// MarshalJSON writes [from, to].
func (s Span) MarshalJSON() ([]byte, error) { return json.Marshal([2]int64{s.From, s.To}) }

// UnmarshalJSON reads what MarshalJSON writes.
func (s *Span) UnmarshalJSON(data []byte) error {
	var bounds [2]int64
	if err := json.Unmarshal(data, &bounds); err != nil {
		return err
	}
	s.From, s.To = bounds[0], bounds[1]
	return nil
}

// Add returns the set with a range of numbers.
func (s Set) Add(from, to int64) Set {
	if from >= to {
		return s
	}
	first, _ := slices.BinarySearchFunc(s, from, func(have Span, n int64) int { return cmp.Compare(have.To, n) })
	end := first
	for ; end < len(s) && s[end].From <= to; end++ {
		from, to = min(from, s[end].From), max(to, s[end].To)
	}
	return slices.Replace(s, first, end, Span{from, to})
}

// Has reports whether a number is in the set.
func (s Set) Has(n int64) bool {
	at, exact := slices.BinarySearchFunc(s, n, func(have Span, n int64) int { return cmp.Compare(have.From, n) })
	return exact || at > 0 && n < s[at-1].To
}
