package drawing

import (
	"cmp"
	"path/filepath"
	"slices"
	"strings"

	"eddy/internal/faults"
	"eddy/testbench/show/drawing/internal/series"
	"eddy/testbench/show/internal/chart"
	"eddy/testbench/show/picture"
	"eddy/testbench/stored"
	"eddy/trace"
)

// state shades the faults, and returns the charts of state over time. All records must have been drawn.
func (d *drawing) state() ([]chart.Chart, error) {
	h, err := d.run.OpsSharing()
	if err != nil { // The history of a run in progress may end in the middle of a line.
		if h, err = d.run.Faults(); err != nil {
			return nil, err
		}
	}
	if n := len(h); n > 0 && d.part.To == 0 {
		d.page.End = max(d.page.End, h[n-1].Time)
	}
	run := series.Run{History: h, Faults: h.Faults(), From: d.part.From, To: cmp.Or(d.page.End, d.part.To), IsPart: d.part != Span{}}
	d.page.End = run.To
	if d.facts.Empty() { // Without a full trace, decisions are log lines.
		err = d.run.EachLogLine(func(e *trace.Record) error {
			d.facts.Add(e)
			return nil
		})
	} else {
		var logs []string
		if logs, err = d.run.Incomplete(); len(logs) > 0 {
			run.Partial = "records are missing from " + filepath.Base(logs[0])
		}
	}
	if err != nil {
		return nil, err
	}
	var nodes []string
	if d.run.Dir != "" {
		if made, found, err := stored.ReadManifest(d.run.Dir); found && err == nil {
			nodes, run.NodeOf = made.Layout().Nodes(), made.Layout().NodeOf()
			if isSampled(made.Flags) {
				run.Partial = "the trace is sampled"
			}
		}
	}
	d.addFaults(run.Faults, nodes)
	charts := d.facts.Charts(run)
	if len(charts) > 0 {
		d.page.End += (d.page.End - d.part.From) / 50 // The final reads would otherwise be hidden at the edge.
	}
	return charts, nil
}

// isSampled reports whether a command line makes the nodes trace only some of their messages.
func isSampled(args []string) bool {
	words := strings.Fields(strings.ReplaceAll(strings.Join(args, " "), "=", " "))
	i := slices.Index(words, "--trace-sample")
	return i >= 0 && i+1 < len(words) && words[i+1] != "1"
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
			d.page.Shade(picture.Shade{Kind: f.Kind, From: f.From, To: max(f.From, min(f.Until, d.page.End)), Label: f.Text, Nodes: f.Nodes})
		}
	}
}
