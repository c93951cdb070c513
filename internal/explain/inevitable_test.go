package explain

import (
	"testing"
	"time"
)

// chance returns the forks of a run whose failure is inevitable once the time
// reaches from. Before that, the fraction of forks that pass is 1/every, or
// all of them if every is 0.
func chance(from time.Duration, every int) Futures {
	return func(at time.Duration, n int, yield func(bool) bool) {
		for i := range n {
			if !yield(at >= from || every > 0 && i%every != every-1) {
				return
			}
		}
	}
}

func TestTheMomentOfNoReturnIsFoundToTheMillisecond(t *testing.T) {
	for _, from := range []time.Duration{1, 999, 1000, 7321, 9999} {
		from *= time.Millisecond
		for _, every := range []int{0, 2, 8} {
			found := FindInevitable(10*time.Second, false, chance(from, every))
			if found.From.At != from || found.Before.At != from-time.Millisecond || !found.From.all() || found.Before.all() {
				t.Errorf("inevitable from %v, found %+v, before it %+v", from, found.From, found.Before)
			}
			if n := len(found.Curve); n != gridMoments+1 || found.Curve[0].At != 0 || found.Curve[n-1].At != 10*time.Second {
				t.Errorf("the curve is %v", found.Curve)
			}
			if quick := FindInevitable(10*time.Second, true, chance(from, every)); quick.From.At != from || quick.Before.At != found.Before.At {
				t.Errorf("inevitable from %v, found quickly %+v, before it %+v", from, quick.From, quick.Before)
			}
		}
	}
}

func TestWhatFailsWhateverComesWasInevitableFromTheStart(t *testing.T) {
	if found := FindInevitable(time.Second, false, chance(0, 0)); found.From.At != 0 || found.Before.At != 0 {
		t.Errorf("found %+v", found)
	}
}

func TestAFailureOfTheLastMomentIsInevitableOnlyThen(t *testing.T) {
	found := FindInevitable(time.Second+time.Microsecond, false, chance(time.Hour, 2))
	if found.Before.At != time.Second || found.From.At <= time.Second {
		t.Errorf("found %+v", found)
	}
}
