package counter

import (
	"sort"
	"strconv"
	"time"

	"eddy/workload/checker"
	"eddy/workload/history"
)

// totals holds the sums of the positive and of the negative deltas of some adds.
type totals struct{ positive, negative int64 }

func (t *totals) add(delta int64) {
	t.positive += max(delta, 0)
	t.negative += min(delta, 0)
}

// allows reports whether value is within the range of the sums that include the required adds and any others of t. The
// required adds must be a subset of t.
func (t totals) allows(value int64, required totals) bool {
	return required.positive+t.negative <= value && value <= t.positive+required.negative
}

// acknowledgement records when an add was acknowledged, and the totals of the acknowledged adds up to that one.
type acknowledgement struct {
	at     time.Duration
	totals totals
}

// stalenessOf computes [Results.Staleness] in O(n log n) time. Requiring one more add can only narrow the range of
// possible sums, so a binary search finds the first acknowledgement that contradicts a read. It also returns the
// stalest read, if any is stale.
func stalenessOf(h history.History, pairs history.Pairing) (_ *checker.Quantiles, stalest *stalestRead) {
	var invoked, acknowledged totals
	var acks []acknowledgement
	var stalenessMs []int64
	for i := range h {
		op := &h[i]
		partner, paired := pairs.Of(i)
		result := op
		if op.Type == history.Invoke && paired {
			result = &h[partner]
		}

		switch {
		case op.Process == history.Nemesis || result.Type == history.Fail:
		case op.F == "add":
			delta, err := strconv.ParseInt(string(result.Value), 10, 32) // With 32 bits, the totals cannot overflow.
			if err != nil {
				return nil, nil
			}
			if op.Type == history.Invoke {
				invoked.add(delta)
			} else if op.Type == history.OK {
				acknowledged.add(delta)
				acks = append(acks, acknowledgement{op.Time, acknowledged})
			}
		case op.F == "read" && op.Type == history.OK && !op.Final:
			value, err := strconv.ParseInt(string(op.Value), 10, 64)
			if err != nil || !invoked.allows(value, totals{}) {
				continue // No delay explains this value.
			}

			began := h[partner].Time
			var age time.Duration
			first := sort.Search(len(acks), func(n int) bool { return !invoked.allows(value, acks[n].totals) })
			if first < len(acks) {
				age = max(0, began-acks[first].at)
			}
			stalenessMs = append(stalenessMs, age.Milliseconds())

			isStalest := stalest == nil || age > stalest.Began-stalest.Since
			if age >= time.Millisecond && isStalest {
				stalest = &stalestRead{Process: op.Process, Began: began, Value: value, Since: began - age}
			}
		}
	}
	return checker.QuantilesOf(stalenessMs), stalest
}

// Staleness returns the quantiles of the staleness of the successful reads, except the final ones.
//
// The staleness of a read is the smallest duration d for which its value lies between the lowest and the highest sum
// of all adds that were acknowledged more than d before the read began, and any of the other adds that began before it
// completed and did not fail. A read with a positive staleness therefore misses an add of at least that age. This is a
// lower bound, because a sum does not show which adds it includes. It is 0 for a linearizable counter.
//
// Reads that no d explains are left out. The result is nil if no read remains, or if a delta does not fit in 32 bits.
func (c *Results) Staleness() *checker.Quantiles { return c.ReadStaleness }

// StalenessIsLowerBound returns true; see [Results.Staleness].
func (c *Results) StalenessIsLowerBound() bool { return true }
