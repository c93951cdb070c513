package diagnosis

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"eddy/testbench"
	"eddy/testbench/cluster/nemesis"
	"eddy/testbench/explain/internal/claim"
	"eddy/testbench/goroutines"
	"eddy/trace"
	"eddy/workload/checker"
	"eddy/workload/history"
	"eddy/workload/report"
)

// These constants limit the reruns that test whether a failure depends on a
// kind of fault. Removing a fault changes all later random choices, so a single
// run could pass by chance. The text in addFaults assumes the value of
// seedsWithoutFault.
const (
	seedsWithoutFault    = 3
	faultRunsMax         = 8
	faultRunsMessagesMax = 200_000
)

// addFaults names each kind of fault whose removal makes the run pass, except
// for a kind that the cause already blames. It also names the last kill, unless
// a rerun shows that kills are irrelevant. If the explanation found no cause, the
// pauses of goroutines count as a kind of fault.
func (e *Explanation) addFaults() {
	d, cause := e.d, &e.Cause
	o, budget := d.out.Options, 0
	if net := d.out.Results.Net; net != nil && d.again != nil && !o.Ordered() && !d.out.Results.Stopped {
		budget = min(faultRunsMax, faultRunsMessagesMax/max(1, net.All.MsgCount+net.Packets))
	}
	kills, killTested := d.Kills("", 0, d.shownBy()), false
	for _, fault := range killFirst(o.Nemesis) {
		if blames(cause, fault) || !d.injected(fault) || budget < seedsWithoutFault ||
			fault == nemesis.FaultPartition && !d.mayHaveLostMessage() {
			continue
		}
		without := o
		without.Nemesis = slices.DeleteFunc(slices.Clone(o.Nemesis), func(f string) bool { return f == fault })
		if d.passes(without, &budget) {
			e.Needs = append(e.Needs, "--nemesis "+fault)
		} else if fault == nemesis.FaultKill {
			kills = nil
		}
		killTested = killTested || fault == nemesis.FaultKill
	}
	if without := o; o.Loss > 0 && !blames(cause, nemesis.FaultLoss) && budget >= seedsWithoutFault &&
		d.mayHaveLostMessage() {
		if without.Loss = 0; d.passes(without, &budget) {
			e.Needs = append(e.Needs, "--p-loss")
		}
	}
	var needed, paused []string
	for _, flag := range e.Needs {
		needed = append(needed, "without "+flag)
	}
	if without := o; d.isUndetermined(cause) && e.suspect() == "" && len(d.out.Run.Pauses) > 0 &&
		budget >= seedsWithoutFault && len(d.out.Results.Witnesses) >= recurrencesMin {
		if without.Pauses = goroutines.PausesNever; d.passes(without, &budget) {
			needed = append(needed, "with --pauses never, which hides most races between goroutines")
			e.Needs, paused = append(e.Needs, "--pauses"), d.pausesDuringRequests()
		}
	}
	var remarks []string
	if len(needed) > 0 {
		remarks = append(remarks, "this seed and the next two pass "+strings.Join(needed, ", and also "))
	}
	if len(paused) > 0 {
		remarks = append(remarks, "around those requests, the simulator paused "+listed(paused))
	}
	if len(kills) > 0 && !blames(cause, nemesis.FaultKill) {
		last := kills[len(kills)-1]
		remarks = append(remarks, fmt.Sprintf("the last kill before the failure showed hit %s at %s", last.Src, report.Seconds(last.At)))
		if !killTested {
			remarks = append(remarks, "Eddy did not test whether the failure needs a kill")
		}
	}
	if len(remarks) > 0 {
		e.Text += " Faults: " + strings.Join(remarks, "; ") + "."
	}
}

// recurrencesMin is how often a failure must show in a run before pauses are tested. A rarer one is too likely to vanish
// by chance.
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
	return slices.ContainsFunc(d.History, func(op history.Op) bool {
		if op.Process != history.Nemesis || op.Time > until {
			return false
		}
		kind, _, begins := nemesis.Begins(op.F)
		return begins && kind == fault || op.F == fault // A maintenance fault has an operation of its own name.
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
	return d.Run.Messages == "" || d.usesSockets() || !d.Covers(until) || d.Err != nil
}

// passes reports whether the runs with o's seed and the next few seeds are all
// valid. It deducts each run from budget.
func (d *diagnosis) passes(o testbench.Options, budget *int) bool {
	for range seedsWithoutFault {
		*budget--
		if out := d.again(o, testbench.Discard{}); out.Err != nil || out.Results.Valid != checker.Valid {
			return false
		}
		o.Seed++
	}
	return true
}
