package diagnosis

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"eddy/testbench/explain/internal/claim"
	"eddy/testbench/explain/timeline"
	"eddy/trace"
	"eddy/workload/checker"
	"eddy/workload/history"
	"eddy/workload/report"
)

// oldWrite proposes that a read of lin-kv returned a value that had been overwritten, or whose write had failed. Every
// operation that writes this value must have failed, or have completed before the last change of the key.
func (d *diagnosis) oldWrite() (c claim.Claim) {
	w := d.witness
	if w.Kind != checker.NotLinearizable || len(w.Events) == 0 {
		return c
	}
	read := w.Events[len(w.Events)-1]
	var since time.Duration // when the key last changed before the read
	if len(w.Events) > 1 {
		since = w.Events[len(w.Events)-2].Time
	}
	var old, failed *operation
	for _, op := range d.ops {
		switch {
		case read.F != "read" || op.began > read.Answered || !op.sets(string(w.Value), string(w.Got)):
		case op.outcome == history.Fail:
			failed = op
		case op.outcome == history.OK && op.end <= since:
			old = op
		default:
			return c
		}
	}
	switch {
	case old != nil && failed != nil && len(d.out.Options.Nodes()) == 1: // The read may have returned either.
	case old != nil:
		c = wrongReply(fmt.Sprintf(" %s is an old value, which %s had written at %s.", w.Got, old.node, report.Seconds(old.end)))
	case failed != nil:
		c = wrongReply(fmt.Sprintf(" %s is the value of a %s that %s had answered with an error at %s, but that took effect anyway.",
			w.Got, failed.f, failed.node, report.Seconds(failed.end)))
		c.Detail = "failed write"
	}
	return c
}

// lateWrite proposes that the write missed by a lin-kv read was lost or reached
// the reader's node too late.
func (d *diagnosis) lateWrite() claim.Claim {
	w := d.witness
	if w.Kind != checker.NotLinearizable || len(w.Events) < 2 {
		return claim.Claim{}
	}
	write, read := w.Events[len(w.Events)-2], w.Events[len(w.Events)-1]
	reader := d.NodeOf(read.Process)
	v, err := timeline.TraceWrite(d.Run, string(w.Value), write.Then)
	i := -1
	if err == nil && read.F == "read" && write.F != "read" {
		i = slices.IndexFunc(v.Transfers, func(t timeline.Transfer) bool {
			return t.Dest == reader &&
				t.Sent >= write.Time
		})
	}
	if i < 0 {
		return claim.Claim{}
	}
	t := v.Transfers[i]
	sent := claim.Event{Kind: claim.Sent, At: t.Sent, Src: t.Src, Dest: reader, Name: t.Name}
	switch {
	case t.Delivered && t.Received >= read.Time:
		text := d.oldWrite().Text + fmt.Sprintf(" The %s reached %s only at %s.", write.Did, reader,
			report.Seconds(t.Received, read.Time, read.Answered))
		return claim.Claim{Mechanism: claim.Late, Text: text,
			Events: []claim.Event{sent, {Kind: claim.Delivered, At: t.Received, Dest: reader}}}
	case !t.Delivered && t.Lost != "":
		loss := claim.Event{Kind: claim.Lost, At: t.LostAt, Src: t.Src, Dest: reader}
		text := d.oldWrite().Text + fmt.Sprintf(" The message with the %s to %s was %s.", write.Did, reader, trace.LossWords(t.Lost))
		return claim.Claim{Mechanism: claim.LostMessage, Text: text, Events: []claim.Event{sent, loss}, Fault: &loss}
	}
	return claim.Claim{}
}

// sets reports whether an operation sets a key to a value: write [key, value] or cas [key, [from, to]].
func (w *operation) sets(key, value string) bool {
	var parts []json.RawMessage
	if w.f != "write" && w.f != "cas" || json.Unmarshal(w.value, &parts) != nil || len(parts) != 2 || history.Canonical(parts[0]) != key {
		return false
	}
	if w.f == "cas" {
		var change []json.RawMessage
		return json.Unmarshal(parts[1], &change) == nil && len(change) == 2 && history.Canonical(change[1]) == value
	}
	return history.Canonical(parts[1]) == value
}

// keptWrites explains final reads that differ by proposing that both nodes
// received both writes but kept different ones.
//
// Both writes must have arrived on both nodes before their final reads. The first arrival of each counts.
func (d *diagnosis) keptWrites() []claim.Claim {
	w := d.witness
	if w.Kind != checker.Diverged || len(w.Missed) != 2 {
		return nil
	}
	type arrival struct {
		value json.RawMessage
		at    time.Duration
	}
	var all []string
	lastKept := true
	for i, kept := range w.Missed {
		node := d.NodeOf(w.Missed[1-i].Reader.Process) // the node that does not return the other value
		var came []arrival
		for _, m := range w.Missed {
			v, err := timeline.TraceWrite(d.Run, string(m.Key), string(m.Value))
			if err != nil {
				return nil
			}
			learned, known := v.LearnedBy(node)
			if !known || learned.At > w.Missed[1-i].Reader.Time && w.Missed[1-i].Reader.Time > 0 {
				return nil
			}
			came = append(came, arrival{m.Value, learned.At})
		}
		if came[0].at > came[1].at {
			came[0], came[1] = came[1], came[0]
		}
		lastKept = lastKept && came[0].at < came[1].at && string(came[1].value) == string(kept.Value)
		all = append(all, fmt.Sprintf("%s received the write of %s to key %s at %s and the write of %s at %s, and kept %s",
			node, came[0].value, kept.Key, report.Seconds(came[0].at, came[1].at), came[1].value, report.Seconds(came[1].at, came[0].at), kept.Value))
	}
	text := strings.Join(all, "; ")
	if lastKept {
		text += ". Each node kept the write that arrived last"
	}
	return d.leadingToSymptom(claim.Claim{Mechanism: claim.NotKept, Text: text, Holder: true})
}
