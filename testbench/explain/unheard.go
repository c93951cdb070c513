package explain

import (
	"fmt"
	"math/big"
	"time"

	"eddy/actor/node/wire"
	"eddy/testbench/explain/internal/claim"
	"eddy/trace"
	"eddy/workload/history"
	"eddy/workload/report"
)

// lastWord describes the end of the messages from one node to the reader of a wrong sum.
type lastWord struct {
	sent      time.Duration // when the last message that arrived was sent; -1 if none did
	lost      int           // the number of later messages, all of which were lost
	firstLoss claim.Event
}

// unheardAdds proposes that the last messages to the node with the wrong sum were lost, if the adds that their senders
// acknowledged after the last message that arrived are exactly what the sum lacks. It does not look at the contents of
// messages, so it applies to any way of sending totals.
func (d *diagnosis) unheardAdds() []claim.Claim {
	pairs, err := d.History.Pair()
	if err != nil || d.Run == nil || d.NodeOf == nil || d.witness.Known == nil || d.Run.Sampled > 0 {
		return nil
	}
	reader := d.NodeOf(d.witness.Known.Process)
	links, err := lastWords(d.Run, reader, d.Symptom.At)
	if err != nil {
		d.warn(err)
		return nil
	}
	missed := make(map[string]*big.Int)
	for i, op := range d.History {
		begin, paired := pairs.Of(i)
		delta, isNumber := integer(op.Value)
		if op.F != "add" || op.Type != history.OK || !paired || !isNumber {
			continue
		}
		if node := d.NodeOf(op.Process); links[node] != nil && links[node].lost > 0 && d.History[begin].Time > links[node].sent {
			if missed[node] != nil {
				delta.Add(delta, missed[node])
			}
			missed[node] = delta
		}
	}
	c, change := claim.Claim{Mechanism: claim.LostMessage}, new(big.Int)
	var others []string
	for _, node := range d.out.Options.Nodes() {
		l := links[node]
		if missed[node] == nil || missed[node].Sign() == 0 {
			continue
		}
		if change.Sub(change, missed[node]); c.Fault != nil {
			others = append(others, fmt.Sprintf("%s (adds of %s)", node, missed[node]))
			if l.firstLoss.At < c.Fault.At {
				c.Fault = &l.firstLoss
			}
			continue
		}
		c.Events, c.Fault = []claim.Event{l.firstLoss}, &l.firstLoss
		c.Text = fmt.Sprintf("the last %s from %s to %s %s lost, from %s on, and %[2]s sent it nothing more before that read."+
			" After its last message that arrived, %[2]s acknowledged adds of %[6]s", report.Plural(l.lost, "message", "messages"), node,
			reader, map[bool]string{true: "was", false: "were"}[l.lost == 1], report.Seconds(l.firstLoss.At), missed[node])
	}
	if c.Effect = claim.OnSum(change); c.Fault == nil || d.Symptom.Sum.Fit(c.Effect) != claim.Exactly {
		return nil
	}
	if len(others) > 0 {
		c.Text += ". The same happened with " + listed(others)
	}
	return d.leadingToSymptom(c)
}

// lastWords follows the messages of each node to the reader until the given time.
func lastWords(run *trace.Run, reader string, until time.Duration) (map[string]*lastWord, error) {
	links, sentAt := make(map[string]*lastWord), make(map[int64]time.Duration)
	err := run.EachMessage(func(m *trace.Message) error {
		if m.At > until || m.Dest != reader || m.Src == reader || !wire.IsNode(m.Src) {
			return nil
		}
		if links[m.Src] == nil {
			links[m.Src] = &lastWord{sent: -1}
		}
		switch l := links[m.Src]; m.Kind {
		case trace.MessageSent:
			sentAt[m.ID] = m.At
			return nil
		case trace.MessageReceived:
			*l = lastWord{sent: max(l.sent, sentAt[m.ID])}
		case trace.MessageLost:
			if l.lost++; l.lost == 1 {
				l.firstLoss = claim.Event{Kind: claim.Lost, At: m.At, Src: m.Src, Dest: reader}
			}
		}
		delete(sentAt, m.ID)
		return nil
	})
	return links, err
}
