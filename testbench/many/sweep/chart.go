package sweep

import (
	"bytes"
	_ "embed"
	"fmt"
	"io"
	"math"
	"slices"
	"strings"

	"eddy/testbench/chart"
)

// The size of a panel, in pixels at its natural size, which fits a telephone, and the place of the plot in it.
const (
	panelWidth  = 380.0
	panelHeight = 320.0
	plotLeft    = 44.0
	plotRight   = 372.0
	plotTop     = 30.0
	plotBottom  = 274.0
	pointRadius = 4.0
	listLine    = 16.0
	listRunes   = 110 // of a line; more do not fit
)

// SVG draws the sweep: messages per op against the median and against the maximum latency. Points have the numbers of a
// list below, the best first. The tooltip of a point has all its figures. The image needs no script or other file, and
// supports light and dark mode.
func (s Sweep) SVG(w io.Writer, title string, targets Targets) error {
	if curves := new(bytes.Buffer); s.curves(curves) {
		_, err := curves.WriteTo(w)
		return err
	}
	d := s.drawing(targets)
	d.page.Open(2*panelWidth, panelHeight+listLine*float64(len(d.order)+2), "Messages per op against latency", chart.Style(styleSheet))
	median, most := s.latencies()
	d.panel(0, median)
	d.panel(panelWidth, most)
	y := panelHeight + listLine
	d.page.Text("faint", 8, y, abbreviated(title))
	for n, i := range d.order {
		y += listLine
		d.page.Text("listed", 8, y, abbreviated(fmt.Sprintf("%d  %s", n+1, s.label(&s.Rows[i]))))
	}
	_, err := d.page.WriteTo(w)
	return err
}

//go:embed chart.css
var styleSheet string

type drawing struct {
	Sweep
	targets Targets
	order   []int // of the rows, the best first
	page    chart.Page
}

func (s Sweep) drawing(targets Targets) *drawing {
	return &drawing{Sweep: s, targets: targets, order: s.ranked()}
}

func abbreviated(text string) string {
	if all := []rune(text); len(all) > listRunes {
		return string(all[:listRunes-1]) + "…"
	}
	return text
}

// mark is a point of the chart. Configurations at the same place share one.
type mark struct {
	x, y    float64
	row     *Row
	numbers []int
}

// panel draws messages per op against a latency, from a left edge on.
func (d *drawing) panel(left float64, latency Figure) {
	d.page.Panel(left+plotLeft, plotTop, plotRight-plotLeft, plotBottom-plotTop)
	d.page.Text("strong", left+plotLeft, plotTop-10, latency.String()+latency.unit())
	d.page.Text("faint end", left+plotRight, plotBottom+36, "messages between nodes per op")
	var shown []mark
	var messages, times []float64
	for n, i := range d.order {
		r := &d.Rows[i]
		x, y := r.typical(MessagesPerOp), r.typical(latency)
		if !math.IsNaN(x + y) {
			shown = append(shown, mark{x, y, r, []int{n + 1}})
			messages, times = append(messages, x), append(times, y)
		}
	}
	if len(shown) == 0 {
		d.page.Text("faint", left+plotLeft+8, plotTop+24, "nothing measured")
		return
	}
	x := chart.ScaleFor(messages, d.targets[MessagesPerOp], left+plotLeft, left+plotRight)
	y := chart.ScaleFor(times, d.targets[latency], plotBottom, plotTop)
	d.region(x, y, latency)
	for _, v := range x.Ticks {
		d.page.Line("grid", x.At(v), plotTop, x.At(v), plotBottom)
		if x.Labelled(v) {
			d.page.Text("small middle", x.At(v), plotBottom+16, chart.Number(v))
		}
	}
	d.page.Rows(y, left+plotLeft, left+plotRight, chart.Number)
	var marks []mark
	for _, m := range shown {
		m.x, m.y = x.At(m.x), y.At(m.y)
		same := slices.IndexFunc(marks, func(o mark) bool { return math.Hypot(o.x-m.x, o.y-m.y) < pointRadius })
		if same >= 0 {
			marks[same].numbers = append(marks[same].numbers, m.numbers...)
			continue
		}
		marks = append(marks, m)
	}
	for _, m := range marks {
		d.point(m)
	}
	d.labels(marks, box{left + plotLeft, plotTop, left + plotRight, plotBottom})
}

