package spans

import (
	"math/rand/v2"
	"testing"
)

func TestSpansKnowExactlyWhatWasAdded(t *testing.T) {
	random := rand.New(rand.NewPCG(2, 2))
	var s Set
	have := map[int64]bool{}
	for range 300 {
		from := random.Int64N(1000)
		to := from
		for to < from+5 && !have[to] {
			have[to] = true
			to++
		}
		s = s.Add(from, to)
	}
	for n := range int64(1010) {
		if s.Has(n) != have[n] {
			t.Fatalf("%d: %v, of %v", n, s.Has(n), s)
		}
	}
	for i := 1; i < len(s); i++ {
		if s[i-1].To >= s[i].From {
			t.Fatalf("%v and %v touch", s[i-1], s[i])
		}
	}
}

func TestInvalidSpanIsRejected(t *testing.T) {
	s := Span{1, 2}
	if err := s.UnmarshalJSON([]byte(`[3,"4"]`)); err == nil || s != (Span{1, 2}) {
		t.Errorf("got %v and the error %v, want an unchanged span and an error", s, err)
	}
}
