package sim

import (
	"fmt"
	"strings"

	"eddy/actor"
	"eddy/internal/actorkit/schedule"
	"eddy/testbench"
)

// checkInvariants arranges for a violated [actor.Invariant] to end the session, unless actor checks are disabled.
func (s *Session) checkInvariants() {
	if !s.config.Actors || s.unchecked {
		s.simulator.CheckInvariants(nil)
		return
	}

	s.simulator.CheckInvariants(func(e *actor.InvariantError) {
		s.invariant = e.Name
		s.broken = e.Err
		s.ofActors = e
	})
}

// ExplainInvariant reports whether the run violated an [actor.Invariant] and, if so, sets out.Meta.Cause. It
// repeats the run, with a new configuration, to find the fields that the last step changed.
func ExplainInvariant(out *testbench.Outcome, config func() Config) bool {
	e := out.Run.Broken
	if e == nil {
		return false
	}

	c := config()
	c.Simulator = func(w *actor.Simulator) { schedule.Of(w).Inspect(e.At, e.System, e.Path) }
	again := Run(out.Options, c).Run.Broken
	same := again != nil && again.Step == e.Step
	if same {
		e = again
	}

	out.Meta.Cause = fmt.Sprintf("The invariant was violated at %.3f s, when %s of %s handled %s.",
		e.At.Seconds(), e.Path, e.System, strings.TrimSpace(e.Message+" "+e.Contents))
	switch {
	case !same:
		out.Meta.Cause += " A second run with the same seed did not violate it at that step, " +
			"so the nodes are not deterministic."
	case len(again.Changes) == 0:
		out.Meta.Cause += " That step changed no visible field of the actor."
	default:
		out.Meta.Cause += " That step changed these fields: " + strings.Join(again.Changes, "; ") + "."
	}
	return true
}
