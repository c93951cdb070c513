package relay

import (
	"math/rand/v2"
	"testing"
	"time"
)

// margins runs a node that sends a value in each interval of a neighbour, whose clock is 7 s ahead. It returns how long
// each value waited there.
func margins(intervals int, latency func() time.Duration) (waited []time.Duration) {
	const every, ahead = 1450 * time.Millisecond, 7 * time.Second
	var r rhythm
	now := time.Second
	for ends := ahead + now + every; len(waited) < intervals; ends += every {
		now += r.wait(now)
		r.observeSend(now, int64(len(waited)+1))
		arrived := now + ahead + latency()
		for arrived > ends {
			ends += every
		}
		waited = append(waited, ends-arrived)
		now = ends - ahead + latency()
		r.observeBatch(now, every, max(ends-arrived, 1), r.last)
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
	random, late := rand.New(rand.NewPCG(1, 0)), 0
	for _, waited := range margins(520, func() time.Duration { return time.Duration(80+random.IntN(40)) * time.Millisecond })[20:] {
		if waited > 725*time.Millisecond { // it missed a batch
			late++
		}
	}
	if late > 50 {
		t.Errorf("%d of 500 values were late, want at most a tenth", late)
	}
}

func TestNonBatchingNeighbourGetsValuesImmediately(t *testing.T) {
	var r rhythm
	r.observeSend(0, 1)
	if r.wait(time.Second) != 0 {
		t.Error("a value waits for batches that nobody has announced")
	}
	for range minSamples {
		r.observeBatch(time.Second, time.Second, 100*time.Millisecond, 1)
	}
	if r.wait(1500*time.Millisecond) == 0 || r.wait(3*time.Second) != 0 {
		t.Error("a value must wait for the next batch, but not once the neighbour is silent")
	}
}
