package ranking

import (
	"cmp"
	"slices"
	"strings"

	"eddy/workload/report"
)

// This file divides the axes into conditions and choices, and the rows into groups with equal conditions. A setting
// that suits one condition may not suit another, so rows are compared only within their group.

// isCondition reports whether the axis describes the test, as the rate of requests does. The other axes are choices: the
// nodes' flags, the actor settings and the program. So is the test's topology, because a participant picks it.
func (a Axis) isCondition() bool {
	if a.ofServiceTime() {
		return true
	}
	return a.OfTest && !a.ofActors() && a.Flag != "bin" && a.Flag != "topology"
}

// ofServiceTime reports whether the axis varies a simulated service time. A service may have its own flag of that name.
func (a Axis) ofServiceTime() bool {
	return a.key() == "service-time" && (a.OfTest || a.key() != a.Flag)
}

// only returns a row that has the values of another on the axes for which keep returns true, and nothing else.
func (s Sweep) only(row int, keep func(Axis) bool) *Row {
	r := &Row{Values: slices.Clone(s.Rows[row].Values)}
	for a, axis := range s.Axes {
		if !keep(axis) {
			r.Values[a] = NotApplicable
		}
	}
	return r
}

// choices returns a row without its conditions.
func (s Sweep) choices(row int) *Row {
	return s.only(row, func(a Axis) bool { return !a.isCondition() })
}

// conditions returns a text that is equal for rows that ran under equal conditions.
func (s Sweep) conditions(row int) string {
	return joined(s.label(s.only(row, Axis.isCondition)), s.serviceTimesInChoices(row))
}

// serviceTimesInChoices returns the service times that a row sets as a part of --config or --actor.
func (s Sweep) serviceTimesInChoices(row int) string {
	_, others := s.split(s.choices(row))
	isOther := func(flag string) bool { return !strings.Contains(flag, ":service-time=") }
	return strings.Join(slices.DeleteFunc(strings.Fields(others), isOther), " ")
}

// conditionName returns the conditions of a row, for the start of a line.
func (s Sweep) conditionName(row int) string {
	names := rowNames{of: s}
	for a, axis := range s.Axes {
		if axis.isCondition() {
			names.differ = append(names.differ, a)
		}
	}

	name := joined(asSubject(names.owned(row)), s.serviceTimesInChoices(row))
	return report.OneLine(cmp.Or(name, "Without a service time"))
}

// partition returns the groups of rows that compete with each other. The groups and their rows keep the order of rows.
func (s Sweep) partition(rows []int) (groups [][]int) {
	index := make(map[string]int)
	for _, i := range rows {
		conditions := s.conditions(i)
		if _, known := index[conditions]; !known {
			index[conditions] = len(groups)
			groups = append(groups, nil)
		}
		groups[index[conditions]] = append(groups[index[conditions]], i)
	}

	// A goal asks for the best row. If only conditions vary, that can only mean the best of them.
	if s.Goal.Chosen && len(groups) > 1 && len(groups) == len(rows) {
		return [][]int{rows}
	}
	return groups
}

// compares reports whether any two rows compete with each other.
func (r *ranking) compares() bool { return len(r.groups) < len(r.order) }

// groupUnder returns the rows that compete under the given conditions, best first.
func (r *ranking) groupUnder(conditions string) []int {
	for _, group := range r.groups {
		if len(r.groups) == 1 || r.conditions(group[0]) == conditions {
			return group
		}
	}
	return nil
}

// assignBaseline chooses the row with which those of a group are compared. That is the one that has the choices of
// [Sweep.Baseline], or else the one that came first on the command line.
func (r *ranking) assignBaseline(group []int) {
	baseline := slices.Min(group)
	if slices.Contains(group, r.Baseline) {
		baseline = r.Baseline
	} else if r.Baseline >= 0 { // A search may have discarded the baseline.
		choices := r.choices(r.Baseline).Values
		if n := slices.IndexFunc(group, func(i int) bool { return slices.Equal(r.choices(i).Values, choices) }); n >= 0 {
			baseline = group[n]
		}
	}

	for _, i := range group {
		r.baselines[i] = baseline
	}
}
