package sweep

import (
	"math"
	"slices"
)

// contrast is the ratio between two values of a metric, measured over many seeds and held on a logarithmic scale. It
// therefore treats 0.7 versus 0.8 messages the same as 70 versus 80, and a configuration does not appear noisier merely
// because it sends more.
type contrast struct {
	n     int
	mean  float64 // mean of the log ratios
	err   float64 // standard error of the mean
	least float64 // the smallest size of a log ratio, if all have the same sign

	ratio Estimate // the ratio of the values that the table shows; set only by [ratioOf]
}

// alike is the ratio within which two configurations are considered practically equivalent.
const alike = 1.01

// log returns the logarithm of a metric's value, and the largest error that the value's rounding can cause in it.
// Because values can be 0, the metric's step is added first (Tukey's started logarithm).
func (f Figure) log(x float64) (log, rounding float64) {
	step := about[f].step
	return math.Log(x + step), step / (x + step) / 2
}

// contrasted summarizes a sample of log ratios. rounding is the variance that rounding introduces into each of them. It
// serves as a lower bound on the sample's variance, because a few values in whole milliseconds often agree by chance.
func contrasted(logs []float64, rounding float64) contrast {
	c := contrast{n: len(logs), mean: math.NaN(), err: math.NaN()}
	if c.n == 0 {
		return c
	}

	e := estimated(logs)
	c.mean = e.Mean
	if slices.Max(logs)-slices.Min(logs) <= negligible && math.Abs(c.mean) <= negligible {
		return contrast{n: c.n}
	}

	c.least = max(0, slices.Min(logs), -slices.Max(logs))
	c.err = varies
	if c.n > 1 {
		c.err = e.err()
	}
	c.err = max(c.err, math.Sqrt(rounding/float64(c.n)))
	return c
}

// varies is the relative variation between seeds that is assumed when there is only one seed.
const varies = 0.3

// negligible is the relative difference below which two values are considered equal. It is too small to be visible
// after rounding.
const negligible = 1e-9

// compared returns the ratio of b's value of a metric to a's. A seed gives every configuration the same operations and
// faults, so the comparison pairs the runs by seed, and uses the seeds that are valid in both rows.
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
		logs = append(logs, y-x)
		noise = noise + u*u + v*v
	}
	return contrasted(logs, noise/float64(max(1, len(logs)))).supporting(a, b, f)
}

// supporting discards the evidence of a contrast if it contradicts the means that the table shows. That can happen
// because a single high value has much more effect on a mean than on the mean of the logarithms.
func (c contrast) supporting(a, b *Row, f Figure) contrast {
	if c.mean*(b.mean(f)-a.mean(f)) <= 0 {
		c.mean = 0
	}
	return c
}

// ratioOf is like [compared], but also returns the ratio of the means. Its confidence interval comes from the delta
// method, with the runs paired by seed.
func ratioOf(baseline, r *Row, f Figure) contrast {
	c := compared(baseline, r, f)
	ratio := r.mean(f) / baseline.mean(f)

	var residuals []float64
	for i := range r.Seeds {
		if base := baseline.of[r.Seeds[i].Seed]; base != nil && r.Seeds[i].Failure == "" {
			residuals = append(residuals, (r.Seeds[i].value(f)-ratio*base.value(f))/baseline.mean(f))
		}
	}

	if !math.IsNaN(ratio) && !math.IsInf(ratio, 0) {
		half := estimated(slices.DeleteFunc(residuals, math.IsNaN)).Half
		c.ratio = Estimate{N: 1, Mean: ratio, Half: half}
	}
	return c
}

// unpaired is like [compared], but treats the runs of the two rows as independent samples with a common variance. It
// leaves out the runs whose value is more than the factor outlying above their row's median.
func unpaired(a, b *Row, f Figure, outlying float64) contrast {
	x := a.logs(f, outlying)
	y := b.logs(f, outlying)
	if x.N < 2 || y.N < 2 {
		return contrast{}
	}

	n := float64(x.N)
	m := float64(y.N)
	variance := (n*(n-1)*x.err()*x.err() + m*(m-1)*y.err()*y.err()) / (n + m - 2)
	_, u := f.log(a.mean(f))
	_, v := f.log(b.mean(f))

	c := contrast{
		n:    x.N + y.N - 1, // The field exceeds the degrees of freedom by one.
		mean: y.Mean - x.Mean,
		err:  math.Sqrt(max(variance, (u*u+v*v)/2) * (1/n + 1/m)),
	}
	return c.supporting(a, b, f)
}

