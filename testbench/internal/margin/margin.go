// Package margin warns of a target that a run has only just met.
package margin

import (
	"fmt"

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
