package chart

import (
	"math"
	"slices"
	"strconv"
)

// Scale maps values to positions on the page, linearly or logarithmically.
type Scale struct {
	Low, High float64
	Log       bool
	From, To  float64 // positions of Low and High
	Ticks     []float64
}

// At returns the position of a value, clamped to the scale.
func (s Scale) At(v float64) float64 {
	v = min(max(v, s.Low), s.High)
	share := (v - s.Low) / (s.High - s.Low)
	if s.Log {
		share = math.Log(v/s.Low) / math.Log(s.High/s.Low)
	}
	return s.From + share*(s.To-s.From)
}

// shows reports whether a value lies on the scale.
func (s Scale) shows(v float64) bool { return v >= s.Low && v <= s.High }

// headroom is the factor by which a logarithmic scale must extend beyond the
// highest value.
const headroom = 1.1

// LogScale returns a logarithmic scale whose bounds and ticks are 1, 2 or 5 times a power of ten.
func LogScale(low, high, from, to float64) Scale {
	s := Scale{Log: true, Low: roundBelow(low), High: roundBelow(high), From: from, To: to}
	for s.High < high*headroom || s.High < 10*s.Low {
		s.High = nextRound(s.High)
	}
	for v := s.Low; v <= s.High*1.001; v = nextRound(v) {
		s.Ticks = append(s.Ticks, v)
	}
	return s
}

// labelled reports whether a tick has room for a label.
func (s Scale) labelled(tick float64) bool {
	return !s.Log || math.Log10(s.High/s.Low) <= 3.5 || mantissa(tick) == 1
}

// LinearScale returns a linear scale from 0 to at least high, divided into at
// most the given number of steps.
func LinearScale(high float64, steps int, from, to float64) Scale {
	high = max(high, 1)
	step := Step(high, steps)
	s := Scale{High: step * math.Ceil(high/step-1e-9), From: from, To: to}
	for i := 0; float64(i)*step <= s.High*(1+1e-9); i++ {
		s.Ticks = append(s.Ticks, float64(i)*step)
	}
	return s
}

// logSpan is the ratio of highest to lowest value at which [ScaleFor] switches
// to a logarithmic scale.
const logSpan = 6

// targetReach limits how far a linear scale extends to show a target, as a multiple of the highest value.
const targetReach = 1.6

// ScaleFor returns a scale that fits values. The scale is logarithmic if they
// span a wide range. It is extended to include target if that is close enough;
// a target of 0 means none.
func ScaleFor(values []float64, target, from, to float64) Scale {
	low := slices.Min(values)
	high := slices.Max(values)
	s := Scale{Log: low > 0 && high/low >= logSpan, From: from, To: to}
	if target >= low && target > 0 && (s.Log || target <= targetReach*high) {
		high = max(high, target)
	}

	if s.Log {
		s.Low = low / 1.15
		s.High = high * 1.2
		for tick := roundBelow(s.Low); tick <= s.High; tick = nextRound(tick) {
			s.addTick(tick)
		}
		return s
	}

	margin := max((high-low)*0.12, high*0.05, 1e-3)
	if high == 0 {
		margin = 1
	}
	s.Low = max(0, low-margin)
	s.High = high + margin

	step := Step(s.High-s.Low, 6)
	for tick := math.Ceil(s.Low/step) * step; tick <= s.High; tick += step {
		s.addTick(tick)
	}
	return s
}

func (s *Scale) addTick(v float64) {
	if s.shows(v) {
		s.Ticks = append(s.Ticks, v)
	}
}

// Step returns the smallest round step (1, 2 or 5 times a power of ten) that
// divides span into at most the given number of parts.
func Step(span float64, parts int) float64 {
	step := roundBelow(span / float64(parts))
	for step*float64(parts) < span*(1-1e-9) {
		step = nextRound(step)
	}
	return step
}

// Number formats a value as a tick label.
func Number(v float64) string { return strconv.FormatFloat(math.Round(v*1e6)/1e6, 'f', -1, 64) }

// roundBelow returns the largest round number (1, 2 or 5 times a power of ten)
// that does not exceed v.
func roundBelow(v float64) float64 {
	power := math.Pow(10, math.Floor(math.Log10(v)+1e-9))
	for _, m := range []float64{5, 2} {
		if m*power <= v*(1+1e-9) {
			return m * power
		}
	}
	return power
}

func nextRound(v float64) float64 {
	power := math.Pow(10, math.Floor(math.Log10(v)+1e-9))
	switch mantissa(v) {
	case 1:
		return 2 * power
	case 2:
		return 5 * power
	}
	return 10 * power
}

func mantissa(round float64) int {
	return int(math.Round(round / math.Pow(10, math.Floor(math.Log10(round)+1e-9))))
}
