package diagnosis

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"eddy/internal/base/prose"
	"eddy/internal/cluster/nemesis"
	"eddy/internal/explain/claim"
	"eddy/internal/findings/goroutines"
	"eddy/internal/workloadkit/faults"
	"eddy/testbench"
	"eddy/trace"
	"eddy/workload/checker"
	"eddy/workload/report"
)

// These constants limit the reruns that test whether a failure depends on a
// kind of fault. Removing a fault changes all later random choices, so a single
// run could pass by chance. The text in describeReruns assumes the value of
// seedsWithoutFault.
const (
	seedsWithoutFault    = 3
	faultRunsMax         = 40
	faultRunsMessagesMax = 200_000
)

// addFaults names each kind of fault whose removal makes the run pass, except
// for a kind that the cause already blames. It also names the last kill, unless
// a rerun shows that kills are irrelevant. If the explanation found no cause, the
// pauses of goroutines count as a kind of fault.
func (e *Explanation) addFaults() {
	d := e.d
	budget := d.faultBudget()

	// A kill after the operations that show the symptom cannot explain them.
	kills := d.Kills("", 0, min(d.shownBy(), cmp.Or(d.shownUntil, claim.Forever)))

	blamed, suspected := d.relevantFaults(&e.Cause)
	unnecessary, undecided := e.removeEach(suspected, &budget)
	if slices.Contains(unnecessary, killFlag) {
		kills = nil
	}
	killTested := slices.Contains(e.Needs, killFlag)

	// If a run fails with one fault alone, the runs without the others have passed by chance.
	if len(e.Needs) == 0 {
		blamed = nil
	}
	var remarks []string
	if flag := d.sufficientFault(slices.Concat(blamed, e.Needs, undecided), &budget); flag != "" {
		e.Needs = slices.DeleteFunc(e.Needs, func(f string) bool { return f != flag })
		undecided = nil
		remarks = append(remarks, "a run fails in the same way with "+flag+" alone")
	}

	var needed, paused []string
	for _, flag := range e.Needs {
		needed = append(needed, "without "+flag)
	}
	if e.needsPauses(&budget) {
		needed = append(needed, describeNoPauses(d.out.Run.Actors.Handled > 0))
		e.Needs = append(e.Needs, "--pauses")
		paused = d.pausesDuringRequests()
	}

	remarks = append(remarks, describeReruns(needed, undecided, unnecessary)...)
	if len(paused) > 0 {
		remarks = append(remarks, "around those requests, the simulator paused "+prose.And(paused))
	}
	if len(kills) > 0 && !blames(&e.Cause, nemesis.FaultKill) {
		remarks = append(remarks, describeLastKill(kills[len(kills)-1], killTested)...)
	}

	if len(remarks) > 0 {
		e.Text += " Faults: " + strings.Join(remarks, "; ") + "."
	}
}

// faultBudget returns the number of reruns that may be spent on testing faults.
func (d *diagnosis) faultBudget() int {
	wasExpensive := d.out.Results.Stopped && !d.out.Run.Storm.Early
	if d.out.Results.Net == nil || d.again == nil || d.out.Options.Ordered() || wasExpensive {
		return 0
	}
	return min(faultRunsMax, faultRunsMessagesMax/d.messagesOfRerun())
}

// removeEach repeats the run without each of the given kinds of fault in turn. It adds those without which the run
// passes to e.Needs, and returns those without which it still fails, and those for which that is unknown.
func (e *Explanation) removeEach(flags []string, budget *int) (unnecessary, undecided []string) {
	for _, flag := range flags {
		without := keepFaults(e.d.out.Options, func(f string) bool { return f != flag })
		switch e.d.rerun(without, seedsWithoutFault, budget) {
		case checker.Valid:
			e.Needs = append(e.Needs, flag)
		case checker.Unknown:
			undecided = append(undecided, flag)
		case checker.Invalid:
			unnecessary = append(unnecessary, flag)
		}
	}
	return unnecessary, undecided
}

