package ranking

import "slices"

// This file selects the metrics that tables and charts show.

// required returns the metrics that a table must show: those of the goal, those that placed a row after the previous
// one or after the first one, and those that the headline quotes. Staleness is the price of fewer messages, so it is
// required too if the rows clearly differ in it. So are the requests that a row has failed to start or to serve, and
// in a comparison of mailboxes, what a mailbox changes.
func (r *ranking) required() []Metric {
	var goal, deciding []Metric
	if slices.ContainsFunc(r.groups, r.hasGoal) && (r.Goal.Chosen || !r.uniform(r.Goal.Objective)) {
		goal = []Metric{r.Goal.Objective}
	}
	for _, order := range r.finalists {
		for n := 1; n < len(order); n++ {
			for _, earlier := range []int{order[0], order[n-1]} {
				if f, ok := r.deciding(order[n], earlier); ok {
					deciding = append(deciding, f)
				}
			}
		}
	}
	deciding = slices.DeleteFunc(r.metrics(), func(f Metric) bool { return !slices.Contains(deciding, f) })

	var load []Metric
	if r.has(goodput) {
		load = append(load, goodput)
	}
	if r.has(served) && !r.redundant(rateReached) {
		load = append(load, served)
	}
	if r.loses(unserved) {
		load = append(load, unserved)
	}

	_, headline := r.summary()
	quoted := headline.quoted
	if r.differs(stalenessMaxMs) {
		quoted = append(quoted, stalenessMaxMs)
	}
	all := slices.Concat(goal, r.Goal.metrics()[1:], load, deciding, quoted)
	if r.exercised(r.order).variesMailboxes() {
		all = append(all, r.ofMailboxes(all)...)
	}
	return distinct(all)
}

// ofMailboxes returns the measured metrics that a mailbox changes, whether or not the rows differ in them. One request
// latency is enough, and shown may have it already.
func (r *ranking) ofMailboxes(shown []Metric) []Metric {
	all := []Metric{RequestP99Ms, DeepestMailbox, RejectedMessages, served}
	return slices.DeleteFunc(all, func(f Metric) bool {
		isRepeated := f == RequestP99Ms && slices.Contains(shown, RequestMedianMs)
		hasNoFixedLoad := f == served && r.Goal.Objective == PerSecond // A capacity search chooses the load itself.
		return !r.has(f) || isRepeated || hasNoFixedLoad
	})
}

// shown returns the metrics to show, most important first. After the required metrics come the usual ones, and those in
// which the rows clearly differ. If all is set, it adds the metrics that differ only by noise.
func (r *ranking) shown(all bool) []Metric {
	if len(r.order) < 2 {
		return r.important()
	}

	required := r.required()
	others := r.usual()
	if !r.compares() { // No difference between conditions is tested, so each one may be of interest.
		others = r.important()
	}
	for _, f := range distinct(slices.Concat(r.metrics(), r.measured())) {
		if all || r.differs(f) {
			others = append(others, f)
		}
	}
	others = slices.DeleteFunc(others, func(f Metric) bool {
		isAboutRate := (f == served || f == rateReached) && r.compares()
		return r.uniform(f) || r.redundant(f) || (isAboutRate && !all)
	})

	if len(required)+len(others) > 0 {
		return distinct(append(required, others...))
	}
	return r.usualDelays() // The rows are equal, so show what they have in common.
}

// differs reports whether two competing rows clearly differ in a metric. The load that they served also counts if it
// has ordered them for good without a test.
func (r *ranking) differs(f Metric) bool {
	isWorse := func(i, j int) bool {
		if r.clear(comparison{i, j, f}) {
			return true
		}
		servesLess := f == served && (r.counts(comparison{i, j, byOverload}) || r.fellBehind(i, j))
		return servesLess && !r.mayServeAsMuch(i, j)
	}

	return slices.ContainsFunc(r.finalists, func(order []int) bool {
		return slices.ContainsFunc(order, func(i int) bool {
			return slices.ContainsFunc(order, func(j int) bool { return isWorse(i, j) })
		})
	})
}

