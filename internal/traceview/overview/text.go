package overview

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"eddy/internal/traceview/spread"
	"eddy/internal/traceview/timeline"
	"eddy/internal/workloadkit/faults"
	"eddy/workload/report"
)

// WriteText writes the summary in human-readable form: what stands out, the faults, and then the tables.
func (s *Summary) WriteText(w io.Writer) error {
	p := timeline.NewPrinter(w)
	p.Line("%s records of %s, %s to %s%s", grouped(s.Records), report.Plural(len(s.Nodes), "node", "nodes"),
		report.Seconds(s.From), report.Seconds(s.To), s.notes())
	if len(s.Nodes) == 0 {
		s.withoutRecords(p)
		s.commonestLines(p)
		return p.Err()
	}

	if s.Untraced {
		p.Line("%s, so this summary is based on the network's messages.", cmp.Or(s.whyUntraced, "There is no trace"))
	}
	if s.omissions != "" {
		p.Line("Counts may be too low, because %s.", s.omissions)
	}
	s.standsOut(p)
	s.faultLines(p)

	if !s.Untraced { // The journal has no information about actors.
		s.actorTables(p)
	}
	s.nodeTable(p)
	// A program that does not run as a node has no network traffic.
	if slices.ContainsFunc(s.Nodes, func(n NodeSummary) bool { return n.In+n.Out > 0 }) {
		s.trafficTables(p)
		s.requestTable(p)
	}

	s.commonestLines(p)
	return p.Err()
}

// withoutRecords writes what is known about a run that has no records.
func (s *Summary) withoutRecords(p *timeline.Printer) {
	for _, line := range slices.Concat(s.crashLines(), s.loggedLines()) {
		p.Line("  %s", line)
	}

	if s.Error != "" {
		p.Line("The test could not run: %s", s.Error)
		return
	}
	if s.isUnfinished {
		p.Line("The test has not finished, so its messages are not stored. %s.", s.howToTrace)
		return
	}
	if s.Foreign > 0 {
		p.Line("A record is a JSON object on one line. If these logs are compressed other than by gzip, or were")
		p.Line("reformatted, restore them. %s.", s.howToTrace)
		return
	}
	p.Line("Nothing was traced. %s.", s.howToTrace)
	p.Line("A program without a node needs zaplog.Trace, and a logger that accepts the level info.")
}

// notes returns a suffix that reports the log lines that were not records, and
// the nodes that logged nothing.
func (s *Summary) notes() string {
	var parts []string
	add := func(n int64, what string) {
		if n > 0 {
			parts = append(parts, grouped(n)+" "+what)
		}
	}

	add(s.LogLines, "lines of the log")
	add(s.Foreign, "lines that are not records")
	add(int64(s.Cut), "truncated")
	if len(s.Silent) > 0 {
		parts = append(parts, "nothing from "+strings.Join(s.Silent[:min(len(s.Silent), 8)], ", "))
	}

	if len(parts) == 0 {
		return ""
	}
	return "; " + strings.Join(parts, "; ")
}

// faultLines writes the first faults, each with its effects.
func (s *Summary) faultLines(p *timeline.Printer) {
	if len(s.Faults) == 0 {
		return
	}
	p.Line("")
	p.Line("Faults")

	lines := s.Faults.Lines(faults.LinesInReport)
	for i, line := range lines {
		p.Line("  %s", line)

		countsOmitted := i == len(lines)-1 && len(lines) < len(s.Faults) // The last line stands for the other faults.
		if i >= len(s.effects) || countsOmitted {
			continue
		}
		for _, effect := range s.effects[i] {
			p.Line("      %s", effect)
		}
	}
}

// delayedBy returns the faults that may have delayed a value on its path.
func (j *Spread) delayedBy() (all faults.List) {
	for _, h := range j.Path {
		if h.Faults != nil {
			all = append(all, *h.Faults...)
		}
	}
	return all
}

func (j *Spread) words() string {
	took := timeline.Short(spread.Part(0, j.Took, 0, j.Took))
	if j.AtMost {
		took = "at most " + took
	}
	return fmt.Sprintf("value %s took %s: %s", report.Clip(j.Value), took, pathWords(j.Path))
}

func pathWords(path []Hop) string {
	var words []string
	for i, h := range path {
		at := report.Seconds(h.At)
		if i > 0 {
			at = "+" + timeline.Short(spread.Part(path[i-1].At, h.At, path[0].At, path[len(path)-1].At-path[0].At))
		}
		if h.Again {
			at += " (again, after a restart)"
		}
		words = append(words, h.Node+" "+at)
	}
	return strings.Join(words, " -> ")
}

// count formats n, printing "-" for 0.
func count(n int64) string {
	if n == 0 {
		return "-"
	}
	return grouped(n)
}

func grouped(n int64) string { return report.Grouped(int(n)) }

func times(n int64) string {
	switch n {
	case 1:
		return "once"
	case 2:
		return "twice"
	}
	return grouped(n) + " times"
}
