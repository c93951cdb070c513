package slowest

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"time"

	"eddy/internal/stored/model"
	"eddy/internal/traceview/critical"
	"eddy/internal/traceview/timeline"
	"eddy/workload/report"
)

// WriteText writes a table of the requests, and the largest item of each.
func (r *Report) WriteText(w io.Writer) error {
	p := timeline.NewPrinter(w)
	if len(r.Requests) == 0 && r.Omissions != "" {
		p.Line("No reply to a matching client request is recorded.")
	} else if len(r.Requests) == 0 {
		p.Line("No matching client request received a reply.")
	} else {
		count := ""
		if len(r.Requests) > 1 {
			count = report.Grouped(len(r.Requests)) + " "
		}
		p.Line("The %sslowest of %s", count, report.Plural(r.Answered+r.Late, "request", "requests"))
		p.Line("")
		p.Table(r.rows())
		p.Line("")
	}

	for _, request := range r.Requests {
		if s, steps := request.dominant(); s.Where != "" {
			total := timeline.Short(request.Parts[s.Part])
			if took := timeline.Short(s.Took); took != total {
				total += ", of which " + took
			}
			where := s.Where
			if steps > 1 {
				where += fmt.Sprintf(" (%d steps)", steps)
			}
			if s.Behind != "" {
				where += ", mostly behind " + s.Behind
			}
			p.Line("  %s: the largest part is %s, %s: %s", request.ID, s.Part, total, where)
		}
		for _, line := range request.Waits {
			p.Line("  %s: %s", request.ID, line)
		}
		if request.Late {
			p.Line("  %s: its client had timed out before the reply; outcome: %s", request.ID, request.Outcome)
		}
		if len(request.Faults) > 0 {
			p.Line("  %s: during %s", request.ID, request.Faults.Brief())
		}
	}

	if r.Late > 0 {
		p.Line("%s a reply only after the client had timed out.", report.Plural(r.Late, "request had", "requests had"))
	}
	if r.Unanswered > r.Late {
		p.Line("%s had no reply.", report.Plural(r.Unanswered-r.Late, "request", "requests"))
	}
	if r.Omissions != "" {
		p.Line("Requests may be missing, and time may be unexplained, because %s.", r.Omissions)
	} else if !r.Traced && len(r.Requests) > 0 {
		p.Line("The logs have no records of actors, so the time inside the nodes is not broken down.")
		p.Line("%s.", r.howToTrace)
	}
	return p.Err()
}

// rows returns the heading and the cells of the table. It omits the columns of rare parts that no request has.
func (r *Report) rows() [][]string {
	shown := slices.DeleteFunc(slices.Clone(critical.Parts), func(part critical.Part) bool {
		isRare := part == critical.Admission || part == critical.Held || part == critical.Pause
		hasPart := func(request *Request) bool { return request.Parts[part] > 0 }
		return isRare && !slices.ContainsFunc(r.Requests, hasPart)
	})

	rows := [][]string{{"request", "at", "latency"}}
	for _, part := range shown {
		rows[0] = append(rows[0], string(part))
	}

	for _, request := range r.Requests {
		name := request.ID + " " + report.ClipRunes(request.Type, 30) + " " + request.Node
		switch {
		case request.Late:
			name += " (too late)"
		case request.Rejected:
			name += " (rejected)"
		case request.Outcome == model.Failed || request.Outcome == model.Unknown:
			name += " (" + string(request.Outcome) + ")"
		}

		row := []string{name, report.Seconds(request.At), timeline.Short(request.Latency)}
		for _, part := range shown {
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

// dominant finds the largest part of the latency, sums its segments by their place, and returns the largest sum.
func (r *Request) dominant() (largest critical.Segment, steps int) {
	type sum struct {
		took  time.Duration
		steps int
	}
	sums := make(map[critical.Segment]sum)
	part := slices.MaxFunc(critical.Parts, func(a, b critical.Part) int { return cmp.Compare(r.Parts[a], r.Parts[b]) })

	for _, s := range r.Path {
		if s.Part != part {
			continue
		}
		key := critical.Segment{Part: s.Part, Where: s.Where}
		total := sum{sums[key].took + s.Took, sums[key].steps + 1}
		sums[key] = total
		if total.took > largest.Took {
			largest = key
			steps = total.steps
			largest.Took = total.took
		}
	}

	for _, s := range r.Path {
		if s.Part == largest.Part && s.Where == largest.Where && 2*s.Took > largest.Took {
			largest.Behind = s.Behind
		}
	}
	return largest, steps
}
