package explain

import (
	"fmt"
	"slices"

	"eddy/internal/text/jsontext"
	"eddy/testbench/explain/internal/claim"
	"eddy/testbench/explain/timeline"
	"eddy/trace"
	"eddy/workload/report"
)

// intermediateWrite proposes the message that brought an intermediate value of a transaction to the node that read it.
func (d *diagnosis) intermediateWrite() []claim.Claim {
	w := d.witness
	if d.Run == nil || d.NodeOf == nil || w.Kind != "G1b" || len(w.Events) != 2 || len(w.Because) == 0 || d.onlyNode() != "" {
		return nil
	}
	match := dirtyValue().FindStringSubmatch(w.Because[0])
	if match == nil {
		return nil
	}
	reader, writer, value, key := w.Events[0], w.Events[1], match[1], match[2]
	node := d.NodeOf(reader.Process)
	v, err := timeline.TraceWrite(d.Run, key, value)
	if err != nil {
		d.warn(err)
		return nil
	}
	i := slices.IndexFunc(v.Transfers, func(t timeline.Transfer) bool {
		return t.Dest == node && t.Delivered && t.Sent >= writer.Time && t.Received <= reader.Answered
	})
	if i < 0 {
		return nil
	}
	t, body := &v.Transfers[i], ""
	_ = d.Run.EachMessage(func(m *trace.Message) error { // TraceWrite has just read the same messages.
		if m.Kind == trace.MessageSent && m.At == t.Sent && m.Name() == t.Name {
			body = ", in " + jsontext.Abbreviate(m.Body, bodyBytesMax)
			return errEnough
		}
		return nil
	})
	return []claim.Claim{{Mechanism: claim.WrongReply, Events: []claim.Event{{Kind: claim.Delivered, At: t.Received, Src: t.Src, Dest: node}},
		Text: d.facts(fmt.Sprintf(" The intermediate value reached %s from %s at %s%s.",
			node, t.Src, report.Seconds(t.Received, reader.Answered), body))}}
}
