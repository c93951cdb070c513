package series

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"sort"
	"strconv"

	"eddy/internal/show/picture"
	"eddy/trace"
	"eddy/workload/report"
)

// set appends a point to a row. Unless the row has samples, it replaces a point at the same time, and is omitted if it
// repeats the previous value.
func set(r *picture.Row, at int64, v picture.Value) {
	n := len(r.At)
	if !r.Samples && n > 0 && r.At[n-1] >= at {
		n--
		at = r.At[n]
		r.At = r.At[:n]
		r.Values = r.Values[:n]
	}

	if r.Samples || n == 0 || differ(r.Values[n-1], v) {
		r.At = append(r.At, at)
		r.Values = append(r.Values, v)
	}
}

// differ reports whether two values are different. Unknown values are equal to each other.
func differ(a, b picture.Value) bool {
	return a != b && (a.Known() || b.Known())
}

// after returns the index of a row's first point after a time.
func after(r *picture.Row, at int64) int {
	return sort.Search(len(r.At), func(i int) bool { return r.At[i] > at })
}

// valueAt returns the latest value of a row at a time.
func valueAt(r *picture.Row, at int64) picture.Value {
	if i := after(r, at); i > 0 {
		return r.Values[i-1]
	}
	return picture.Unknown()
}

// peak returns the value of a row that is furthest from 0, and its time.
func peak(r *picture.Row) (most picture.Value, at int64) {
	for i, v := range r.Values {
		if size(v) > size(most) {
			most = v
			at = r.At[i]
		}
	}
	return most, at
}

func size(v picture.Value) float64 { return math.Abs(float64(v)) }

func words(v picture.Value) string {
	if size(v) < math.MaxInt32 && v >= 0 && v == picture.Value(int(v)) {
		return report.Grouped(int(v))
	}
	return strconv.FormatFloat(float64(v), 'f', -1, 64)
}

// rowSet holds rows by the name of their holder, and by peer. The peer may be empty.
type rowSet map[[2]string]*picture.Row

func (s rowSet) of(h holder, peer string) *picture.Row {
	key := [2]string{h.name(), peer}
	r := s[key]
	if r == nil {
		r = &picture.Row{Name: h.name(), Node: h.node, Peer: peer}
		if peer != "" {
			r.Name += " → " + peer
		}
		s[key] = r
	}
	return r
}

func (s rowSet) sorted() (rows []picture.Row) {
	byName := func(a, b [2]string) int {
		return cmp.Or(trace.CompareNames(a[0], b[0]), trace.CompareNames(a[1], b[1]))
	}
	for _, key := range slices.SortedFunc(maps.Keys(s), byName) {
		rows = append(rows, *s[key])
	}
	return rows
}

// largestFirst sorts rows in descending order of the magnitude of their peak values.
func largestFirst(rows []picture.Row) {
	peaks := make(map[string]float64)
	for i := range rows {
		most, _ := peak(&rows[i])
		peaks[rows[i].Name] = size(most)
	}
	slices.SortStableFunc(rows, func(a, b picture.Row) int { return cmp.Compare(peaks[b.Name], peaks[a.Name]) })
}

// pointsMax is the number of points that a chart with 25 or more rows may have. With it, the page's size and speed do
// not depend on the length of the run.
const pointsMax = 150_000

// fit limits a chart to the part of the run that is drawn, and to rowsMax and pointsMax.
func (b *builder) fit(c *picture.Chart) {
	switch {
	case c.Note == "":
	case b.IsPrefix:
		c.Note = "In the traced part of the run: " + c.Note
	case b.IsPart:
		c.Note = "In the whole run: " + c.Note
	}

	if len(c.Rows) > rowsMax {
		largestFirst(c.Rows)
		c.Note += fmt.Sprintf(" Only %d of %d rows are drawn.", rowsMax, len(c.Rows))
		c.Rows = c.Rows[:rowsMax]
	}

	from := b.From.Microseconds()
	outside := func(s picture.Span) bool { return s.To < from || s.From > b.end }
	c.Marks = slices.DeleteFunc(c.Marks, outside)

	limit := pointsMax / max(25, len(c.Rows))
	thinned := false
	for i := range c.Rows {
		r := &c.Rows[i]
		r.Spans = slices.DeleteFunc(r.Spans, outside)
		b.addHits(r)

		first := max(0, after(r, from)-1)
		end := after(r, b.end)
		r.At = r.At[first:end]
		r.Values = r.Values[first:end]
		if len(r.At) > limit {
			thin(r, limit)
			thinned = true
		}
	}
	if thinned {
		c.Note += " Of points close together, only the extremes are drawn; --between shows all."
	}
}

// addHits adds the faults that affected a link to its row. It does nothing for other rows.
func (b *builder) addHits(r *picture.Row) {
	if r.Peer == "" {
		return
	}

	for _, f := range b.Faults {
		hitsNode := len(f.Nodes) > 0 && f.Hinders(r.Node, r.Peer)
		if f.Cuts(r.Node, r.Peer) || hitsNode {
			until := min(f.Until.Microseconds(), b.end)
			r.Hits = append(r.Hits, picture.Span{From: f.From.Microseconds(), To: until, Class: f.Kind})
		}
	}
}

// thin reduces a row to at most limit points. Of each group of successive points it keeps the lowest, the highest and
// the last, and the one that lasts longest, so that peaks and plateaus remain exact.
func thin(r *picture.Row, limit int) {
	var at []int64
	var values []picture.Value
	group := 1 + len(r.At)/(limit/5)
	for from := 0; from < len(r.At); from += group {
		last := min(from+group, len(r.At)) - 1
		for _, i := range keptPoints(r, from, last) {
			at = append(at, r.At[i])
			values = append(values, r.Values[i])
		}
	}

	r.At = at
	r.Values = values
}

// keptPoints returns the sorted indices of the points that [thin] keeps of those from first to last, inclusive.
func keptPoints(r *picture.Row, first, last int) []int {
	lasts := func(i int) int64 { return r.At[min(i+1, len(r.At)-1)] - r.At[i] }

	low := first
	high := first
	long := first
	for i := first; i <= last; i++ {
		if r.Values[i] < r.Values[low] || !r.Values[low].Known() {
			low = i
		}
		if r.Values[i] > r.Values[high] || !r.Values[high].Known() {
			high = i
		}
		if lasts(i) > lasts(long) {
			long = i
		}
	}

	kept := []int{low, high, long, min(long+1, last), last}
	slices.Sort(kept)
	return slices.Compact(kept)
}
