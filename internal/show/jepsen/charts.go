package jepsen

import (
	"cmp"
	"fmt"
	"image/color"
	"io"
	"math"
	"slices"
	"strings"
	"time"

	"eddy/internal/chart"
	"eddy/internal/workloadkit/faults"
	"eddy/workload/history"
)

// These constants give the size of a chart and the position of its plot area,
// in pixels.
const (
	widthPx  = 900
	heightPx = 400
	leftPx   = 60
	rightPx  = widthPx - 20
	topPx    = 50
	bottomPx = heightPx - 50
)

type plots struct {
	lines  []*line   // one for each combination of function and outcome
	end    float64   // end of the time axis, in seconds
	faulty []float64 // times in seconds at which shaded intervals alternately begin and end
}

// line holds the completed operations with the same function and outcome,
// ordered by start time.
type line struct {
	f       string
	outcome history.Type
	colour  color.Color
	seconds []float64 // start times
	ms      []float64 // latencies
}

func (l *line) label() string { return l.f + " " + l.outcome.String() }

var colours = map[history.Type][]string{
	history.OK:   {"#2a78d6", "#1baf7a", "#4a3aa7", "#6d8fa8"},
	history.Fail: {"#e34948", "#e87ba4", "#b02a5b", "#f2a09f"},
	history.Info: {"#eb6834", "#eda100", "#8a5a00", "#c9b458"},
}

// rgb parses a colour such as #2a78d6.
func rgb(hex string) color.Color {
	c := color.RGBA{A: 255}
	_, _ = fmt.Sscanf(hex, "#%02x%02x%02x", &c.R, &c.G, &c.B)
	return c
}

// series is a sequence of points, each drawn as a dot. If width is positive, a
// line connects them. The values are heights from 0 to 1.
type series struct {
	colour          color.Color
	width, dot      float64
	seconds, values []float64
}

func (s *series) add(seconds, value float64) {
	s.seconds = append(s.seconds, seconds)
	s.values = append(s.values, value)
}

func plotsOf(h history.History) (*plots, error) {
	pairs, err := h.Pair()
	if err != nil {
		return nil, err
	}

	p := &plots{end: 1, faulty: shadedTimes(h.Faults())}
	for i, op := range h {
		p.end = max(p.end, op.Time.Seconds())
		if at, ended := pairs.Of(i); ended && op.Type == history.Invoke {
			l := p.line(op.F, h[at].Type)
			l.seconds = append(l.seconds, op.Time.Seconds())
			l.ms = append(l.ms, float64(h[at].Time-op.Time)/float64(time.Millisecond))
		}
	}

	slices.SortFunc(p.lines, func(a, b *line) int {
		return cmp.Or(cmp.Compare(a.outcome, b.outcome), strings.Compare(a.f, b.f))
	})
	used := map[history.Type]int{}
	for _, l := range p.lines {
		all := colours[l.outcome]
		l.colour = rgb(all[used[l.outcome]%len(all)])
		used[l.outcome]++
	}
	return p, nil
}

func (p *plots) line(f string, outcome history.Type) *line {
	i := slices.IndexFunc(p.lines, func(l *line) bool { return l.f == f && l.outcome == outcome })
	if i < 0 {
		i = len(p.lines)
		p.lines = append(p.lines, &line{f: f, outcome: outcome})
	}
	return p.lines[i]
}

// shadedTimes returns the value of plots.faulty. Overlapping faults share one
// shaded interval, which lasts until all of them have ended.
func shadedTimes(all faults.List) (times []float64) {
	for _, p := range all.Periods() {
		times = append(times, p.From.Seconds())
		if p.Until != faults.Forever {
			times = append(times, p.Until.Seconds())
		}
	}
	return times
}

func (p *plots) latencies(w io.Writer) error {
	scale := p.latencyScale()
	var all []series
	for _, l := range p.lines {
		s := series{colour: l.colour, dot: 1.5}
		drawn := map[[2]int]bool{} // pixels that already have a dot
		for i, ms := range l.ms {
			y := scale.At(ms)
			if pixel := [2]int{int(l.seconds[i] / p.end * widthPx), int(y * heightPx)}; !drawn[pixel] {
				drawn[pixel] = true
				s.add(l.seconds[i], y)
			}
		}
		all = append(all, s)
	}
	return p.draw(w, "latency (ms)", scale, all, p.lines, "")
}

// quantiles lists the quantiles in Jepsen's chart, each with the width of its
// line.
var quantiles = []struct{ share, width float64 }{{0.5, 3}, {0.95, 2}, {0.99, 1.3}, {1, 0.6}}