// needsPauses reports whether the run passes if goroutines never pause. It tests that only for a frequent failure that
// has neither a cause nor a suspect.
func (e *Explanation) needsPauses(budget *int) bool {
	d := e.d
	isUnexplained := d.isUndetermined(&e.Cause) && e.suspect() == ""
	if !isUnexplained || len(d.out.Run.Pauses) == 0 || len(d.out.Results.Witnesses) < recurrencesMin {
		return false
	}

	without := d.out.Options
	without.Pauses = goroutines.PausesNever
	return d.rerun(without, seedsWithoutFault, budget) == checker.Valid
}

// describeNoPauses returns the phrase for the reruns without pauses. Actors share no memory, so if the program has any,
// those reruns are no evidence of a race: a pause also delays and reorders their messages.
func describeNoPauses(hasActors bool) string {
	if hasActors {
		return "with --pauses never, which delays no actor"
	}
	return "with --pauses never, which hides most races between goroutines"
}

// describeReruns returns clauses about the reruns without some faults, or nil if none of them passed. needed has a
// phrase for each change with which the run passes. The other two lists hold flags.
func describeReruns(needed, undecided, unnecessary []string) (remarks []string) {
	if len(needed) == 0 {
		return nil
	}

	remarks = append(remarks, "this seed and the next two pass "+strings.Join(needed, ", and also "))
	if len(needed) > 1 {
		remarks = append(remarks, "a rare failure can also vanish by chance")
	}
	if len(undecided) > 0 {
		remarks = append(remarks, "Eddy could not test "+prose.And(undecided))
	}
	if len(unnecessary) > 0 {
		remarks = append(remarks, "the failure recurs without "+strings.Join(unnecessary, ", and also without "))
	}
	return remarks
}

// describeLastKill returns clauses about the last kill before the failure became visible.
func describeLastKill(kill claim.Event, tested bool) []string {
	remarks := []string{
		fmt.Sprintf("the last kill before the failure showed hit %s at %s", kill.Src, report.Seconds(kill.At)),
	}
	if !tested {
		remarks = append(remarks, "Eddy did not test whether the failure needs a kill")
	}
	return remarks
}

// A kind of fault is identified by its flag.
const (
	nemesisFlag = "--nemesis "
	killFlag    = nemesisFlag + nemesis.FaultKill
	lossFlag    = "--p-loss"
)

// relevantFaults returns the kinds of fault that may have contributed to the failure: those that its cause names, and
// the others.
func (d *diagnosis) relevantFaults(cause *claim.Claim) (blamed, suspected []string) {
	add := func(fault, flag string) {
		if blames(cause, fault) {
			blamed = append(blamed, flag)
		} else {
			suspected = append(suspected, flag)
		}
	}

	for _, fault := range killFirst(d.out.Options.Nemesis) {
		if d.injected(fault) && (fault != nemesis.FaultPartition || d.mayHaveLostMessage()) {
			add(fault, nemesisFlag+fault)
		}
	}
	if d.out.Options.Loss > 0 && d.mayHaveLostMessage() {
		add(nemesis.FaultLoss, lossFlag)
	}

	if r := &d.out.Results; len(suspected) > 1 && r.Stats.Valid == checker.Invalid && failedCheck(r) == statistics {
		return nil, nil // Any outage can leave a kind of operation without a success, so reruns would only show chance.
	}
	return blamed, suspected
}

// keepFaults returns options with only some of their kinds of fault.
func keepFaults(o testbench.Options, keep func(flag string) bool) testbench.Options {
	o.Nemesis = slices.DeleteFunc(slices.Clone(o.Nemesis), func(f string) bool { return !keep(nemesisFlag + f) })
	if !keep(lossFlag) {
		o.Loss = 0
	}
	return o
}

// recurrencesMin is how often a failure must show in a run before pauses are tested. A rarer one is too likely to
// vanish by chance.
const recurrencesMin = 3

// pausesShown is the number of pauses that an explanation lists.
const pausesShown = 3

