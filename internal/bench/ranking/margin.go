package ranking

import (
	"fmt"
	"slices"

	"eddy/internal/findings/margin"
)

// This file finds the rows whose simulated latencies are narrow, and the best row that leaves a margin instead. Neither
// affects the ranks.

// limitsLatency reports whether the bound is an upper limit on a time.
func (b Bound) limitsLatency() bool { return about[b.Metric].unit == "ms" && !b.Above }

// narrowLatencies returns the latencies of a row that meet their bounds, but are narrow on average or in any run. A
// challenge is a single run, so a good mean is not enough. A row that misses another bound has none, because advice
// about its margin would not help.
func (s Sweep) narrowLatencies(r *Row) (all []margin.Latency) {
	if slices.ContainsFunc(s.Goal.allBounds(), func(b Bound) bool { return b.mark(r) == markMissed }) {
		return nil
	}

	for _, b := range s.Goal.allBounds() {
		if !b.limitsLatency() || r.Failed > 0 || b.mark(r) != markMet {
			continue
		}

		l := margin.Latency{Name: b.noun(), Value: r.mean(b.Metric), Target: b.Limit}
		met := slices.DeleteFunc(r.measured(b.Metric), b.isMissedBy)
		if !margin.IsNarrow(l.Value, l.Target) && len(met) > 0 { // The mean is preferred, because the table shows it.
			l.Value = slices.Max(met)
			l.Where = " in one run"
		}
		if margin.IsNarrow(l.Value, l.Target) {
			l.Text = b.format(l.Value)
			all = append(all, l)
		}
	}
	if all == nil || s.onProcesses() {
		return nil
	}
	return all
}

func (s Sweep) isNarrow(row int) bool { return s.narrowLatencies(&s.Rows[row]) != nil }

// hasMargin reports whether a row is correct, meets all bounds in every run, and is not narrow.
func (s Sweep) hasMargin(row int) bool {
	r := &s.Rows[row]
	mayMiss := func(b Bound) bool { return b.mark(r) != markMet || b.missedBy(r) > 0 }
	return r.flaws() == 0 && !slices.ContainsFunc(s.Goal.allBounds(), mayMiss) && !s.isNarrow(row)
}

// margin returns a reservation if the first row meets the bounds, but is narrow.
func (w *writer) margin() string {
	latencies := w.narrowLatencies(&w.Rows[w.first()])
	if latencies == nil {
		return ""
	}

	advice := "No row meets the targets with more margin, so " + adviceIfNarrow
	if w.safer != noRow {
		advice = "Confirm the result with --engine builtin, or try " + w.name(w.safer) + ", the best row that is not narrow"
	}
	w.narrow = append(w.narrow, w.first())
	return fmt.Sprintf("With %s, the %s. %s.", w.name(w.first()), margin.Clause(latencies), advice)
}

const adviceIfNarrow = "try sending sooner, or confirm the result with --engine builtin"

// narrowLegend explains the notes on narrow rows, unless the headline has done so.
func narrowLegend() string {
	return fmt.Sprintf("narrow: a simulated latency is less than %d %% below its target; %s",
		margin.NarrowPercent, adviceIfNarrow)
}

// bestWithMargin returns, for each condition whose best row is narrow, the best row that has a margin, among all that a
// search has tried.
func (t *Trial) bestWithMargin() (rows []int) {
	final := t.Result()
	all := t.All().guess()
	for _, group := range final.rank().groups {
		if !final.isNarrow(group[0]) {
			continue
		}

		tried := all.groupUnder(final.conditions(group[0]))
		if n := slices.IndexFunc(tried, all.hasMargin); n >= 0 {
			rows = append(rows, tried[n])
		}
	}
	return rows
}

// restoreMargin returns the best rows with a margin to the field, if the search has discarded them and the headline
// needs them. Such a row first makes up the seeds that it has missed, which may show that it is narrow too.
func (t *Trial) restoreMargin() (goOn bool) {
	for {
		missing := slices.DeleteFunc(t.bestWithMargin(), func(row int) bool { return slices.Contains(t.field, row) })
		if len(missing) == 0 {
			return true
		}

		row := missing[0]
		done := len(t.Rows[row].Seeds)
		if done < t.seeds && !t.Run([]int{row}, done, t.seeds-done) {
			return false
		}
		t.field = append(t.field, row)
	}
}
