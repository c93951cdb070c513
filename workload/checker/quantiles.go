package checker

import (
	"slices"
)

// Quantiles holds the quantiles 0, 0.5, 0.95, 0.99 and 1 in whole milliseconds. As in Jepsen, there is no
// interpolation: quantile q of n sorted values is the value at index min(floor(n·q), n-1).
type Quantiles struct {
	MinMs    int64 `json:"0"`
	MedianMs int64 `json:"0.5"`
	P95Ms    int64 `json:"0.95"`
	P99Ms    int64 `json:"0.99"`
	MaxMs    int64 `json:"1"`
}

// QuantilesOf returns the quantiles of a list of latencies in milliseconds, or nil if the list is empty. It sorts the
// list in place.
func QuantilesOf(latencies []int64) *Quantiles {
	if len(latencies) == 0 {
		return nil
	}
	slices.Sort(latencies)
	at := func(q float64) int64 {
		return latencies[min(len(latencies)-1, int(float64(len(latencies))*q))]
	}
	return &Quantiles{MinMs: at(0), MedianMs: at(0.5), P95Ms: at(0.95), P99Ms: at(0.99), MaxMs: at(1)}
}
