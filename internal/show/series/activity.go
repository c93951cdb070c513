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
	"eddy/internal/show/picture"
	"eddy/internal/stored/model"
	"eddy/trace"
)

// Activity collects how busy each actor was over time, from its records or from the nodes' metrics.
type Activity struct {
	from, step time.Duration
	load       model.Period
	underLoad  *model.Work
	// These hold the work of each actor in each step. The records are more exact, so they are drawn if there are any.
	recorded, measured map[holder]map[int]work
}

// work is what an actor did in some time. It has fractions, because a line of metrics is spread over several steps.
type work struct{ handled, seconds float64 }

// The drawn time has about stepsDrawn steps. In steps shorter than stepMin, the arrival of requests is mostly noise.
const (
	stepsDrawn = 100
	stepMin    = 100 * time.Millisecond
)

// NewActivity returns an Activity for the time to draw. until may be 0 if it is unknown.
func NewActivity(from, until time.Duration, load model.Period) *Activity {
	step := time.Second
	if until > from {
		shortest := min(stepMin, (until-from)/10+time.Microsecond)
		step = max(((until - from) / stepsDrawn).Round(stepMin), shortest)
	}

	return &Activity{
		from:      from,
		step:      step,
		load:      load,
		underLoad: model.NewWork(load),
		recorded:  make(map[holder]map[int]work),
		measured:  make(map[holder]map[int]work),
	}
}

// DrawOnlyMetrics removes the records from the chart. It is for a sampled trace, since the metrics count every message.
func (a *Activity) DrawOnlyMetrics() { clear(a.recorded) }

// Add takes the next record. As in the summary, writing the output counts as the work of stdout if it takes time.
func (a *Activity) Add(e *trace.Record) {
	a.underLoad.Add(e)
	wroteOutput := e.Actor == trace.Stdout && e.Took > 0
	if e.Handled() || wroteOutput {
		a.spread(a.recorded, holder{e.Node, e.Actor}, e.At, e.At+max(e.Took, 1), work{1, e.Took.Seconds()})
	}
}

// AddMetrics takes the next line of metrics.
func (a *Activity) AddMetrics(line *trace.MetricsLine) error {
	a.underLoad.AddMetrics(line)
	for _, m := range line.Actors {
		done := work{float64(m.Handled), m.Busy.Seconds()}
		a.spread(a.measured, holder{line.Node, m.Path}, line.At-line.Interval, line.At, done)
	}
	return nil
}

// spread divides some work evenly over a period.
func (a *Activity) spread(into map[holder]map[int]work, h holder, from, until time.Duration, w work) {
	steps := into[h]
	if steps == nil {
		steps = make(map[int]work)
		into[h] = steps
	}

	shareOf := func(p model.Period) float64 { return float64(p.Overlap(from, until)) / float64(until-from) }
	first := max(0, int((from-a.from)/a.step))
	for i := first; i < first+10*stepsDrawn && a.begin(i) < until; i++ {
		share := shareOf(model.Period{From: a.begin(i), Until: a.begin(i + 1)})
		sum := steps[i]
		steps[i] = work{sum.handled + share*w.handled, sum.seconds + share*w.seconds}
	}
}

func (a *Activity) begin(step int) time.Duration { return a.from + time.Duration(step)*a.step }

// chart shows the actors that were busiest under load, up to end in µs. If handlers take no time, it shows their
// messages.
func (a *Activity) chart(end int64) picture.Chart {
	if a == nil || len(a.recorded)+len(a.measured) == 0 {
		return picture.Chart{}
	}

	drawn := maps.Clone(a.measured)
	maps.Copy(drawn, a.recorded)
	var all []imbalance.Load
	for h := range drawn {
		sum := a.underLoad.Of(h.node, h.actor)
		all = append(all, imbalance.Load{Node: h.node, Path: h.actor, Handled: sum.Handled, Busy: sum.Busy})
	}
	slices.SortFunc(all, func(x, y imbalance.Load) int {
		return cmp.Or(
			cmp.Compare(y.Busy, x.Busy),
			cmp.Compare(y.Handled, x.Handled),
			trace.CompareNames(x.Node, y.Node),
			strings.Compare(x.Path, y.Path),
		)
	})

	title := "actors: % of the time in handlers"
	unit := " %."
	amount := func(w work, within time.Duration) float64 { return min(100, 100*w.seconds/within.Seconds()) }
	if all[0].Busy == 0 {
		title = "actors: messages per second"
		unit = " per second. Handlers take no virtual time without a service time."
		amount = func(w work, within time.Duration) float64 { return w.handled / within.Seconds() }
	}

	c := picture.Chart{Kind: picture.Amounts, Title: title}
	for _, one := range all {
		idle := one.Busy == 0 && all[0].Busy > 0
		if len(c.Rows) == rowsMax || idle {
			continue
		}

		r := picture.Row{Name: one.Node + " " + one.Path, Node: one.Node}
		steps := drawn[holder{one.Node, one.Path}]
		for _, step := range slices.Sorted(maps.Keys(steps)) {
			set(&r, min(a.begin(step).Microseconds(), end), rounded(amount(steps[step], a.step)))
			set(&r, min(a.begin(step+1).Microseconds(), end), 0)
		}
		c.Rows = append(c.Rows, r)
	}

	if text := imbalance.Describe(all); text != "" {
		c.Note = text + ". "
	}
	if a.load.Until != model.Forever {
		mean := amount(work{float64(all[0].Handled), all[0].Busy.Seconds()}, a.underLoad.Span())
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
func rounded(x float64) picture.Value {
	if x < 10 {
		return picture.Value(math.Round(100*x) / 100)
	}
	return picture.Value(math.Round(x))
}
