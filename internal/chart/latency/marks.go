package latency

import (
	"slices"
	"time"

	"eddy/internal/chart"
	"eddy/workload/history"
)

type point struct {
	at      time.Duration // when the operation was invoked
	took    time.Duration
	kind    int // position in drawing.kinds
	outcome history.Type
}

// pointsOf returns a point for each client operation in a history. An operation
// that never completed has an unknown outcome and lasts until the end.
func pointsOf(h history.History, pairs history.Pairing, kinds []string, end time.Duration) []point {
	var all []point
	for i, op := range h {
		if op.Type != history.Invoke || op.Process == history.Nemesis {
			continue
		}

		p := point{at: op.Time, took: end - op.Time, kind: slices.Index(kinds, op.F), outcome: history.Info}
		if completion, ok := pairs.Of(i); ok {
			p.took = h[completion].Time - op.Time
			p.outcome = h[completion].Type
		}
		all = append(all, p)
	}
	return all
}

// dot is a mark that stands for one or several points.
type dot struct {
	x, y   float64
	group  int // points of different groups are never merged
	weight int // number of points that the dot represents
	layer  int // drawing pass; see layers
}

// dotsMax is the maximum number of marks in a panel.
const dotsMax = 5000

// thin merges dots that are close to each other until at most dotsMax are left.
func thin(dots []dot) []dot {
	for cellPx := 2.0; len(dots) > dotsMax; cellPx *= 1.2 {
		dots = merged(dots, cellPx)
	}
	return dots
}

// merged divides the page into square cells and merges all dots of the same
// group in a cell into one.
func merged(dots []dot, cellPx float64) []dot {
	type cell struct{ x, y, group int }
	at := map[cell]int{}
	var kept []dot
	for _, d := range dots {
		c := cell{int(d.x / cellPx), int(d.y / cellPx), d.group}
		if i, taken := at[c]; taken {
			kept[i].weight += d.weight
			continue
		}
		at[c] = len(kept)
		kept = append(kept, d)
	}
	return kept
}

// weightClasses makes dots more opaque if they stand for more points.
var weightClasses = []struct {
	from    int
	opacity string
}{{1, ".55"}, {3, ".75"}, {10, ".9"}, {40, "1"}}

// A chart with fewer than fewPoints points uses a fixed opacity, because it has
// few overlaps to show.
const (
	fewPoints  = 1000
	fewOpacity = ".85"
)

// opacity returns the opacity of a mark with the given weight.
func (d *drawing) opacity(weight int) string {
	if len(d.points) < fewPoints {
		return fewOpacity
	}
	return weightClasses[weightClass(weight)].opacity
}

func weightClass(weight int) int {
	class := 0
	for i, each := range weightClasses {
		if weight >= each.from {
			class = i
		}
	}
	return class
}

func (d *drawing) mark(outcome history.Type, x, y float64) {
	switch outcome {
	case history.Fail:
		d.page.Printf("<path class=\"mark\" d=\"M%s %sl6 6m-6 0l6-6\"/>", chart.Px(x-crossPx), chart.Px(y-crossPx))
	case history.Info:
		d.page.Printf("<path class=\"mark\" d=\"M%s %sl3.5 3.5-3.5 3.5-3.5-3.5z\"/>", chart.Px(x), chart.Px(y-3.5))
	default:
		d.page.Printf("<circle cx=\"%s\" cy=\"%s\" r=\"%s\"/>", chart.Px(x), chart.Px(y), chart.Px(dotRadiusPx))
	}
}

// operations draws the marks of the main panel, with failures on top.
func (d *drawing) operations() {
	scale := d.latencyScale()
	var dots []dot
	for _, p := range d.points {
		dots = append(dots, dot{x: d.x(p.at), y: scale.yOf(p), group: p.kind*outcomes + int(p.outcome), weight: 1})
	}

	dots = thin(dots)
	for i := range dots {
		dots[i].layer = i % layers
	}
	slices.SortStableFunc(dots, func(a, b dot) int { return drawOrder(a) - drawOrder(b) })

	for i := 0; i < len(dots); {
		first := dots[i]
		kind := first.group / outcomes
		outcome := history.Type(first.group % outcomes)
		d.page.Printf("<g class=\"k%d %s\" opacity=\"%s\">", kind%chart.Colours, outcome, d.opacity(first.weight))
		for ; i < len(dots) && drawOrder(dots[i]) == drawOrder(first); i++ {
			d.mark(outcome, dots[i].x, dots[i].y)
		}
		d.page.Print("</g>\n")
	}
}

// outcomes is the number of values of history.Type. A group combines kind and outcome.
const outcomes = int(history.Info) + 1

// layers is the number of drawing passes. Each pass draws some marks of every
// kind, so that no kind hides another.
const layers = 4

// drawOrder returns a sort key that orders dots by outcome, layer, kind and
// weight.
func drawOrder(d dot) int {
	return (d.group%outcomes)<<24 | d.layer<<16 | d.group/outcomes<<8 | weightClass(d.weight)
}
