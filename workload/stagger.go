package workload

import (
	"math/rand/v2"
	"time"

	"eddy/internal/base/saturate"
)

// Stagger returns a random interval between two events, drawn uniformly from [0, 2*mean), like Jepsen's generator of
// the same name. The interval is at most 292 years.
func Stagger(rng *rand.Rand, mean time.Duration) time.Duration {
	if mean <= 0 {
		return 0
	}
	return rng.N(saturate.Times(mean, 2))
}
