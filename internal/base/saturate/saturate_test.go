package saturate

import (
	"math"
	"testing"
	"time"
)

func TestResultsAreExactUpToTheEnd(t *testing.T) {
	for i, c := range [][2]time.Duration{
		{Add(1, 2), 3},
		{Add(End-2, 1), End - 1},
		{Add(0, math.MaxInt64), End},
		{Add(math.MaxInt64, math.MaxInt64), End},
		{Times(3, 0), 0},
		{Times(End/2-1, 2), End - 2},
		{Times(End, 1000), End},
		{Nanoseconds(1.5), 1},
		{Nanoseconds(math.Inf(1)), End},
	} {
		if c[0] != c[1] {
			t.Errorf("case %d: got %d, want %d", i, c[0], c[1])
		}
	}
}
