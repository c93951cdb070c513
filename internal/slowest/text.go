package slowest

import (
	"cmp"
	"io"
	"slices"

	"eddy/testbench/explain/timeline"
	"eddy/workload/report"
)

// WriteText writes a table of the requests, and the longest step of each.
func (r *Report) WriteText(w io.Writer) error {
	p := timeline.NewPrinter(w)
	if len(r.Requests) == 0 {
		p.Line("No request of a client matches and has a reply.")
	} else {
		p.Line("The %d slowest of %s requests", len(r.Requests), report.Grouped(r.Answered))
		p.Line("")
		p.Table(r.rows())
		p.Line("")
	}
	for _, request := range r.Requests {
		if len(request.Path) == 0 {
			continue
		}
		if s := slices.MaxFunc(request.Path, func(a, b Segment) int { return cmp.Compare(a.Took, b.Took) }); s.Where != "" {
			p.Line("  %s: the longest step is %s, %s: %s", request.ID, timeline.Short(s.Took), s.Part, s.Where)
		}
	}
	if r.Unanswered > 0 {
		p.Line("%s had no reply.", report.Plural(r.Unanswered, "request", "requests"))
	}
	if !r.Traced && len(r.Requests) > 0 {
		p.Line("The nodes did not record their actors. Run with --trace full to explain the time inside them.")
	}
	return p.Err()
}

func (r *Report) rows() [][]string {
	rows := [][]string{{"request", "at", "latency"}}
	for _, part := range parts {
		rows[0] = append(rows[0], string(part))
	}
	for _, request := range r.Requests {
		name := request.ID + " " + report.ClipRunes(request.Type, 30) + " " + request.Node
		row := []string{name, report.Seconds(request.At), timeline.Short(request.Latency)}
		for _, part := range parts {
			cell := "-"
			if took := request.Parts[part]; took > 0 {
				cell = timeline.Short(took)
			}
			row = append(row, cell)
		}
		rows = append(rows, row)
	}
	return rows
}
