package nondeterminism

import (
	"errors"
	"io"
	"testing"
)

func TestFailAgainStopsAtTheFailureAnErrorOrItsLimit(t *testing.T) {
	for name, c := range map[string]struct {
		sameAt, errorAt, wantRuns int
		want                      error
	}{
		"same failure": {sameAt: 3, wantRuns: 3},
		"error":        {errorAt: 2, wantRuns: 2, want: io.EOF},
		"limit":        {wantRuns: retriesMax, want: errNoSuchFailure},
	} {
		runs := 0
		err := FailAgain(func() (bool, error) {
			runs++
			if runs == c.errorAt {
				return false, io.EOF
			}
			return runs == c.sameAt, nil
		})
		if !errors.Is(err, c.want) || runs != c.wantRuns {
			t.Errorf("%s: got %v after %d runs, want %v after %d", name, err, runs, c.want, c.wantRuns)
		}
	}
}
