package explain

import (
	"fmt"

	"eddy/internal/base/prose"
	"eddy/internal/explain/diagnosis"
	"eddy/internal/stored/model"
	"eddy/testbench"
	"eddy/workload/report"
)

// Of explains a failed run whose files are in dir, and stores the text in
// out.Meta.Cause. It returns a suitable argument for `eddy trace --follow`: a
// value, the name of a message, or "".
func Of(dir string, out *testbench.Outcome) (follow string) {
	return OfSimulated(model.Open(dir), nil, out)
}

// Again repeats a run with the given options and records it. It is
// deterministic: the same options give the same run.
type Again func(o testbench.Options, to testbench.Recorder) testbench.Outcome

// OfSimulated is like [Of] for a run that can be repeated. It uses
// additional runs to test whether a fault is to blame, and to find the adds
// that make a sum wrong.
func OfSimulated(run *model.Run, again Again, out *testbench.Outcome) (follow string) {
	e := diagnosis.Explain(run, again, out) // Even without the files, the results and the history are available.
	out.Meta.Cause = prose.ShortParagraph(report.Printable(e.Text))

	// A node that needs longer than Maelstrom's own recovery period is at fault itself. Maelstrom has no such flag.
	hasFlag := out.Meta.Engine == prose.SimulatorEngine || out.Meta.Engine == prose.BuiltinEngine
	isShortened := hasFlag && out.Options.Recovery < testbench.Defaults().Recovery
	if isShortened && e.WasOnlyLate() && out.Results.Doubt == "" {
		out.Results.Doubt = fmt.Sprintf("--recovery %v ended before the value had reached every node", out.Options.Recovery)
	}
	return e.Follow()
}
