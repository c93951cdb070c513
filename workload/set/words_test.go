package set

import "testing"

func TestSummaryDoesNotCountRejectedValuesAsAdded(t *testing.T) {
	for want, s := range map[string]Results{
		"5 values added, none lost":               {AttemptCount: 5, StableCount: 5},
		"2 of 5 values added and read, none lost": {AttemptCount: 5, StableCount: 2, NeverReadCount: 3},
	} {
		if got := s.Summary(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