// logs estimates the mean logarithm of a metric over the valid runs, without those that exceed the median by more than
// the factor outlying.
func (r *Row) logs(f Figure, outlying float64) Estimate {
	values := r.measured(f)
	for i, x := range values {
		values[i], _ = f.log(x)
	}
	limit := Median(values) + math.Log(outlying)
	return estimated(slices.DeleteFunc(values, func(x float64) bool { return x > limit }))
}

// slowRun is the factor by which a time must exceed the median of its row for the run to count as slow.
const slowRun = 1.6

// runsMin is the number of runs of real processes below which no difference is significant. A t test does not allow for
// bursts: if half of all runs have one, it would separate two equal rows of three runs in one trial out of 32.
const runsMin = 4

// difference compares a metric of two rows. The result p is the probability of such a difference between equal
// configurations.
//
// Pairing the runs by seed removes the variation that the seeds cause, but halves the degrees of freedom. That is a
// loss if the seeds cause little of it, so p is the better of the paired and the unpaired test, with Bonferroni's
// correction. One slow run can hide any difference from both, so times are also compared without their slow runs.
func (s Sweep) difference(a, b *Row, f Figure) (c contrast, p float64) {
	c = change(a, b, f)
	processes := s.onProcesses()
	hasTooFewRuns := processes && c.n < runsMin
	switch {
	case c.n == 0 || c.same() || hasTooFewRuns:
		return c, 1
	case !processes && s.evident(a, b, f, c):
		return c, 0
	case !processes && (c.n == 1 || len(a.Seeds) == 0 || f == s.Goal.Objective):
		// In the simulator, the objective depends mostly on the seed.
		return c, c.chance()
	}

	p = min(1, 2*c.chance(), 2*unpaired(a, b, f, math.Inf(1)).chance())
	if about[f].unit != "ms" && f != CPUPerThousand {
		return c, p
	}

	// Leaving runs out underestimates the variance, so this test gets a smaller share of the level.
	if usual := unpaired(a, b, f, slowRun); usual.n < a.estimate(f).N+b.estimate(f).N-1 {
		p = min(p, 6*usual.chance())
	}
	return c, p
}

// evident reports whether the contrast c between two simulated rows needs no test; see the package comment.
func (s Sweep) evident(a, b *Row, f Figure, c contrast) bool {
	onlyOneRejects := f == RefusedMessages && a.rejects() != b.rejects()
	alwaysFarApart := f == s.Goal.Objective && c.least >= math.Log(1.6)
	return onlyOneRejects || alwaysFarApart
}

// index builds the map from seeds to valid runs that comparisons use.
func (r *Row) index() {
	r.of = make(map[uint64]*Run, len(r.Seeds))
	for i := range r.Seeds {
		if r.Seeds[i].Failure == "" {
			r.of[r.Seeds[i].Seed] = &r.Seeds[i]
		}
	}
}

// same reports whether the two values were equal for every seed.
func (c contrast) same() bool { return c.n > 0 && c.mean == 0 && c.err == 0 }

// chance returns the two-sided p-value: the probability of observing a ratio at least this far from 1 if the true ratio
// is 1. It uses Student's t test, or a normal distribution if there is only one seed.
func (c contrast) chance() float64 {
	switch {
	case c.n == 0 || c.same():
		return 1
	case c.n == 1:
		return math.Erfc(math.Abs(c.mean) / c.err / math.Sqrt2)
	}
	return tail(c.mean/c.err, c.n-1)
}

// within reports whether the confidence interval of the ratio lies within a factor of 1.
func (c contrast) within(factor float64) bool {
	if c.n == 0 || c.same() {
		return true
	}
	return c.n > 1 && math.Abs(c.mean)+studentT(c.n-1, chance)*c.err < math.Log(factor)
}

// String returns the ratio with its 95% confidence interval, such as "1.20 ± 0.04".
func (c contrast) String() string {
	if c.same() {
		return "same"
	}
	if c.ratio.Half <= c.ratio.Mean/1000 { // Such an interval is narrower than the rounding.
		c.ratio.Half = math.NaN()
	}
	return c.ratio.String()
}
