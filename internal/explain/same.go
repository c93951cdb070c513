package explain

import (
	"eddy/internal/explain/claim"
	"eddy/internal/explain/diagnosis"
	"eddy/internal/stored"
	"eddy/internal/stored/model"
	"eddy/testbench"
	"eddy/testbench/engine/sim"
	"eddy/trace"
)

// SameCause runs the failing simulation with the options first, and returns a
// predicate for shrinking it. The predicate runs the simulation with other
// options. It reports whether fails accepts the outcome and the failure has the
// same class of cause, such as a lost update or a stale read. If the cause of
// the first run is unknown, only [sim.Origin] is compared.
func SameCause(first testbench.Options, run Again) func(o testbench.Options, fails func(*testbench.Outcome) bool) bool {
	out, mechanismOf := recorded(first, run)
	origin := sim.Origin(&out)
	mechanism := mechanismOf()

	return func(o testbench.Options, fails func(*testbench.Outcome) bool) bool {
		if mechanism == "" {
			out := run(o, testbench.Discard{})
			return fails(&out) && sim.Origin(&out) == origin
		}

		out, mechanismOf := recorded(o, run)
		return fails(&out) && sim.Origin(&out) == origin && mechanismOf() == mechanism
	}
}

// recordedBytesMax limits the memory for the messages of one run.
const recordedBytesMax = 64 << 20

// recorded performs a run and keeps its messages in memory. The returned
// function uses them to determine the class of the failure's cause.
func recorded(o testbench.Options, run Again) (out testbench.Outcome, mechanism func() claim.Mechanism) {
	files := make(stored.Memory)
	recording, err := stored.NewRecordingTo(files.Create, recordedBytesMax)
	if err != nil {
		return run(o, testbench.Discard{}), func() claim.Mechanism { return "" }
	}

	out = run(o, recording)
	closeErr := recording.Close()

	return out, func() claim.Mechanism {
		w, err := o.Workloads.Named(o.Workload)
		isComplete := out.Err == nil && !out.Interrupted && out.Run.Broken == nil
		if closeErr != nil || err != nil || !isComplete {
			return ""
		}

		held, err := trace.Held(files.Texts(), w.Values)
		if err != nil || held.Sampled > 0 {
			return ""
		}
		return diagnosis.Mechanism(model.Of(held), &out)
	}
}
