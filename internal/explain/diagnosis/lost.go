package diagnosis

import (
	"fmt"
	"slices"

	"eddy/internal/explain/claim"
	"eddy/internal/explain/payload"
	"eddy/internal/explain/stores"
	"eddy/internal/logformat/mistake"
	"eddy/internal/traceview/timeline"
	"eddy/workload/checker"
	"eddy/workload/history"
	"eddy/workload/report"
)

// isolation proposes that the nodes never communicated. It applies only to
// workloads whose nodes must share state, and only if no node exited before the
// symptom, because that may be why it sent nothing.
func (d *diagnosis) isolation() []claim.Claim {
	r := &d.out.Results
	nodes := d.out.Options.Nodes()
	kind := d.witness.Kind

	// A forwarded request may count as its client's message.
	if slices.ContainsFunc(d.out.Run.Tolerated, isForeignReply) {
		return nil
	}

	neverCommunicated := r.Net != nil && r.Net.Servers.MsgCount <= 0 && r.Net.Packets <= 0
	mayHaveInterfered := func(p checker.Problem) bool { return p.Kind != checker.Exit || p.First <= d.Symptom.At }
	if len(nodes) < 2 || !neverCommunicated || slices.ContainsFunc(r.Problems, mayHaveInterfered) {
		return nil
	}

	isWrong := r.Workload != nil && r.Workload.Verdict() == checker.Invalid
	sharesState := kind != checker.WrongEcho && kind != checker.Duplicated
	if !isWrong || !sharesState || d.onlyNode() != "" || d.needsOneNode() {
		return nil
	}

	subject := "The nodes"
	isCountKnown := d.out.Meta.NodeOf != nil || d.out.Options.NodeCount > 0 // A stored run may have no options.
	if isCountKnown {
		subject = fmt.Sprintf("The %d nodes", len(nodes))
	}
	text := d.failure + " " + subject + " " + mistake.Silence + d.separateDisks()
	return []claim.Claim{{Mechanism: claim.Isolation, Omission: &claim.Action{Until: claim.Forever}, Text: text}}
}

// needsOneNode reports whether the failure shows on a single node: it lost a value that it had itself, or it handled
// the only transaction of an anomaly.
func (d *diagnosis) needsOneNode() bool {
	w := d.witness
	if d.isLoss() {
		return d.reader() != "" && w.Known != nil && d.NodeOf(w.Known.Process) == d.reader()
	}
	return len(w.Because) > 0 && len(w.Events) == 1 && len(w.Missed) == 0
}

// onlyNode returns the node that handled all operations of an anomaly between transactions, or "" if there is none.
// Such an anomaly needs no second node, so a lack of communication does not explain it.
func (d *diagnosis) onlyNode() string {
	w := d.witness
	if len(w.Because) == 0 || len(w.Events) < 2 {
		return ""
	}

	node := d.NodeOf(w.Events[0].Process)
	if slices.ContainsFunc(w.Events, func(e checker.Event) bool { return d.NodeOf(e.Process) != node }) {
		return ""
	}
	return node
}

// reader returns the node whose read missed the lost value last, or "" if that is unknown.
func (d *diagnosis) reader() string {
	if d.witness.LastMissed == nil {
		return ""
	}
	return d.NodeOf(d.witness.LastMissed.Process)
}

func (d *diagnosis) onReader() string {
	if d.reader() == "" {
		return ""
	}
	return fmt.Sprintf(" from a read of %s at %s", d.reader(), report.Seconds(d.witness.LastMissed.Time))
}

// overwrittenValue proposes as the cause the last write that removed the lost
// value from a set in a store.
func (d *diagnosis) overwrittenValue() []claim.Claim {
	lost, _ := stores.LostUpdates(d.Run, d.Symptom.At)
	value := history.Canonical(d.witness.Value)
	for _, a := range slices.Backward(lost) {
		if a.Uncertain() {
			continue
		}
		if payload.Contains([]byte(a.Held.Value), value) && !payload.Contains([]byte(a.Value), value) {
			text := fmt.Sprintf("%s. So %s, was lost.", a.LostText(), d.knownValue())
			return []claim.Claim{{Mechanism: claim.LostUpdate, Text: text, Events: []claim.Event{a.Event()}}}
		}
	}
	return nil
}

// lostValue proposes explanations of why the lost value did not reach the node
// that is missing it.
//
// A node has a value once it has received a message with it, or has logged that it learned it. If most values travel in
// a form that the recording does not show, such as a bitmap, the check rejects these claims. A delay is not blamed if
// the reader stopped before its final read.
func (d *diagnosis) lostValue() (all []claim.Claim) {
	v, err := timeline.TraceValue(d.Run, string(d.witness.Value))
	if err != nil {
		d.warn(err)
		return nil
	}

	node := d.reader()
	if without := v.Without(); node == "" && len(without) > 0 {
		node = without[0]
	}
	_, received := v.LearnedBy(node)

	for _, c := range d.claimsOf(v, d.Checker, node) {
		stop := d.StopOf(node, d.Symptom.At, claim.Forever)
		cameTooLate := stop != nil &&
			(c.Mechanism == claim.Late || slices.Equal(c.Events, []claim.Event{stop.Event()}))
		if cameTooLate && !d.readFinally(node) {
			// The delay shows as a loss only because the node replied to no later read.
			c.Mechanism = claim.NodeStopped
			c.Events = nil
			c.Text = fmt.Sprintf("%s, and answered no final read."+
				" So the checker went by its earlier reads, and found: %s", stop.Text, d.failure)
			all = append(all, c)
			continue
		}

		outcome := "never reached " + node
		if c.Mechanism == claim.Late {
			outcome = "did not reach " + node + " in time"
		} else if received || c.MayHaveArrived {
			outcome = "is missing on " + node
		}
		c.Text = fmt.Sprintf("%s, %s: %s.", d.knownValue(), outcome, c.Text)
		all = append(all, c)
	}
	return all
}

// readFinally reports whether a final read succeeded on a node, or on any node if node is "".
func (d *diagnosis) readFinally(node string) bool {
	return slices.ContainsFunc(d.History, func(op history.Op) bool {
		return op.Final && op.Type == history.OK && (node == "" || d.NodeOf(op.Process) == node)
	})
}

// claimsOf collects the reasons why a node may be missing a value.
func (d *diagnosis) claimsOf(v *timeline.ValueTrace, k *claim.Checker, node string) (all []claim.Claim) {
	for c, err := range v.Claims(k, node) {
		if err != nil {
			d.warn(err)
			break
		}
		all = append(all, c)
	}
	return all
}
