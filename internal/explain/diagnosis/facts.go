package diagnosis

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"eddy/internal/base/jsontext"
	"eddy/internal/cluster"
	"eddy/internal/explain/claim"
	"eddy/workload/checker"
	"eddy/workload/history"
	"eddy/workload/report"
)

// firstWitness returns the witness to explain, or nil. If something other than the workload's checker has made the run
// invalid, the witnesses are only findings, which do not explain the verdict.
func firstWitness(r checker.Results) *checker.Witness {
	otherFailure := len(r.Problems) > 0 || r.Stats.Valid == checker.Invalid || r.Availability.Valid == checker.Invalid
	if otherFailure && r.Workload != nil && r.Workload.Verdict() != checker.Invalid {
		return nil
	}

	if w := r.FirstLost(); w != nil {
		return w
	}
	if len(r.Witnesses) > 0 {
		return &r.Witnesses[0]
	}
	return nil
}

// shownAt returns the time at which a failure became visible: the time of the
// last operation that proves it, or the end of the run.
func shownAt(w *checker.Witness) time.Duration {
	if w == nil {
		return claim.Forever
	}

	events := decisiveEvents(w)
	if w.LastMissed != nil {
		events = []checker.Event{*w.LastMissed}
	}
	if len(events) == 0 {
		return claim.Forever
	}

	shown := time.Duration(0)
	for _, e := range events {
		shown = max(shown, e.Time, e.Answered)
	}
	return shown
}

// describeProblem returns a sentence about a protocol violation.
func (d *diagnosis) describeProblem(p *checker.Problem) string {
	text := strings.TrimSpace(p.Node + " " + p.Text)
	switch {
	case p.Kind == cluster.KindSilence:
		text += d.describeWaitSites(p.Node, p.Stack)
	case p.Node == "" && len(p.Stack) > 0: // The problem names no node, so use the first one in the stack.
		node, _, _ := strings.Cut(p.Stack[0], ": ")
		text += d.describeWaitSites(node, p.Stack)
	case claim.Mutes(*p) && p.Line != "":
		text += " The line was `" + jsontext.Abbreviate([]byte(p.Line), bodyBytesMax) + "`."
	}
	return text
}

// waitSitesShown is the number of source lines at which goroutines wait that an explanation lists.
const waitSitesShown = 4

// waitSitesOf returns the descriptions of the source lines at which the goroutines of a node wait. Each line of stack
// begins with the name of a node.
//
// Not every such goroutine is stuck. A lock's holder is named if it took the lock at least a second before the end.
func waitSitesOf(node string, stack []string) (sites []string) {
	for _, line := range stack {
		if site, own := strings.CutPrefix(line, node+": "); own && len(sites) < waitSitesShown {
			sites = append(sites, site)
		}
	}
	return sites
}

// describeWaitSites returns a sentence with the result of [waitSitesOf], or "" if the engine has not reported any. It
// leaves out the deadlock with which the explanation begins.
func (d *diagnosis) describeWaitSites(node string, stack []string) string {
	sites := slices.DeleteFunc(waitSitesOf(node, stack), func(site string) bool {
		return node == d.deadlock.node && slices.Contains(d.deadlock.sites, site)
	})
	if len(sites) == 0 {
		return ""
	}
	return fmt.Sprintf(" On %s at the end of the run, %s.", node, strings.Join(sites, "; "))
}

// knownValue returns the start of a sentence about a lost value. It names the
// acknowledgement or read that proves that the cluster once had the value.
func (d *diagnosis) knownValue() string {
	w := d.witness
	done := "acknowledged"
	if w.Known.F == "read" {
		done = "read"
	}
	return fmt.Sprintf("the value %s, %s by %s at %s",
		w.Value, done, d.NodeOf(w.Known.Process), report.Seconds(w.Known.Time))
}

// describeFailure returns a sentence about a failure other than a lost value, and the indices in the history of the
// operations that show it.
func (d *diagnosis) describeFailure() (text string, ops []int) {
	r := &d.out.Results
	switch {
	case d.witness != nil && d.witness.Kind == checker.Unreadable:
		return d.describeFailedReads()
	case d.witness != nil:
		return d.describeWrongResult()
	case len(r.Problems) > 0 && r.Problems[0].Kind == checker.Exit:
		return d.exit.Text + ".", nil
	case len(r.Problems) > 0:
		return d.explainProblem(&r.Problems[0]), nil
	case r.Valid == checker.Valid && d.out.Run.Unanswered != "":
		return d.out.Run.Unanswered + ".", d.firstUnanswered()
	}
	return d.firstUnsuccessful()
}

