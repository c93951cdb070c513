package sweep

import (
	"math"
	"slices"
)

// contrast is a ratio of figures that many seeds have measured, on a logarithmic scale. So it says as much of 0.7 and
// 0.8 messages as of 70 and 80, and a configuration is not noisier for sending more.
type contrast struct {
	n    int
	mean float64 // of the logarithms
	err  float64 // its standard error
}

// alike is the ratio within which two configurations are the same for all practical purposes.
const alike = 1.01

// log returns the logarithm of a figure, and by how much its rounding can change that. Figures can be 0, so a step is
// added to all (Tukey's started logarithm).
func (f Figure) log(x float64) (log, rounding float64) {
	step := about[f].step
	return math.Log(x + step), step / (x + step) / 2
}

// contrasted summarizes logarithms of ratios that are rounded with a variance. Whole milliseconds often agree by
// chance, so the variance of few of them is at least that of their rounding.
func contrasted(logs []float64, rounding float64) contrast {
	c := contrast{n: len(logs), mean: math.NaN(), err: math.NaN()}
	if c.n == 0 {
		return c
	}
	e := estimated(logs)
	if c.mean = e.Mean; slices.Max(logs)-slices.Min(logs) <= negligible && math.Abs(c.mean) <= negligible {
		return contrast{n: c.n}
	}
	if c.err = varies; c.n > 1 {
		c.err = e.err()
	}
	c.err = max(c.err, math.Sqrt(rounding/float64(c.n)))
	return c
}

// varies is by how much seeds are assumed to vary, relative to a figure, where one seed can't show it.
const varies = 0.3

// negligible is the relative difference below which two figures are equal: less than rounding shows.
const negligible = 1e-9

// compared returns the ratio of a figure of b to that of a. All configurations meet the same operations and faults with
// a seed, so it takes the seeds whose runs are valid in both.
func compared(a, b *Row, f Figure) contrast {
	if a.of == nil {
		a.index()
	}
	var logs []float64
	noise := 0.0
	for _, r := range b.Seeds {
		before, both := a.of[r.Seed]
		if !both || r.Failure != "" || math.IsNaN(r.value(f)-before.value(f)) {
			continue
		}
		x, u := f.log(before.value(f))
		y, v := f.log(r.value(f))
		logs, noise = append(logs, y-x), noise+u*u+v*v
	}
	return contrasted(logs, noise/float64(max(1, len(logs))))
}

// index prepares the row for comparisons.
func (r *Row) index() {
	r.of = make(map[uint64]*Run, len(r.Seeds))
	for i := range r.Seeds {
		if r.Seeds[i].Failure == "" {
			r.of[r.Seeds[i].Seed] = &r.Seeds[i]
		}
	}
}

// same reports whether all seeds measured the same.
func (c contrast) same() bool { return c.n > 0 && c.mean == 0 && c.err == 0 }

// chance returns the probability of such a ratio, or one further from 1, if the true ratio is 1: Student's t test, or a
// normal distribution for one seed.
func (c contrast) chance() float64 {
	switch {
	case c.n == 0 || c.same():
		return 1
	case c.n == 1:
		return math.Erfc(math.Abs(c.mean) / c.err / math.Sqrt2)
	}
	return tail(c.mean/c.err, c.n-1)
}

// half returns half the width of the interval that misses the true value with a probability.
func (c contrast) half(chance float64) float64 {
	if c.n < 2 {
		return math.Inf(1)
	}
	return studentT(c.n-1, chance) * c.err
}

// alike reports whether the ratio is surely so close to 1 that the difference does not matter.
func (c contrast) alike(chance float64) bool {
	return c.same() || math.Abs(c.mean)+c.half(chance) < math.Log(alike)
}

// seedsMax bounds the estimates of how many seeds decide.
const seedsMax = 10_000

// seeds estimates how many seeds would show that the ratio is not 1, or that the difference does not matter.
func (c contrast) seeds(chance float64) int {
	if c.n < 2 {
		return seedsFirst
	}
	size, needed := math.Abs(c.mean), float64(c.n+1)
	for range 6 {
		half := studentT(int(needed)-1, chance) * c.err * math.Sqrt(float64(c.n))
		needed = min(max(math.Ceil(math.Pow(half/max(size, math.Log(alike)-size), 2)), float64(c.n+1)), seedsMax)
	}
	return int(needed)
}

// String returns the ratio with its 95 % interval, such as "1.20 ± 0.04".
func (c contrast) String() string {
	switch {
	case c.n == 0:
		return "-"
	case c.same():
		return "same"
	case c.n == 1:
		return number(toDigits(math.Exp(c.mean), 3))
	}
	ratio := math.Exp(c.mean)
	return number(toDigits(ratio, 3)) + " ± " + number(rounded(ratio*math.Expm1(min(c.half(chance), 7))))
}

// typical returns the geometric mean of a figure over the valid runs, and NaN without any. Long partitions make the
// latencies of some seeds a hundred times as long for every configuration; they would decide an arithmetic mean alone.
func (r *Row) typical(f Figure) float64 {
	values := r.measured(f)
	if len(r.Seeds) == 0 {
		return r.estimate(f).Mean // the row was read from a file
	}
	sum := 0.0
	for _, x := range values {
		log, _ := f.log(x)
		sum += log
	}
	mean := math.Exp(sum/float64(len(values))) - about[f].step
	if mean < negligible*about[f].step {
		return 0 // what rounding leaves
	}
	return toDigits(mean, 9)
}
