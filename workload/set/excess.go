package set

import (
	"time"

	"eddy/workload/checker"
	"eddy/workload/history"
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
	cuts := cutsOf(h)
	if cuts == nil {
		return nil
	}

	var excesses []int64
	for _, e := range elements {
		if e.Outcome != Stable {
			continue
		}

		add := h[f.added[e.id]]
		// The node had received the value by the time it became known. It had also received it one latency after the
		// invocation, because a request waits at most that long behind earlier messages. The history does not show the
		// actual wait, so use the earlier of the two times.
		received := min(h[f.known[e.id]].Time, add.Time+latency)
		// A partition drops a message on arrival, so what matters is the state of the network one latency later.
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