// usual returns the metrics that most readers want to see, whether or not the rows clearly differ in them.
func (s Sweep) usual() []Metric {
	all := append([]Metric{unserved}, s.usualDelays()...)
	if s.loses(RejectedMessages) {
		all = append(all, RejectedMessages)
	}
	if s.onProcesses() {
		return append(all, RequestP99Ms, CPUPerThousand, PeakMiB)
	}
	return append(all, MessagesPerOp, bytesPerOp)
}

// important returns the measured metrics, most important first. It has the two parts of the metric served in its place.
func (s Sweep) important() []Metric {
	all := distinct(slices.Concat(s.Goal.metrics(), []Metric{goodput, rateReached}, s.usual(), s.measured()))
	if !s.loses(unserved) { // A column of zeros should not displace the others.
		all = append(slices.DeleteFunc(all, func(f Metric) bool { return f == unserved }), unserved)
	}
	return slices.DeleteFunc(all, func(f Metric) bool {
		return f != s.Goal.Objective && (!s.has(f) || s.redundant(f) || f == served)
	})
}

// redundant reports whether a metric outside the goal only repeats another one, or the flag --rate, in every row.
func (s Sweep) redundant(f Metric) bool {
	followsRate := f == served && !s.loses(unserved)
	if f == rateReached || followsRate {
		return !s.survey().fellShort
	}
	if slices.Contains(s.Goal.metrics(), f) {
		return false
	}

	if f == failedRequests {
		differs := func(i int) bool { return f.format(s.Rows[i].mean(f)) != f.format(s.Rows[i].mean(unserved)) }
		return !slices.ContainsFunc(s.made(), differs)
	}
	return f == overloadRejections
}

// distinct returns the metrics with duplicates removed.
func distinct(all []Metric) (once []Metric) {
	for _, f := range all {
		if !slices.Contains(once, f) {
			once = append(once, f)
		}
	}
	return once
}

// measured returns the metrics that at least one row has measured.
func (s Sweep) measured() []Metric {
	return slices.DeleteFunc(allMetrics(), func(f Metric) bool { return !s.has(f) })
}

// contents says which kinds of result occur in any row of a sweep.
type contents struct {
	measured  [metricCount]bool
	positive  [metricCount]bool // the mean of the metric is above 0
	fellShort bool
	curves    bool
}

// survey returns the contents of the sweep.
func (s Sweep) survey() *contents {
	if s.contents != nil {
		return s.contents
	}

	c := &contents{curves: s.hasCurves()}
	for i := range s.Rows {
		r := &s.Rows[i]
		c.fellShort = c.fellShort || r.fellShort()
		for f := range metricCount {
			c.measured[f] = c.measured[f] || r.estimate(f).N > 0
			c.positive[f] = c.positive[f] || r.mean(f) > 0
		}
	}
	return c
}

func (s Sweep) has(f Metric) bool { return s.survey().measured[f] }

// loses reports whether a count of losses is above 0 in any row.
func (s Sweep) loses(f Metric) bool { return s.survey().positive[f] }

// delays returns all latencies that rank the rows.
func (s Sweep) delays() []Metric {
	return distinct(append(s.usualDelays(), RequestMedianMs, RequestP99Ms))
}

// usualDelays returns the delays that a workload is mainly about. These are the stable latencies, minus any delay that
// partitions made unavoidable, or else the staleness and the request latencies.
func (s Sweep) usualDelays() []Metric {
	switch {
	case s.has(ExcessMedianMs):
		return []Metric{ExcessMedianMs, ExcessMaxMs}
	case s.has(stalenessMedianMs) && s.has(MedianMs):
		return []Metric{stalenessMedianMs, stalenessMaxMs, MedianMs, MaxMs}
	case s.has(stalenessMedianMs):
		return []Metric{stalenessMedianMs, stalenessMaxMs, RequestMedianMs, RequestP99Ms}
	case !s.has(MedianMs) && s.has(RequestMedianMs):
		return []Metric{RequestMedianMs, RequestP99Ms}
	}
	return []Metric{MedianMs, MaxMs}
}
