package again

import (
	"fmt"
	"os"

	"eddy/internal/findings/nondeterminism"
	"eddy/testbench"
	"eddy/testbench/engine/sim"
)

// reportDifference explains a failed run from which a rerun has differed, and notes that difference. The note comes
// last, because it may add a problem to the results, which is not the failure's cause.
func reportDifference(s search, out *testbench.Outcome, follow Follow) {
	explainNondeterministic(s, out, follow)
	noteNondeterminism(out, sim.Nondeterminism(s.Options, s.config))
}

// explainNondeterministic explains a failure that its seed does not reproduce. Files describe only the run that wrote
// them, and a rerun without a fault proves nothing, so the explanation uses the files and results of a single run.
func explainNondeterministic(s search, out *testbench.Outcome, follow Follow) {
	if out.Meta.Dir != "" {
		out.Meta.Commands = follow(out, s.explain(out.Meta.Dir, nil, out))
		return
	}
	out.Meta.Commands = []string{s.Command("--trace", "full")}

	var cause string
	err := nondeterminism.FailAgain(func() (isSame bool, err error) {
		cause, err = causeOfAnotherRun(s, sim.Failure(out))
		return cause != "", err
	})
	if err != nil {
		warnOfNoCause(out, fmt.Errorf("the run was not stored: %w", err))
		return
	}
	out.Meta.Cause = "This run was not stored. " + nondeterminism.FromAnotherRun + " " + cause
}

// causeOfAnotherRun runs the simulation again, and explains that run. It returns "" unless the run has the given
// failure.
func causeOfAnotherRun(s search, failure string) (string, error) {
	dir, other, err := retrace(s.Simulation, "", s.attend)
	defer os.RemoveAll(dir)
	if err != nil {
		return "", err
	}

	if NeedsCause(&other) && sim.Failure(&other) == failure {
		s.explain(dir, nil, &other)
	}
	return other.Meta.Cause, s.ctx.Err()
}
