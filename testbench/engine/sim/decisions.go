package sim

import (
	"slices"
	"time"

	"eddy/internal/actorkit/stalls"
	"eddy/internal/cluster/action"
	"eddy/testbench"
)

// decisionsMax is the maximum number of decisions that a report lists. A run with more is better described by its seed.
const decisionsMax = 20

// independentTriesMax is the number of seeds that the function independent tries.
const independentTriesMax = 40

// Decide searches for the decisions, such as faults and message losses, that make a run fail. It returns options
// that have these decisions as explicit actions and no other faults. found is false if there is no such run, or if
// it has too many decisions.
//
// A run with independent random streams is transcribed directly. For any other run, Decide transcribes the node and
// link faults, and searches for a seed with which the run still fails.
//
// Decide calls fails at most triesMax times. It calls config before each run that it executes itself, so that runs
// do not share disks.
func Decide(
	o testbench.Options, config func() Config, triesMax int, fails func(testbench.Options) bool,
) (decided testbench.Options, found bool) {
	tries := 0
	try := limited(triesMax, &tries, fails)
	if !o.Independent() {
		o, found = independent(o, config(), try)
		if !found {
			return o, false
		}
	}

	var t testbench.Transcript
	c := config()
	c.OnFate = t.OnFate
	out := Run(o, c)
	bare, groups, err := t.Written(o, out.History)
	if err != nil || !try(bare.WithActions(groups)) {
		return o, false
	}

	groups = shrinkDecisions(bare, groups, try)
	if len(groups) > decisionsMax {
		return o, false
	}

	decided, _ = Shrink(bare.WithActions(groups), triesMax-tries, fails)
	afterEnd := func(a action.Action) bool { return a.At > decided.TimeLimit }
	trimmed := decided
	trimmed.Actions = slices.DeleteFunc(slices.Clone(decided.Actions), afterEnd)
	if len(trimmed.Actions) < len(decided.Actions) && fails(trimmed) {
		decided = trimmed // The end of the run repairs these faults anyway.
	}
	return decided, true
}

// independent searches for a failing run that has independent random streams and the same node and link faults as o.
func independent(
	o testbench.Options, config Config, fails func(testbench.Options) bool,
) (apart testbench.Options, found bool) {
	out := Run(o, config)
	var faults testbench.Transcript
	bare, groups, err := faults.Written(o, out.History)
	if err != nil {
		return o, false
	}

	apart = bare.WithActions(groups)
	apart.Nemesis = testbench.FaultsOfMessages(o.Nemesis)
	apart.NemesisInterval = o.NemesisInterval
	apart.Faults = o.Faults
	apart.Loss = o.Loss
	apart.Preempt = o.Preempt
	apart.IndependentStreams = true

	// This seed has no stalls, or its streams would already be independent. Other seeds must not add any.
	if o.Stalls == stalls.On {
		apart.Stalls = stalls.Off
	}

	for i := range uint64(independentTriesMax) {
		apart.Seed = o.Seed + i
		if fails(apart) {
			return apart, true
		}
	}
	return o, false
}

// shrinkDecisions searches for fewer and smaller decisions with which a run still fails. It first applies delta
// debugging (Zeller, Hildebrandt: Simplifying and isolating failure-inducing input, 2002), and then tries fewer
// nodes and links in each fault, shorter faults, and rounder times.
func shrinkDecisions(
	bare testbench.Options, groups [][]action.Action, fails func(testbench.Options) bool,
) [][]action.Action {
	failsWith := func(some [][]action.Action) bool { return fails(bare.WithActions(some)) }
	groups = minimal(fewerKinds(groups, failsWith), failsWith)

	for _, smaller := range []func([]action.Action) [][]action.Action{fewerTargets, sooner, rounder} {
		for i := range groups {
			for shrunk := true; shrunk; {
				shrunk = false
				for _, g := range smaller(groups[i]) {
					next := slices.Clone(groups)
					next[i] = g
					if failsWith(next) {
						groups = next
						shrunk = true
						break
					}
				}
			}
		}
	}
	return minimal(groups, failsWith)
}

