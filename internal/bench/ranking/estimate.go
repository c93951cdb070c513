package ranking

import (
	"math"
	"slices"
	"strconv"
)

// Estimate is the mean of a set of measurements, with its confidence interval.
type Estimate struct {
	N    int
	Mean float64
	// Half is the half-width of the 95% confidence interval, based on Student's t distribution. It is NaN if there are
	// fewer than two measurements.
	Half float64
}

// chance is the significance level of comparisons: the accepted probability of a wrong conclusion.
const chance = 0.05

func estimated(values []float64) Estimate {
	e := Estimate{N: len(values), Mean: math.NaN(), Half: math.NaN()}
	if e.N == 0 {
		return e
	}

	sum := 0.0
	for _, x := range values {
		sum += x
	}
	e.Mean = sum / float64(e.N)

	squares := 0.0
	for _, x := range values {
		squares += (x - e.Mean) * (x - e.Mean)
	}
	if e.N > 1 {
		e.Half = studentT(e.N-1, chance) * math.Sqrt(squares/float64(e.N-1)/float64(e.N))
	}
	return e
}

// err returns the standard error of the mean.
func (e Estimate) err() float64 {
	if e.N < 2 {
		return math.NaN()
	}
	return e.Half / studentT(e.N-1, chance)
}

// variance returns the variance of the measurements, or 0 if there is only one.
func (e Estimate) variance() float64 {
	if e.N < 2 {
		return 0
	}
	return e.err() * e.err() * float64(e.N)
}

// Median returns the median of values, or NaN if there are none. It sorts values in place.
func Median(values []float64) float64 {
	if len(values) == 0 {
		return math.NaN()
	}
	slices.Sort(values)
	return (values[(len(values)-1)/2] + values[len(values)/2]) / 2
}

// String returns the mean and its interval, such as "1.32 ± 0.04".
func (e Estimate) String() string {
	switch {
	case e.N == 0:
		return "-"
	case math.IsNaN(e.Half):
		return number(e.Mean)
	}
	return number(e.Mean) + " ± " + number(rounded(e.Half))
}

// rounded rounds x to two significant digits. That suffices for the width of an interval, which is itself an estimate.
func rounded(x float64) float64 { return toDigits(x, 2) }

func toDigits(x float64, digits int) float64 {
	if x == 0 || math.IsInf(x, 0) || math.IsNaN(x) {
		return x
	}
	scale := math.Pow(10, float64(digits-1)-math.Floor(math.Log10(math.Abs(x))))
	return math.Round(x*scale) / scale
}

func number(x float64) string {
	size := math.Abs(x)
	switch {
	case x == math.Trunc(x) && size < 1e15, size >= 100:
		return strconv.FormatFloat(x, 'f', 0, 64)
	case size >= 10:
		return strconv.FormatFloat(x, 'f', 1, 64)
	case size >= 0.1:
		return strconv.FormatFloat(x, 'f', 2, 64)
	}
	return strconv.FormatFloat(x, 'g', 2, 64)
}

// tail returns the probability that a variable with Student's t distribution is further from 0 than t. It uses the
// series for integer degrees of freedom in Abramowitz and Stegun, 26.7.3 and 26.7.4.
func tail(t float64, freedom int) float64 {
	angle := math.Atan(math.Abs(t) / math.Sqrt(float64(freedom)))
	sin, cos := math.Sincos(angle)

	within := 0.0
	term := 1.0
	if freedom%2 == 1 {
		term = cos
	}
	for n := 1 + freedom%2; n < freedom; n += 2 {
		within += term
		term *= cos * cos * float64(n) / float64(n+1)
	}

	within *= sin
	if freedom%2 == 1 {
		within = (angle + within) * 2 / math.Pi
	}
	return max(0, 1-within)
}

// studentT returns the two-sided critical value of Student's t distribution: the distance from 0 that is exceeded with
// the given probability.
func studentT(freedom int, probability float64) float64 {
	if probability == chance && freedom < len(usualT) {
		return usualT[freedom]
	}
	return bisectT(freedom, probability)
}

// usualT holds the critical values that every estimate needs, by degrees of freedom.
var usualT = func() (all [32]float64) {
	for freedom := 1; freedom < len(all); freedom++ {
		all[freedom] = bisectT(freedom, chance)
	}
	return all
}()

func bisectT(freedom int, probability float64) float64 {
	low := 0.0
	high := 1.0
	for tail(high, freedom) > probability {
		low = high
		high *= 2
	}

	for high-low > 1e-9*high {
		if middle := (low + high) / 2; tail(middle, freedom) > probability {
			low = middle
		} else {
			high = middle
		}
	}
	return high
}
