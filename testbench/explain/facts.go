package explain

import (
	"encoding/json"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"eddy/internal/text/jsontext"
	"eddy/testbench"
	"eddy/testbench/cluster"
	"eddy/testbench/explain/internal/claim"
	"eddy/workload/checker"
	"eddy/workload/history"
	"eddy/workload/report"
)

func firstWitness(r checker.Results) *checker.Witness {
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
func shownAt(out *testbench.Outcome) time.Duration {
	w := firstWitness(out.Results)
	if w == nil {
		return math.MaxInt64
	}
	events := decisiveEvents(w)
	if w.LastMissed != nil {
		events = []checker.Event{*w.LastMissed}
	}
	if len(events) == 0 {
		return math.MaxInt64
	}
	shown := time.Duration(0)
	for _, e := range events {
		shown = max(shown, e.Time, e.Answered)
	}
	return shown
}

// describeProblem returns a sentence about a protocol violation.
func describeProblem(p *checker.Problem) string {
	if p.Kind == checker.Exit {
		return claim.Stops([]checker.Problem{{Node: p.Node, Kind: p.Kind, First: p.First, AfterFirst: p.AfterFirst,
			Text: p.Text, Stderr: p.Stderr}})[0].Text + "."
	}
	text := strings.TrimSpace(p.Node + " " + p.Text)
	switch {
	case p.Kind == cluster.KindSilence:
		text += waitingPlaces(p.Node, p.Stack)
	case p.Node == "" && len(p.Stack) > 0: // The problem names no node, so use the first one in the stack.
		node, _, _ := strings.Cut(p.Stack[0], ": ")
		text += waitingPlaces(node, p.Stack)
	case claim.Mutes(*p) && p.Line != "":
		text += " The line was `" + jsontext.Abbreviate([]byte(p.Line), bodyBytesMax) + "`."
	}
	return text
}

// atTheEnd is part of every sentence about waiting goroutines.
const atTheEnd = "at the end of the run"

// placesShown is the number of places at which goroutines wait that an explanation lists.
const placesShown = 4

// waitingPlaces returns a sentence about the source lines at which the goroutines of a node wait, or "" if the engine
// has not reported any. Each line of stack begins with the name of a node.
//
// Not every such goroutine is stuck. A lock's holder is named if it took the lock at least a second before the end.
func waitingPlaces(node string, stack []string) string {
	var places []string
	for _, line := range stack {
		if place, own := strings.CutPrefix(line, node+": "); own && len(places) < placesShown {
			places = append(places, place)
		}
	}
	if places == nil {
		return ""
	}
	return fmt.Sprintf(" On %s %s, %s.", node, atTheEnd, strings.Join(places, "; "))
}

// knownValue returns the start of a sentence about a lost value. It names the
// acknowledgement or read that proves that the cluster once had the value.
func knownValue(w *checker.Witness, nodeOf func(int) string) string {
	done, where := "acknowledged", ""
	if w.Known.F == "read" {
		done = "read"
	}
	if nodeOf != nil {
		where = " by " + nodeOf(w.Known.Process)
	}
	return fmt.Sprintf("the value %s, %s%s at %s", w.Value, done, where, report.Seconds(w.Known.Time))
}

// describeFailure returns a sentence about a failure other than a lost value, and the indices in the history of the
// operations that show it.
func describeFailure(out *testbench.Outcome) (text string, ops []int) {
	r := out.Results
	w := firstWitness(r)
	if w != nil && w.Kind == checker.Unreadable {
		if r.Stats.Valid == checker.Invalid {
			return firstUnsuccessful(out) // Every operation of this kind failed, not only the final reads.
		}
		text := report.Plural(w.Count, "read", "reads") + " after recovery failed."
		if w.Known == nil {
			return text, nil
		}
		if earlier, first := outage(out, w.Known.Process); earlier != "" {
			return text + earlier, []int{first}
		}
		return text, []int{w.Known.Index}
	}
	if w != nil {
		for _, e := range decisiveEvents(w) {
			ops = append(ops, e.Index)
		}
		switch {
		case w.Kind == checker.WrongEcho && w.Note != "":
			return fmt.Sprintf("%s was not echoed: %s.", w.Value, strings.TrimSuffix(w.Note, ".")), ops[:1]
		case w.Kind == checker.WrongEcho && w.Invoked != nil:
			return fmt.Sprintf("%s, sent at %.3f s, was answered with %s.", w.Value, w.Invoked.Time.Seconds(),
				w.Got), ops[:1]
		case w.Kind == checker.WrongSum && w.Known != nil:
			return fmt.Sprintf("%s returned %s at %s, %s.", report.Locator{NodeOf: out.Meta.NodeOf}.Node(w.Known),
				w.Value, report.Seconds(w.Known.Time), w.Note), ops
		case w.Kind == checker.NotLinearizable && len(w.Events) > 0:
			return describeNotLinearizable(w, out.Meta.NodeOf), ops
		case w.Kind == checker.Diverged:
			return fmt.Sprintf("the final reads of key %s differ.", w.Value), ops
		case w.Note != "" && len(w.Keys) > 0: // The note names the key and the value.
			return strings.TrimSuffix(w.Note, ".") + ".", ops
		case w.Note != "":
			return fmt.Sprintf("%s: %s.", w.Value, strings.TrimSuffix(w.Note, ".")), ops
		case w.Kind == checker.Duplicated && len(w.Events) > 1:
			first, second, by := &w.Events[0], &w.Events[1], report.Locator{NodeOf: out.Meta.NodeOf}
			return fmt.Sprintf("%s returned id %s at %s, and %s returned it again at %s.", by.Node(first), w.Value,
					report.Seconds(first.Time, second.Time), by.Node(second), report.Seconds(second.Time, first.Time)),
				[]int{first.Index, second.Index}
		case len(w.Because) > 0:
			return strings.Join(w.Because, "; ") + ".", ops
		}
		return strings.TrimSpace(fmt.Sprintf("%s %s", w.Kind, w.Value)) + ".", ops
	}
	if len(r.Problems) > 0 {
		return describeProblem(&r.Problems[0]), nil
	}
	if r.Valid == checker.Valid && out.Run.Unanswered != "" {
		return out.Run.Unanswered + ".", firstUnanswered(out)
	}
	return firstUnsuccessful(out)
}

// outage returns sentences if the operations on the node of a process had stopped succeeding before the final reads, in
// a run without faults, and the index of the first that failed. Otherwise text is empty.
func outage(out *testbench.Outcome, process int) (text string, first int) {
	nodeOf := out.Meta.NodeOf
	if nodeOf == nil {
		return "", 0
	}
	node, success := nodeOf(process), -1
	first = -1
	for i, op := range out.History {
		switch {
		case op.Process == history.Nemesis:
			return "", 0
		case op.Type == history.Invoke || nodeOf(op.Process) != node:
		case op.Type == history.OK:
			success, first = i, -1
		case first < 0:
			first = i
		}
	}
	if success < 0 || first < 0 || out.History[first].Final {
		return "", 0
	}
	return fmt.Sprintf(" No operation on %s had succeeded since %s, and the following was the first to fail after that.", node,
		report.Seconds(out.History[success].Time)), first
}

// firstUnanswered returns the index of the operation with the first request that was never answered although no fault
// was active. The result is empty if the history has no such operation.
func firstUnanswered(out *testbench.Outcome) (ops []int) {
	hang := &out.Run.Hang
	if len(hang.Nodes) == 0 || out.Meta.NodeOf == nil {
		return nil
	}
	for i, op := range out.History {
		// Earlier operations may have timed out during a fault.
		if op.Time >= hang.First && op.Process != history.Nemesis && op.Type != history.Invoke && op.Type != history.OK &&
			out.Meta.NodeOf(op.Process) == hang.Nodes[0] {
			return []int{i}
		}
	}
	return nil
}

// whoseEcho returns a sentence that names the most recent other request whose
// text matches a wrong echo, or "" if there is none.
func whoseEcho(out *testbench.Outcome, w *checker.Witness) string {
	echo := string(jsontext.Field(w.Got, "echo"))
	pairs, err := out.History.Pair()
	if err != nil || echo == "" || w.Invoked.Index >= len(out.History) {
		return ""
	}
	end, answered := pairs.Of(w.Invoked.Index)
	if !answered {
		return ""
	}
	for _, op := range slices.Backward(out.History[:end]) {
		if op.Type == history.Invoke && op.Index != w.Invoked.Index && string(op.Value) == echo {
			return fmt.Sprintf(" That is the text of another request, sent at %s.",
				report.Seconds(op.Time, w.Invoked.Time))
		}
	}
	return ""
}

// describeNotLinearizable names the operation that cannot be linearized, and
// the value that the key held before it.
func describeNotLinearizable(w *checker.Witness, nodeOf func(int) string) string {
	culprit := w.Events[len(w.Events)-1]
	by := report.Locator{NodeOf: nodeOf}.Node(&culprit)
	text := fmt.Sprintf("the operation \"%s\" on key %s, which %s answered at %s, is not linearizable", culprit.Did,
		w.Value, by, report.Seconds(culprit.Answered))
	if len(w.Events) > 1 {
		before := w.Events[len(w.Events)-2]
		if before.Then != "" {
			text += fmt.Sprintf(": the checker infers that after \"%s\" on %s at %s, the key held %s", before.Did,
				report.Locator{NodeOf: nodeOf}.Node(&before), report.Seconds(before.Time), before.Then)
		}
	}
	return text + "."
}

// firstUnsuccessful describes the node, time and outcome of the first operation
// that did not succeed. If some kind of operation never succeeded, it describes
// the first operation of that kind. Failing that, it describes a final operation
// if none of those succeeded, although most others did.
func firstUnsuccessful(out *testbench.Outcome) (text string, ops []int) {
	stuck := func(f string) bool {
		return out.Results.Stats.ByF[f].Valid == checker.Invalid && !slices.Contains(out.Results.MayFail, f)
	}
	anyStuck := out.Results.Stats.Valid == checker.Invalid
	finalsFail := !anyStuck && out.Results.Stats.OKCount >= out.Results.Stats.FailCount+out.Results.Stats.InfoCount &&
		slices.ContainsFunc(out.History, func(op history.Op) bool { return op.Final }) &&
		!slices.ContainsFunc(out.History, func(op history.Op) bool { return op.Final && op.Type == history.OK })
	pairs, err := out.History.Pair()
	if err != nil {
		return "", nil
	}
	for i, op := range out.History {
		if op.Process == history.Nemesis || op.Type != history.Invoke || anyStuck && !stuck(op.F) || finalsFail && !op.Final {
			continue
		}
		end, ended := pairs.Of(i)
		if ended && out.History[end].Type == history.OK {
			continue
		}
		where := ""
		if out.Meta.NodeOf != nil {
			where = " to " + out.Meta.NodeOf(op.Process)
		}
		text := fmt.Sprintf("the first %s that did not succeed was sent%s at ", op.F, where)
		switch {
		case anyStuck:
			text = fmt.Sprintf("no %s succeeded in the whole run. The first was sent%s at ", op.F, where)
		case finalsFail:
			text = fmt.Sprintf("no final %s succeeded. The first was sent%s at ", op.F, where)
		}
		if !ended {
			return text + report.Seconds(op.Time) + " and had no reply before the end of the run.", []int{i}
		}
		reply := out.History[end]
		outcome := "with an error"
		if reply.Type == history.Info {
			outcome = "with an unknown outcome"
		}
		why := strings.TrimSuffix(strings.TrimPrefix(errorText(reply.Error), "indeterminate: "), ".")
		return fmt.Sprintf("%s%s and ended at %s %s: %s.", text, report.Seconds(op.Time, reply.Time),
			report.Seconds(reply.Time, op.Time), outcome, why), []int{i}
	}
	return "", nil
}

// errorText returns the error of an operation, without quotes if it is a string.
func errorText(raw json.RawMessage) string {
	var text string
	if json.Unmarshal(raw, &text) == nil {
		return text
	}
	return history.Canonical(raw)
}