// describeFailedReads implements describeFailure for a witness whose final reads failed.
func (d *diagnosis) describeFailedReads() (text string, ops []int) {
	if d.out.Results.Stats.Valid == checker.Invalid {
		return d.firstUnsuccessful() // Every operation of this kind failed, not only the final reads.
	}

	w := d.witness
	text = report.Plural(w.Count, "read", "reads") + " after recovery failed."
	if w.Known == nil {
		return text, nil
	}
	if earlier, first := d.outage(w.Known.Process); earlier != "" {
		return text + earlier, []int{first}
	}
	return text, []int{w.Known.Index}
}

// describeWrongResult implements describeFailure for any other witness.
func (d *diagnosis) describeWrongResult() (text string, ops []int) {
	w := d.witness
	for _, e := range decisiveEvents(w) {
		ops = append(ops, e.Index)
	}

	by := report.Locator{NodeOf: d.out.Meta.NodeOf}
	switch {
	case w.Kind == checker.WrongEcho && w.Note != "":
		return fmt.Sprintf("%s was not echoed: %s.", w.Value, strings.TrimSuffix(w.Note, ".")), ops[:1]
	case w.Kind == checker.WrongEcho && w.Invoked != nil:
		text = fmt.Sprintf("%s, sent at %.3f s, was answered with %s.", w.Value, w.Invoked.Time.Seconds(), w.Got)
		return text, ops[:1]
	case w.Kind == checker.WrongSum && w.Known != nil:
		text = fmt.Sprintf("%s returned %s at %s, %s.", by.Node(w.Known), w.Value, report.Seconds(w.Known.Time), w.Note)
		return text, ops
	case w.Kind == checker.NotLinearizable && len(w.Events) > 0:
		return describeNotLinearizable(w, d.out.Meta.NodeOf), ops
	case w.Kind == checker.Diverged:
		return fmt.Sprintf("the final reads of key %s differ.", w.Value), ops
	case w.Note != "" && len(w.Keys) > 0: // The note names the key and the value.
		return strings.TrimSuffix(w.Note, ".") + ".", ops
	case w.Note != "":
		return fmt.Sprintf("%s: %s.", w.Value, strings.TrimSuffix(w.Note, ".")), ops
	case w.Kind == checker.Duplicated && len(w.Events) > 1:
		first := &w.Events[0]
		second := &w.Events[1]
		text = fmt.Sprintf("%s returned id %s at %s, and %s returned it again at %s.",
			by.Node(first), w.Value, report.Seconds(first.Time, second.Time),
			by.Node(second), report.Seconds(second.Time, first.Time))
		return text, []int{first.Index, second.Index}
	case len(w.Because) > 0:
		return strings.Join(w.Because, "; ") + ".", ops
	}
	return strings.TrimSpace(fmt.Sprintf("%s %s", w.Kind, w.Value)) + ".", ops
}

// outage returns sentences if the operations on the node of a process had stopped succeeding before the final reads, in
// a run without faults, and the index of the first that failed. Otherwise text is empty.
func (d *diagnosis) outage(process int) (text string, first int) {
	node := d.NodeOf(process)
	success := -1 // the index of the last operation on the node that succeeded
	first = -1
	for i, op := range d.History {
		switch {
		case op.Process == history.Nemesis:
			return "", 0
		case op.Type == history.Invoke || d.NodeOf(op.Process) != node:
		case op.Type == history.OK:
			success = i
			first = -1
		case first < 0:
			first = i
		}
	}

	if success < 0 || first < 0 || d.History[first].Final {
		return "", 0
	}
	text = fmt.Sprintf(" No operation on %s had succeeded since %s; the first that failed after that ended at %s.",
		node, report.Seconds(d.History[success].Time), report.Seconds(d.History[first].Time))
	return text, first
}

