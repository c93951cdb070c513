package recovery

import (
	"math/rand/v2"
	"testing"
)

func TestSkippedTermIsBeyondAllKnownTerms(t *testing.T) {
	const high = 10 * termsSkipped
	random := rand.New(rand.NewPCG(1, 1))
	if term := min(skippedTerm(1, high, random), skippedTerm(high, 1, random)); term < high+termsSkipped/2 {
		t.Errorf("got term %d after term %d", term, high)
	}
}