// region shades the area within the targets.
func (d *drawing) region(x, y chart.Scale, latency Figure) {
	most, longest := d.targets[MessagesPerOp], d.targets[latency]
	if most == 0 || longest == 0 || most < x.Low || longest < y.Low {
		return
	}
	d.page.Printf(`<rect class="target" x="%.1f" y="%.1f" width="%.1f" height="%.1f"><title>%s</title></rect>`+"\n", x.From, y.At(longest), x.At(most)-x.From, y.From-y.At(longest),
		chart.Escaped(fmt.Sprintf("targets: under %g messages per op and %g ms", most, longest)))
}

func (d *drawing) point(m mark) {
	class := "point"
	if m.numbers[0] == 1 {
		class = "point best"
	}
	if m.row.Failed > 0 {
		class = "point invalid"
	}
	lines := []string{numbered(m.numbers) + "  " + d.label(m.row)}
	for _, f := range d.measured() {
		lines = append(lines, fmt.Sprintf("%s %s%s", f, m.row.Figures[f], f.unit()))
	}
	lines = append(lines, m.row.note())
	d.page.Printf(`<circle class="%s" cx="%.1f" cy="%.1f" r="%g"><title>%s</title></circle>`+"\n", class, m.x, m.y, pointRadius, chart.Escaped(strings.TrimSpace(strings.Join(lines, "\n"))))
}

// numbered lists numbers, such as "1, 4–6".
func numbered(numbers []int) string {
	var parts []string
	for from := 0; from < len(numbers); {
		to := from
		for to+1 < len(numbers) && numbers[to+1] == numbers[to]+1 {
			to++
		}
		part := fmt.Sprint(numbers[from])
		if to > from {
			part += fmt.Sprintf("–%d", numbers[to])
		}
		parts, from = append(parts, part), to+1
	}
	return strings.Join(parts, ", ")
}

type box struct{ left, top, right, bottom float64 }

func (b box) meets(o box) bool {
	return b.left < o.right && o.left < b.right && b.top < o.bottom && o.top < b.bottom
}

// labels writes the numbers of each point at the nearest free place, with a line to the point if it is not next to it.
func (d *drawing) labels(marks []mark, panel box) {
	var taken []box
	for _, m := range marks {
		taken = append(taken, box{m.x - pointRadius, m.y - pointRadius, m.x + pointRadius, m.y + pointRadius})
	}
	for _, m := range marks {
		text := numbered(m.numbers)
		b, joined := free(taken, m.x, m.y, labelWidth(text), panel)
		taken = append(taken, b)
		if joined {
			d.page.Printf(`<path class="leader" d="M%.1f,%.1fL%.1f,%.1f"/>`, m.x, m.y, min(max(m.x, b.left), b.right), min(max(m.y, b.top), b.bottom))
		}
		d.page.Printf(`<text class="beside" x="%.1f" y="%.1f">%s</text>`+"\n", b.left+labelMargin, b.bottom-2, text)
	}
}

const (
	labelHeight = 11.0
	labelMargin = 1.0
	labelReach  = 120.0 // from its point
)

// labelWidth estimates the width of a label with its margins.
func labelWidth(text string) float64 { return 5.8*float64(len([]rune(text))) + 2*labelMargin }

// free finds the nearest free place for a label, within a panel, or the one that overlaps the fewest others. joined
// reports whether the label is so far away that it needs a line to its point.
func free(taken []box, x, y, width float64, panel box) (place box, joined bool) {
	fewest := math.MaxInt
	for distance := pointRadius + 1; distance <= labelReach; distance += 4 {
		// Left and below first: the better points lie there, and fewer of them.
		for _, side := range []struct{ x, y float64 }{{-1, 1}, {1, 1}, {-1, -1}, {1, -1}, {1, 0}, {-1, 0}, {0, 1}, {0, -1}} {
			b := box{left: x + side.x*distance - width/2*(1-side.x), top: y + side.y*distance - labelHeight/2*(1-side.y)}
			b.right, b.bottom = b.left+width, b.top+labelHeight
			if b.left < panel.left || b.right > panel.right || b.top < panel.top || b.bottom > panel.bottom {
				continue
			}
			covered := 0
			for _, t := range taken {
				if b.meets(t) {
					covered++
				}
			}
			if covered < fewest {
				fewest, place, joined = covered, b, distance > 3*pointRadius
			}
			if covered == 0 {
				return place, joined
			}
		}
	}
	return place, joined
}
