package ranking

import (
	"fmt"
	"testing"
)

// largeGrid returns a sweep whose messages fall with each row, and whose last rows miss the bound on the latency.
func largeGrid(rows int) Sweep {
	var all []Row
	for n := range rows {
		longest := 100 + float64(n)*1000/float64(rows)
		all = append(all, withMaxima(fmt.Sprint(n+1, "ms"), 1e4/float64(n+1), longest, longest, longest))
	}
	return challenged(all...)
}

func TestALargeGridComparesOnlyItsBestRows(t *testing.T) {
	s := largeGrid(1000)
	r := s.rank()
	if got, limit := len(r.chances), finalistsMax*finalistsMax*len(s.measured()); got > limit {
		t.Errorf("the ranking holds %d tests, want at most %d", got, limit)
	}
	if got := len(r.order); got != len(s.Rows) {
		t.Errorf("the table has %d rows, want %d", got, len(s.Rows))
	}

	const best = 499 // the last row that meets the bound
	if !r.hasRank(best) || r.standings[best].First != 1 {
		t.Errorf("the best row has the standing %+v, want the first rank", r.standings[best])
	}
	expectText(t, s.Table(), "- 1000ms ", "-: no rank, because the row is not among the 100 with the best means")
}

func BenchmarkTable(b *testing.B) {
	for _, rows := range []int{100, 1000, 10_000} {
		b.Run(fmt.Sprint(rows), func(b *testing.B) {
			s := largeGrid(rows)
			for b.Loop() {
				s.Table()
			}
		})
	}
}
