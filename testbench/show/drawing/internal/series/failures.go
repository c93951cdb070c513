package series

import (
	"cmp"
	"fmt"
	"slices"

	"eddy/internal/model"
	"eddy/testbench/show/internal/chart"
	"eddy/workload/report"
)

// failures shows the operations that got no result, from their invocation to their completion. Those with the same node
// and error share a span, unless more than a thousandth of the drawn time lies between them.
func (b *builder) failures() chart.Chart {
	byNode, outcomes := make(rowSet), make(map[model.Outcome]int)
	for i := range b.Operations {
		if op := &b.Operations[i]; op.Unserved() && op.Node != "" {
			r := byNode.of(holder{node: op.Node}, "")
			until := min(op.Ended, max(b.To, op.Began))
			r.Spans = append(r.Spans, chart.Span{From: op.Began.Microseconds(), To: until.Microseconds(), Class: report.Clip(cmp.Or(op.Error, "error"))})
			outcomes[op.Outcome]++
		}
	}
	rows, gap := byNode.sorted(), (b.end-b.From.Microseconds())/1000
	for i := range rows {
		single := rows[i].Spans
		slices.SortFunc(single, func(x, y chart.Span) int { return cmp.Or(cmp.Compare(x.Class, y.Class), cmp.Compare(x.From, y.From)) })
		var merged []chart.Span
		for len(single) > 0 {
			s, n := single[0], 1
			for ; n < len(single) && single[n].Class == s.Class && single[n].From <= s.To+gap; n++ {
				s.To = max(s.To, single[n].To)
			}
			s.Text = fmt.Sprintf("%s × %s", report.Grouped(n), s.Class)
			merged, single = append(merged, s), single[n:]
		}
		slices.SortStableFunc(merged, func(x, y chart.Span) int { return cmp.Compare(x.From, y.From) })
		rows[i].Spans = merged
	}
	note := fmt.Sprintf("%s in all: %s failed, and %s unknown. Errors that follow from the data, such as a missing key, are left out.", report.Grouped(outcomes[model.Failed]+outcomes[model.Unknown]),
		report.Grouped(outcomes[model.Failed]), report.Grouped(outcomes[model.Unknown]))
	return chart.Chart{Kind: chart.Bands, Title: "requests that failed or have an unknown outcome", Note: note, Rows: rows}
}
