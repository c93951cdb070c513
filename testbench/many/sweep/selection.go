package sweep

import (
	"math"
	"slices"
)

// This file selects the metrics that tables and charts show.

// shown returns the metrics to show, most important first. These are the metrics that rank the rows, those in which the
// rows clearly differ, and those that the headline has quoted. If all is set, it adds the metrics that differ only by
// noise. The result clear lists the metrics whose differences are reliable, or that have their own measure of
// certainty.
func (s Sweep) shown(quoted []Figure, all bool) (shown, clear []Figure) {
	if len(s.made()) < 2 {
		return s.important(), s.important()
	}
	preferences := s.preferences()
	median, most := s.latencies()
	always, usual := s.Goal.figures(), append(s.staleness(), median, most)
	if s.has(goodput) {
		always = append(always, goodput)
	}
	if s.onProcesses() {
		usual = []Figure{RequestP99Ms, CPUPerThousand, PeakMiB}
	}
	clear = s.differing()
	if preferences != nil {
		always = always[1:] // The objective does not rank actor settings.
		clear = slices.DeleteFunc(clear, func(f Figure) bool {
			return len(preferences) == 1 && (slices.Contains(costs, f) || !preferences[0].effective()) || s.spread(f) < matters
		})
		decisive := slices.DeleteFunc(slices.Clone(costs), func(f Figure) bool {
			return !slices.ContainsFunc(preferences, func(p preference) bool { return p.decides(f) })
		})
		if slices.ContainsFunc(s.Rows, func(r Row) bool { return r.rejects() }) {
			usual = slices.Insert(usual, 0, RefusedMessages)
		}
		clear = slices.Concat(decisive, clear)
		shown = slices.Concat(decisive, always, usual[:1], clear, usual)
		if len(preferences) > 1 && s.spread(MessagesPerOp) >= matters { // This metric orders the groups.
			shown = slices.Insert(shown, 0, MessagesPerOp)
		}
	} else if s.onProcesses() {
		if s.Goal.Objective == MessagesPerOp { // Staleness is the usual price of saving messages.
			shown = s.staleness()
		}
		shown = slices.Concat(always, shown, clear, usual, []Figure{bytesPerOp})
	} else {
		shown = slices.Concat(always, usual, []Figure{bytesPerOp}, clear)
	}
	if shown = append(shown, quoted...); all {
		shown = append(shown, s.measured()...)
	}
	needed := slices.Concat(always, quoted)
	shown = slices.DeleteFunc(distinct(shown), func(f Figure) bool { return !slices.Contains(needed, f) && s.uniform(f) })
	return shown, slices.Concat(always, clear)
}

// spread returns the ratio of the highest to the lowest typical value of a metric.
func (s Sweep) spread(f Figure) float64 {
	low, high := math.Inf(1), math.Inf(-1)
	for _, i := range s.made() {
		if log, _ := f.log(s.Rows[i].typical(f)); !math.IsNaN(log) {
			low, high = min(low, log), max(high, log)
		}
	}
	return math.Exp(high - low)
}

// differing returns the metrics in which at least two rows differ significantly. The probability that any metric is
// listed by chance is at most 5%.
func (s Sweep) differing() []Figure { return s.differingAmong(s.made()) }

func (s Sweep) differingAmong(rows []int) []Figure {
	lowest := make(map[Figure]float64)
	var chances []float64
	for _, f := range s.measured() {
		lowest[f] = 1
		for n, i := range rows {
			for _, j := range rows[:n] {
				if c, p := s.difference(&s.Rows[i], &s.Rows[j], f); c.n > 0 && !c.same() && (p == 0 || !c.alike(chance)) {
					chances, lowest[f] = append(chances, p), min(lowest[f], p)
				}
			}
		}
	}
	limit, _ := holm(chances, s.level())
	return slices.DeleteFunc(distinct(slices.Concat(tradeOffs, allFigures())), func(f Figure) bool {
		p, tested := lowest[f]
		return !s.has(f) || !tested || p > limit
	})
}

// important returns all measured metrics, most important first. The goal's metrics come first, followed by the
// latencies by which rows are compared.
func (s Sweep) important() []Figure {
	median, most := s.latencies()
	first := s.Goal.figures()
	if s.onProcesses() { // Real processes have more metrics than fit, so list the differing ones first.
		first = slices.Concat(first, []Figure{goodput}, s.differing(), []Figure{RequestP99Ms, CPUPerThousand})
	}
	rest := append(s.staleness(), median, most)
	others := slices.DeleteFunc(s.measured(), func(f Figure) bool { return !s.onProcesses() && (f == RequestMedianMs || f == RequestP99Ms) })
	if slices.ContainsFunc(s.Rows, func(r Row) bool { return r.rejects() }) {
		rest = append(rest, RefusedMessages)
	}
	return slices.DeleteFunc(distinct(slices.Concat(first, rest, []Figure{bytesPerOp}, others, s.measured())), func(f Figure) bool {
		return f != s.Goal.Objective && !s.has(f)
	})
}

// distinct returns the metrics with duplicates removed.
func distinct(all []Figure) (once []Figure) {
	for _, f := range all {
		if !slices.Contains(once, f) {
			once = append(once, f)
		}
	}
	return once
}

// measured returns the metrics for tables that at least one row has measured. It always includes messages per op.
func (s Sweep) measured() []Figure {
	return slices.DeleteFunc(allFigures(), func(f Figure) bool { return f != MessagesPerOp && !s.has(f) || f == overloadRejections })
}

func (s Sweep) has(f Figure) bool {
	return slices.ContainsFunc(s.Rows, func(r Row) bool { return r.estimate(f).N > 0 })
}

// staleness returns the metrics of staleness, or nil if no row has measured them.
func (s Sweep) staleness() []Figure {
	if !s.has(stalenessMedianMs) {
		return nil
	}
	return []Figure{stalenessMedianMs, stalenessMaxMs}
}

// latencies returns the latency metrics by which rows are compared. These are the stable latencies, minus any delay
// that partitions made unavoidable. If there are no stable latencies, they are the request latencies.
func (s Sweep) latencies() (median, most Figure) {
	switch {
	case s.has(ExcessMedianMs):
		return ExcessMedianMs, ExcessMaxMs
	case !s.has(MedianMs) && s.has(RequestMedianMs):
		return RequestMedianMs, RequestP99Ms
	}
	return MedianMs, MaxMs
}