// fewerKinds tries removing all decisions of each kind together, and keeps each removal after which the run still
// fails.
func fewerKinds(groups [][]action.Action, fails func([][]action.Action) bool) [][]action.Action {
	kinds := []string{
		action.DoLate, action.DoTwice, action.DoLose, action.DoSkew, action.DoPause,
		action.DoDeafen, action.DoCut, action.DoDisk, action.DoKill,
	}
	for _, kind := range kinds {
		rest := slices.DeleteFunc(slices.Clone(groups), func(g []action.Action) bool { return g[0].Do == kind })
		if len(rest) < len(groups) && fails(rest) {
			groups = rest
		}
	}
	return groups
}

// minimal removes elements from all for as long as the remainder still fails, and returns the remainder.
func minimal[T any](all []T, fails func([]T) bool) []T {
	if len(all) > 0 && fails(nil) {
		return nil
	}

	for parts := 2; len(all) >= 2; { // Try removing halves, then quarters, and so on.
		size := (len(all) + parts - 1) / parts
		smaller := false
		for begin := 0; begin < len(all); begin += size {
			end := min(begin+size, len(all))
			if rest := slices.Concat(all[:begin], all[end:]); fails(rest) {
				all = rest
				smaller = true
				parts = max(parts-1, 2)
				break
			}
		}

		switch {
		case smaller:
		case parts >= len(all):
			return all
		default:
			parts = min(2*parts, len(all))
		}
	}
	return all
}

// fewerTargets returns variants of a fault with fewer nodes or links.
func fewerTargets(g []action.Action) (all [][]action.Action) {
	first := g[0]
	change := func(nodes, others []string) {
		next := slices.Clone(g)
		for i := range next {
			next[i].Nodes = nodes
			next[i].Others = others
		}
		all = append(all, next)
	}
	without := func(of []string, change func([]string)) {
		if len(of) < 2 {
			return
		}
		for i := range of {
			change(slices.Delete(slices.Clone(of), i, i+1))
		}
	}

	without(first.Nodes, func(nodes []string) { change(nodes, first.Others) })
	without(first.Others, func(others []string) { change(first.Nodes, others) })

	if first.Do == action.DoCut && len(g) <= 2 {
		next := slices.Clone(g)
		next[0].Do = action.DoDeafen
		all = append(all, next)

		next = slices.Clone(next)
		for i := range next {
			next[i].Nodes = first.Others
			next[i].Others = first.Nodes
		}
		all = append(all, next)
	}
	return all
}

// spanMin is the shortest fault duration that shrinking tries.
const spanMin = 10 * time.Millisecond

// sooner returns variants of g in which a fault ends sooner, or a late message is delayed less.
func sooner(g []action.Action) (all [][]action.Action) {
	if d := g[0]; len(g) == 1 && d.Do == action.DoLate && d.For > spanMin {
		d.For = (d.For / 2).Truncate(time.Millisecond)
		return [][]action.Action{{d}}
	}
	if len(g) < 2 {
		return nil
	}

	for _, share := range []time.Duration{4, 2} {
		next := slices.Clone(g)
		next[1].At = (g[0].At + (g[1].At-g[0].At)/share).Truncate(time.Millisecond)
		if next[1].At >= g[0].At+spanMin {
			all = append(all, next)
		}
	}
	return all
}

// rounder returns variants of g with its times rounded down, coarsest first.
func rounder(g []action.Action) (all [][]action.Action) {
	for _, to := range []time.Duration{100 * time.Millisecond, spanMin, time.Millisecond} {
		next := slices.Clone(g)
		round := true
		for i := range next {
			next[i].At = g[i].At.Truncate(to)
			round = round && next[i].At == g[i].At
		}
		if round {
			return all
		}
		all = append(all, next)
	}
	return all
}
