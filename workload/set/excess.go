package set

import (
	"time"

	"eddy/workload/checker"
	"eddy/workload/history"
	"eddy/workload/reach"
)

// excess returns how much longer values took to become stable than the partitions made inevitable. It measures from the
// earliest moment at which a value could have reached every node, or from when the value became known if that is later.
// The result depends on the service rather than on the random partitions. Values that could never reach every node are
// omitted.
func (f *setFold) excess(
	h history.History, nodeOf func(process int) string, latency time.Duration, elements []Element,
) *checker.Quantiles {
	if nodeOf == nil {
		return nil
	}
	cuts := reach.Of(h)
	if cuts == nil {
		return nil
	}
	var excesses []int64
	for _, e := range elements {
		if e.Outcome != Stable {
			continue
		}
		add := h[f.added[e.id]]
		// The node had the value when it became known, or at the latest after the request's head-of-line wait,
		// which is at most one latency. A history does not show that wait itself.
		received := min(h[f.known[e.id]].Time, add.Time+latency)
		// A partition drops a message when it arrives, so the partitions that count are those of one latency later.
		earliest, could := cuts.Everywhere(nodeOf(add.Process), received+latency)
		if !could {
			continue
		}
		if earliest == received+latency { // No partition was in the way.
			earliest = add.Time
		}
		inevitable := max(0, earliest-h[f.known[e.id]].Time)
		excesses = append(excesses, max(0, e.LatencyMs-inevitable.Milliseconds()))
	}
	return checker.QuantilesOf(excesses)
}
