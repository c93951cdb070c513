package series

import (
	"cmp"
	"fmt"
	"slices"

	"eddy/internal/show/picture"
	"eddy/internal/stored/model"
	"eddy/workload/report"
)

// failures shows the operations that were not served, from their invocation to their completion. Those with the same
// node and error share a span, unless more than a thousandth of the drawn time lies between them.
func (b *builder) failures() picture.Chart {
	byNode := make(rowSet)
	outcomes := make(map[model.Outcome]int)
	for i := range b.Operations {
		if op := &b.Operations[i]; op.Unserved() && op.Node != "" {
			r := byNode.of(holder{node: op.Node}, "")
			until := min(op.Ended, max(b.To, op.Began))
			r.Spans = append(r.Spans, picture.Span{
				From:  op.Began.Microseconds(),
				To:    until.Microseconds(),
				Class: report.Clip(cmp.Or(op.Error, "error")),
			})
			outcomes[op.Outcome]++
		}
	}

	rows := byNode.sorted()
	gap := (b.end - b.From.Microseconds()) / 1000
	for i := range rows {
		rows[i].Spans = mergeSpans(rows[i].Spans, gap)
	}

	failed := outcomes[model.Failed]
	unknown := outcomes[model.Unknown]
	note := fmt.Sprintf("%s in all: %s failed, and %s unknown. "+
		"Errors that follow from the data, such as a missing key, are left out.",
		report.Grouped(failed+unknown), report.Grouped(failed), report.Grouped(unknown))
	return picture.Chart{
		Kind:  picture.Bands,
		Title: "requests that failed or have an unknown outcome",
		Note:  note,
		Rows:  rows,
	}
}

// mergeSpans joins the spans of the same class that are at most gap apart, and labels each result with the number of
// spans in it. It reorders its argument, and returns spans that are sorted by time.
func mergeSpans(spans []picture.Span, gap int64) []picture.Span {
	slices.SortFunc(spans, func(x, y picture.Span) int {
		return cmp.Or(cmp.Compare(x.Class, y.Class), cmp.Compare(x.From, y.From))
	})

	var merged []picture.Span
	for len(spans) > 0 {
		s := spans[0]
		n := 1
		for ; n < len(spans) && spans[n].Class == s.Class && spans[n].From <= s.To+gap; n++ {
			s.To = max(s.To, spans[n].To)
		}
		s.Text = fmt.Sprintf("%s × %s", report.Grouped(n), s.Class)
		merged = append(merged, s)
		spans = spans[n:]
	}

	slices.SortStableFunc(merged, func(x, y picture.Span) int { return cmp.Compare(x.From, y.From) })
	return merged
}
