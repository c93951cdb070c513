package again

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"eddy/internal/actorkit/stalls"
	"eddy/internal/cluster/action"
	"eddy/internal/explain"
	"eddy/internal/findings/goroutines"
	"eddy/testbench"
	"eddy/testbench/engine/sim"
	"eddy/workload/checker"
)

const decisionsNamed = 3

// Decisions returns a phrase that names the actions, pauses and stalls that the
// failure depends on. It returns "" if the run has not been shrunk to an
// explicit list of them.
func Decisions(s sim.Simulation) string {
	o := s.Options
	if o.Ordered() {
		return orderText(sim.UnusualSteps(o, s.Config(nil)))
	}

	needs := necessity(s)
	plan, _ := stalls.Parse(o.Stalls, o.Seed)
	if plan.Random {
		return ""
	}

	paused := append(pausesText(s, needs), stallsText(s, plan, needs)...)
	if len(paused) > 0 && len(o.Actions) == 0 {
		return causeText(paused)
	}

	if !o.Independent() || len(o.Nemesis) > 0 || o.Loss > 0 || o.Preempt > 0 {
		return ""
	}
	if len(o.Actions) == 0 && len(plan.Listed) > 0 {
		return ""
	}
	if len(o.Actions) == 0 {
		return " without any fault"
	}

	unsynced := make(map[string]bool) // kills that lost unsynced writes, keyed by node and time
	c := s.Config(nil)
	c.Unsynced = func(at time.Duration, node string) { unsynced[fmt.Sprint(node, at)] = true }
	sim.Run(o, c)

	// The most severe decisions are the ones that the phrase names. They appear in chronological order.
	decisions := explain.Decided(neededActions(o, needs), unsynced)
	named := decisions[:min(decisionsNamed, len(decisions))]
	slices.SortStableFunc(named, func(a, b explain.Decision) int { return cmp.Compare(a.At, b.At) })

	var texts []string
	for _, d := range decisions {
		texts = append(texts, d.Text)
	}
	return causeText(append(texts, paused...))
}

// orderText names the steps of an ordered run that differ from the usual order.
func orderText(steps []string) string {
	if len(steps) == 0 {
		return " in the usual order of messages"
	}
	return causeText(steps)
}

func causeText(decisions []string) string {
	if len(decisions) == 0 {
		return ""
	}

	more := ""
	if n := len(decisions) - decisionsNamed; n > 0 {
		more = fmt.Sprintf("; and %d more", n)
		decisions = decisions[:decisionsNamed]
	}
	return ". Cause: " + strings.Join(decisions, "; ") + more
}

// pausesText returns a clause for each goroutine pause that the run lists and
// that the failure depends on.
func pausesText(s sim.Simulation, needs func(without testbench.Options) bool) []string {
	listed, err := goroutines.ParsePauses(s.Options.Pauses)
	none := s.Options
	none.Pauses = goroutines.ListPauses(nil)
	if err != nil || len(listed) == 0 || !needs(none) {
		return nil
	}

	var seen explain.Exchanges
	c := s.Config(nil)
	c.Recorder = &seen
	made := sim.Run(s.Options, c).Run.Pauses

	needed := slices.DeleteFunc(made, func(p goroutines.Pause) bool {
		isSame := func(other goroutines.Pause) bool { return other.String() == p.String() }
		without := s.Options
		without.Pauses = goroutines.ListPauses(slices.DeleteFunc(slices.Clone(listed), isSame))
		return !needs(without)
	})
	return seen.Paused(needed)
}

// stallsText returns a clause for each actor stall that the run lists and that
// the failure depends on.
func stallsText(s sim.Simulation, plan stalls.Plan, needs func(without testbench.Options) bool) (clauses []string) {
	if len(plan.Listed) == 0 {
		return nil
	}
	made := sim.Run(s.Options, s.Config(nil)).Run.Stalls.Made

	for i, stall := range made {
		without := s.Options
		without.Stalls = stalls.Plan{Burst: plan.Burst, Listed: slices.Delete(slices.Clone(made), i, i+1)}.String()
		without.IndependentStreams = true
		if needs(without) {
			clauses = append(clauses, stall.Sentence())
		}
	}
	return clauses
}

// testsMax limits the reruns that test whether a failure depends on its faults
// and pauses. A shrunk run lists fewer faults and pauses than this.
const testsMax = 32

// necessity returns a function that reports whether the failure of s disappears
// with other options. Shrinking does not guarantee that every remaining fault
// is necessary: it may have run out of time, or a later step may have made a
// fault redundant. Results that are still wrong, only with other anomalies, do
// not count as a failure that has disappeared.
func necessity(s sim.Simulation) func(without testbench.Options) bool {
	isWrong := func(out *testbench.Outcome) bool {
		return out.Results.Workload != nil && out.Results.Workload.Verdict() == checker.Invalid
	}

	var (
		failure  string // the failure of s, which the first call determines
		wasWrong bool   // whether the results of s are wrong
		tests    int
	)
	return func(without testbench.Options) bool {
		tests++
		if tests == 1 {
			out := sim.Run(s.Options, s.Config(nil))
			failure = sim.Failure(&out)
			wasWrong = isWrong(&out)
		}
		if tests > testsMax {
			return false
		}

		out := sim.Run(without, s.With(without).Config(nil))
		if out.Err != nil || sim.Failure(&out) == failure {
			return false
		}
		return !wasWrong || !isWrong(&out)
	}
}

// neededActions returns the run's actions, omitting the faults that the failure
// does not depend on.
func neededActions(o testbench.Options, needs func(without testbench.Options) bool) []action.Action {
	for i := 0; i < len(o.Actions); i++ {
		if o.Actions[i].Weight() == action.WeighsNothing {
			continue
		}

		without := o
		without.Actions = slices.Delete(slices.Clone(o.Actions), i, i+1)
		if !needs(without) {
			o = without
			i--
		}
	}
	return o.Actions
}
