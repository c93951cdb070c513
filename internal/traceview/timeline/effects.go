package timeline

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"eddy/internal/stored/model"
	"eddy/internal/workloadkit/faults"
	"eddy/trace"
	"eddy/workload/report"
)

// This file describes what happened during each fault of a run: the operations that were not served, the messages
// that the fault lost, and how long the nodes then took to catch up. These are observations, and not claims about
// causes.

// faultsMax is the number of faults whose effects are described. Each is compared with all operations.
const faultsMax = 64

// EffectsOf returns the lines that describe the effects of the first faults, by their index in the run's faults. Unless
// whole is set, it describes only the operations, which saves several passes over the run's files.
func EffectsOf(m *model.Run, whole bool) ([][]string, error) {
	lines := make([][]string, min(len(m.Faults()), faultsMax))
	if len(lines) == 0 {
		return nil, nil
	}
	if _, err := m.Requests(); err != nil {
		return lines, err
	}

	lost := make([]map[string]int, len(lines))
	values := new(model.Items)
	if whole {
		var err error
		lost, err = lossesByLink(m, len(lines))
		if err != nil {
			return lines, err
		}
		values, err = m.Values()
		if err != nil {
			return lines, err
		}
	}

	for i := range lines {
		switch f := &m.Faults()[i]; {
		case f.Idle || f.From == f.Until:
		case m.Harmless(i):
			lines[i] = []string{"it affected no message"}
		default:
			lines[i] = slices.Concat(unserved(m, i), lossesDuring(lost[i]), recovery(values, f))
		}
	}
	return lines, nil
}

// lossesByLink returns, for each of the first n faults, the number of messages that it lost on each link.
func lossesByLink(m *model.Run, n int) ([]map[string]int, error) {
	lost := make([]map[string]int, n)
	err := m.Messages(func(message *model.Message) error {
		if i := message.Fault; i >= 0 && i < len(lost) {
			if lost[i] == nil {
				lost[i] = make(map[string]int)
			}
			lost[i]["from "+message.Src+" to "+message.Dest]++
		}
		return nil
	})
	return lost, err
}

// unserved describes the operations that overlap a fault and were not served, if the fault may explain any of them.
func unserved(m *model.Run, fault int) []string {
	f := &m.Faults()[fault]
	operations := m.Operations()

	var all []*model.Operation
	total := 0
	for i := range operations {
		op := &operations[i]
		overlaps := op.Began <= f.Until && f.From <= op.Ended
		if overlaps && (op.Outcome == model.OK || op.Error != "") {
			total++
			if op.Unserved() {
				all = append(all, op)
			}
		}
	}

	var example *model.Operation // preferably one that began during the fault
	for _, op := range all {
		if (example == nil || example.Began < f.From) && mayExplain(m, fault, op) {
			example = op
		}
	}
	if example == nil {
		return nil
	}
	return describeUnserved(all, total, example)
}

// describeUnserved returns two lines about the operations that were not served. total is the number of all operations
// during the fault, and example is the one that the user should follow.
func describeUnserved(all []*model.Operation, total int, example *model.Operation) []string {
	outcomes := make(map[string]int)
	errors := make(map[string]int)
	functions := make(map[string]int)
	nodes := make(map[string]bool)
	for _, op := range all {
		outcomes[string(op.Outcome)]++
		errors[report.Clip(op.Error)]++
		functions[report.Clip(op.Invocation.F)]++
		nodes[op.Node] = true
	}

	var where, see string
	if !nodes[""] {
		where = " on " + faults.Names(slices.SortedFunc(maps.Keys(nodes), trace.CompareNames))
	}
	if q := example.LastRequest; q != nil && q.ID != "" {
		see = "; see --follow " + report.Clip(q.ID)
	}

	return []string{
		fmt.Sprintf("meanwhile, %s of %s got an error or no reply%s (%s): %s",
			report.Grouped(len(all)), report.Plural(total, "operation", "operations"),
			where, mostFrequent(outcomes, 2), mostFrequent(errors, 3)),
		fmt.Sprintf("  %s, invoked %s%s", mostFrequent(functions, 3), period(all[0].Began, all[len(all)-1].Began), see),
	}
}

// mayExplain is false if a fault has not affected the node of an operation, or if another fault has lost its request.
func mayExplain(m *model.Run, fault int, op *model.Operation) bool {
	if q := op.LastRequest; q != nil && q.ID != "" && m.DeliveryOf(q.Number).Fault >= 0 {
		return m.DeliveryOf(q.Number).Fault == fault
	}
	return op.Node == "" || m.Affected(fault, op.Node, op.Ended)
}

func period(first, last time.Duration) string {
	if first == last {
		return "at " + report.Seconds(first)
	}
	return "from " + report.Seconds(first) + " to " + report.Seconds(last)
}

// lossesDuring describes the messages that a fault has lost, given their number on each link.
func lossesDuring(byLink map[string]int) []string {
	total := 0
	for _, count := range byLink {
		total += count
	}
	if total == 0 {
		return nil
	}
	return []string{report.Plural(total, "message was", "messages were") + " lost: " + mostFrequent(byLink, 2)}
}

// recovery describes when the values that some node had by the end of a fault were on all nodes.
func recovery(values *model.Items, f *faults.Fault) []string {
	if f.Until == faults.Forever || values.Omitted > 0 {
		return nil
	}

	switch r := values.CaughtUp(f.Until); {
	case r.Missing > 0:
		where := faults.Names(r.Without)
		if len(r.Without) > 1 && r.Missing > 1 {
			where = "some of " + where
		}
		subject := report.Plural(r.Missing, "value added before the fault ended is",
			"values added before the fault ended are")
		return []string{subject + " missing on " + where + " in the end"}
	case r.At > f.Until && r.At != model.Unseen:
		return []string{"the nodes caught up " + report.Seconds(r.At-f.Until) + " after the fault ended"}
	}
	return nil
}

// mostFrequent lists the names with the highest counts and sums up the others, as in "5 read, 3 add, and 2 more".
func mostFrequent(counts map[string]int, limit int) string {
	byCount := func(a, b string) int { return cmp.Or(counts[b]-counts[a], cmp.Compare(a, b)) }

	var parts []string
	rest := 0
	for _, name := range slices.SortedFunc(maps.Keys(counts), byCount) {
		if len(parts) < limit {
			parts = append(parts, report.Grouped(counts[name])+" "+name)
		} else {
			rest += counts[name]
		}
	}

	if rest > 0 {
		parts = append(parts, "and "+report.Grouped(rest)+" more")
	}
	return strings.Join(parts, ", ")
}
