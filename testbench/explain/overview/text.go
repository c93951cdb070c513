package overview

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"time"

	"eddy/internal/actorkit/actorpath"
	"eddy/internal/faults"
	"eddy/internal/text/elide"
	"eddy/testbench/explain/internal/spread"
	"eddy/testbench/explain/timeline"
	"eddy/workload/report"
)

// WriteText writes the summary in human-readable form.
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
	s.overloadLine(p)
	if len(s.Faults) > 0 { // The tables would push the consequences of the faults off the screen.
		s.faultLines(p)
		s.standsOut(p)
	}

	s.actorTable(p)
	// A program that does not run as a node has no network traffic.
	if slices.ContainsFunc(s.Nodes, func(n NodeSummary) bool { return n.In+n.Out > 0 }) {
		s.trafficTables(p)
		s.requestTable(p)
	}

	if len(s.Faults) == 0 {
		s.standsOut(p)
	}
	s.commonestLines(p)
	return p.Err()
}

// withoutRecords writes what is known about a run that has no records.
func (s *Summary) withoutRecords(p *timeline.Printer) {
	for _, f := range s.Panics[:min(len(s.Panics), standOut)] {
		p.Line("%s", f.String())
	}
	s.loggedLines(p)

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

func (s *Summary) actorTable(p *timeline.Printer) {
	p.Line("")
	if !s.Untraced { // The journal has no information about actors.
		s.actorRows(p)
	}

	if len(s.Nodes) <= nodesShown {
		rows := [][]string{{"node", "records", "handled", "in", "out", "drops", "retries", "starts"}}
		for _, n := range s.Nodes {
			rows = append(rows, []string{
				n.Node, grouped(n.Records), grouped(n.Handled), grouped(n.In), grouped(n.Out),
				count(n.Drops), count(n.Retries), count(int64(n.Incarnations)),
			})
		}
		p.Table(rows)
	}
}

func (s *Summary) actorRows(p *timeline.Printer) {
	rows := [][]string{{
		"actor", "of", "handled", "busy",
		"wait p50", "p99", "took p50", "p99",
		"deepest", "drops", "restarts", "retries",
	}}
	for _, a := range s.Actors {
		rows = append(rows, []string{
			a.Path, fmt.Sprint(a.Actors), grouped(a.Handled), percent(a.Busy),
			timeline.Short(a.WaitP50), timeline.Short(a.WaitP99), timeline.Short(a.TookP50), timeline.Short(a.TookP99),
			count(int64(a.Deepest)), count(a.Drops), count(a.Restarts), count(a.Retries),
		})
	}
	p.Table(rows)
	p.Line("")

	if slices.ContainsFunc(s.Nodes, func(n NodeSummary) bool { return n.Handled > 0 }) {
		p.Line("%s", s.bottleneck())
		p.Line("")
		s.handlerTable(p)
	}
}

// nodesShown is the size of the largest cluster for which the per-node table is
// printed.
const nodesShown = 30

// trafficTables writes the number of messages between nodes, the commonest types, the busiest links, and the slowest
// value.
func (s *Summary) trafficTables(p *timeline.Printer) {
	p.Line("")
	rate := "and no operations"
	if s.Ops > 0 {
		rate = fmt.Sprintf("%.2f an op of %s", float64(s.Messages)/float64(s.Ops), grouped(s.Ops))
	}
	p.Line("Messages between nodes: %s, %s%s", grouped(s.Messages), rate, s.lossWords())
	if s.Packets > 0 {
		p.Line("Packets on the nodes' own connections: %s", grouped(s.Packets))
	}
	if s.AfterTest > 0 {
		p.Line("The report leaves out %s of them, which came after the last operation, during the check for progress.",
			grouped(s.AfterTest))
	}

	if len(s.Types) == 0 {
		return
	}
	rows := [][]string{{"type", "messages", "an op"}}
	for _, t := range s.Types[:min(len(s.Types), 2*standOut)] {
		rows = append(rows, []string{t.Type, grouped(t.Messages), s.perOpCell(t.PerOp)})
	}
	p.Table(rows)

	rows = [][]string{{"link", "messages", "an op", "lost", "retries"}}
	for _, l := range s.Links[:min(len(s.Links), standOut)] {
		rows = append(rows, []string{
			l.Src + " -> " + l.Dest, grouped(l.Messages), s.perOpCell(l.PerOp), count(l.Lost), count(l.Retries),
		})
	}
	p.Table(rows)

	if len(s.Slowest) > 0 && s.Slowest[0].Took > 0 && s.Slowest[0].delayedBy() == nil {
		p.Line("")
		p.Line("The slowest of %s: %s", report.Plural(s.Values, "value", "values"), s.Slowest[0].words())
	}
	if s.withoutArrival > 0 {
		p.Line("No record or message shows when %s of %s reached all nodes.",
			report.Grouped(s.withoutArrival), report.Plural(s.Values, "value", "values"))
	}
}

// perOpCell formats a number of messages per operation, or returns "-" for a run without operations.
func (s *Summary) perOpCell(perOp float64) string {
	if s.Ops == 0 {
		return "-"
	}
	return fmt.Sprintf("%.2f", perOp)
}

func (s *Summary) lossWords() string {
	var parts []string
	for _, why := range slices.Sorted(maps.Keys(s.lostBetween)) {
		parts = append(parts, fmt.Sprintf("%s lost (%s)", grouped(s.lostBetween[why]), why))
	}
	if len(parts) == 0 {
		return ""
	}
	return "; " + strings.Join(parts, ", ")
}

// waitMin is the shortest wait in a queue that stands out.
const waitMin = 10 * time.Millisecond

// standsOut writes what may need attention. Anything that every healthy run has belongs in the tables instead.
func (s *Summary) standsOut(p *timeline.Printer) {
	p.Line("")
	p.Line("What stands out")
	before := p.Lines()

	if s.Error != "" {
		p.Line("  the test could not run: %s", s.Error)
	}
	for _, f := range s.Crashes {
		p.Line("  %s", f.String())
	}
	for _, f := range s.Panics[:min(len(s.Panics), standOut)] {
		p.Line("  %s", f.String())
	}

	s.actorProblemLines(p)
	if s.imbalance != "" {
		p.Line("  %s", s.imbalance)
	}

	s.loggedLines(p)
	if s.unserved > 0 {
		operations := report.Plural(int(s.Ops), "operation", "operations")
		p.Line("  %s of %s got no result", report.Grouped(s.unserved), operations)
	}
	s.timeoutLine(p)
	s.unansweredLine(p)

	s.valueLines(p)
	s.waitLines(p)

	if s.Unseen > 0 {
		p.Line("  %s more values were not followed: there are too many", report.Grouped(s.Unseen))
	}
	if p.Lines() == before {
		p.Line("  nothing")
	}
}

// actorProblemLines writes a line for each group of actors that dropped messages, had calls time out, or restarted.
func (s *Summary) actorProblemLines(p *timeline.Printer) {
	for _, a := range s.Actors {
		if a.Drops > 0 {
			p.Line("  %s dropped %s", elide.Name(a.Path), report.Plural(int(a.Drops), "message", "messages"))
		}
		if a.unanswered > 0 {
			calls := report.Plural(int(a.unanswered), "call", "calls")
			p.Line("  %s: %s to other actors timed out", elide.Name(a.Path), calls)
		}
		if a.Restarts > 0 {
			p.Line("  %s restarted %s", elide.Name(a.Path), times(a.Restarts))
		}
	}
}

// valueLines writes the values that are missing on some node, and those that a fault may have delayed.
func (s *Summary) valueLines(p *timeline.Printer) {
	if s.Cause != nil {
		p.Line("  value %s is missing on %s: %s", report.Clip(s.Cause.Value), s.Cause.Node, s.Cause.Text)
	}

	for _, j := range s.Missing {
		if s.Cause != nil && s.Cause.Value == j.Value && len(j.Without) == 1 {
			continue // The cause above already covers this value.
		}
		p.Line("  value %s is missing on %s", report.Clip(j.Value), faults.Names(j.Without))
	}
	if s.Missed > len(s.Missing) {
		p.Line("  %s missing on some node", report.Plural(s.Missed-len(s.Missing), "more value is", "more values are"))
	}

	for _, j := range s.Slowest {
		if during := j.delayedBy(); during != nil {
			p.Line("  %s, during %s", j.words(), during.Brief())
		}
	}
}

// waitLines writes the long waits of messages, both for admission and in mailboxes.
func (s *Summary) waitLines(p *timeline.Printer) {
	if text := s.longestInputWait(); text != "" {
		p.Line("  %s", text)
	}

	for _, a := range s.Behind {
		if a.WaitMax < waitMin {
			continue
		}

		wait := timeline.Short(a.WaitMax)
		if actorpath.IsWorker(a.Path) {
			p.Line("  %s %s: jobs waited up to %s for this worker", a.Node, elide.Name(a.Path), wait)
			continue
		}

		depth := ""
		if a.Deepest > 0 {
			depth = fmt.Sprintf(", %d deep", a.Deepest)
		}
		p.Line("  %s %s: messages waited up to %s%s", a.Node, elide.Name(a.Path), wait, depth)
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
