package explain

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"eddy/testbench"
	"eddy/testbench/explain/internal/claim"
	"eddy/testbench/explain/timeline"
	"eddy/trace"
	"eddy/workload/checker"
	"eddy/workload/history"
	"eddy/workload/report"
)

// whereFrom returns a sentence that names the write whose value a wrong lin-kv
// read returned. That is either a write that had since been overwritten, or one
// that was reported to its client as failed. It returns "" if neither explains
// the value, or if both could on a single node.
func whereFrom(out *testbench.Outcome, w *checker.Witness) string {
	h, by := out.History, report.Locator{NodeOf: out.Meta.NodeOf}
	read := w.Events[len(w.Events)-1]
	pairs, err := h.Pair()
	if read.F != "read" || len(w.Got) == 0 || string(w.Got) == "null" || err != nil {
		return ""
	}
	var since time.Duration // when the key last changed before the read
	if len(w.Events) > 1 {
		since = w.Events[len(w.Events)-2].Time
	}
	var old, failed *history.Op
	for i := range h {
		if h[i].Type != history.Invoke || h[i].Time > read.Answered || !writes(&h[i], string(w.Value), string(w.Got)) {
			continue
		}
		switch end, ended := pairs.Of(i); {
		case ended && h[end].Type == history.Fail:
			failed = &h[end]
		case ended && h[end].Type == history.OK && h[end].Time <= since:
			old = &h[end]
		default:
			return ""
		}
	}
	switch {
	case old != nil && failed != nil && len(out.Options.Nodes()) == 1: // The read may have returned either.
		return ""
	case old != nil:
		return fmt.Sprintf(" %s is an old value, which %s had written at %s.", w.Got, by.Node(checker.EventOf(*old)), report.Seconds(old.Time))
	case failed != nil:
		return fmt.Sprintf(" %s is the value of a %s that %s had answered with an error at %s, but that took effect anyway.", w.Got, failed.F, by.Node(checker.EventOf(*failed)), report.Seconds(failed.Time))
	}
	return ""
}

// lateWrite proposes that the write missed by a lin-kv read was lost or reached
// the reader's node too late.
func (d *diagnosis) lateWrite() claim.Claim {
	w := d.witness
	if w.Kind != checker.NotLinearizable || len(w.Events) < 2 || d.NodeOf == nil || d.Run == nil {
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
	sent := claim.Event{Kind: claim.Sent, At: t.Sent, Src: t.Src, Dest: reader}
	switch {
	case t.Delivered && t.Received >= read.Time:
		text := whereFrom(d.out, w) + fmt.Sprintf(" The %s reached %s only at %s.", write.Did, reader,
			report.Seconds(t.Received, read.Time, read.Answered))
		return claim.Claim{Mechanism: claim.Late, Text: text,
			Events: []claim.Event{sent, {Kind: claim.Delivered, At: t.Received, Dest: reader}}}
	case !t.Delivered && t.Lost != "":
		loss := claim.Event{Kind: claim.Lost, At: t.LostAt, Src: t.Src, Dest: reader}
		text := whereFrom(d.out, w) + fmt.Sprintf(" The message with the %s to %s was %s.", write.Did, reader, trace.LossWords(t.Lost))
		return claim.Claim{Mechanism: claim.LostMessage, Text: text, Events: []claim.Event{sent, loss}, Fault: &loss}
	}
	return claim.Claim{}
}

// writes reports whether an operation sets a key to a value: write [key, value] or cas [key, [from, to]].
func writes(op *history.Op, key, value string) bool {
	var parts []json.RawMessage
	if op.F != "write" && op.F != "cas" || json.Unmarshal(op.Value, &parts) != nil || len(parts) != 2 || history.Canonical(parts[0]) != key {
		return false
	}
	if op.F == "cas" {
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
	if text := keptWritesText(d.Run, d.witness, d.NodeOf); text != "" {
		return d.leadingToSymptom(claim.Claim{Mechanism: claim.NotKept, Text: text, Holder: true})
	}
	return nil
}

func keptWritesText(run *trace.Run, w *checker.Witness, nodeOf func(int) string) string {
	if run == nil || nodeOf == nil || w.Kind != checker.Diverged || len(w.Missed) != 2 {
		return ""
	}
	type arrival struct {
		value json.RawMessage
		at    time.Duration
	}
	var all []string
	lastKept := true
	for i, kept := range w.Missed {
		node := nodeOf(w.Missed[1-i].Reader.Process) // the node that does not return the other value
		var came []arrival
		for _, m := range w.Missed {
			v, err := timeline.TraceWrite(run, string(m.Key), string(m.Value))
			if err != nil {
				return ""
			}
			learned, known := v.LearnedBy(node)
			if !known || learned.At > w.Missed[1-i].Reader.Time && w.Missed[1-i].Reader.Time > 0 {
				return ""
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
	if lastKept {
		return strings.Join(all, "; ") + ". Each node kept the write that arrived last"
	}
	return strings.Join(all, "; ")
}
