package drawing

import (
	"cmp"
	"slices"

	"eddy/internal/logformat/logline"
	"eddy/internal/show/picture"
	"eddy/internal/show/series"
	"eddy/internal/stored/model"
	"eddy/internal/workloadkit/faults"
	"eddy/trace"
)

// state shades the faults, adds the values, and returns the charts of state over time. All records must have been
// drawn.
func (d *drawing) state() (charts []picture.Chart, err error) {
	m := d.model
	if d.part.To == 0 {
		d.page.End = max(d.page.End, m.End())
	}
	d.page.End = cmp.Or(d.page.End, d.part.To)

	run := series.Input{
		Operations: m.Operations(),
		Faults:     slices.Clone(m.Faults()),
		Stops:      m.Stops(),
		From:       d.part.From,
		To:         d.page.End,
		IsPart:     d.part != Span{},
		IsPrefix:   m.Manifest().Prefix,
	}
	for i := range run.Faults {
		run.Faults[i].Idle = m.Harmless(i) // Nothing has to recover from it.
	}

	run.Values, err = m.Values()
	if err != nil {
		return nil, err
	}
	run.Partial, err = d.readLogs()
	if err != nil {
		return nil, err
	}
	run.Activity = d.activity
	if m.ReportsSampling() {
		d.activity.DrawOnlyMetrics()
	}

	var nodes []string
	if m.NodeOf() != nil {
		nodes = m.Layout().Nodes()
	}
	d.addFaults(m.Faults(), nodes)
	d.addValues(run.Values)

	charts = d.facts.Charts(run)
	if len(charts) > 0 {
		d.page.End += (d.page.End - d.part.From) / 50 // The final reads would otherwise be hidden at the edge.
	}
	return charts, nil
}

// readLogs reads the lines that are not trace records, in one pass. If the facts come from a trace that is incomplete,
// it returns the reason.
func (d *drawing) readLogs() (partial string, err error) {
	visitor := trace.Visitor{Line: d.logs.add, PlaceFrom: logline.Warn, Metrics: d.activity.AddMetrics}
	hasFacts := !d.facts.Empty()
	if !hasFacts { // Without a full trace, decisions are log lines.
		visitor.LogLine = func(e *trace.Record) error {
			d.facts.Add(e)
			return nil
		}
	}

	if _, err := d.run.Visit(visitor); err != nil || !hasFacts {
		return "", err
	}
	return d.model.Gaps() // The visit has found the gaps.
}

// addValues adds the periods in which each node had each value. It omits a value that reached all nodes if the time of
// an arrival is unknown. If such a value is lost, the other nodes are shown to get it at the end.
func (d *drawing) addValues(values *model.Items) {
	var gaps []model.Gap
	for i := range values.All {
		item := &values.All[i]
		gaps = values.Gaps(gaps[:0], item)
		unseen := slices.ContainsFunc(gaps, func(g model.Gap) bool { return g.Until == model.Unseen })
		arrivedUnseen := unseen && len(item.Missing) == 0
		if item.Void || !d.part.holds(item.Born) || arrivedUnseen {
			continue
		}

		for k, gap := range gaps {
			node := values.Nodes[gap.Node]
			if k == 0 || gaps[k-1].Node == gap.Node { // The value is born, or the node has lost it.
				d.page.Holds(node, item.Value, gap.From, false)
			}
			if gap.Until == model.Unseen {
				d.page.Holds(node, item.Value, max(gap.From, d.page.End), true)
			} else if gap.Until != model.Forever {
				d.page.Holds(node, item.Value, gap.Until, true)
			}
		}
	}
}

// addFaults shades the period of each fault.
func (d *drawing) addFaults(all faults.List, nodes []string) {
	for _, f := range all {
		touched := slices.DeleteFunc(slices.Clone(nodes), func(node string) bool { return !f.Touches(node) })
		if f.Kind == "partition" && len(touched) > 0 && len(touched) < len(nodes) {
			f.Nodes = touched // Only some links are cut, so both of their ends are marked.
		}
		if f.Idle {
			f.Kind = "no effect" // The page names it, but does not shade it like a partition.
		}

		if f.Until >= d.part.From && (d.part.To == 0 || f.From <= d.part.To) {
			d.page.Shade(picture.Shade{
				Kind:  f.Kind,
				From:  f.From,
				To:    max(f.From, min(f.Until, d.page.End)),
				Label: f.Text,
				Nodes: f.Nodes,
			})
		}
	}
}
