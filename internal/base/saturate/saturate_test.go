package saturate

import (
	"math"
	"testing"
	"time"
)

func TestResultsAreExactUpToTheEnd(t *testing.T) {
	for i, c := range [][2]time.Duration{
		{Add(1, 2), 3},
		{Add(end-2, 1), end - 1},
		{Add(0, math.MaxInt64), end},
		{Add(math.MaxInt64, math.MaxInt64), end},
		{Times(3, 0), 0},
		{Times(end/2-1, 2), end - 2},
		{Times(end, 1000), end},
		{Nanoseconds(1.5), 1},
		{Nanoseconds(math.Inf(1)), end},
	} {
		if c[0] != c[1] {
			t.Errorf("case %d: got %d, want %d", i, c[0], c[1])
		}
	}
}
