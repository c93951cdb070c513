package sim

import (
	"slices"
	"time"

	"eddy/internal/findings/goroutines"
	"eddy/testbench"
)

// pausesMax is the maximum number of pauses that a shrunk run lists. A run with more is described by its seed instead.
const pausesMax = 12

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
