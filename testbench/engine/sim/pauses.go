package sim

import (
	"fmt"
	"slices"
	"time"

	"eddy/internal/findings/goroutines"
	"eddy/testbench"
	"eddy/workload/report"
)

// pausesMax is the maximum number of pauses that a shrunk run lists. A run with more is described by its seed instead.
const pausesMax = 12

// RemeasureTargets repeats a run without pauses if it had pauses and has missed a target, because pauses add latency
// and lower the rate of operations. The second run then decides about the targets, also in the run's files. The verdict
// stays that of the first run. attend may be nil; see [Config.Attend].
func (s Simulation) RemeasureTargets(out *testbench.Outcome, attend func(*testbench.Runner)) {
	hadPauses := s.Programs != nil && s.Options.Pauses != "" && s.Options.Pauses != goroutines.PausesNever
	all := report.Meta{Targets: out.Meta.Targets} // A report shows the targets even if the flags are not official.
	if !hadPauses || out.Err != nil || report.MissedTargets(out.Results, all) == 0 {
		return
	}

	s.Options.Pauses = goroutines.PausesNever
	config := s.Config(nil)
	config.Attend = attend
	second := Run(s.Options, config)
	if second.Interrupted {
		out.Interrupted = true
		out.Meta.Warnings = append(out.Meta.Warnings,
			"The second run without pauses was interrupted, so the pauses may be why a target is missed.")
		return
	}

	// A node must not meet its targets by a run in which it does less than it should.
	failsOnlyWithout := out.ExitStatus() == 0 && second.ExitStatus() != 0
	if failsOnlyWithout || second.Err != nil || second.Results.Stopped || second.Run.Broken != nil {
		out.Meta.Warnings = append(out.Meta.Warnings, fmt.Sprintf("The results for the targets include the pauses, "+
			"because a second run of the seed with --pauses never has failed (%s).", Failure(&second)))
	} else {
		out.NoteUnpaused(second.Results)
	}

	if out.Meta.Dir == "" {
		return
	}
	if err := out.Save(); err != nil {
		out.Meta.Warnings = append(out.Meta.Warnings, "The results could not be updated: "+err.Error()+".")
	}
}

// WithoutPauses returns o with goroutine pauses disabled if the run still fails without them, and o unchanged
// otherwise.
func WithoutPauses(o testbench.Options, fails func(testbench.Options) bool) testbench.Options {
	without := o
	without.Pauses = goroutines.PausesNever
	if o.Pauses != "" && o.Pauses != goroutines.PausesNever && fails(without) {
		return without
	}
	return o
}

// ShrinkPauses searches for the smallest set of goroutine pauses with which a run of external programs still fails.
// It calls config for each run that it executes itself.
func ShrinkPauses(
	o testbench.Options, config func() Config, triesMax int, fails func(testbench.Options) bool,
) testbench.Options {
	if o.Pauses == "" || o.Pauses == goroutines.PausesNever {
		return o
	}

	tries := 0
	try := limited(triesMax, &tries, fails)
	with := func(list []goroutines.Pause) testbench.Options {
		next := o
		next.Pauses = goroutines.ListPauses(list)
		return next
	}

	out := Run(o, config())
	if all := out.Run.Pauses; len(all) == 0 || !try(with(all)) {
		return o
	}
	kept := minimal(out.Run.Pauses, func(some []goroutines.Pause) bool { return len(some) > 0 && try(with(some)) })
	if len(kept) > pausesMax {
		return o
	}

	for _, to := range []time.Duration{time.Millisecond, 100 * time.Microsecond} {
		round := slices.Clone(kept)
		for i := range round {
			round[i].For = (round[i].For + to - 1).Truncate(to)
		}
		if try(with(round)) {
			return with(round)
		}
	}
	return with(kept)
}
