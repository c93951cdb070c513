package series

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"eddy/internal/text/jsontext"
	"eddy/testbench/show/internal/chart"
	"eddy/workload/history"
	"eddy/workload/report"
)

// ordinaryErrors are the errors with which a working store replies to some requests.
var ordinaryErrors = []string{"key-does-not-exist", "key-already-exists", "precondition-failed"}

// errorName returns the name of an operation's error, without its details. It is empty for an ordinary error.
func errorName(op *history.Op) string {
	name, isText := jsontext.Text(op.Error)
	if !isText {
		name, _ = jsontext.Text(element(op.Error, 0))
	}
	name, _, _ = strings.Cut(strings.TrimPrefix(name, "indeterminate: "), ": ")
	if slices.Contains(ordinaryErrors, name) {
		return ""
	}
	return report.Clip(cmp.Or(name, "error"))
}

// failures shows the requests that failed or timed out, from their invocation to their completion. Those with the same
// node and error share a span, unless more than a thousandth of the drawn time lies between them.
func (b *builder) failures() chart.Chart {
	byNode, total := make(rowSet), 0
	b.eachCompletion(func(op *history.Op, began int64) {
		if op.Type == history.OK || op.Error == nil || b.NodeOf == nil {
			return
		}
		if name := errorName(op); name != "" {
			r := byNode.of(b.NodeOf(op.Process), "")
			r.Spans, total = append(r.Spans, chart.Span{From: began, To: op.Time.Microseconds(), Class: name}), total+1
		}
	})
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
	return chart.Chart{Kind: chart.Bands, Title: "requests that failed or timed out", Note: report.Grouped(total) + " in all.", Rows: rows}
}
