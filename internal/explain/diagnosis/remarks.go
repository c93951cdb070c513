package diagnosis

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"eddy/internal/base/jsontext"
	"eddy/internal/explain/claim"
	"eddy/internal/explain/stores"
	"eddy/internal/traceview/timeline"
	"eddy/internal/workloadkit/kafka/analysis"
	"eddy/workload/checker"
	"eddy/workload/history"
	"eddy/workload/report"
)

func wrongReply(text string) claim.Claim { return claim.Claim{Mechanism: claim.WrongReply, Text: text} }

// otherEcho returns the claim that a wrong echo is the text of another request. It names the latest such request.
func (d *diagnosis) otherEcho() claim.Claim {
	w := d.witness
	if w.Kind != checker.WrongEcho || w.Invoked == nil {
		return claim.Claim{}
	}

	own := d.operationAt(w.Invoked.Index)
	echo := string(jsontext.Field(w.Got, "echo"))
	for _, op := range slices.Backward(d.ops) {
		beganBeforeReply := own != nil && op != own && op.first < own.last
		if beganBeforeReply && string(op.value) == echo {
			sent := report.Seconds(op.began, own.began)
			return wrongReply(fmt.Sprintf(" That is the text of another request, sent at %s.", sent))
		}
	}
	return claim.Claim{}
}

func (d *diagnosis) isDuplicate() bool {
	return d.witness.Kind == checker.Duplicated && len(d.witness.Events) > 1
}

// roundedID proposes that two IDs became equal when they were converted to a float64; see [roundedIDs].
func (d *diagnosis) roundedID() claim.Claim {
	if !d.isDuplicate() {
		return claim.Claim{}
	}
	w := d.witness
	return wrongReply(roundedIDs(d.History, string(w.Value), w.Events[1].Time-w.Events[0].Time))
}

// interleaved describes an anomaly between two transactions that one node handled concurrently. Except
// for an intermediate read, the node must have used nothing but its own memory.
func (d *diagnosis) interleaved() claim.Claim {
	w := d.witness
	if d.onlyNode() == "" || len(w.Events) != 2 || len(d.requests) != 2 {
		return claim.Claim{}
	}

	a := &d.requests[0]
	b := &d.requests[1]
	overlap := a.sent <= b.replied && b.sent <= a.replied
	usedOnlyMemory := a.alone && b.alone
	if !overlap || (w.Kind != "G1b" && !usedOnlyMemory) {
		return claim.Claim{}
	}
	return wrongReply(fmt.Sprintf(" %s handled both transactions concurrently.", a.node))
}

// sameIDsMin is the number of initial IDs that must be equal on two nodes.
const sameIDsMin = 8

// sameIDs describes two nodes whose first IDs are all equal.
func (d *diagnosis) sameIDs() claim.Claim {
	if !d.isDuplicate() {
		return claim.Claim{}
	}

	firstIDs := func(node string) (ids []string) {
		for i := 0; i < len(d.History) && len(ids) < sameIDsMin; i++ {
			if op := &d.History[i]; op.Type == history.OK && op.F == "generate" && d.NodeOf(op.Process) == node {
				ids = append(ids, string(op.Value))
			}
		}
		slices.Sort(ids) // Concurrent requests may complete in any order.
		return ids
	}

	first := d.NodeOf(d.witness.Events[0].Process)
	second := d.NodeOf(d.witness.Events[1].Process)
	if ids := firstIDs(first); first == second || len(ids) < sameIDsMin || !slices.Equal(ids, firstIDs(second)) {
		return claim.Claim{}
	}

	text := fmt.Sprintf(" The first %d IDs of %s are the same as those of %s."+
		" Eddy infers that an ID does not depend on its node.", sameIDsMin, first, second)
	return wrongReply(text + d.separateDisks())
}

// separateDisks returns a sentence if simulated nodes have used files. Under Maelstrom, they would share a directory.
func (d *diagnosis) separateDisks() string {
	if d.out.Meta.Disks == "" {
		return ""
	}
	return " The program also used files; in the simulator, each node has a disk of its own."
}

// exitedNode proposes a node's exit as the cause of a failure that consists
// only of missing replies: messages that the node acknowledged but that no poll
// returned, or final reads that it did not reply to.
func (d *diagnosis) exitedNode() []claim.Claim {
	if kind := d.witness.Kind; kind != analysis.Unseen && kind != checker.Unreadable {
		return nil
	}

	for _, e := range decisiveEvents(d.witness) {
		if stop := d.StopOf(d.NodeOf(e.Process), d.Symptom.At, d.Symptom.At); stop != nil && stop.Exited {
			c := claim.Claim{Mechanism: claim.NodeStopped, Text: stop.Text, Events: []claim.Event{stop.Event()}}
			return d.leadingToSymptom(c)
		}
	}
	return nil
}

