package series

import (
	"fmt"
	"math"
	"slices"

	"eddy/internal/show/picture"
	"eddy/internal/workloadkit/faults"
)

// This file describes charts in words: their peaks, their ends, and how long the nodes took to recover from faults.

const never = math.MaxInt64

type period struct{ from, to int64 }

// calmPeriods returns the periods that begin when the last active fault ends, and end with the next fault.
func calmPeriods(all faults.List) (calm []period) {
	active := all.Periods()
	for i, p := range active {
		if i+1 < len(active) {
			calm = append(calm, period{p.Until.Microseconds(), active[i+1].From.Microseconds()})
		} else if p.Until != faults.Forever {
			calm = append(calm, period{p.Until.Microseconds(), never})
		}
	}
	return calm
}

// markRecovery marks each calm period up to the time that recovered returns. verb describes the state from then on,
// such as "caught up".
func (b *builder) markRecovery(c *picture.Chart, verb string, recovered func(period) int64) {
	for _, p := range b.calm {
		if at := recovered(p); at < p.to {
			c.Marks = append(c.Marks, picture.Span{From: p.from, To: at, Text: verb + " after " + seconds(at-p.from)})
		} else if p.from < b.end && (p.to <= b.end || !b.IsPrefix) {
			until := min(p.to, b.end)
			c.Marks = append(c.Marks, picture.Span{From: p.from, To: until, Text: "not " + verb, Class: "never"})
		}
	}
}

// allReach returns the time in a period by which each row has had a value that satisfies a condition.
func allReach(rows []picture.Row, p period, reached func(picture.Value) bool) int64 {
	latest := p.from
	for i := range rows {
		r := &rows[i]
		k := after(r, p.from)
		if k > 0 && !r.Samples {
			k--
		}
		for k < len(r.At) && r.At[k] < p.to && !reached(r.Values[k]) {
			k++
		}

		if k == len(r.At) {
			return never
		}
		latest = max(latest, r.At[k])
	}
	return latest
}

// allEqual returns the first time in a period at which all rows have the same value.
func allEqual(rows []picture.Row, p period) int64 {
	for at := p.from; at < p.to; {
		equal := true
		next := int64(never)
		for i := range rows {
			equal = equal && valueAt(&rows[i], at) == valueAt(&rows[0], at)
			if k := after(&rows[i], at); k < len(rows[i].At) {
				next = min(next, rows[i].At[k])
			}
		}

		if equal {
			return at
		}
		at = next
	}
	return never
}

// ending returns the last values of the rows, and the time from which none of them changes.
func ending(rows []picture.Row) (values []picture.Value, since int64) {
	for _, r := range rows {
		if n := len(r.At); n > 0 && r.Values[n-1].Known() {
			values = append(values, r.Values[n-1])
			since = max(since, r.At[n-1])
		}
	}
	return values, since
}

// from describes the time from which something holds. It relates that to the last fault or the last update, whichever
// is later.
func (b *builder) from(at int64) string {
	since := b.lastUpdate
	event := "the last update"
	if n := len(b.calm); n > 0 && b.calm[n-1].from >= since && b.calm[n-1].from < at {
		since = b.calm[n-1].from
		event = "a fault ended"
	}

	if since == 0 || since >= at {
		return "from " + seconds(at) + " on"
	}
	return fmt.Sprintf("from %s on, %s after %s", seconds(at), seconds(at-since), event)
}

const alwaysZero = "Always 0."

// peakNote describes the largest value of the rows.
func peakNote(rows []picture.Row) string {
	note := alwaysZero
	var most picture.Value
	for i := range rows {
		if v, at := peak(&rows[i]); size(v) > size(most) {
			most = v
			note = fmt.Sprintf("Peak: %s, for %s at %s.", words(v), rows[i].Name, seconds(at))
		}
	}
	return note
}

// amounts returns a chart of amounts that should fall to 0, with a note on its peak and its end.
func (b *builder) amounts(title string, rows []picture.Row) picture.Chart {
	c := picture.Chart{Kind: picture.Amounts, Title: title, Rows: rows, Note: peakNote(rows)}
	last, since := ending(rows)
	nonZero := len(slices.DeleteFunc(slices.Clone(last), func(v picture.Value) bool { return v == 0 }))
	switch {
	case c.Note == alwaysZero:
	case nonZero > 0:
		c.Note += fmt.Sprintf(" In the end, %d of %d are not 0.", nonZero, len(last))
	case !rows[0].Samples:
		c.Note += " All are 0 " + b.from(since) + "."
	}
	return c
}

// agreement describes whether the rows end with the same value.
func (b *builder) agreement(rows []picture.Row) string {
	last, since := ending(rows)
	switch {
	case len(last) < 2:
		return ""
	case slices.Min(last) != slices.Max(last):
		return fmt.Sprintf("The nodes end between %s and %s.", words(slices.Min(last)), words(slices.Max(last)))
	case rows[0].Samples:
		return "The last read of each node returns " + words(last[0]) + "."
	}
	return fmt.Sprintf("All agree on %s %s.", words(last[0]), b.from(since))
}