// firstUnanswered returns the index of the operation with the first request that was never answered although no fault
// was active. The result is empty if the history has no such operation.
func (d *diagnosis) firstUnanswered() (ops []int) {
	hang := &d.out.Run.Hang
	if len(hang.Nodes) == 0 {
		return nil
	}

	for i, op := range d.History {
		if op.Time < hang.First { // Earlier operations may have timed out during a fault.
			continue
		}

		isUnsuccessful := op.Process != history.Nemesis && op.Type != history.Invoke && op.Type != history.OK
		if isUnsuccessful && d.NodeOf(op.Process) == hang.Nodes[0] {
			return []int{i}
		}
	}
	return nil
}

// describeNotLinearizable names the operation that cannot be linearized, and
// the value that the key held before it.
func describeNotLinearizable(w *checker.Witness, nodeOf func(int) string) string {
	culprit := w.Events[len(w.Events)-1]
	by := report.Locator{NodeOf: nodeOf}
	text := fmt.Sprintf("the operation \"%s\" on key %s, which %s answered at %s, is not linearizable",
		culprit.Did, w.Value, by.Node(&culprit), report.Seconds(culprit.Answered))

	if len(w.Events) > 1 {
		before := w.Events[len(w.Events)-2]
		if before.Then != "" {
			text += fmt.Sprintf(": the checker infers that after \"%s\" on %s at %s, the key held %s",
				before.Did, by.Node(&before), report.Seconds(before.Time), before.Then)
		}
	}
	return text + "."
}

// firstUnsuccessful describes the node, time and outcome of the first operation
// that did not succeed. If some kind of operation never succeeded, it describes
// the first operation of that kind. Failing that, it describes a final operation
// if none of those succeeded, although most others did.
func (d *diagnosis) firstUnsuccessful() (text string, ops []int) {
	r := &d.out.Results
	stuck := func(f string) bool { return r.Stats.ByF[f].Valid == checker.Invalid && !slices.Contains(r.MayFail, f) }
	anyStuck := r.Stats.Valid == checker.Invalid
	unavailable := r.Availability.Valid == checker.Invalid
	mostSucceeded := r.Stats.OKCount >= r.Stats.FailCount+r.Stats.InfoCount
	finalsFail := !anyStuck && !unavailable && mostSucceeded && allFinalsFailed(d.History)

	format := "the first %s that did not succeed was sent to %s at %s"
	switch {
	case anyStuck:
		format = "no %s succeeded in the whole run. The first was sent to %s at %s"
	case unavailable:
		format = "the required availability was missed, and every error or timeout counts against it. " +
			capitalized(format)
	case finalsFail:
		format = "no final %s succeeded. The first was sent to %s at %s"
	}

	for _, op := range d.ops {
		switch {
		case op.outcome == history.OK:
		case anyStuck && !stuck(op.f):
		case finalsFail && !d.History[op.first].Final:
		default:
			text = fmt.Sprintf(format, op.f, op.node, report.Seconds(op.began, op.end))
			return d.withEnding(text, op), []int{op.first}
		}
	}
	return "", nil
}

// allFinalsFailed reports whether a history has final operations, and none of them succeeded.
func allFinalsFailed(h history.History) bool {
	return slices.ContainsFunc(h, func(op history.Op) bool { return op.Final }) &&
		!slices.ContainsFunc(h, func(op history.Op) bool { return op.Final && op.Type == history.OK })
}

// withEnding completes a sentence about an operation that did not succeed with the way in which it ended.
func (d *diagnosis) withEnding(text string, op *operation) string {
	outcome := "with an error"
	switch op.outcome {
	case history.Invoke:
		return text + " and had no reply before the end of the run."
	case history.Info:
		outcome = "with an unknown outcome"
	}

	why := strings.TrimPrefix(errorText(d.History[op.last].Error), "indeterminate: ")
	why = strings.TrimSuffix(why, ".")
	return fmt.Sprintf("%s and ended at %s %s: %s.", text, report.Seconds(op.end, op.began), outcome, why)
}

// errorText returns the error of an operation, without quotes if it is a string.
func errorText(raw json.RawMessage) string {
	var text string
	if json.Unmarshal(raw, &text) == nil {
		return text
	}
	return history.Canonical(raw)
}