// latencyQuantiles draws quantiles of the latencies of successful operations over time.
func (p *plots) latencyQuantiles(w io.Writer) error {
	scale := p.latencyScale()
	var all []series
	succeeded := slices.DeleteFunc(slices.Clone(p.lines), func(l *line) bool { return l.outcome != history.OK })
	for _, l := range succeeded {
		windows := make([][]float64, p.windows())
		for i, ms := range l.ms {
			at := p.window(l.seconds[i])
			windows[at] = append(windows[at], ms)
		}

		for _, q := range quantiles {
			s := series{colour: l.colour, width: q.width, dot: q.width}
			for i, ms := range windows {
				if len(ms) > 0 {
					slices.Sort(ms)
					rank := min(int(float64(len(ms))*q.share), len(ms)-1)
					s.add(p.middle(i), scale.At(ms[rank]))
				}
			}
			all = append(all, s)
		}
	}
	return p.draw(w, "latency (ms)", scale, all, succeeded, "quantiles from thick to thin: 0.5, 0.95, 0.99, 1")
}

func (p *plots) rates(w io.Writer) error {
	high := 0.0
	perSecond := make([][]float64, len(p.lines))
	for i, l := range p.lines {
		perSecond[i] = make([]float64, p.windows())
		for at, ms := range l.ms {
			rate := &perSecond[i][p.window(min(l.seconds[at]+ms/1000, p.end))]
			*rate += float64(p.windows()) / p.end
			high = max(high, *rate)
		}
	}

	scale := chart.LinearScale(high, 6, 0, 1)
	var all []series
	for i, l := range p.lines {
		s := series{colour: l.colour, width: 1.5}
		for at, rate := range perSecond[i] {
			s.add(p.middle(at), scale.At(rate))
		}
		all = append(all, s)
	}
	return p.draw(w, "operations per second", scale, all, p.lines, "")
}

// windows returns the number of intervals into which the time axis is divided.
// Each is about a second long, or longer in long runs.
func (p *plots) windows() int { return min(int(math.Ceil(p.end)), 60) }

func (p *plots) window(seconds float64) int {
	return min(int(seconds/p.end*float64(p.windows())), p.windows()-1)
}

func (p *plots) middle(window int) float64 {
	return (float64(window) + 0.5) * p.end / float64(p.windows())
}

// latencyFloorMs is the lowest latency on the logarithmic scale.
const latencyFloorMs = 0.01

// latencyScale returns a scale that maps latencies to heights from 0 to 1.
func (p *plots) latencyScale() chart.Scale {
	low := math.Inf(1)
	high := latencyFloorMs
	for _, l := range p.lines {
		for _, ms := range l.ms {
			low = min(low, max(ms, latencyFloorMs))
			high = max(high, ms)
		}
	}
	return chart.LogScale(min(low, high), high, 0, 1)
}

// draw plots the series on the given scale and writes the chart as a PNG. The
// legend shows the labels of lines, followed by note.
func (p *plots) draw(w io.Writer, unit string, scale chart.Scale, all []series, lines []*line, note string) error {
	c := newCanvas(widthPx, heightPx)
	pointAt := func(seconds, height float64) point {
		return point{leftPx + seconds/p.end*(rightPx-leftPx), bottomPx - height*(bottomPx-topPx)}
	}

	for i := 0; i < len(p.faulty); i += 2 {
		to := p.end
		if i+1 < len(p.faulty) {
			to = p.faulty[i+1]
		}
		c.rectangle(pointAt(p.faulty[i], 1), pointAt(to, 0))
	}
	c.fill(rgb("#e8e8e8"))

	for _, v := range scale.Ticks {
		at := pointAt(0, scale.At(v))
		label := chart.Number(v)
		c.line([]point{at, pointAt(p.end, scale.At(v))}, 1)
		c.text(label, point{at.x - 6 - float64(glyphPx*len(label)), at.y + 5}, color.Black)
	}
	for _, v := range chart.LinearScale(p.end, 10, 0, 1).Ticks {
		if label := chart.Number(v); v <= p.end {
			c.line([]point{pointAt(v, 0), pointAt(v, 1)}, 1)
			c.text(label, point{pointAt(v, 0).x - float64(glyphPx*len(label))/2, bottomPx + 18}, color.Black)
		}
	}
	c.fill(rgb("#dddddd"))

	for _, s := range all {
		var points []point
		for i, at := range s.seconds {
			points = append(points, pointAt(at, s.values[i]))
			c.dot(points[i], s.dot)
		}
		if s.width > 0 && len(points) > 0 {
			c.line(points, s.width)
		}
		c.fill(s.colour)
	}

	if !slices.ContainsFunc(all, func(s series) bool { return len(s.seconds) > 0 }) {
		note = "no operations"
	}
	c.text("time (s)", point{(leftPx + rightPx - 8*glyphPx) / 2, heightPx - 10}, color.Black)
	x := c.text(unit, point{10, topPx - 30}, color.Black)
	for _, l := range lines {
		x = c.text(l.label(), point{x + 2*glyphPx, topPx - 30}, l.colour)
	}
	c.text(note, point{x + 2*glyphPx, topPx - 30}, color.Black)
	return c.write(w)
}
