// Package spans implements sets of integers that consist mostly of consecutive runs.
package spans

import (
	"cmp"
	"encoding/json"
	"slices"
)

// Set is a set of numbers, stored as spans in ascending order, with gaps between them.
type Set []Span

// Span holds the numbers in the range [From, To).
type Span struct{ From, To int64 }

// MarshalJSON writes [from, to].
func (s Span) MarshalJSON() ([]byte, error) { return json.Marshal([2]int64{s.From, s.To}) }

// UnmarshalJSON reads the format of [Span.MarshalJSON].
func (s *Span) UnmarshalJSON(data []byte) error {
	var bounds [2]int64
	if err := json.Unmarshal(data, &bounds); err != nil {
		return err
	}
	s.From = bounds[0]
	s.To = bounds[1]
	return nil
}

// Add adds the numbers in the range [from, to), and returns the updated set.
func (s Set) Add(from, to int64) Set {
	if from >= to {
		return s
	}

	first, _ := slices.BinarySearchFunc(s, from, func(have Span, n int64) int { return cmp.Compare(have.To, n) })
	end := first
	for ; end < len(s) && s[end].From <= to; end++ {
		from = min(from, s[end].From)
		to = max(to, s[end].To)
	}
	return slices.Replace(s, first, end, Span{from, to})
}

// Has reports whether a number is in the set.
func (s Set) Has(n int64) bool {
	at, exact := slices.BinarySearchFunc(s, n, func(have Span, n int64) int { return cmp.Compare(have.From, n) })
	inPrevious := at > 0 && n < s[at-1].To
	return exact || inPrevious
}
