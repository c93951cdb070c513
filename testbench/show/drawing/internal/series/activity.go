package series

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"eddy/internal/actorkit/imbalance"
	"eddy/internal/model"
	"eddy/testbench/show/internal/chart"
	"eddy/trace"
)

// Activity collects how busy each actor was over time, from its records or from the nodes' metrics.
type Activity struct {
	from, step time.Duration
	load       model.Period
	actors     map[holder]*activity
}

type activity struct {
	imbalance.Load // under load
	steps          map[int]work
}

// work is what an actor did in some time. It has fractions, because a line of metrics is spread over several steps.
type work struct{ handled, seconds float64 }

// The drawn time has about stepsDrawn steps. In shorter ones than stepMin, the arrival of requests is mostly noise.
const (
	stepsDrawn = 100
	stepMin    = 100 * time.Millisecond
)

// NewActivity returns an Activity for the time to draw. until may be 0 if it is unknown.
func NewActivity(from, until time.Duration, load model.Period) *Activity {
	step := time.Second
	if until > from {
		step = max(((until - from) / stepsDrawn).Round(stepMin), min(stepMin, (until-from)/10+time.Microsecond))
	}
	return &Activity{from: from, step: step, load: load, actors: make(map[holder]*activity)}
}

// Empty reports whether no actor has handled a message.
func (a *Activity) Empty() bool { return len(a.actors) == 0 }

// Reset forgets what has been added.
func (a *Activity) Reset() { clear(a.actors) }

// Add takes the next record. As in the summary, writing the output counts as the work of stdout if it takes time.
func (a *Activity) Add(e *trace.Record) {
	if e.Handled() || e.Actor == trace.Stdout && e.Took > 0 {
		a.spread(holder{e.Node, e.Actor}, e.At, e.At+max(e.Took, 1), work{1, e.Took.Seconds()})
	}
}

// AddMetrics takes the next line of metrics.
func (a *Activity) AddMetrics(line *trace.MetricsLine) error {
	for _, m := range line.Actors {
		a.spread(holder{line.Node, m.Path}, line.At-line.Interval, line.At, work{float64(m.Handled), m.Busy.Seconds()})
	}
	return nil
}

// spread divides some work evenly over a period.
func (a *Activity) spread(h holder, from, until time.Duration, w work) {
	one := a.actors[h]
	if one == nil {
		one = &activity{imbalance.Load{Node: h.node, Path: h.actor}, make(map[int]work)}
		a.actors[h] = one
	}
	shareOf := func(p model.Period) float64 { return float64(p.Overlap(from, until)) / float64(until-from) }
	one.Handled += int64(math.Round(shareOf(a.load) * w.handled))
	one.Busy += time.Duration(shareOf(a.load) * w.seconds * 1e9)
	first := max(0, int((from-a.from)/a.step))
	for i := first; i < first+10*stepsDrawn && a.begin(i) < until; i++ {
		share, sum := shareOf(model.Period{From: a.begin(i), Until: a.begin(i + 1)}), one.steps[i]
		one.steps[i] = work{sum.handled + share*w.handled, sum.seconds + share*w.seconds}
	}
}

func (a *Activity) begin(step int) time.Duration { return a.from + time.Duration(step)*a.step }

// chart shows the actors that were busiest under load, up to end in µs. If handlers take no time, it shows their messages.
func (a *Activity) chart(end int64) chart.Chart {
	if a == nil || a.Empty() {
		return chart.Chart{}
	}
	all := slices.SortedFunc(maps.Values(a.actors), func(x, y *activity) int {
		return cmp.Or(cmp.Compare(y.Busy, x.Busy), cmp.Compare(y.Handled, x.Handled), trace.CompareNames(x.Node, y.Node), strings.Compare(x.Path, y.Path))
	})
	title, unit := "actors: % of the time in handlers", " %."
	amount := func(w work, within time.Duration) float64 { return min(100, 100*w.seconds/within.Seconds()) }
	if all[0].Busy == 0 {
		title, unit = "actors: messages per second", " per second. Handlers take no virtual time without a service time."
		amount = func(w work, within time.Duration) float64 { return w.handled / within.Seconds() }
	}
	c := chart.Chart{Kind: chart.Amounts, Title: title}
	var loads []imbalance.Load
	for _, one := range all {
		if loads = append(loads, one.Load); len(c.Rows) == rowsMax || one.Busy == 0 && all[0].Busy > 0 {
			continue
		}
		r := chart.Row{Name: one.Node + " " + one.Path, Node: one.Node}
		for _, step := range slices.Sorted(maps.Keys(one.steps)) {
			set(&r, min(a.begin(step).Microseconds(), end), rounded(amount(one.steps[step], a.step)))
			set(&r, min(a.begin(step+1).Microseconds(), end), 0)
		}
		c.Rows = append(c.Rows, r)
	}
	if text := imbalance.Describe(loads); text != "" {
		c.Note = text + ". "
	}
	if a.load.Until != model.Forever {
		mean := amount(work{float64(all[0].Handled), all[0].Busy.Seconds()}, a.load.Until-a.load.From)
		c.Note += "The busiest under load is " + c.Rows[0].Name + ", with " + words(rounded(mean)) + unit
	}
	if len(c.Rows) == rowsMax {
		c.Note += fmt.Sprintf(" Only %d of %d actors are drawn.", rowsMax, len(all))
	}
	if len(c.Rows) > linksShown {
		c.Brief = linksShown
	}
	return c
}

// rounded returns a whole number, or one with two decimal places if it is small.
func rounded(x float64) chart.Value {
	if x < 10 {
		return chart.Value(math.Round(100*x) / 100)
	}
	return chart.Value(math.Round(x))
}
