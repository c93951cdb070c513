package series

import (
	"math"
	"slices"
	"strconv"

	"eddy/internal/show/picture"
)

// number returns the number that a fact states: its Value, or else Last.
func (f fact) number() (v picture.Value, ok bool) {
	if f.value == "" {
		return picture.Value(f.last), true
	}
	x, err := strconv.ParseFloat(f.value, 64)
	return picture.Value(x), err == nil && math.Abs(x) < 1e300 // Differences stay finite, and NaN is no number.
}

func (t *topic) isNumeric() bool {
	hasValue := func(f fact) bool { return f.value != "" || f.last != 0 }
	isText := func(f fact) bool {
		_, ok := f.number()
		return !ok
	}
	return t.any(hasValue) && !t.any(isText)
}

// numberRows returns a row for each holder, or for each holder and peer.
func (b *builder) numberRows(t *topic) []picture.Row {
	rows := make(rowSet)
	for _, h := range b.holders(t) {
		peers := make(map[string]bool)
		for _, f := range b.factsOf(t, h) {
			if f.life != running {
				for peer := range peers {
					set(rows.of(h, peer), f.at, picture.Unknown())
				}
				continue
			}

			v, _ := f.number()
			peers[f.peer] = true
			set(rows.of(h, f.peer), f.at, v)
		}
	}
	return rows.sorted()
}

// number shows a number for each holder, or for each holder and peer.
func (b *builder) number(t *topic) picture.Chart {
	c := picture.Chart{Kind: picture.Lines, Title: t.name, Rows: b.numberRows(t)}
	if t.isShared() || t.any(func(f fact) bool { return f.peer != "" }) {
		c.Kind = picture.Amounts
		abridge(&c)
	} else {
		c.Note = b.agreement(c.Rows)
	}
	return c
}

// linksShown is the number of links, actors or latencies that a chart shows at first.
const linksShown = 8

// abridge makes a chart of many rows begin with the largest.
func abridge(c *picture.Chart) {
	if len(c.Rows) > linksShown {
		largestFirst(c.Rows)
		c.Brief = linksShown
	}
}

// count shows how many facts of a topic each node has recorded.
func (b *builder) count(t *topic, title string) picture.Chart {
	rows := make(rowSet)
	for _, node := range b.nodes {
		n := picture.Value(0)
		for _, f := range b.timeline(t, node) {
			if f.life == running {
				n++
				set(rows.of(holder{node: node}, ""), f.at, n)
			}
		}
	}
	return picture.Chart{Kind: picture.Lines, Title: title, Rows: rows.sorted()}
}

// sums shows the nodes' sums with the sum of the acknowledged adds, and then the differences.
func (b *builder) sums(title string, rows []picture.Row, acknowledged picture.Row) []picture.Chart {
	var behind []picture.Row
	for i := range rows {
		r := picture.Row{Name: rows[i].Name, Node: rows[i].Node}
		times := slices.Concat(rows[i].At, acknowledged.At)
		slices.Sort(times)
		for _, at := range times {
			set(&r, at, valueAt(&acknowledged, at)-valueAt(&rows[i], at))
		}
		behind = append(behind, r)
	}

	return []picture.Chart{
		b.sumLines(title, rows, behind, acknowledged),
		b.amounts(title+": acknowledged adds minus each node's sum", behind),
	}
}

// sumLines returns a chart of each node's sum. It marks the first time after a fault at which a node's sum equals the
// sum of the acknowledged adds. Reaching an earlier total would prove nothing, because later adds can make up for lost
// ones. Adds in flight can also hide a loss for a moment, so the chart has marks only if the rows in behind, which
// hold each node's difference from the acknowledged sum, end at 0.
func (b *builder) sumLines(title string, rows, behind []picture.Row, acknowledged picture.Row) picture.Chart {
	c := picture.Chart{
		Kind:  picture.Lines,
		Title: title,
		Note:  b.agreement(rows),
		Rows:  append([]picture.Row{acknowledged}, rows...),
	}
	if last, _ := ending(behind); len(last) == 0 || slices.Min(last) != 0 || slices.Max(last) != 0 {
		c.Note += " The sum of the acknowledged adds is " + words(valueAt(&acknowledged, never)) + "."
		return c
	}

	b.markRecovery(&c, "each had matched the acknowledged sum", func(p period) int64 {
		return allReach(behind, p, func(v picture.Value) bool { return v == 0 })
	})
	// Steady adds can prevent a match.
	c.Marks = slices.DeleteFunc(c.Marks, func(m picture.Span) bool { return m.Class == "never" })
	return c
}
