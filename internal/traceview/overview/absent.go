package overview

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"eddy/internal/stored/model"
	"eddy/internal/traceview/timeline"
	"eddy/internal/workloadkit/alike"
	"eddy/workload/report"
)

// absentValues holds all the values that are absent from some nodes in one way.
type absentValues struct {
	absence model.Absence
	nodes   []string // the first is one that does not have the first value
	items   []int32  // the indices of the values, in the order of their births
	first   []string // the first values, as JSON
	isMixed bool     // the nodes differ in which of the values they do not have
}

// groupAbsences lists the absent values of each node. Nodes with equal lists share a group, so that the count of a
// group is the total for each of its nodes. If there are too many groups, the last one combines the rest.
func groupAbsences(values *model.Items) (all []absentValues) {
	for _, absence := range []model.Absence{model.KnownMissing, model.InDoubt, model.Pending} {
		groupsMax := 1
		if absence == model.KnownMissing {
			groupsMax = standOut
		}

		sameItems := func(a, b absentValues) bool { return slices.Equal(a.items, b.items) }
		groups := slices.Collect(alike.Groups(absencesByNode(values, absence), sameItems))
		if len(groups) > groupsMax {
			groups = append(groups[:groupsMax-1], slices.Concat(groups[groupsMax-1:]...))
		}
		for _, group := range groups {
			all = append(all, combine(values, group))
		}
	}
	return all
}

// absencesByNode returns an entry for each node from which values are absent in one way, ordered by its first value.
func absencesByNode(values *model.Items, absence model.Absence) (all []absentValues) {
	items := make([][]int32, len(values.Nodes))
	for i := range values.All {
		item := &values.All[i]
		for _, node := range item.Missing {
			if !item.Void && item.Unsure[node] == absence {
				items[node] = append(items[node], int32(i))
			}
		}
	}

	for i, node := range values.Nodes {
		if len(items[i]) > 0 {
			all = append(all, absentValues{absence: absence, nodes: []string{node}, items: items[i]})
		}
	}
	slices.SortStableFunc(all, func(a, b absentValues) int { return cmp.Compare(a.items[0], b.items[0]) })
	return all
}

// combine merges the entries of some nodes into one.
func combine(values *model.Items, entries []absentValues) absentValues {
	all := absentValues{absence: entries[0].absence}
	for _, entry := range entries {
		all.nodes = append(all.nodes, entry.nodes...)
		all.items = append(all.items, entry.items...)
		all.isMixed = all.isMixed || !slices.Equal(entry.items, entries[0].items)
	}
	slices.Sort(all.items)
	all.items = slices.Compact(all.items)

	for _, i := range all.items[:min(len(all.items), standOut)] {
		all.first = append(all.first, values.All[i].Value)
	}
	return all
}

func (a absentValues) String() string {
	nodes := alike.Names(a.nodes)
	if a.isMixed {
		nodes = "some of " + nodes
	}

	values := strings.Join(slices.Collect(each(a.first, report.Clip)), ", ")
	switch {
	case len(a.items) == 1:
		return fmt.Sprintf("value %s is %s %s", values, a.absence, nodes)
	case len(a.items) > len(a.first):
		values += ", …"
	}
	return fmt.Sprintf("%s values are %s %s: %s", report.Grouped(len(a.items)), a.absence, nodes, values)
}

// explainAbsence finds out why the first of the absent values is not on its node.
func (s *Summary) explainAbsence(m *model.Run) error {
	if s.isUnfinished { // What the model has read may be out of date.
		m = model.Of(m.Files())
	}

	node := s.absent[0].nodes[0]
	d, err := timeline.TraceValue(m, s.absent[0].first[0])
	if err != nil {
		return err
	}

	// The files of a running test have grown since they were first read, so the value may have arrived.
	if s.isUnfinished && !slices.Contains(d.Without(), node) {
		return nil
	}
	cause, err := timeline.Explain(d, node)
	s.Cause = &cause
	return err
}

// absentLines returns the values that are not on all nodes, and explains the first.
func (s *Summary) absentLines() (lines []string) {
	groups := s.absent
	if c := s.Cause; c != nil && len(groups) > 0 && s.addsToReport(c) {
		first := groups[0]
		lines = append(lines, fmt.Sprintf("value %s is %s %s: %s", report.Clip(c.Value), first.absence, c.Node, c.Text))
		if len(first.items) == 1 && len(first.nodes) == 1 {
			groups = groups[1:]
		}
	}
	return slices.AppendSeq(lines, each(groups, absentValues.String))
}

// addsToReport reports whether an explanation says more than the report's cause. It does not if that cause is about the
// same value, or reaches the same conclusion for another. Nor does it help to repeat that the node has exited.
func (s *Summary) addsToReport(c *timeline.Cause) bool {
	if !s.hasReportedCause() {
		return true
	}
	lost := s.Results.FirstLost()
	isSameValue := lost != nil && string(lost.Value) == c.Value
	blamesOwnExit := c.Kind == timeline.LostInCrash && strings.HasPrefix(c.Text, c.Node+" ")
	if isSameValue || blamesOwnExit || c.Kind == undetermined {
		return false
	}

	// The results store their cause only as text. The last clause of an explanation is its conclusion.
	conclusion := c.Text[1+max(strings.LastIndex(c.Text, ". "), strings.LastIndex(c.Text, ", ")):]
	return !strings.Contains(alike.WithoutNumbers(s.Results.Cause), alike.WithoutNumbers(conclusion))
}

// undetermined is the kind of an explanation that has found no reason; see [timeline.Explain].
const undetermined timeline.Kind = "unknown"
