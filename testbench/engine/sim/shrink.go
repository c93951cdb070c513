package sim

import (
	"slices"
	"time"

	"eddy/testbench"
)

// Shrink searches for a smaller run that still fails, by trying a shorter time limit, exact timing, no stalls,
// fewer faults, fewer nodes and a lower rate. It continues from the first smaller run that fails, until none does or it
// has called fails triesMax times. The seed is not changed. A shorter run starts in exactly the same way as a longer
// one, so lowering the time limit rarely loses the failure; it is tried first because it makes all later attempts
// cheaper.
//
// fails must run the options and report whether they fail in the same way.
func Shrink(
	o testbench.Options, triesMax int, fails func(testbench.Options) bool,
) (smallest testbench.Options, tries int) {
	try := limited(triesMax, &tries, fails)
	for shrunk := true; shrunk; {
		shrunk = false
		for _, reduce := range reductions {
			smaller := reduce(o)
			for i := slices.IndexFunc(smaller, try); i >= 0; i = slices.IndexFunc(smaller, try) {
				o = smaller[i]
				shrunk = true
				smaller = reduce(o)
			}
		}
	}
	return o, tries
}

// limited wraps fails so that it returns false for invalid options and after triesMax calls. It counts the calls in
// tries.
func limited(triesMax int, tries *int, fails func(testbench.Options) bool) func(testbench.Options) bool {
	return func(o testbench.Options) bool {
		if *tries >= triesMax || o.Validate() != nil {
			return false
		}
		*tries++
		return fails(o)
	}
}

// reductions lists the functions that return smaller variants of a run, with the most aggressive variant first.
var reductions = []func(testbench.Options) []testbench.Options{
	shorter, exactTiming, fewerStalls, fewerFaults, fewerNodes, slower,
}

// timeLimitMin is the shortest time limit that shrinking tries. All limits are multiples of it, so that the
// resulting commands stay readable.
const timeLimitMin = 100 * time.Millisecond

func shorter(o testbench.Options) []testbench.Options {
	var all []testbench.Options
	for _, part := range []time.Duration{o.TimeLimit / 2, o.TimeLimit * 3 / 4, o.TimeLimit - timeLimitMin} {
		smaller := o
		smaller.TimeLimit = part.Truncate(timeLimitMin)
		if smaller.TimeLimit >= timeLimitMin && smaller.TimeLimit < o.TimeLimit {
			all = append(all, smaller)
		}
	}
	return all
}

// exactTiming returns o without jitter. Its operations then begin sooner, so its actions move with them.
func exactTiming(o testbench.Options) []testbench.Options {
	if o.Jitter == 0 {
		return nil
	}

	sooner := setupTime(&o)
	o.Jitter = 0
	o.Actions = slices.Clone(o.Actions)
	for i := range o.Actions {
		o.Actions[i].At = max(0, o.Actions[i].At-sooner).Truncate(time.Millisecond)
	}
	return []testbench.Options{o}
}

func fewerFaults(o testbench.Options) []testbench.Options {
	var all []testbench.Options
	for i := range o.Nemesis {
		smaller := o
		smaller.Nemesis = slices.Delete(slices.Clone(o.Nemesis), i, i+1)
		all = append(all, smaller)
	}

	if o.Loss > 0 {
		smaller := o
		smaller.Loss = 0
		all = append(all, smaller)
	}
	return all
}

func fewerNodes(o testbench.Options) []testbench.Options {
	count := len(o.Nodes())
	var all []testbench.Options
	for _, fewer := range slices.Compact([]int{count / 2, count * 3 / 4, count - 1}) {
		smaller := o
		if o.NodeCount == 0 && len(o.NodeNames) > 0 {
			smaller.NodeNames = o.NodeNames[:fewer]
		} else {
			smaller.NodeCount = fewer
		}
		if fewer >= 1 && fewer < count {
			all = append(all, smaller)
		}
	}
	return all
}

// rateMin is the lowest rate that shrinking tries.
const rateMin = 1

func slower(o testbench.Options) []testbench.Options {
	smaller := o
	smaller.Rate = max(rateMin, float64(int(o.Rate/2)))
	if smaller.Rate >= o.Rate {
		return nil
	}
	return []testbench.Options{smaller}
}