// pausesDuringRequests describes the longest pauses that overlapped the answered requests which show the symptom, on
// their nodes.
func (d *diagnosis) pausesDuringRequests() (texts []string) {
	during := slices.DeleteFunc(slices.Clone(d.out.Run.Pauses), func(p goroutines.Pause) bool {
		return p.Place == "" || !slices.ContainsFunc(d.requests, func(x request) bool {
			return x.node == p.Node && x.reply != "" && p.At <= x.ended && x.sent <= p.At+p.For
		})
	})
	slices.SortStableFunc(during, func(a, b goroutines.Pause) int { return cmp.Compare(b.For, a.For) })

	for _, p := range during[:min(len(during), pausesShown)] {
		texts = append(texts, fmt.Sprintf("a goroutine of %s at %s from %s to %s", p.Node, p.Place,
			report.Seconds(p.At, p.At+p.For), report.Seconds(p.At+p.For, p.At)))
	}
	return texts
}

// killFirst returns the faults in the order in which they are tested.
func killFirst(faults []string) []string {
	if i := slices.Index(faults, nemesis.FaultKill); i > 0 {
		return slices.Concat(faults[i:], faults[:i])
	}
	return faults
}

// blames reports whether a cause names a fault of the given kind.
func blames(cause *claim.Claim, fault string) bool {
	if fault == nemesis.FaultKill {
		return cause.Mechanism == claim.Kill
	}
	return cause.Mechanism == claim.LostMessage && (fault == nemesis.FaultPartition || fault == nemesis.FaultLoss)
}

// shownBy returns the time at which the failure became visible.
func (d *diagnosis) shownBy() time.Duration {
	if problems := d.out.Results.Problems; d.witness == nil && len(problems) > 0 && problems[0].First > 0 {
		return problems[0].First
	}
	return d.Symptom.At
}

// injected reports whether a fault of the given kind began before the failure
// became visible.
func (d *diagnosis) injected(fault string) bool {
	until := d.shownBy()
	return slices.ContainsFunc(d.model.Faults(), func(f faults.Fault) bool {
		return f.Kind == fault && f.From <= until && !f.Idle
	})
}

// mayHaveLostMessage returns false if the recording proves that no message was
// lost before the failure became visible. In that case partitions had no
// effect, and a run without them could pass only by chance.
func (d *diagnosis) mayHaveLostMessage() bool {
	until := d.shownBy()
	for m := range d.Messages(0, until) {
		if m.Kind == trace.MessageLost && m.Why != trace.LostWithNode {
			return true
		}
	}
	return d.Run.Files().Messages == "" || d.usesSockets() || !d.Covers(until) || d.Err != nil
}

// sufficientFault returns one of several kinds of fault with which alone the failure recurs, or "". It tries one seed
// after the other for as long as the budget lasts.
func (d *diagnosis) sufficientFault(flags []string, budget *int) string {
	for o := d.out.Options; len(flags) > 1 && *budget > seedsWithoutFault; o.Seed++ {
		for _, flag := range flags {
			if d.rerun(keepFaults(o, func(f string) bool { return f == flag }), 1, budget) == checker.Invalid {
				return flag
			}
		}
	}
	return ""
}

// rerun runs a number of seeds from o's on, and deducts each run from budget. It
// returns Valid if all are valid, and Invalid if one fails the same checks as the
// original run. Otherwise, or if the budget is too small, it returns Unknown.
func (d *diagnosis) rerun(o testbench.Options, seeds int, budget *int) checker.Verdict {
	if *budget < seeds {
		return checker.Unknown
	}

	verdict := checker.Valid
	for range seeds {
		*budget--
		switch out := d.again(o, testbench.Discard{}); {
		case out.Err == nil && out.Results.Verdict() == checker.Valid:
		case out.Err == nil && failedCheck(&out.Results) == failedCheck(&d.out.Results):
			return checker.Invalid
		default:
			verdict = checker.Unknown
		}
		o.Seed++
	}
	return verdict
}

// statistics is the check that enough operations succeed.
const statistics = "statistics"

// failedCheck names the most serious check that a run has failed.
func failedCheck(r *checker.Results) string {
	switch {
	case r.Workload != nil && r.Workload.Verdict() == checker.Invalid:
		return "workload"
	case len(r.Problems) > 0:
		return r.Problems[0].Kind
	}
	return statistics
}
