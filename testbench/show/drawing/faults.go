package drawing

import (
	"maps"
	"slices"
	"time"

	"eddy/testbench/cluster/nemesis"
	"eddy/testbench/show/picture"
	"eddy/trace"
	"eddy/workload/history"
)

// faults shades the period of each fault. Each nemesis operation appears in the
// history twice: once when it was invoked and once when it completed.
func (d *drawing) faults(run *trace.Run) error {
	ops, err := run.Faults()
	if err != nil {
		return err
	}
	open := make(map[string][]picture.Shade) // keyed by the operation that ends the fault
	asked := true
	for _, op := range ops {
		if asked = !asked; !asked {
			continue
		}
		if kind, ends, ok := nemesis.Begins(op.F); ok {
			open[ends] = append(open[ends], shade(kind, op))
			continue
		}
		d.end(open[op.F], op.Time)
		delete(open, op.F)
	}
	for _, name := range slices.Sorted(maps.Keys(open)) {
		d.end(open[name], d.page.End)
	}
	return nil
}

func (d *drawing) end(all []picture.Shade, at time.Duration) {
	for _, s := range all {
		if s.To = at; d.part.holds(s.From) || d.part.holds(s.To) {
			d.page.Shade(s)
		}
	}
}

// shade returns the shaded region for the fault that an operation started.
func shade(kind string, op history.Op) picture.Shade {
	label, nodes := nemesis.Label(kind, op.Value)
	return picture.Shade{Kind: kind, From: op.Time, Label: label, Nodes: nodes}
}
