package ranking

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
	pairs int     // the number of seeds for which both rows have a value; set only by [compared]

	ratio Estimate // the ratio of the values that the table shows; set only by [ratioOf]
}

// alike is the ratio within which two configurations are considered practically equivalent.
const alike = 1.01

// log returns the logarithm of a metric's value, and the largest error that the value's rounding can cause in it.
// Because values can be 0, the metric's step is added first (Tukey's started logarithm).
func (f Metric) log(x float64) (log, rounding float64) {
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
func compared(a, b *Row, f Metric) contrast {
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

	c := contrasted(logs, noise/float64(max(1, len(logs))))
	c.pairs = len(logs)
	return c.supporting(a, b, f)
}

// change compares one metric of two rows, such as the same row in an earlier and a later sweep. If the runs of both
// rows are known, it compares them seed by seed. Otherwise it uses Welch's t test, with the smaller of the two rows'
// degrees of freedom.
func change(before, now *Row, f Metric) contrast {
	if len(before.Seeds) > 0 && len(now.Seeds) > 0 {
		if c := compared(before, now, f); c.n > 0 {
			return c
		}
	}

	x := *before.estimate(f)
	y := *now.estimate(f)
	if x.N == 0 || y.N == 0 {
		return contrast{}
	}

	logBefore, roundingBefore := f.log(before.mean(f))
	logNow, roundingNow := f.log(now.mean(f))
	c := contrast{n: min(x.N, y.N), mean: logNow - logBefore}
	if math.Abs(c.mean) <= negligible {
		return contrast{n: c.n}
	}

	relative := func(e Estimate) float64 {
		if e.N < 2 {
			return varies
		}
		return e.err() / (e.Mean + about[f].step)
	}
	c.err = math.Hypot(
		max(relative(x), roundingBefore/math.Sqrt(float64(x.N))),
		max(relative(y), roundingNow/math.Sqrt(float64(y.N))),
	)
	return c
}

// supporting discards the evidence of a contrast if it contradicts the means that the table shows. That can happen
// because a single high value has much more effect on a mean than on the mean of the logarithms.
func (c contrast) supporting(a, b *Row, f Metric) contrast {
	if c.mean*(b.mean(f)-a.mean(f)) <= 0 {
		c.mean = 0
	}
	return c
}

// ratioOf is like [compared], but also returns the ratio of the means. Its confidence interval comes from the delta
// method, with the runs paired by seed.
func ratioOf(baseline, r *Row, f Metric) contrast {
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

// unpaired is like [compared], but treats the runs of the two rows as independent samples with a common variance, so
// that many runs of one row tell how much a few runs of the other vary. It leaves out the runs whose value is more than
// the factor outlying above their row's median.
func unpaired(a, b *Row, f Metric, outlying float64) contrast {
	x := a.logs(f, outlying)
	y := b.logs(f, outlying)
	if min(x.N, y.N) == 0 || max(x.N, y.N) == 1 {
		return contrast{}
	}

	n := float64(x.N)
	m := float64(y.N)
	variance := ((n-1)*x.variance() + (m-1)*y.variance()) / (n + m - 2)
	ownVariances := x.variance()/n + y.variance()/m // It is larger if the smaller sample has an outlier.
	_, u := f.log(a.mean(f))
	_, v := f.log(b.mean(f))

	c := contrast{
		n:    x.N + y.N - 1, // The field exceeds the degrees of freedom by one.
		mean: y.Mean - x.Mean,
		err:  math.Sqrt(max(max(variance, (u*u+v*v)/2)*(1/n+1/m), ownVariances)),
	}
	return c.supporting(a, b, f)
}

// logs estimates the mean logarithm of a metric over the valid runs, without those that exceed the median by more than
// the factor outlying.
func (r *Row) logs(f Metric, outlying float64) Estimate {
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

// difference compares a metric of two rows, whether they are from one benchmark or from two. The result p is the
// probability of such a difference between equal configurations. differs is false if there is nothing to test.
//
// Pairing the runs by seed removes the variation that the seeds cause, but halves the degrees of freedom, and ignores
// the runs without a partner. So p is the better of the paired and the unpaired test, with Bonferroni's correction. One
// slow run can hide any difference from both, so times are also compared without their slow runs.
func (s Sweep) difference(a, b *Row, f Metric) (p float64, differs bool) {
	c := change(a, b, f)
	allPaired := c.pairs == a.estimate(f).N && c.pairs == b.estimate(f).N
	hasRuns := len(a.Seeds) > 0 && len(b.Seeds) > 0
	processes := s.onProcesses()

	switch {
	case c.n == 0, c.same() && (allPaired || !hasRuns):
		return 1, false
	case processes && min(a.estimate(f).N, b.estimate(f).N) < runsMin:
		return 1, true
	case !processes && s.evident(a, b, f, c):
		return 0, true
	case !processes && !hasRuns:
		return c.chance(), true
	case !processes && allPaired && (c.n == 1 || f == s.Goal.Objective):
		// In the simulator, the objective depends mostly on the seed.
		return c.chance(), true
	}

	p = min(1, 2*c.chance(), 2*unpaired(a, b, f, math.Inf(1)).chance())
	if about[f].unit != "ms" && f != CPUPerThousand {
		return p, true
	}

	// Leaving runs out underestimates the variance, so this test gets a smaller share of the level.
	if usual := unpaired(a, b, f, slowRun); usual.n < a.estimate(f).N+b.estimate(f).N-1 {
		p = min(p, 6*usual.chance())
	}
	return p, true
}

// evident reports whether the contrast c between two simulated rows needs no test; see the package comment.
func (s Sweep) evident(a, b *Row, f Metric, c contrast) bool {
	// A seed that only one row has run may be the only one that causes rejections.
	onlyOneRejects := f == RejectedMessages && a.rejects() != b.rejects() && (c.least > 0 || haveSameSeeds(a, b))
	alwaysFarApart := f == s.Goal.Objective && c.least >= math.Log(1.6)
	return onlyOneRejects || alwaysFarApart
}

// haveSameSeeds reports whether two rows have run the same seeds. It assumes so if the runs of a row are unknown.
func haveSameSeeds(a, b *Row) bool {
	areUnknown := len(a.Seeds) == 0 || len(b.Seeds) == 0
	return areUnknown || slices.EqualFunc(a.Seeds, b.Seeds, func(x, y Run) bool { return x.Seed == y.Seed })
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
