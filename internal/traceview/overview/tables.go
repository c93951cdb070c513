package overview

import (
	"cmp"
	"fmt"
	"iter"
	"maps"
	"slices"
	"strings"

	"eddy/actor/node/wire"
	"eddy/internal/traceview/timeline"
	"eddy/internal/workloadkit/alike"
	"eddy/workload/report"
)

// actorTables writes the metrics of the actors, and the types of message that kept them busy.
func (s *Summary) actorTables(p *timeline.Printer) {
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
	p.Line("")
	p.Table(rows)

	if !slices.ContainsFunc(s.Nodes, func(n NodeSummary) bool { return n.Handled > 0 }) {
		return
	}
	if !s.hasBottleneck() { // A bottleneck has already been listed with what stands out.
		p.Line("%s", s.bottleneck())
	}
	s.handlerTable(p)
}

// nodeRowsMax is the number of rows beyond which the table of nodes is omitted.
const nodeRowsMax = 30

// nodeTable writes a row for each group of nodes that are alike.
func (s *Summary) nodeTable(p *timeline.Printer) {
	hasExited := make(map[string]bool)
	for _, f := range s.Crashes {
		hasExited[f.Node] = true
	}
	areAlike := func(a, b NodeSummary) bool {
		sameLife := a.Incarnations == b.Incarnations && hasExited[a.Node] == hasExited[b.Node]
		sameWork := alike.Counts(a.Records, b.Records) && alike.Counts(a.Handled, b.Handled)
		sameTraffic := alike.Counts(a.In, b.In) && alike.Counts(a.Out, b.Out) && alike.Counts(a.Retries, b.Retries)
		return sameLife && sameWork && sameTraffic && alike.Failures(a.Drops, b.Drops)
	}

	groups, rest := firstGroups(s.Nodes, areAlike, nodeRowsMax)
	if rest > 0 {
		return
	}

	rows := [][]string{{"node", "records", "handled", "in", "out", "drops", "retries", "starts"}}
	for _, nodes := range groups {
		rows = append(rows, []string{
			namesOf(nodes, func(n NodeSummary) string { return n.Node }),
			rangeOf(nodes, grouped, func(n NodeSummary) int64 { return n.Records }),
			rangeOf(nodes, grouped, func(n NodeSummary) int64 { return n.Handled }),
			rangeOf(nodes, grouped, func(n NodeSummary) int64 { return n.In }),
			rangeOf(nodes, grouped, func(n NodeSummary) int64 { return n.Out }),
			rangeOf(nodes, count, func(n NodeSummary) int64 { return n.Drops }),
			rangeOf(nodes, count, func(n NodeSummary) int64 { return n.Retries }),
			count(int64(nodes[0].Incarnations)),
		})
	}
	p.Line("")
	p.Table(rows)
}

// firstGroups returns at most limit groups of items that are alike, and the number of items that are in none of them.
func firstGroups[T any](items []T, areAlike func(a, b T) bool, limit int) (groups [][]T, rest int) {
	rest = len(items)
	for group := range alike.Groups(items, areAlike) {
		groups = append(groups, group)
		rest -= len(group)
		if len(groups) == limit {
			break
		}
	}
	return groups, rest
}

// each returns the values of one field of some items.
func each[T, V any](items []T, field func(T) V) iter.Seq[V] {
	return func(yield func(V) bool) {
		for _, item := range items {
			if !yield(field(item)) {
				return
			}
		}
	}
}

// namesOf lists the nodes of a group.
func namesOf[T any](group []T, node func(T) string) string {
	return alike.Names(slices.Collect(each(group, node)))
}

// rangeOf formats the lowest and the highest value of a field in a group, or only one if they look the same.
func rangeOf[T any, V cmp.Ordered](group []T, format func(V) string, field func(T) V) string {
	values := slices.Collect(each(group, field))
	low := format(slices.Min(values))
	high := format(slices.Max(values))

	switch low {
	case high:
		return low
	case "-":
		return "0–" + high
	}
	return low + "–" + high
}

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
	s.linkTable(p)

	if len(s.Slowest) > 0 && s.Slowest[0].Took > 0 && s.Slowest[0].delayedBy() == nil {
		p.Line("The slowest of %s: %s", report.Plural(s.Values, "value", "values"), s.Slowest[0].words())
	}
	if s.withoutArrival > 0 {
		p.Line("No record or message shows when %s of %s reached all nodes.",
			report.Grouped(s.withoutArrival), report.Plural(s.Values, "value", "values"))
	}
}

// linkTable writes the busiest links. Those that are alike share a row if they also share one of their ends.
func (s *Summary) linkTable(p *timeline.Printer) {
	areAlike := func(a, b Traffic) bool {
		fromOne := a.Src == b.Src && areNodes(a.Dest, b.Dest)
		toOne := a.Dest == b.Dest && areNodes(a.Src, b.Src)
		sameCounts := alike.Counts(a.Messages, b.Messages) && alike.Counts(a.Retries, b.Retries)
		return (fromOne || toOne) && sameCounts && alike.Failures(a.Lost, b.Lost)
	}

	groups, _ := firstGroups(s.Links, areAlike, standOut)
	rows := [][]string{{"link", "messages", "an op", "lost", "retries"}}
	for _, links := range groups {
		senders := namesOf(links, func(l Traffic) string { return l.Src })
		receivers := namesOf(links, func(l Traffic) string { return l.Dest })
		rows = append(rows, []string{
			senders + " -> " + receivers,
			rangeOf(links, grouped, func(l Traffic) int64 { return l.Messages }),
			rangeOf(links, s.perOpCell, func(l Traffic) float64 { return l.PerOp }),
			rangeOf(links, count, func(l Traffic) int64 { return l.Lost }),
			rangeOf(links, count, func(l Traffic) int64 { return l.Retries }),
		})
	}
	p.Table(rows)
}

// areNodes reports whether two addresses belong to nodes. A service never shares a row.
func areNodes(a, b string) bool { return wire.IsNode(a) && wire.IsNode(b) }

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
