package sweep

import (
	"fmt"
	"slices"
	"strings"

	"eddy/workload/report"
)

// Table returns the sweep as text for a terminal: first what won, then a row per point, the best first, then what there
// is to say about single points.
func (s Sweep) Table() string {
	t := s.table(tableWidth)
	text := aligned(t.columns)
	if len(t.left) > 0 {
		text += wrapped("Also measured (see --csv or --html): "+strings.Join(t.left, ", ")+".", "")
	}
	if headline := s.Headline(); headline != "" {
		text = wrapped(headline, "") + "\n" + text
	}
	return text + s.notes(t.order)
}

// notes returns what there is to say about single points.
func (s Sweep) notes(order []int) (text string) {
	for _, i := range order {
		text += s.noted(s.Rows[i], s.Rows[i].note())
	}
	return text + s.skipped()
}

// table is what terminals and pages show of a sweep.
type table struct {
	order   []int // of the rows, the best first
	columns []column
	left    []string // names of the figures for which there is no room
}

// axesWidth is how much of a table's width the flags get, if they need it, before less important figures.
const axesWidth = 26

// table returns the ranks, the flags, and as many figures as fit beside them, the most important first. Beside the
// objective stands its ratio to that of the baseline. A figure with a bound says if the row misses it, or may do so.
func (s Sweep) table(width int) table {
	standings, _ := s.Standings()
	t := table{order: s.ranked()}
	add := func(c column, cell func(i int) string) {
		for _, i := range t.order {
			c.cells = append(c.cells, cell(i))
		}
		t.columns = append(t.columns, c)
	}
	several := len(t.order) > 1
	if several && standings[t.order[0]].Last > 0 && s.unranked() == "" {
		add(column{heading: "rank", left: true}, func(i int) string { return standings[i].text(s.Goal.Bounds == nil) })
	}
	for a, axis := range s.Axes {
		add(column{heading: axis.Flag, left: true, wraps: true}, func(i int) string { return s.Rows[i].Values[a] })
	}
	busiest := column{heading: "busiest", left: true}
	for _, i := range t.order {
		if path, share := s.Rows[i].hottest(); path != "" {
			busiest.cells = append(busiest.cells, fmt.Sprintf("%s %.0f %%", report.OneLine(path), 100*share))
		}
	}
	if len(busiest.cells) == len(t.order) && len(t.order) > 0 {
		width -= busiest.width() + 2
	}
	for n, f := range s.important() {
		if n > 0 && several && !slices.Contains(s.Goal.figures(), f) && s.uniform(f) {
			t.left = append(t.left, f.label())
			continue
		}
		before := len(t.columns)
		heading, kept := about[f].heading+f.unit(), func(int) string { return "" }
		if b := slices.IndexFunc(s.Goal.Bounds, func(b Bound) bool { return b.Figure == f }); b >= 0 {
			heading += "\n" + strings.TrimSpace(s.Goal.Bounds[b].limit())
			kept = func(i int) string { return map[int]string{-1: " no", 0: " maybe"}[s.Goal.Bounds[b].surely(&s.Rows[i])] }
		}
		widest := 0
		for _, i := range t.order {
			widest = max(widest, len(kept(i)))
		}
		add(column{heading: heading}, func(i int) string {
			switch e := s.Rows[i].Figures[f]; {
			case e.N == 0:
				return "-"
			case !several:
				e.Mean = s.Rows[i].typical(f)
				return e.String() + kept(i)
			}
			return fmt.Sprintf("%s%-*s", number(s.Rows[i].typical(f)), widest, kept(i))
		})
		if n == 0 && several && s.unranked() == "" {
			add(column{heading: "ratio"}, func(i int) string {
				if i == s.Baseline {
					return "baseline"
				}
				return standings[i].Against[f].String()
			})
		}
		if n > 0 && least(t.columns) > width {
			t.columns, t.left = t.columns[:before], append(t.left, f.label())
		}
	}
	if len(busiest.cells) == len(t.order) && len(t.order) > 0 {
		t.columns = append(t.columns, busiest)
	}
	return t
}

// uniform reports whether the table would show the same value of a figure in every row.
func (s Sweep) uniform(f Figure) bool {
	rows := s.made()
	return !slices.ContainsFunc(rows, func(i int) bool { return number(s.Rows[i].typical(f)) != number(s.Rows[rows[0]].typical(f)) })
}

// least returns the width of columns if those with flags wrap.
func least(columns []column) (width int) {
	flags := 0
	for _, c := range columns {
		if width += 2; c.wraps {
			flags += c.width()
		} else {
			width += c.width()
		}
	}
	return width - 2 + min(flags, axesWidth)
}

// text returns the rank, or the ranks that are possible, and the star.
func (s Standing) text(starred bool) string {
	text := fmt.Sprint(s.First)
	if s.Last > s.First {
		text += fmt.Sprintf("–%d", s.Last)
	}
	if s.Star && starred {
		text += "*"
	}
	return text
}

