package checker

import (
	"maps"
	"math"
	"slices"
	"time"

	"eddy/workload/history"
)

// Latencies maps each operation name, such as "read", to the latencies of its successful calls, excluding final reads.
type Latencies map[string]Latency

// Latency summarises the latencies of one kind of operation. PerSecond is the rate of these operations between the
// first and the last invocation of the run.
type Latency struct {
	Count     int     `json:"count"`
	PerSecond float64 `json:"per-second,omitempty"` // omitted for runs shorter than a second
	MedianMs  float64 `json:"median-ms"`
	P95Ms     float64 `json:"p95-ms"`
	P99Ms     float64 `json:"p99-ms"`
	MaxMs     float64 `json:"max-ms"`
}

// LatenciesOf computes the latencies of a history. It returns nil if the history is inconsistent.
func LatenciesOf(h history.History) Latencies {
	pairs, err := h.Pair()
	if err != nil {
		return nil
	}
	return latenciesOf(h, pairs)
}

func latenciesOf(h history.History, pairs history.Pairing) Latencies {
	waits := make(map[string][]time.Duration)
	first := time.Duration(math.MaxInt64)
	last := time.Duration(0)
	for i, op := range h[:h.UnmarkedFinals()] {
		if op.Process == history.Nemesis || op.Type != history.Invoke || op.Final {
			continue
		}
		first = min(first, op.Time)
		last = max(last, op.Time)
		if end, ended := pairs.Of(i); ended && h[end].Type == history.OK {
			waits[op.F] = append(waits[op.F], h[end].Time-op.Time)
		}
	}
	if last == 0 {
		return nil // the history has no timestamps
	}

	all := make(Latencies)
	for f, of := range waits {
		all[f] = latencyOf(of, last-first)
	}
	return all
}

// latencyOf summarises a non-empty list of latencies that were measured over a period of the given length. Quantiles
// are defined as in [QuantilesOf].
func latencyOf(waits []time.Duration, within time.Duration) Latency {
	slices.Sort(waits)
	n := len(waits)
	at := func(q float64) float64 {
		wait := waits[min(n-1, int(float64(n)*q))]
		return math.Round(float64(wait)/float64(time.Millisecond)*1000) / 1000
	}

	l := Latency{Count: n, MedianMs: at(0.5), P95Ms: at(0.95), P99Ms: at(0.99), MaxMs: at(1)}
	if within >= time.Second {
		l.PerSecond = math.Round(float64(n)/within.Seconds()*100) / 100
	}
	return l
}

// Combined summarises all kinds of operations. It takes the maximum of each quantile, and sums the counts and rates.
func (l Latencies) Combined() (all Latency, any bool) {
	for _, f := range slices.Sorted(maps.Keys(l)) { // sorted, because floating-point sums depend on the order
		each := l[f]
		any = true
		all.Count += each.Count
		all.PerSecond += each.PerSecond
		all.MedianMs = max(all.MedianMs, each.MedianMs)
		all.P95Ms = max(all.P95Ms, each.P95Ms)
		all.P99Ms = max(all.P99Ms, each.P99Ms)
		all.MaxMs = max(all.MaxMs, each.MaxMs)
	}
	return all, any
}
