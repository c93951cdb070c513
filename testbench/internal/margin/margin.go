// Package margin warns of a target that a run has only just met.
package margin

import (
	"fmt"

	"eddy/internal/narrow"
	"eddy/workload/checker"
	"eddy/workload/report"
)

// fewerShareMax is the largest fraction by which Maelstrom has been seen to fall short of the requested rate on a
// laptop.
const fewerShareMax = 0.18

// Warning returns a warning if the number of messages per operation meets its target in this run but might miss it
// under Maelstrom.
func Warning(results checker.Results, targets []report.Target) string {
	for _, t := range targets {
		if t.Name != report.ServerMessagesPerOp(0).Name {
			continue
		}
		if figure, measured := t.Measure(results); measured && figure < t.Below && figure >= t.Below*(1-fewerShareMax) {
			return fmt.Sprintf("The %s are close to the target. Maelstrom may start up to %.0f %% fewer operations. If the nodes send on a timer, they may miss the target there.",
				t.Name, 100*fewerShareMax)
		}
	}
	return ""
}

// Narrow returns the latencies that are narrow, if the run was simulated and is valid.
func Narrow(results checker.Results, meta report.Meta, targets []report.Target) (all []narrow.Latency) {
	if meta.Engine != "simulator" || meta.Interrupted || results.Valid != checker.Valid {
		return nil
	}
	for _, t := range targets {
		if !t.IsLatency() || !t.Met(results) {
			continue
		}
		value, _ := t.Measure(results)
		if narrow.Is(value, t.Below) {
			all = append(all, narrow.Latency{Name: t.Name, Value: value, Target: t.Below})
		}
	}
	return all
}