// important returns the figures to show, the most important first: those of the goal, then the latencies by which
// points are compared.
func (s Sweep) important() []Figure {
	median, most := s.latencies()
	var once []Figure
	first := s.Goal.figures()
	if s.has(CPUPerThousand) { // Processes have more figures than fit, so those that differ come first.
		first = slices.Concat(first, s.differing(), []Figure{RequestP99Ms, CPUPerThousand})
	}
	rest := []Figure{median, most}
	if slices.ContainsFunc(s.Rows, func(r Row) bool { return r.refusing() != nil }) {
		rest = append(rest, RefusedMessages)
	}
	if s.has(BytesPerOp) {
		rest = append(rest, BytesPerOp)
	}
	for _, f := range slices.Concat(first, rest, s.measured()) {
		if !slices.Contains(once, f) {
			once = append(once, f)
		}
	}
	return once
}

// measured returns the figures that some point has, and always messages per op.
func (s Sweep) measured() []Figure {
	return slices.DeleteFunc(Figures(), func(f Figure) bool { return f != MessagesPerOp && !s.has(f) })
}

func (s Sweep) has(f Figure) bool {
	return slices.ContainsFunc(s.Rows, func(r Row) bool { return r.Figures[f].N > 0 })
}

// latencies returns the figures by which points are compared: stable latencies, less what partitions made inevitable,
// or request latencies if there are none.
func (s Sweep) latencies() (median, most Figure) {
	switch {
	case s.has(ExcessMedianMs):
		return ExcessMedianMs, ExcessMaxMs
	case !s.has(MedianMs) && s.has(RequestMedianMs):
		return RequestMedianMs, RequestP99Ms
	}
	return MedianMs, MaxMs
}

// skipped lists the skipped points, with a paragraph for each reason.
func (s Sweep) skipped() string {
	var reasons []string
	points := make(map[string][]string)
	for _, r := range s.Rows {
		if r.Skipped == "" {
			continue
		}
		if points[r.Skipped] == nil {
			reasons = append(reasons, r.Skipped)
		}
		points[r.Skipped] = append(points[r.Skipped], s.label(&r))
	}
	var text strings.Builder
	for _, reason := range reasons {
		text.WriteString("\n" + wrapped("skipped: "+reason, ""))
		for _, label := range points[reason] {
			text.WriteString(wrapped("  "+label, "    "))
		}
	}
	return text.String()
}

// mistakes describes the invalid runs of a point and those with findings.
func (r Row) mistakes() (parts []string) {
	if r.Failed > 0 {
		text := fmt.Sprintf("%d of %d invalid: %s", r.Failed, r.Runs, r.Failure)
		if i := slices.IndexFunc(r.Seeds, func(run Run) bool { return run.Failure != "" }); i >= 0 {
			text += fmt.Sprintf(" (seed %d)", r.Seeds[i].Seed)
		}
		parts = append(parts, text)
	}
	if n := len(r.Found); n > 0 {
		parts = append(parts, fmt.Sprintf("%d of %d with a finding that Maelstrom does not check, first seed %d: %s", n, r.Runs, r.Found[0], r.Finding))
	}
	return parts
}

// note returns the mistakes of a point and its full mailboxes, or nothing.
func (r Row) note() string {
	parts := r.mistakes()
	if run := r.limiting(); run != nil {
		return report.OneLine(strings.Join(append(parts, "the limit is "+run.Limit), "; "))
	}
	if deepest := r.refusing(); deepest != nil {
		parts = append(parts, fmt.Sprintf("full mailboxes rejected %s messages with seed %d; %s had the deepest mailbox",
			number(deepest.Figures[RefusedMessages]), deepest.Seed, deepest.Busiest))
	}
	return report.OneLine(strings.Join(parts, "; ")) // Actors may have any name.
}

// refusing returns the run whose mailboxes refused most messages, or nil if none did.
func (r Row) refusing() (most *Run) {
	for i := range r.Seeds {
		run := &r.Seeds[i]
		if x := run.Figures[RefusedMessages]; x > 0 && run.Busiest != "" && (most == nil || x > most.Figures[RefusedMessages]) {
			most = run
		}
	}
	return most
}

// noted returns a note on a point as lines below the table, or nothing for an empty one.
func (s Sweep) noted(r Row, note string) string {
	if note == "" {
		return ""
	}
	if label := s.label(&r); label != "" {
		note = label + ": " + note
	}
	return wrapped(note, "  ")
}

func (s Sweep) label(r *Row) string {
	var parts []string
	for i, axis := range s.Axes {
		switch value := r.Values[i]; {
		case value == NotApplicable:
		case axis.Flag == Configurations:
			parts = append(parts, value)
		default:
			parts = append(parts, axis.Flag+"="+value)
		}
	}
	return strings.Join(parts, " ")
}
