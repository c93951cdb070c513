package relay

import (
	"math/rand/v2"
	"testing"
	"time"
)

// neighbourInterval is the time between two batches of the neighbour in margins.
const neighbourInterval = 1450 * time.Millisecond

// margins runs a node that sends a value in each interval of a neighbour, whose clock is 7 s ahead. It returns how long
// each value waited there.
func margins(intervals int, latency func() time.Duration) (waited []time.Duration) {
	const ahead = 7 * time.Second
	var r rhythm
	now := time.Second
	for ends := ahead + now + neighbourInterval; len(waited) < intervals; ends += neighbourInterval {
		now += r.wait(now)
		r.observeSend(now, int64(len(waited)+1))
		arrived := now + ahead + latency()
		for arrived > ends {
			ends += neighbourInterval
		}
		waited = append(waited, ends-arrived)
		now = ends - ahead + latency()
		r.observeBatch(now, neighbourInterval, max(ends-arrived, 1), r.last)
	}
	return waited
}

func TestValuesArriveJustBeforeTheNeighboursBatch(t *testing.T) {
	for i, waited := range margins(10, func() time.Duration { return 100 * time.Millisecond })[minSamples:] {
		if waited != safetyMargin {
			t.Errorf("value %d waited for %v, want %v", i+minSamples, waited, safetyMargin)
		}
	}
}

func TestValuesAreRarelyLateWhenLatenciesVary(t *testing.T) {
	const warmUp, measured = 20, 500
	random := rand.New(rand.NewPCG(1, 0))
	latency := func() time.Duration { return time.Duration(80+random.IntN(40)) * time.Millisecond }

	late := 0
	for _, waited := range margins(warmUp+measured, latency)[warmUp:] {
		if waited > neighbourInterval/2 { // it missed a batch
			late++
		}
	}
	if late > measured/10 {
		t.Errorf("%d of %d values were late, want at most a tenth", late, measured)
	}
}

func TestNonBatchingNeighbourGetsValuesImmediately(t *testing.T) {
	var r rhythm
	r.observeSend(0, 1)
	if wait := r.wait(time.Second); wait != 0 {
		t.Errorf("a value waits %v for batches that nobody has announced, want 0", wait)
	}

	for range minSamples {
		r.observeBatch(time.Second, time.Second, 100*time.Millisecond, 1)
	}
	if r.wait(1500*time.Millisecond) == 0 {
		t.Error("a value is sent immediately, want it to wait for the next batch")
	}
	if wait := r.wait(3 * time.Second); wait != 0 {
		t.Errorf("a value waits %v for a silent neighbour, want 0", wait)
	}
}
