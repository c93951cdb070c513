package workload

import (
	"math/rand/v2"
	"time"
)

// Stagger returns a random interval between two events, drawn uniformly from [0, 2*mean), like Jepsen's generator of
// the same name.
func Stagger(rng *rand.Rand, mean time.Duration) time.Duration {
	if mean <= 0 {
		return 0
	}
	return time.Duration(rng.Int64N(2 * int64(mean)))
}
