package cluster

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"
)

func TestFiguresAreWithinAFewPercent(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 1))
	var l, half DelayMeter
	var all []time.Duration
	for i := range 100_000 {
		d := time.Duration(rng.ExpFloat64() * float64(time.Second))
		all = append(all, d)
		if i%2 == 0 {
			l.Add(d)
		} else {
			half.Add(d)
		}
	}
	l.Merge(&half)
	slices.Sort(all)
	f := l.Summary()
	if f.Count != 100_000 || f.Max != all[len(all)-1] {
		t.Errorf("got %+v, want the count 100,000 and the maximum %v", f, all[len(all)-1])
	}
	for _, c := range []struct{ got, want time.Duration }{{f.P50, all[50_000]}, {f.P99, all[99_000]}} {
		if c.got > c.want || 1.07*float64(c.got) < float64(c.want) {
			t.Errorf("%v for %v", c.got, c.want)
		}
	}
}

func TestEarlyIsOnTime(t *testing.T) {
	var l DelayMeter
	l.Add(-time.Second)
	if f := l.Summary(); f.Max != 0 || f.Count != 1 || f.Excessive() {
		t.Errorf("got %+v, want one delay of 0, which is not excessive", f)
	}
	if (Delays{}).Excessive() {
		t.Error("nothing measured is excessive")
	}
}