// killedBetween proposes as the cause the last kill of a node between two of
// its operations: two that returned the same ID, or the last two of a history that is not linearizable.
func (d *diagnosis) killedBetween() (all []claim.Claim) {
	events := d.witness.Events
	if d.witness.Kind == checker.NotLinearizable && len(events) > 1 {
		events = events[len(events)-2:]
	} else if !d.isDuplicate() {
		return nil
	}

	before := events[0]
	after := events[1]
	if node := d.NodeOf(before.Process); node == d.NodeOf(after.Process) {
		all = d.KillBetween(node, before.Time, max(after.Time, after.Answered))
	}

	for i := range all {
		all[i].Text = d.facts(d.oldWrite().Text + all[i].Text)
	}
	return all
}

// staleReply proposes that a node read a stale value from a store and passed it
// on to its client.
func (d *diagnosis) staleReply() claim.Claim {
	for _, x := range d.requests {
		during := d.staleDuring(&x)
		if len(during) == 0 {
			continue
		}

		if read := during[0]; read.Value == "" || strings.Contains(x.reply, read.Value) {
			return claim.Claim{
				Mechanism: claim.StaleRead,
				Events:    []claim.Event{read.Event()},
				Text:      " " + read.StaleText() + ".",
			}
		}
	}
	return claim.Claim{}
}

// staleDuring returns the stale values that a node read from a store while it handled a request.
func (d *diagnosis) staleDuring(x *request) []*stores.Access {
	stale, _ := stores.StaleReplies(d.Run)
	return slices.DeleteFunc(stale, func(a *stores.Access) bool {
		isOnNode := a.Node == x.node || a.Node == x.repliedBy
		isAfterReply := x.reply != "" && a.At > x.replied
		return !isOnNode || a.At < x.sent || isAfterReply
	})
}

// missedWrites proposes that a write named by the witness reached the reader's
// node too late or not at all.
//
// A message carries the write if it pairs the key with the value. A field next to a key counts only if its name
// suggests a value.
func (d *diagnosis) missedWrites() (all []claim.Claim) {
	for _, m := range d.witness.Missed {
		reader := d.NodeOf(m.Reader.Process)
		v, err := timeline.TraceWrite(d.Run, string(m.Key), string(m.Value))
		if err != nil || len(v.Transfers) == 0 {
			continue // The nodes may exchange writes in a form that Eddy does not recognise.
		}
		if m.Writer != nil && d.NodeOf(m.Writer.Process) == reader {
			continue
		}

		write := fmt.Sprintf("the write of %s to key %s", m.Value, m.Key)
		if m.Writer != nil {
			write += fmt.Sprintf(", which %s acknowledged at %s,",
				d.NodeOf(m.Writer.Process), report.Seconds(m.Writer.Answered))
		}

		began := m.Reader.Time
		arrived, _ := v.LearnedBy(reader)
		delivery := claim.Event{Kind: claim.Delivered, At: arrived.At, Dest: reader, Name: arrived.Cause}
		reached := fmt.Sprintf("%s reached %s at %s", write, reader, report.Seconds(arrived.At, began))

		switch {
		case slices.Contains(v.Without(), reader):
			all = append(all, d.absentWrite(v, write, reader, began)...)
		case m.Writer != nil && arrived.At > began:
			all = append(all, claim.Claim{
				Mechanism: claim.Late,
				Holder:    true,
				Events:    []claim.Event{d.completion(reader, began), delivery},
				Text: fmt.Sprintf("%s, too late for the transaction that %s began at %s",
					reached, reader, report.Seconds(began, arrived.At)),
			})
		case m.Reader.Did == "null" && arrived.At+claim.Slack <= began: // The reader is a final read.
			all = append(all, claim.Claim{
				Mechanism: claim.NotKept,
				Holder:    true,
				Text:      reached + ", but a later read there returned null",
				Events:    []claim.Event{delivery},
				Omission:  &claim.Action{Node: reader, From: arrived.At, Until: began},
			})
		}
	}
	return d.leadingToSymptom(all...)
}

// absentWrite proposes the reasons why the node reader does not have a write in the end. write is a phrase that names
// it, and began is the start of the transaction that missed it.
func (d *diagnosis) absentWrite(v *timeline.ValueTrace, write, reader string, began time.Duration) (all []claim.Claim) {
	_, received := v.LearnedBy(reader)
	outcome := "never reached"
	if received {
		outcome = "is missing on"
	}

	for _, c := range d.claimsOf(v, d.Checker, reader) {
		c.Text = fmt.Sprintf("%s %s %s: %s", write, outcome, reader, c.Text)
		all = append(all, c)
	}

	if !received { // The message may have been too late even without a fault.
		all = append(all, claim.Claim{
			Mechanism: claim.Late,
			Holder:    true,
			Events:    []claim.Event{d.completion(reader, began)},
			Text: fmt.Sprintf("%s had not reached %s when a transaction began there at %s",
				write, reader, report.Seconds(began)),
		})
	}
	return all
}
