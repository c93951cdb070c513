package diagnosis

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"eddy/internal/explain/claim"
	"eddy/internal/traceview/timeline"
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
		c = wrongReply(fmt.Sprintf(" %s is an old value, which %s had written at %s.",
			w.Got, old.node, report.Seconds(old.end)))
	case failed != nil:
		c = wrongReply(fmt.Sprintf(" %s is the value of a %s that %s had answered with an error at %s,"+
			" but that took effect anyway.", w.Got, failed.f, failed.node, report.Seconds(failed.end)))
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

	write := w.Events[len(w.Events)-2]
	read := w.Events[len(w.Events)-1]
	reader := d.NodeOf(read.Process)
	v, err := timeline.TraceWrite(d.Run, string(w.Value), write.Then)
	if err != nil || read.F != "read" || write.F == "read" {
		return claim.Claim{}
	}

	isAfterWrite := func(t timeline.Transfer) bool { return t.Dest == reader && t.Sent >= write.Time }
	i := slices.IndexFunc(v.Transfers, isAfterWrite)
	if i < 0 {
		return claim.Claim{}
	}

	t := v.Transfers[i]
	sent := claim.Event{Kind: claim.Sent, At: t.Sent, Src: t.Src, Dest: reader, Name: t.Name}
	switch {
	case t.Delivered && t.Received >= read.Time:
		text := d.oldWrite().Text + fmt.Sprintf(" The %s reached %s only at %s.",
			write.Did, reader, report.Seconds(t.Received, read.Time, read.Answered))
		delivery := claim.Event{Kind: claim.Delivered, At: t.Received, Dest: reader}
		return claim.Claim{Mechanism: claim.Late, Text: text, Events: []claim.Event{sent, delivery}}
	case !t.Delivered && t.Lost != "":
		loss := claim.Event{Kind: claim.Lost, At: t.LostAt, Src: t.Src, Dest: reader}
		text := d.oldWrite().Text + fmt.Sprintf(" The message with the %s to %s was %s.",
			write.Did, reader, trace.LossWords(t.Lost))
		return claim.Claim{Mechanism: claim.LostMessage, Text: text, Events: []claim.Event{sent, loss}, Fault: &loss}
	}
	return claim.Claim{}
}

// sets reports whether an operation sets a key to a value: write [key, value] or cas [key, [from, to]].
func (w *operation) sets(key, value string) bool {
	if w.f != "write" && w.f != "cas" {
		return false
	}

	var parts []json.RawMessage
	if json.Unmarshal(w.value, &parts) != nil || len(parts) != 2 || history.Canonical(parts[0]) != key {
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
		read := w.Missed[1-i].Reader // the read that does not return the other value
		node := d.NodeOf(read.Process)

		var came []arrival
		for _, m := range w.Missed {
			v, err := timeline.TraceWrite(d.Run, string(m.Key), string(m.Value))
			if err != nil {
				return nil
			}

			learned, known := v.LearnedBy(node)
			isTooLate := read.Time > 0 && learned.At > read.Time
			if !known || isTooLate {
				return nil
			}
			came = append(came, arrival{m.Value, learned.At})
		}

		first := came[0]
		last := came[1]
		if first.at > last.at {
			first, last = last, first
		}
		lastKept = lastKept && first.at < last.at && string(last.value) == string(kept.Value)

		text := fmt.Sprintf("%s received the write of %s to key %s at %s and the write of %s at %s, and kept %s",
			node, first.value, kept.Key, report.Seconds(first.at, last.at),
			last.value, report.Seconds(last.at, first.at), kept.Value)
		all = append(all, text)
	}

	text := strings.Join(all, "; ")
	if lastKept {
		text += ". Each node kept the write that arrived last"
	}
	return d.leadingToSymptom(claim.Claim{Mechanism: claim.NotKept, Text: text, Holder: true})
}
