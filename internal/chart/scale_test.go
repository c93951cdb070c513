package chart

import (
	"fmt"
	"math"
	"testing"
)

func TestScalesEndInRoundNumbers(t *testing.T) {
	for _, c := range []struct{ low, high, wantLow, wantHigh float64 }{
		{3, 70, 2, 100}, {1, 1, 1, 10}, {0.013, 12000, 0.01, 20000}, {5, 50, 5, 100}, {999, 1001, 500, 5000},
	} {
		s := LogScale(c.low, c.high, 100, 0)
		if math.Abs(s.Low/c.wantLow-1) > 1e-9 || math.Abs(s.High/c.wantHigh-1) > 1e-9 {
			t.Errorf("%v to %v: scale from %v to %v, want %v to %v", c.low, c.high, s.Low, s.High, c.wantLow, c.wantHigh)
		}
		if math.Abs(s.At(s.Low)-100) > 1e-9 || math.Abs(s.At(s.High)) > 1e-9 || s.At(0) != s.At(s.Low) {
			t.Errorf("scale from %v to %v ends at %v and %v", s.Low, s.High, s.At(s.Low), s.At(s.High))
		}
	}
	s := LinearScale(797, 4, 100, 0)
	if got := fmt.Sprint(s.Ticks); got != "[0 200 400 600 800]" || s.At(400) != 50 {
		t.Errorf("ticks up to 797: %s, 400 at %v", got, s.At(400))
	}
}

func TestAScaleShowsATargetThatIsNear(t *testing.T) {
	for _, c := range []struct {
		values []float64
		target float64
		shown  bool
	}{{[]float64{10, 20}, 30, true}, {[]float64{10, 20}, 33, false}, {[]float64{1, 20}, 300, true}, {[]float64{10, 20}, 5, false}, {[]float64{10, 20}, 0, false}} {
		if s := ScaleFor(c.values, c.target, 0, 1); s.shows(c.target) != c.shown || !s.shows(c.values[0]) || !s.shows(c.values[1]) {
			t.Errorf("%v with target %v: from %v to %v", c.values, c.target, s.Low, s.High)
		}
	}
}
