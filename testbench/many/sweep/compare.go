package sweep

import (
	"fmt"
	"math"
	"slices"
	"strings"
)

// change compares one metric of two rows, such as the same row in an earlier and a later sweep. If the runs of both
// rows are known, it compares them seed by seed. Otherwise it uses Welch's t test, with the smaller of the two rows'
// degrees of freedom.
func change(before, now *Row, f Figure) contrast {
	if len(before.Seeds) > 0 && len(now.Seeds) > 0 {
		if c := compared(before, now, f); c.n > 0 {
			return c
		}
	}
	x, y := *before.estimate(f), *now.estimate(f)
	if x.N == 0 || y.N == 0 {
		return contrast{}
	}
	old, u := f.log(before.typical(f))
	new, v := f.log(now.typical(f))
	c := contrast{n: min(x.N, y.N), mean: new - old}
	if math.Abs(c.mean) <= negligible {
		return contrast{n: c.n}
	}
	relative := func(e Estimate) float64 {
		if e.N < 2 {
			return varies
		}
		return e.err() / (e.Mean + about[f].step)
	}
	c.err = math.Hypot(max(relative(x), u/math.Sqrt(float64(x.N))), max(relative(y), v/math.Sqrt(float64(y.N))))
	return c
}

// Against returns a table that compares each row with the same row of an earlier sweep. Each line shows the metrics
// before and after, and whether the difference is significant. The probability that any of the reported differences is
// spurious is at most 5%.
func (s Sweep) Against(earlier Sweep) string {
	points := make(map[string]*Row)
	for _, i := range earlier.made() {
		points[earlier.key(earlier.Rows[i])] = &earlier.Rows[i]
	}
	var both [][2]*Row
	notes, alone := "", 0
	for _, i := range s.made() {
		if before := points[s.key(s.Rows[i])]; before != nil {
			both = append(both, [2]*Row{before, &s.Rows[i]})
			for _, n := range validity(before, &s.Rows[i]) {
				notes += wrapped(n.line(s.label(&s.Rows[i]), tableWidth), "  ")
			}
		} else {
			alone++
		}
	}
	var columns []column
	for a, axis := range s.Axes {
		c := column{heading: axis.Flag, left: true, wraps: true}
		for _, rows := range both {
			c.cells = append(c.cells, rows[1].Values[a])
		}
		columns = append(columns, c)
	}
	figures, changes := s.important(), make(map[Figure][]contrast)
	var chances []float64
	for _, f := range figures {
		for _, rows := range both {
			c := change(rows[0], rows[1], f)
			if changes[f] = append(changes[f], c); c.n > 0 && !c.same() {
				chances = append(chances, c.chance())
			}
		}
	}
	limit, _ := holm(chances, chance)
	for n, f := range figures {
		c := column{heading: f.heading(), left: true}
		for i, rows := range both {
			c.cells = append(c.cells, changed(f, rows[0].typical(f), rows[1].typical(f), changes[f][i], limit))
		}
		if n > 0 && least(append(columns, c)) > tableWidth {
			break
		}
		columns = append(columns, c)
	}
	text := notes
	if len(both) > 0 {
		text = aligned(columns) + notes
	}
	if alone > 0 {
		text += fmt.Sprintf("  configurations missing from the earlier sweep: %d\n", alone)
	}
	return text
}

// changed describes a change in a metric. The change is significant if its p-value is at most limit.
func changed(f Figure, before, now float64, c contrast, limit float64) string {
	switch {
	case c.n == 0 || math.IsNaN(before) || math.IsNaN(now):
		return "-"
	case c.same():
		return number(now) + " same"
	}
	text := fmt.Sprintf("%s → %s ", number(before), number(now))
	switch {
	case c.chance() > limit:
		return text + "unsure"
	case c.mean > 0 == about[f].rises:
		return text + "better"
	}
	return text + "worse"
}

func validity(before, now *Row) []note {
	switch {
	case now.Failed > 0 && before.Failed == 0:
		return []note{{text: "now invalid: " + now.Failure, whole: true}}
	case now.Failed == 0 && before.Failed > 0:
		return []note{{text: "now valid"}}
	}
	return now.mistakes()
}

// key identifies a row by its flags, regardless of the order of the axes. If the test and the strategy have flags of
// the same name, those flags keep their relative order.
func (s Sweep) key(r Row) string {
	var flags []string
	for i, axis := range s.Axes {
		flags = append(flags, axis.Flag+"="+r.Values[i])
	}
	slices.SortStableFunc(flags, func(a, b string) int {
		return strings.Compare(a[:strings.IndexByte(a, '=')], b[:strings.IndexByte(b, '=')])
	})
	return strings.Join(flags, "\x00")
}
