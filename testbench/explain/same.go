package explain

import (
	"eddy/testbench"
	"eddy/testbench/engine/sim"
	"eddy/testbench/explain/internal/claim"
	"eddy/testbench/stored"
	"eddy/trace"
)

// SameCause makes the failing run with options first, and returns a function for shrinking it. That function makes a
// run with other options, and reports whether fails accepts its outcome and it has the same class of cause, such as a
// lost update or a stale read. If the cause of the first run is unknown, only [sim.Origin] is compared.
func SameCause(first testbench.Options, run Again) func(o testbench.Options, fails func(*testbench.Outcome) bool) bool {
	out, mechanismOf := recorded(first, run)
	origin, mechanism := sim.Origin(&out), mechanismOf()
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

// recorded makes a run with its messages in memory. mechanism determines the class of its cause from them.
func recorded(o testbench.Options, run Again) (out testbench.Outcome, mechanism func() claim.Mechanism) {
	files := make(stored.Memory)
	recording, err := stored.NewRecordingTo(files.Create, recordedBytesMax)
	if err != nil {
		return run(o, testbench.Discard{}), func() claim.Mechanism { return "" }
	}
	out = run(o, recording)
	closed := recording.Close()
	return out, func() claim.Mechanism {
		w, err := o.Workloads.Named(o.Workload)
		if closed != nil || err != nil || out.Err != nil || out.Interrupted || out.Run.Broken != nil {
			return ""
		}
		held, err := trace.Held(files.Texts(), w.Values)
		if err != nil || held.Sampled > 0 {
			return ""
		}
		if cause := diagnose(held, nil, &out).cause(); cause != nil {
			return cause.Mechanism
		}
		return ""
	}
}
